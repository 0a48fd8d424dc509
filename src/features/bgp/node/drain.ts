import type { ClusterState } from '../../../core/store/cluster-state.ts';
import type { ClusterConfig, PrimitiveConfig } from '../../../model/config.ts';
import { type NodeId, primitiveOf, type ResourceId, resourceId } from '../../../model/ids.ts';
import type { Reason } from '../../../model/reason.ts';
import { primitivesOf } from '../../../model/resources/resources.ts';
import { complete } from '../../../model/settings/setting.ts';
import { updateSettings } from '../../../model/settings/update.ts';
import { type MemberStatus, works } from '../../../model/status.ts';
import { drainedCopies } from '../../../model/updates/drained-copies.ts';
import { updateRules } from '../../../model/updates/update-rules.ts';
import { isOutOfService } from '../../../model/updates/update-status.ts';
import { prefixesOf } from '../model/prefixes.ts';
import { speakerIn } from '../model/speaker.ts';
import { birdResource, familyOf, peersOf } from '../model.ts';
import { faultOf, serversOf } from './anycast.ts';

/** A stop waits no longer for its drain, because a shutdown has a time limit. */
const WAIT_MAX_MS = 30_000;

/** The reasons of stops that can wait. A stop for a failure, a ticket or a lost quorum cannot. */
const plannedRules: ReadonlySet<Reason['rule']> = new Set([
  'node-standby',
  'node-leaving',
  'update',
  'restart-asked',
  'config-changed',
]);

/** An anycast address is withdrawn from a node whose servers still work. */
export interface Drain {
  /** The cause, as a clause. */
  readonly why: string;
  /** The orders that stop the address or a server, if they can wait. */
  readonly stops: readonly number[];
  /** The time from the withdrawal to those stops. */
  readonly forMs: number;
}

/** The drains on a node, by the resource of the address. */
export function drainsOn(state: ClusterState, node: NodeId): ReadonlyMap<ResourceId, Drain> {
  const { config } = state;
  const drains = new Map<ResourceId, Drain>();
  if (config?.bgp === undefined) return drains;
  for (const top of config.resources) {
    for (const address of primitivesOf(top).filter((it) => prefixesOf(it).length > 0)) {
      const drain = drainOf(state, node, address, serversOf(config, top));
      if (drain !== undefined) drains.set(address.id, drain);
    }
  }
  return drains;
}

/** Undefined: the copy on that node is not about to restart or stop, or no other node announces the address. */
function drainOf(
  state: ClusterState,
  node: NodeId,
  address: PrimitiveConfig,
  servers: readonly ResourceId[],
): Drain | undefined {
  const { config } = state;
  if (config === undefined || servers.length === 0) return undefined;
  const facts = state.facts();
  const parts = [address.id, ...servers];
  const copyOn = (on: NodeId) => {
    const statuses = state.instancesOn(on).filter((it) => parts.includes(primitiveOf(it.instance)));
    const stops = facts.orders.filter(
      (it) => it.node === on && it.action === 'stop' && parts.includes(primitiveOf(it.instance)),
    );
    return { statuses, stops, instances: statuses.map(({ instance }) => instance) };
  };
  const { statuses, stops, instances } = copyOn(node);
  const isPlanned = stops.some(({ reason }) => plannedRules.has(reason.rule));
  if (!isPlanned && !instances.some((it) => isOutOfService(facts, it))) return undefined;
  const own = { instances, isUsable: false, isStopping: isPlanned };
  const others = facts.members
    .filter((member) => member.node !== node)
    .map((member) => {
      const copy = copyOn(member.node);
      const isUsable = announces(state, member, address, servers);
      return { instances: copy.instances, isUsable, isStopping: copy.stops.length > 0 };
    });
  if (!drainedCopies(facts, [own, ...others]).has(own)) return undefined;
  const canWait = isPlanned && statuses.every((it) => it.role === 'stopped' || works(it));
  return {
    why: `its copy is ${isPlanned ? 'about to stop' : 'being updated'}`,
    stops: canWait ? stops.map(({ id }) => id) : [],
    forMs: Math.min(drainMsOf(config, servers), WAIT_MAX_MS),
  };
}

/** Whether routers have all routes of an address from another node, by its own report. */
function announces(
  state: ClusterState,
  { node, presence, attributes }: MemberStatus,
  address: PrimitiveConfig,
  servers: readonly ResourceId[],
): boolean {
  const speaker = speakerIn(attributes);
  if (presence !== 'joined' || speaker === undefined) return false;
  const connected = peersOf(state.config?.bgp ?? [], node)
    .filter(({ name }) => speaker.sessions.some(({ peer, isUp }) => peer === name && isUp))
    .map(({ at }) => familyOf(at));
  return (
    prefixesOf(address).every((prefix) => connected.includes(familyOf(prefix))) &&
    !speaker.withheld.some(({ resource }) => resource === address.id) &&
    [address.id, resourceId(birdResource), ...servers].every(
      (id) => faultOf(state, node, id, new Map()) === undefined,
    )
  );
}

/** The longest `drain` of the clones with these servers. */
function drainMsOf(config: ClusterConfig, servers: readonly ResourceId[]): number {
  const times = [...updateRules(config).values()]
    .filter(({ primitives }) => primitives.some(({ id }) => servers.includes(id)))
    .map(({ drainMs }) => drainMs);
  return times.length > 0 ? Math.max(...times) : complete(updateSettings, {}).drainMs;
}
