import type { ClusterConfig, PrimitiveConfig } from '../../../model/config.ts';
import { type InstanceId, instanceId, primitiveOf } from '../../../model/ids.ts';
import { kindOf } from '../../../model/kinds/kinds.ts';
import { LOCAL_RESTART_LEVEL } from '../../../model/levels.ts';
import { missingConnections, missingWays } from '../../../model/network/connections.ts';
import { fileResources, fileVerdictIn } from '../../../model/readiness/file-readiness.ts';
import { lacksIn } from '../../../model/readiness/lacks.ts';
import { failureLimits, standingFailures } from '../../../model/resources/failure-limits.ts';
import { isLasting } from '../../../model/resources/on-fail.ts';
import { settingsOf } from '../../../model/resources/resource-settings.ts';
import { primitiveById } from '../../../model/resources/resources.ts';
import { primitivesNamed } from '../../../model/rules/primitives-named.ts';
import { isConfigured } from '../../../model/runs/configured-instance.ts';
import { type MemberStatus, NOT_RUNNING, type Order, works } from '../../../model/status.ts';
import { kept } from '../../../sections/kept/kept.ts';
import { instanceKey } from '../instance-key.ts';
import { whyNotStartedAgain } from '../order-guard.ts';
import { hasFormerDefinition } from '../runs/run-notes.ts';
import type { State } from '../state.ts';
import { needsProbe } from '../unconfirmed.ts';
import { isOrdinaryNode, rulesKeepItOn, type Whole, wholeAround } from './restart-config.ts';

/** The attributes by which an agent takes its node out of service, as in Pacemaker. */
const switches: readonly string[] = ['standby', 'maintenance', 'shutdown', 'terminate'];

type Place = Pick<Order, 'instance' | 'node'>;

/**
 * Whether the scheduler would certainly answer the death of an instance with its stop and its start on the same node,
 * immediately, and with nothing else (docs/dev/adr/0146). In any doubt the answer is no.
 *
 * The store asks this when it applies an entry, so another answer for the same state needs a new feature level.
 */
export function mayRestartLocally(state: State, place: Place, wallMs: number): boolean {
  const { config, level, halt, disarmed } = state;
  const { instance, node } = place;
  const member = state.members.get(node);
  const primitive = primitiveById(config, primitiveOf(instance));
  if (level < LOCAL_RESTART_LEVEL || !config || !member || !primitive) return false;
  if (halt || disarmed || !isConfigured(config, instance)) return false;
  const whole = wholeAround(config, primitive, wallMs);
  if (whole === undefined || kindOf(primitive.agent).data !== undefined) return false;
  const others = state.members.list
    .filter((it) => it.presence === 'joined' && config.nodes[it.node]?.role !== 'witness')
    .flatMap((it) => (it.node === node ? [] : it.node));
  const reason = { rule: 'should-run', resource: primitive.id } as const;
  const start = { instance, node, action: 'start', takeover: false, reason } as const;
  const siblings = whole.together.map(({ id }) =>
    instanceId(`${id}${instance.slice(primitive.id.length)}`),
  );
  // The stop of a server waits for an address that leaves its node.
  const held = whole.addresses
    .map(({ id }) => instanceId(id))
    .filter((id) => state.instances.get(instanceKey(id, node))?.role !== 'stopped');
  const rivals = whole.isCopied && held.length === 0 ? [] : others;
  return (
    isInService(state, config, member) &&
    rulesKeepItOn(config, whole, { node, others: rivals }, wallMs) &&
    !hasFault(state, config, whole, member) &&
    !hasWork(state, config, whole) &&
    [...siblings, ...held].every((id) => isSettled(state, { instance: id, node })) &&
    siblings.every((sibling) => others.every((other) => isAbsent(state, whole, sibling, other))) &&
    isWithinLimits(state, config, primitive, place, wallMs) &&
    whyNotStartedAgain(state, { ...start, incarnation: member.incarnation }) === undefined
  );
}

function isInService(state: State, config: ClusterConfig, member: MemberStatus): boolean {
  const { node, behind, isSilent, evicted } = member;
  const attributes = {
    ...config.nodes[node]?.attributes,
    ...state.sections.of(kept).get(node),
    ...member.attributes,
  };
  if (behind || isSilent || evicted || state.leaving.has(node)) return false;
  return isOrdinaryNode(config, node) && switches.every((name) => attributes[name] === undefined);
}

/** Whether another node may be better for a resource that is stopped (docs/concepts/placement.md). */
function hasFault(
  { health = [], failures }: State,
  config: ClusterConfig,
  { ids, together, addresses }: Whole,
  { node, attributes = {} }: MemberStatus,
): boolean {
  const isHere = (item: { readonly node: string }): boolean => item.node === node;
  const checks = health.filter(
    ({ server, address }) => ids.has(server) || ids.has(address ?? server),
  );
  return (
    missingConnections(attributes).length +
      missingWays([...together, ...addresses], attributes).length >
      0 ||
    lacksIn(attributes).some(({ resources }) => resources.some((id) => ids.has(id))) ||
    [...ids].some((id) => fileResources(config).has(id) && fileVerdictIn(attributes, id)) ||
    checks.some((it) => it.incidents.some(({ isDown }) => isDown) || it.avoided.some(isHere)) ||
    checks.some((it) => it.sightings.some((seen) => isHere(seen) && seen.result === 'failed')) ||
    failures.some(
      (it) => (isHere(it) || ids.has(primitiveOf(it.instance))) && isLasting(config, it),
    )
  );
}

/** Whether an order, a wish, an update, a lock or an adoption concerns the resource. */
function hasWork(state: State, config: ClusterConfig, { ids }: Whole): boolean {
  const { orders, locks, interrupted, wishes, updates = [], outside } = state;
  const places = [...orders.values(), ...locks, ...interrupted];
  return (
    outside !== undefined ||
    places.some(({ instance }) => ids.has(primitiveOf(instance))) ||
    wishes.some((it) => primitivesNamed(config, it.resource).some(({ id }) => ids.has(id))) ||
    updates.some(({ primitives }) => primitives.some((id) => ids.has(id)))
  );
}

/** Whether the node owns an instance that works with its present definition. */
function isSettled(state: State, place: Place): boolean {
  const key = instanceKey(place.instance, place.node);
  const status = state.instances.get(key);
  if (status?.assignment === undefined || status.role !== 'started' || !works(status)) return false;
  const { lookAgain, isGivenUp, migratedTo, arrivingFrom } = status;
  if ((lookAgain ?? isGivenUp ?? migratedTo ?? arrivingFrom) !== undefined) return false;
  const run = state.runs.get(key);
  return !!run && !run.former && !run.successors && !hasFormerDefinition(state, place);
}

/** Whether no probe or stop on another node comes before the start. */
function isAbsent(
  state: State,
  { isCopied }: Whole,
  instance: InstanceId,
  node: Place['node'],
): boolean {
  const status = state.instances.get(instanceKey(instance, node));
  if (status === undefined) return isCopied || !needsProbe(state, instance, node);
  return status.role === 'stopped' && !status.lookAgain && !status.arrivingFrom;
}

/** Whether one more failure leads neither to a ban nor to a back-off. */
function isWithinLimits(
  { failures, members }: State,
  config: ClusterConfig,
  { id }: PrimitiveConfig,
  { instance, node }: Place,
  atMs: number,
): boolean {
  const death = {
    instance,
    node,
    action: 'exit',
    exitCode: NOT_RUNNING,
    reason: '',
    atMs,
  } as const;
  const former = standingFailures({ failures, members: members.list });
  const own = [...former.filter((it) => it.node === node), death];
  const primitives = [{ id, meta: settingsOf(config, id, atMs) }];
  const unit = { primitives, nodes: [node], isCloned: false };
  return failureLimits([unit], { failures: own, instances: [], orders: [] }, atMs).length === 0;
}
