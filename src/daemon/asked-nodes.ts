import type { ApiRequest } from '../api/requests.ts';
import { canonicalJson } from '../base/canonical-json.ts';
import type { ClusterState } from '../core/store/cluster-state.ts';
import type { ClusterConfig } from '../model/config.ts';
import type { LateProblem } from '../model/config-file/problem-at.ts';
import type { FenceDevice, FenceTarget } from '../model/fencing/fencing.ts';
import type { NodeId } from '../model/ids.ts';
import type { FenceAgents, ListedPlug } from '../runtime/fence/fence-agents.ts';

export interface Completed {
  readonly config: ClusterConfig;
  readonly problems: readonly LateProblem[];
}

/**
 * Asks the devices with `nodes: ask` which nodes they can fence, and writes the answer into the configuration, so that
 * all nodes use the same list. A device that does not answer keeps its former list.
 */
export async function withAskedNodes(
  config: ClusterConfig,
  before: ClusterConfig | undefined,
  members: readonly NodeId[],
  agents: Pick<FenceAgents, 'list'>,
): Promise<Completed> {
  const { fencing } = config;
  if (fencing?.devices.some(({ asksNodes }) => asksNodes) !== true) return { config, problems: [] };
  const problems: LateProblem[] = [];
  const devices: FenceDevice[] = [];
  for (const device of fencing.devices) {
    if (device.asksNodes !== true) {
      devices.push(device);
      continue;
    }
    const known = before?.fencing?.devices.find(({ id }) => id === device.id)?.targets ?? [];
    const answer = await targetsOf(device, members, agents);
    const targets = typeof answer === 'string' ? known : answer;
    devices.push({ ...device, targets });
    if (targets.length > 0) continue;
    const message =
      typeof answer === 'string'
        ? `${device.agent} does not list the nodes that it can fence: ${answer}`
        : `${device.agent} lists no node of this cluster`;
    const hint = 'name them: `nodes: { alpha: PLUG }`';
    problems.push({ path: ['fencing', 'devices', device.id, 'nodes'], message, hint });
  }
  return { config: { ...config, fencing: { ...fencing, devices } }, problems };
}

export interface AskedNodesOptions {
  readonly self: NodeId;
  readonly agents: Pick<FenceAgents, 'list'>;
  readonly configure: (request: Extract<ApiRequest, { readonly kind: 'configure' }>) => void;
  readonly now?: () => number;
}

/** Asks the devices again when a node joins after the configuration was written, so that they can fence it. */
export class AskedNodes {
  readonly #options: AskedNodesOptions;
  #againAtMs = 0;

  constructor(options: AskedNodesOptions) {
    this.#options = options;
  }

  /** Call it when something has happened. */
  async look(state: AskedState): Promise<void> {
    const { self, agents, configure, now = () => performance.now() } = this.#options;
    const { config, configSource: source, configVersion: ifVersion } = state;
    if (config === undefined || source === undefined || now() < this.#againAtMs) return;
    const isMissing = config.fencing?.devices.some(
      ({ asksNodes, targets }) =>
        asksNodes === true && targets.every((target) => target.node !== self),
    );
    if (isMissing !== true || state.member(self)?.presence !== 'joined') return;
    this.#againAtMs = now() + askAgainMs;
    const members = state.members().map(({ node }) => node);
    const found = (await withAskedNodes(config, config, members, agents)).config;
    if (canonicalJson(found) === canonicalJson(config)) return;
    const what = `update the nodes of fence devices, because ${self} has joined`;
    configure({
      kind: 'configure',
      config: found,
      source,
      ifVersion,
      by: self,
      what,
      dryRun: false,
    });
  }
}

type AskedState = Pick<
  ClusterState,
  'config' | 'configSource' | 'configVersion' | 'member' | 'members'
>;

/** A device that does not know this node is not asked with each thing that happens. */
const askAgainMs = 300_000;

async function targetsOf(
  device: FenceDevice,
  members: readonly NodeId[],
  agents: Pick<FenceAgents, 'list'>,
): Promise<readonly FenceTarget[] | string> {
  try {
    const plugs = await agents.list(device);
    return members.flatMap((node) => {
      const found = plugs.find((plug) => isMeant(plug, node));
      return found === undefined ? [] : [{ node, plug: plugFor(found, node, members) }];
    });
  } catch (error) {
    return error instanceof Error ? error.message : String(error);
  }
}

/** A line may hold several nodes: one must never be switched off by the name of another. */
function plugFor({ plug, aliases }: ListedPlug, node: NodeId, members: readonly NodeId[]): string {
  const isOfAnother = members.some((other) => other !== node && isCalled(plug, other));
  return (isOfAnother ? aliases.find((alias) => isCalled(alias, node)) : undefined) ?? plug;
}

/** A node is meant by its name or the first part of it, as machines are often listed with their domain. */
function isMeant({ plug, aliases }: ListedPlug, node: NodeId): boolean {
  return [plug, ...aliases].some((name) => isCalled(name, node));
}

function isCalled(name: string, node: NodeId): boolean {
  const wanted = node.toLowerCase();
  const listed = name.toLowerCase();
  return listed === wanted || listed.split('.')[0] === wanted;
}
