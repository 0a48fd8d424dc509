/** How commands ask the guard before a voluntary stop (docs/dev/adr/0139). */

import { randomUUID } from 'node:crypto';
import { setTimeout as pause } from 'node:timers/promises';
import type { StatusReport } from '../../api/requests.ts';
import { ClusterError } from '../../client/cluster-error.ts';
import type { ControlClient } from '../../client/control-client.ts';
import type { Stop } from '../../forecast/ask-guard.ts';
import type { ClusterConfig } from '../../model/config.ts';
import { featureModels } from '../../model/feature-model.ts';
import { nodeId, resourceId } from '../../model/ids.ts';
import { DISRUPTION_LEVEL } from '../../model/levels.ts';
import { reasonText } from '../../model/reason-text.ts';
import { allPrimitives, primitivesOf, resourceById } from '../../model/resources/resources.ts';
import {
  DISRUPTION_MS,
  disruptionReason,
  presentDisruption,
} from '../../model/standing/disruption.ts';
import { type Harm, refusalAdvice, refusalText } from '../../model/standing/harm.ts';
import { UserError } from '../user-error.ts';
import { ignorePassing, POLL_MS, waitUntil } from '../waiting/wait-until-settled.ts';
import type { ChangeOptions } from './change.ts';

type Client = Pick<ControlClient, 'status' | 'state' | 'ask'>;

/** Another command usually gives the guard back within this time. */
const TURN_MS = 5000;
const WARNED_RESOURCES_MAX = 200;

export interface Asked {
  /** The command, as others see it meanwhile: `node reboot alpha`. */
  readonly what: string;
  /** Undefined: the user has accepted the harm, and the command only waits for its turn. */
  readonly stop: Stop | undefined;
  /** How to do it all the same: `add --allow-stop`. */
  readonly anyway?: string | undefined;
}

/** All resources leave a node. `off`: its host goes down afterwards. */
export function withoutNode(name: string, how: 'standby' | 'off'): Stop {
  const node = nodeId(name);
  return { kind: 'shift', change: { standby: [node] }, off: how === 'off' ? node : undefined };
}

/** A configuration stops a resource, which is no harm for that, its members, and the parts that a feature has made for it. */
export function withoutResource(name: string): (config: ClusterConfig) => Stop {
  return (config) => {
    const stopped = resourceById(config, resourceId(name));
    const parts = allPrimitives(config).filter(({ id }) =>
      featureModels.some((feature) => feature.ownerOf?.(config, id)?.name === name),
    );
    return {
      kind: 'shift',
      change: { config },
      meant: stopped && [...primitivesOf(stopped), ...parts].map(({ id }) => id),
    };
  };
}

/** A configuration moves resources, and is meant to stop none. */
export function withConfig(config: ClusterConfig): Stop {
  return { kind: 'shift', change: { config } };
}

export async function harmNow(client: Client, stop: Stop): Promise<Harm | undefined> {
  const { harmOf } = await import('../../forecast/ask-guard.ts');
  return harmOf(await client.state(), stop);
}

/** For a stop that a person has ordered plainly. It is done also if the forecast fails, and a large cluster does not wait for one. */
export async function harmWarnings(client: Client, stop: Stop): Promise<readonly string[]> {
  try {
    if (allPrimitives(await client.status()).length > WARNED_RESOURCES_MAX)
      return [
        `with more than ${WARNED_RESOURCES_MAX} resources, this command does not check whether other nodes can take over: holdfast status shows the result`,
      ];
    const harm = await harmNow(client, stop);
    return harm === undefined ? [] : [refusalText(harm)];
  } catch (error) {
    return [`it is not known whether other nodes can take over: ${(error as Error).message}`];
  }
}

/** For a change of the configuration that stops something. With --safe the guard decides; without, `warn` gets its objection. */
export function stopGuard(
  client: Client,
  { what, stopBy }: { readonly what: string; readonly stopBy: (config: ClusterConfig) => Stop },
  flags: { readonly safe: boolean; readonly 'dry-run': boolean },
  warn: (lines: readonly string[]) => void,
): NonNullable<ChangeOptions['around']> {
  return async (text, write) => {
    const { readConfig } = await import('../../model/config-file/read-config.ts');
    const read = readConfig(text);
    if (read.kind === 'invalid') return write(); // The agent refuses it with all that is wrong.
    const asked = { what, stop: stopBy(read.config), anyway: 'leave out --safe' };
    if (flags.safe)
      return flags['dry-run'] ? askGuard(client, asked).then(write) : guarded(client, asked, write);
    const warnings = await harmWarnings(client, asked.stop);
    const done = await write();
    warn(warnings);
    return done;
  };
}

/** Rejects with `unsafe` if the guard objects now. It reserves nothing, so it is for dry runs and before a question to the user. */
export async function askGuard(client: Client, { stop, anyway }: Asked): Promise<void> {
  const harm = stop && (await harmNow(client, stop));
  if (harm === undefined) return;
  const way = anyway === undefined ? '' : `; to do it anyway: ${anyway}`;
  const [first] = harm.causes;
  const isClosed = first?.rule === 'unanswered' && first.isClosed;
  const advice = isClosed ? `check the firewall of ${first.node}` : refusalAdvice(harm);
  throw new UserError('unsafe', `not safe: ${refusalText(harm)}`, `${advice}${way}`);
}

/** Holds the guard, asks it, and begins the stop. When `begin` resolves, the stop must be visible in the log. */
export async function guarded<T>(
  client: Client,
  asked: Asked,
  begin: () => Promise<T>,
): Promise<T> {
  const { level = 1 } = (await client.status()).facts;
  if (level < DISRUPTION_LEVEL) return askGuard(client, asked).then(begin);
  const hold = { id: randomUUID(), what: asked.what };
  const endsAt = performance.now() + DISRUPTION_MS;
  const index = await takeGuard(client, hold);
  try {
    await waitUntil(client, TURN_MS, ({ raft }) => raft.appliedIndex >= index);
    await askGuard(client, asked);
    if (performance.now() + TURN_MS > endsAt) {
      throw new UserError('timeout', `the check before ${hold.what} took too long`, 'try again');
    }
    return await begin();
  } finally {
    // If this fails, the hold ends by its time.
    await client.ask('disruption', { id: hold.id }).catch(ignorePassing);
  }
}

/** Returns the index of the entry. */
async function takeGuard(
  client: Client,
  hold: { readonly id: string; readonly what: string },
): Promise<number> {
  for (const endsAt = performance.now() + TURN_MS; ; await pause(POLL_MS)) {
    const holder = holderText(await client.status());
    if (holder !== undefined && performance.now() > endsAt) {
      throw new UserError('unsafe', `not possible now: ${holder}`, 'try again in a minute');
    }
    try {
      if (holder === undefined) return (await client.ask('disruption', hold)).index;
    } catch (error) {
      const isTaken = error instanceof ClusterError && error.code === 'conflict';
      if (!isTaken || performance.now() > endsAt) throw error;
    }
  }
}

function holderText({ facts, wallMs }: StatusReport): string | undefined {
  const holder = presentDisruption(facts, wallMs);
  return holder && reasonText(disruptionReason(holder));
}
