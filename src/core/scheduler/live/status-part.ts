import { INFINITY_SCORE } from '../../../model/config.ts';
import { awaitsFencing } from '../../../model/fencing/failure-fencing.ts';
import type { Reason } from '../../../model/reason.ts';
import { failedMonitor } from '../../../model/resources/on-fail.ts';
import type { ClusterStatus, TicketStatus } from '../../../model/status.ts';
import { isActive, type Local, localAt } from '../facts.ts';
import type { MoveVerdict } from '../moves.ts';
import type { NodeView } from '../nodes.ts';
import { currentPlaces, HOLD_SCORE, placesOf } from '../places.ts';
import type {
  BanInput,
  FailedInput,
  InstanceInput,
  NodeInput,
  NodeStateInput,
  PolicyInput,
} from '../policy/input.ts';
import { nodeAt, partOf, type Situation } from '../situation.ts';
import type { Instance, Part } from '../units.ts';
import { migrationsOf } from './migrations.ts';
import type { Names } from './names.ts';

export type StatusPart = Pick<
  PolicyInput,
  'nowS' | 'isQuorate' | 'nodes' | 'tickets' | 'states' | 'leader'
> & { readonly wishes: readonly BanInput[] };

export interface StatusSource {
  readonly situation: Situation;
  readonly names: Names;
  readonly tickets: readonly TicketStatus[];
  readonly kept: ClusterStatus['kept'];
  readonly moves: readonly MoveVerdict[];
  /** Units that must not move now. */
  readonly held: ReadonlySet<number>;
  readonly nodes: readonly NodeInput[];
}

/** Nodes that are not members count as empty. `collect-actions.ts` delays starts of resources that they may still run. */
export function statusPart(source: StatusSource): StatusPart {
  const { situation, tickets, kept } = source;
  const instances = readInstances(source);
  const known = situation.nodes.filter(
    ({ index, worker, presence }) =>
      worker || presence === 'joined' || (presence === 'left' && instances[index]?.length !== 0),
  );
  const configured = new Map(source.nodes.map((node) => [node.name, node]));
  return {
    nowS: Math.floor(situation.wallMs / 1000),
    // The leader makes the plan, and it has a quorum.
    isQuorate: true,
    leader: undefined,
    nodes: situation.nodes.map((node) => ({
      ...withKept(ownInput(node, configured.get(node.id)), kept?.[node.id]),
      refusal: node.refusal,
    })),
    tickets: tickets.map(({ ticket, granted, standby, elsewhere }) => ({
      id: ticket,
      isGranted: granted,
      isStandby: standby,
      ...(elsewhere && { elsewhere }),
    })),
    states: known.map((node) => nodeState(node, instances[node.index] ?? [])),
    wishes: wishedPlaces(source),
  };
}

function ownInput({ id, leaving }: NodeView, configured: NodeInput | undefined): NodeInput {
  const input = configured ?? { id, name: id, kind: 'member', attributes: {}, utilization: {} };
  const { maintenance, ...attributes } = input.attributes;
  return leaving && maintenance !== undefined ? { ...input, attributes } : input;
}

/** Permanent attributes override configured ones, and are overridden by those of the present membership. */
function withKept(node: NodeInput, kept: Readonly<Record<string, string>> | undefined): NodeInput {
  return kept === undefined ? node : { ...node, attributes: { ...node.attributes, ...kept } };
}

const emptying: readonly Reason['rule'][] = ['node-standby', 'failure-standby', 'witness'];

function nodeState(node: NodeView, instances: readonly InstanceInput[]): NodeStateInput {
  const refused = node.refusal?.rule;
  const attributes: Record<string, string> = { ...node.attributes };
  const isAway = node.presence === 'left';
  if (refused !== undefined && emptying.includes(refused)) attributes.standby = 'on';
  if (refused === 'node-leaving') attributes.shutdown = '1';
  return {
    id: node.id,
    name: node.id,
    isMember: !isAway,
    isOnline: !isAway,
    join: isAway ? 'down' : 'member',
    expected: isAway ? 'down' : 'member',
    wasFenced: false,
    isMaintenance: node.handsOff !== undefined,
    attributes,
    instances,
  };
}

/** Instances by node. Those that are not listed are stopped. */
function readInstances({ situation, names }: StatusSource): InstanceInput[][] {
  const known = situation.nodes.map((): InstanceInput[] => []);
  for (const instance of situation.instances) {
    for (const node of reportedPlaces(situation, instance)) {
      const local = localAt(instance.locals, node);
      if (!isActive(local) && local.state !== 'blocked') continue;
      known[node]?.push({
        resource: names.inHistory(instance),
        ...instanceInput(situation, instance, local),
      });
    }
  }
  for (const { instance, node, sinceMs } of waitingForNodes(situation)) {
    const lockedAtS = Math.floor(sinceMs / 1000);
    known[node]?.push({ resource: names.inHistory(instance), role: 'unknown', lockedAtS });
  }
  return known;
}

/** Instances that wait for the return of a node. While they still run there, the policy sees that the node leaves. */
function waitingForNodes(
  situation: Situation,
): readonly { readonly instance: Instance; readonly node: number; readonly sinceMs: number }[] {
  const { locks, instances, nodeIndex } = situation;
  return locks.flatMap(({ instance: id, node: name, sinceMs }) => {
    const instance = instances.find((item) => item.id === id);
    const node = nodeIndex.get(name);
    if (instance === undefined || node === undefined) return [];
    const runs = instance.notable.some((place) => isActive(localAt(instance.locals, place)));
    return runs ? [] : [{ instance, node, sinceMs }];
  });
}

/** Of several places the policy sees only one: the instance is stopped at the others in any case. */
function reportedPlaces(situation: Situation, instance: Instance): readonly number[] {
  const { notable, locals } = instance;
  if (notable.length < 2) return notable;
  if (notable.some((node) => locals[node]?.migratedTo !== undefined)) return notable;
  const active = notable.filter((node) => isActive(localAt(locals, node)));
  if (active.length < 2) return notable;
  const places = placesOf(instance);
  const good = places.find((place) => situation.nodes[place]?.refusal === undefined);
  const place = good ?? places[0];
  return place === undefined ? [] : [place];
}

function instanceInput(
  situation: Situation,
  instance: Instance,
  local: Local,
): Omit<InstanceInput, 'resource'> {
  const part = partOf(situation, instance);
  const { state, failure, migratedTo, isPromoted } = local;
  const target = migratedTo && situation.nodeIndex.get(migratedTo);
  const hasLeft = target !== undefined && isActive(localAt(instance.locals, target));
  // The target has joined again since, so the migration cannot be completed.
  const isBrokenOff =
    target !== undefined &&
    !hasLeft &&
    nodeAt(situation, target).presence === 'joined' &&
    localAt(instance.locals, target).arrivingFrom === undefined;
  const role = isPromoted && failure?.action !== 'demote' ? 'promoted' : 'started';
  const failed = failedInput(situation, part, instance, local);
  const isToStop =
    state === 'failed' || isBrokenOff || isRestarted(situation, part, instance, local);
  return {
    role: hasLeft ? 'stopped' : role,
    migratesTo: isBrokenOff ? undefined : migratedTo,
    failed,
    mustStop: isToStop && failed === undefined && state !== 'blocked',
    // After a failed start there is nothing to reload.
    mustReload: situation.reloads.has(instance.id) && failed?.task !== 'start',
  };
}

/** The failure to which the policy must react. */
function failedInput(
  { lasting, config }: Situation,
  { primitive }: Part,
  { home }: Instance,
  { state, failure, isPromoted }: Local,
): FailedInput | undefined {
  // Only for copies of clones: the policy sees other blocked resources as unmanaged.
  if (state === 'blocked') return home === undefined ? undefined : { task: 'stop', intervalMs: 0 };
  if (state === 'failed' && failure !== undefined && awaitsFencing(config, failure)) {
    const task = failure.action === 'exit' ? 'monitor' : failure.action;
    return { task, intervalMs: 0, text: failure.reason, awaitsFencing: true };
  }
  // A copy that stays stopped is banned from its node instead: after a failure the policy would stop all copies.
  const isBanned = home !== undefined && lasting.stopped.has(primitive.id);
  const isPlainRestart = failure?.isCleared === true || failure?.check === 'health';
  if (state !== 'failed' || isBanned || isPlainRestart) return undefined;
  const task = failure?.action;
  if (task === 'start') return { task, intervalMs: 0 };
  if (task === 'promote' || task === 'demote') {
    // Otherwise the action was refused before it began, but the policy would assume that it had an effect.
    return isPromoted ? { task, intervalMs: 0 } : undefined;
  }
  if (failure?.check === 'probe') return { task: 'monitor', intervalMs: 0 };
  const monitor = failedMonitor(primitive, failure?.check);
  const intervalMs = monitor?.intervalMs ?? 10_000;
  const alike = primitive.operations.monitors.filter((other) => other.intervalMs === intervalMs);
  const position = monitor === undefined ? 0 : alike.indexOf(monitor);
  return { task: 'monitor', intervalMs, ...(position > 0 ? { position } : {}) };
}

/** Whether the instance is stopped in any case: its stop is in progress, or it needs a restart. */
function isRestarted(situation: Situation, part: Part, instance: Instance, local: Local): boolean {
  if (local.order?.action === 'stop' || situation.changed.has(instance.id)) return true;
  return situation.overtaken.has(instance.id) || restartWish(situation, part, local) !== undefined;
}

/** The requested restart that this instance has not had yet. */
export function restartWish(situation: Situation, part: Part, local: Local): Reason | undefined {
  for (const wish of situation.wishes) {
    if (wish.kind !== 'restart' || (local.assignment ?? 0) > wish.afterOrder) continue;
    const span = situation.spans.get(wish.resource);
    const isMeant = span?.unit.index === part.unit && span.from <= part.position;
    if (isMeant && part.position <= span.to) {
      return { rule: 'restart-asked', resource: wish.resource };
    }
  }
  return undefined;
}

/**
 * Preferred nodes that are not in the configuration: the target of a move, the node where a unit is held for now, the
 * node where it is starting or ran last, and one of several nodes on which it runs.
 */
function wishedPlaces(source: StatusSource): readonly BanInput[] {
  const { situation, names, moves } = source;
  const places: BanInput[] = [];
  for (const move of moves) {
    const first = move.kind === 'granted' ? move.unit.parts[0] : undefined;
    if (move.kind !== 'granted' || first === undefined || move.unit.clone !== undefined) continue;
    const { resource, to: node } = move.wish;
    const reason: Reason = { rule: 'moved-by-hand', resource, to: node };
    places.push({ resource: first.primitive.id, node, score: INFINITY_SCORE, reason });
  }
  const seen = new Set<string>();
  for (const instance of situation.instances) {
    const part = partOf(situation, instance);
    if (part.frozen !== undefined) continue;
    const resource = names.inWishes(instance);
    // The room on the target of a migration is taken, so no other resource may get it in the meantime.
    for (const { phase, source: from, target } of migrationsOf(situation, instance)) {
      if ((phase !== 'sending' && phase !== 'arrived') || resource === undefined) continue;
      const ends = { from: from.id, to: target.id };
      const reason: Reason = { rule: 'migrates', resource: part.primitive.id, ...ends };
      places.push({ resource, node: target.id, score: HOLD_SCORE, reason, isHabit: true });
    }
    for (const index of resource === undefined ? [] : currentPlaces(instance)) {
      const score = wishFor(source, part, instance, index);
      const node = nodeAt(situation, index).id;
      const key = `${resource} ${node}`;
      if (score <= 0 || resource === undefined || seen.has(key)) continue;
      seen.add(key);
      const reason: Reason = { rule: 'stickiness', node, score };
      places.push({ resource, node, score, reason, isHabit: true });
    }
  }
  return places;
}

function wishFor(
  { held, situation }: StatusSource,
  part: Part,
  instance: Instance,
  node: number,
): number {
  if (held.has(part.unit)) return HOLD_SCORE;
  if (countsForItself(instance, node)) return 0;
  if (instance.home === undefined)
    return placesOf(instance).length === 0 && followsPromoted(situation, part)
      ? 0
      : part.stickiness;
  // A preference for a copy applies to the whole clone, so all of them together must count less than a running copy.
  const isComing = instance.locals[node]?.order?.action === 'start';
  return Math.min(1, part.stickiness) * (isComing ? 0.002 : 0.001);
}

/** The last node of such a resource must not outweigh the promotion scores, which say where the newest data is. */
function followsPromoted({ rules, spans }: Situation, { unit }: Part): boolean {
  return rules.some(
    (rule) =>
      rule.kind === 'colocation' &&
      rule.primaryRole === 'promoted' &&
      rule.score >= INFINITY_SCORE &&
      spans.get(rule.dependent)?.unit.index === unit,
  );
}

/** Whether it runs only there: then the policy itself adds the stickiness. */
function countsForItself(instance: Instance, node: number): boolean {
  const runs = instance.notable.filter((other) => {
    const local = localAt(instance.locals, other);
    return isActive(local) || local.state === 'blocked';
  });
  return runs.length === 1 && runs[0] === node;
}
