import { readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { parseAgent } from '../../model/agents/agent-spec.ts';
import { instanceId, type ResourceId } from '../../model/ids.ts';
import { resourceKinds } from '../../model/kinds/kinds.ts';
import { localManager } from '../../model/package-manager/managers.ts';
import type { Lack } from '../../model/readiness/lacks.ts';
import type { Need } from '../../model/readiness/needs.ts';
import { packageOf, rivalOf } from '../../model/readiness/packages.ts';
import type { HeldAddress } from '../gate/addresses.ts';
import { type Device, findDevice } from '../gate/devices.ts';
import { readAddressParameters } from '../resources/address-parameters.ts';
import { agentHooks } from '../resources/agent-hooks.ts';
import { type AgentPlaces, agentPlaces } from '../resources/find-agents.ts';
import { programTrouble } from '../resources/program-trouble.ts';
import { featureRunners } from '../resources/runner.ts';
import { servicePath } from '../resources/service-command.ts';
import { UserPaths } from '../user-paths/user-paths.ts';
import { isConflict, type Listener, portOf } from './listeners.ts';
import { unitPath, unitTrouble } from './unit-trouble.ts';

/** What is known of this host. Needs of something that is undefined count as met. */
export interface HostFacts {
  readonly devices: readonly Device[] | undefined;
  readonly listeners: readonly Listener[] | undefined;
  readonly places?: AgentPlaces;
  /** The needs were met before, so the package of a missing file may still be installed. */
  readonly wereMet?: boolean;
}

/** The other needs wait this long for a mount that hangs. */
const PATH_MS = 1000;

export type Trouble = Omit<Lack, 'resources'>;

/** What this host lacks: the first unmet need of each resource. Changes nothing, and starts a program only for the needs of features, or if a unit has gone missing. */
export async function findLacks(needs: readonly Need[], host: HostFacts): Promise<readonly Lack[]> {
  // A cable that is out is reported as a missing connection.
  const devices = host.devices?.map((device) => ({ ...device, hasCarrier: true }));
  const held = needs.flatMap((need) => heldFor(need, devices));
  const answers = new Map<string, Trouble | undefined>();
  const lacks = new Map<string, Trouble & { readonly resources: ResourceId[] }>();
  const listings = new Map<string, ReadonlySet<string>>();
  const lacking = new Set<ResourceId>();
  for (const need of needs) {
    if (lacking.has(need.resource)) continue;
    const key = JSON.stringify({ ...need, resource: undefined });
    if (!answers.has(key))
      answers.set(key, await troubleOf(need, { ...host, devices }, held, listings));
    const trouble = answers.get(key);
    if (trouble === undefined) continue;
    lacking.add(need.resource);
    const lack = lacks.get(trouble.text) ?? { resources: [], ...trouble };
    lack.resources.push(need.resource);
    lacks.set(trouble.text, lack);
  }
  return [...lacks.values()];
}

async function troubleOf(
  need: Need,
  host: HostFacts,
  held: readonly HeldAddress[],
  listings: Map<string, ReadonlySet<string>>,
): Promise<Trouble | undefined> {
  const { kind, what } = need;
  const { devices, listeners = [], places, wereMet = false } = host;
  switch (kind) {
    case 'agent':
      return await agentTrouble(what, places ?? agentPlaces);
    case 'unit': {
      const trouble = await unitTrouble(what, places?.unitDirectories ?? unitPath, listings);
      if (trouble?.lacksProgram && packageOf(what) === undefined)
        return {
          text: trouble.text,
          fix: `correct that path in ${what}, or install the program`,
        };
      return (
        trouble && {
          text: trouble.text,
          fix: trouble.isMasked ? `systemctl unmask ${what}` : installation(what, wereMet),
        }
      );
    }
    case 'program':
      return await programLack(what, wereMet);
    case 'directory':
      return await missing(what, `there is no directory ${what}`, `mkdir -p ${what}`);
    case 'file':
      return await missing(what, `${what} does not exist`, `create ${what}`);
    case 'disk':
      return await missing(
        what,
        `there is no device ${what}`,
        'attach the disk; lsblk shows those of the host',
      );
    case 'device':
      if (devices === undefined || findDevice(what, devices) !== undefined) return undefined;
      return { text: `this host has no device ${what}`, fix: 'ip -br address' };
    case 'address': {
      const read =
        devices &&
        readAddressParameters(instanceId(need.resource), parametersOf(need), devices, held);
      if (read === undefined || !('reason' in read) || !read.mayPass) return undefined;
      return { text: read.reason, fix: 'ip -br address' };
    }
    case 'port':
      return portTrouble(need, listeners);
    default: {
      const [ofAgent] = agentHooks.flatMap(({ lacks }) => lacks?.[kind] ?? []);
      if (ofAgent !== undefined) return await ofAgent(need);
      const owner = resourceKinds.find(({ needKinds }) => needKinds?.includes(kind));
      return await featureRunners.find((it) => it.kind === owner?.name)?.lack?.(need, installHint);
    }
  }
}

async function agentTrouble(name: string, places: AgentPlaces): Promise<Trouble | undefined> {
  const agent = parseAgent(name);
  const text = `there is no agent ${name}`;
  const copy = `install ${name}`;
  if (agent?.kind === 'ocf') {
    const fix = agent.provider === 'heartbeat' ? installHint('resource-agents') : copy;
    return await missing(join(places.ocfRoot, 'resource.d', agent.provider, agent.type), text, fix);
  }
  if (agent?.kind === 'lsb')
    return await missing(resolve(places.lsbDirectory, agent.script), text, copy);
  if (agent?.kind !== 'check') return undefined;
  const fix = installHint('monitoring-plugins');
  const found = await Promise.all(
    places.pluginDirectories.map((directory) => missing(join(directory, agent.program), text, fix)),
  );
  return found.includes(undefined) ? undefined : found[0];
}

export async function programLack(program: string, wasThere = false): Promise<Trouble | undefined> {
  const text = await programTrouble(program, { path: servicePath }, new UserPaths(PATH_MS)).catch(
    () => undefined,
  );
  return text === undefined ? undefined : { text, fix: programFix(program, text, wasThere) };
}

function programFix(program: string, trouble: string, wasThere: boolean): string {
  if (trouble.endsWith('not executable') && program.startsWith('/')) return `chmod +x ${program}`;
  const rival = rivalOf(program);
  return `${installation(program, wasThere)}${rival === undefined ? '' : ` && systemctl disable --now ${rival}`}`;
}

function installation(name: string, wasThere: boolean): string {
  const known = packageOf(name);
  if (known === undefined) return `install ${name}`;
  return wasThere ? localManager(readFileSync).restoreHint(known) : installHint(known);
}

function installHint(name: string): string {
  return localManager(readFileSync).hint(name);
}

function portTrouble(
  { what, sharedWith = [] }: Need,
  listeners: readonly Listener[],
): Trouble | undefined {
  const taken = listeners.find(
    ({ address, holder }) => isConflict(address, what) && !sharedWith.includes(holder ?? ''),
  );
  if (taken === undefined) return undefined;
  const { address, holder = 'another program' } = taken;
  const port = portOf(address);
  const text = `port ${port} is in use by ${holder}, which listens at ${address}`;
  return {
    text,
    fix: `free the port, or give each service an address of its own: ss -ltnp 'sport = :${port}'`,
  };
}

/** Only a clear answer counts: a file server that is away says nothing about the file. */
async function missing(path: string, text: string, fix: string): Promise<Trouble | undefined> {
  const facts = await new UserPaths(PATH_MS).stat(path).catch(() => 'unknown');
  return facts === undefined ? { text, fix } : undefined;
}

/** An address with a device and a prefix brings a network of its own, in which others may lie. */
function heldFor(need: Need, devices: readonly Device[] | undefined): readonly HeldAddress[] {
  if (need.kind !== 'address' || need.device === undefined || devices === undefined) return [];
  const read = readAddressParameters(instanceId(need.resource), parametersOf(need), devices);
  return 'held' in read ? read.held : [];
}

function parametersOf({ what: ip, device, prefix }: Need): Readonly<Record<string, string>> {
  return {
    ip,
    ...(device === undefined ? {} : { device }),
    ...(prefix === undefined ? {} : { prefix }),
  };
}
