import type { ClusterConfig } from '../../../model/config.ts';
import { kindOf } from '../../../model/kinds/kinds.ts';
import { readAddressList } from '../../../model/network/address-list.ts';
import { allPrimitives } from '../../../model/resources/resources.ts';
import type { OpenHost } from '../../../provision/remote/survey.ts';
import { readAddress } from '../../../runtime/resources/address-parameters.ts';
import type { FormerManager } from './former-manager.ts';
import { stateScript } from './unit-scripts.ts';

export interface DeviceAddress {
  readonly device: string;
  readonly address: string;
  readonly prefix: number;
}

/** A host, and how far the handover is there. The commands keep no progress of their own: they ask for this. */
export interface AdoptedHost extends OpenHost {
  readonly manager: 'running' | 'paused' | 'off';
  /** Its unit exists, and is not masked. */
  readonly isInstalled: boolean;
  /** The drop-ins of the block exist. */
  readonly isPrepared: boolean;
  /** The manager does not start, also not at a boot. */
  readonly isBlocked: boolean;
  /** `adopt undo` has started the manager so that it does not act yet. */
  readonly isReturning: boolean;
  readonly addresses: readonly DeviceAddress[];
  /** The units that started at a boot before `adopt finish`. */
  readonly bootUnits: readonly string[];
}

export async function lookAt(
  host: OpenHost,
  manager: FormerManager,
  timeoutMs?: number,
): Promise<AdoptedHost> {
  const answer = await host.remote.readOrThrow(
    `the state of ${manager.title}`,
    stateScript(manager),
    timeoutMs,
  );
  const lines = new Set(answer.split('\n'));
  const running = lines.has('daemon running') ? 'running' : 'off';
  return {
    ...host,
    manager: lines.has('daemon paused') ? 'paused' : running,
    isInstalled: lines.has('installed yes'),
    isPrepared: lines.has('prepared yes'),
    isBlocked: lines.has('blocked yes'),
    isReturning: lines.has('returning yes'),
    addresses: readAddresses(answer),
    bootUnits: [...answer.matchAll(/^boot (.+)$/gm)].map(([, unit = '']) => unit),
  };
}

/** Reads the lines of `ip -o address show`. */
export function readAddresses(text: string): readonly DeviceAddress[] {
  return [...text.matchAll(/\d+: (\S+)\s+inet6? ([0-9a-f.:]+)\/(\d+) /g)].map(
    ([, device = '', address = '', prefix]) => ({ device, address, prefix: Number(prefix) }),
  );
}

/** The floating addresses of a configuration, as the kernel prints them. */
export function floatingAddresses(config: ClusterConfig): ReadonlySet<string> {
  const texts = allPrimitives(config).flatMap(({ agent, parameters }) => {
    const list = kindOf(agent).setsAddresses ? readAddressList(parameters.ip ?? '') : [];
    return typeof list === 'string' ? [] : list;
  });
  return new Set(
    texts.map(readAddress).flatMap((read) => (typeof read === 'string' ? [] : [read.address])),
  );
}
