import { agentName } from '../../../model/agents/agent-spec.ts';
import { knownServer } from '../../../model/agents/known-server.ts';
import type { ClusterConfig, PrimitiveConfig } from '../../../model/config.ts';
import { isFloatingAddress } from '../../../model/config-file/checks/check-addresses.ts';
import { featureModels } from '../../../model/feature-model.ts';
import type { ResourceId } from '../../../model/ids.ts';
import { kindOf } from '../../../model/kinds/kinds.ts';
import { cloneShapeOf } from '../../../model/resources/clone-shape.ts';
import { chainTo, settingsOf } from '../../../model/resources/resource-settings.ts';
import { primitivesOf } from '../../../model/resources/resources.ts';
import { isWarm } from '../../../model/resources/warm-standby.ts';
import { relationsOf } from '../../../model/rules/relations.ts';
import type { HandoverMode } from '../model.ts';

/** A floating address whose planned moves take care of its clients. */
export interface HandedAddress {
  readonly resource: ResourceId;
  readonly mode: HandoverMode;
  /** The other primitives that are placed with it. */
  readonly servers: readonly ResourceId[];
  readonly drainMs: number;
  /** Why the configuration rules a handover out. Nodes obey this; the store still accepts the handover of an older release. */
  readonly obstacle: string | undefined;
}

/** In `hold` new clients wait for the drain. They repeat their SYN after 1 and 3 s, and then only after 7 s. */
const defaultDrainMs: Readonly<Record<HandoverMode, number>> = { pass: 30_000, hold: 2000 };

/** Agents that only report something, and have no clients. */
const observers = /^(?:notify|check(?::.*)?|ocf:\w+:(?:pingd?|ethmonitor|Health\w+|SysInfo))$/;

const known = new WeakMap<ClusterConfig, ReadonlyMap<ResourceId, HandedAddress>>();
const none: ReadonlyMap<ResourceId, HandedAddress> = new Map();

/** The store reads which addresses these are, so a change of that set needs a feature level. Their obstacles need none. */
export function handedAddresses(
  config: ClusterConfig | undefined,
): ReadonlyMap<ResourceId, HandedAddress> {
  if (config === undefined) return none;
  const found = known.get(config) ?? new Map(findAll(config).map((it) => [it.resource, it]));
  known.set(config, found);
  return found;
}

function findAll(config: ClusterConfig): readonly HandedAddress[] {
  const single = config.resources.filter(({ kind }) => kind === 'primitive' || kind === 'group');
  const tops = single.filter((top) => primitivesOf(top).some(isFloatingAddress));
  const partners = tops.length === 0 ? new Map() : partnersIn(config);
  return tops.flatMap((top) => {
    const own = primitivesOf(top);
    const tied = [top, ...own].flatMap(({ id }) => partners.get(id) ?? []);
    const others = tied.flatMap((id) =>
      chainTo(config.resources, id).slice(-1).flatMap(primitivesOf),
    );
    const servers = [...new Set([...own, ...others])].filter((it) => !isFloatingAddress(it));
    // Only the servers of its own group keep a warm standby from moving.
    const copies = servers.filter(({ id }) => isPlainCopy(config, id));
    const runsOnce = !isWarm(top) && copies.length < servers.length;
    const meant = runsOnce ? servers : copies;
    return own
      .filter(isFloatingAddress)
      .flatMap((address) => handed(config, address, runsOnce ? 'hold' : 'pass', meant) ?? []);
  });
}

function handed(
  config: ClusterConfig,
  address: PrimitiveConfig,
  mode: HandoverMode,
  primitives: readonly PrimitiveConfig[],
): HandedAddress | undefined {
  const { id: resource } = address;
  const servers = primitives.map(({ id }) => id);
  const { overlap, keepConnections, drainMs: own } = settingsOf(config, resource);
  const [written] = [
    own ?? [],
    featureModels.flatMap((it) => it.drainMs?.(config, resource) ?? []),
    servers.flatMap((id) => settingsOf(config, id).drainMs ?? []),
  ].flat();
  if (servers.length === 0 && overlap !== 'allowed' && written === undefined) return undefined;
  if (written === 0 || keepConnections) return undefined;
  const drainMs = written ?? defaultDrainMs[mode];
  const needsConsent = mode === 'pass' && written === undefined;
  const obstacle =
    obstacleOf(address) ?? (needsConsent ? missingConsent(resource, primitives) : undefined);
  return { resource, mode, servers, drainMs, obstacle };
}

/**
 * During a drain two servers have clients, so two databases would both accept writes, and two brokers would separate publishers from
 * subscribers. A server outside the configuration may be one of these.
 */
function missingConsent(
  address: ResourceId,
  primitives: readonly PrimitiveConfig[],
): string | undefined {
  const remedy = `so its clients are reset. If two servers may have clients at the same time, allow a handover: holdfast resource set ${address} drain=30s`;
  if (primitives.every(({ agent }) => observers.test(agentName(agent))))
    return `the address has no server in the configuration, ${remedy}`;
  for (const server of primitives) {
    const kind = knownServer(server);
    if (kind === 'database' || kind === 'broker') return `${server.id} is a ${kind}, ${remedy}`;
  }
  return undefined;
}

function obstacleOf({ agent, parameters }: PrimitiveConfig): string | undefined {
  if (!kindOf(agent).setsAddresses) return 'only the agent address hands connections over';
  return parameters.via === undefined ? undefined : `it moves by ${parameters.via}`;
}

function isPlainCopy(config: ClusterConfig, id: ResourceId): boolean {
  const shape = cloneShapeOf(config, id);
  return shape?.promoted === 0 && !shape.unique;
}

/** For each name in a rule that places resources together, the names on the other side. */
function partnersIn({ rules }: ClusterConfig): ReadonlyMap<ResourceId, readonly ResourceId[]> {
  const placing = rules.filter(({ kind }) => kind === 'colocation' || kind === 'colocation-sets');
  const partners = new Map<ResourceId, readonly ResourceId[]>();
  for (const { dependent, primary, kind } of relationsOf({ resources: [], rules: placing })) {
    if (kind === 'avoids') continue;
    partners.set(dependent, [...(partners.get(dependent) ?? []), primary]);
    if (kind === 'needs') partners.set(primary, [...(partners.get(primary) ?? []), dependent]);
  }
  return partners;
}
