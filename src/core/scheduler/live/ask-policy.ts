import { featureModels } from '../../../model/feature-model.ts';
import { devicesToUnfence } from '../../../model/fencing/unfencing.ts';
import { type NodeId, nodeId } from '../../../model/ids.ts';
import { tieTestOf } from '../../../model/local-data/data-ties.ts';
import type { Snapshot } from '../../../model/plan.ts';
import { type ConfigInput, configInput } from '../config-input/config-input.ts';
import type { DesiredCopies } from '../desired-copies.ts';
import { isUp, localAt } from '../facts.ts';
import { type Avoiding, avoidFaults } from '../faults/avoid-faults.ts';
import { FaultTable } from '../faults/fault-table.ts';
import { withLeadsFirst } from '../group-leads.ts';
import { holdWishes } from '../holds.ts';
import { canBeOrdered } from '../links.ts';
import { type GrantedMove, judgeMoves, type MoveVerdict } from '../moves.ts';
import { placesOf } from '../places.ts';
import type { Decision, PolicyPlacement } from '../policy/decision.ts';
import type {
  BanInput,
  ConstraintInput,
  NodeStateInput,
  PolicyInput,
  ResourceInput,
} from '../policy/input.ts';
import { promotionBars } from '../role-moves.ts';
import { nodeAt, partOf, readSituation, type Situation } from '../situation.ts';
import { hasFailedBesideAll, readTies, type Ties, tiedUnits } from '../ties.ts';
import type { Instance, Unit } from '../units.ts';
import { behindBans, calmerOf, isProbeDeferred, staysWishes } from './behind-nodes.ts';
import { decideSteadily } from './circles.ts';
import { dataBans } from './data-bans.ts';
import { Names } from './names.ts';
import { settledUnits, stayingFirst } from './placing-order.ts';
import { statusPart } from './status-part.ts';
import { stickinessOfServers, warmUnits } from './warm-addresses.ts';

/** The decision of the policy about a live cluster, with the cluster's own names. */
export interface Answer extends Avoiding {
  readonly names: Names;
  /** The node and role that the policy gives to each instance, by its index. */
  readonly placements: readonly (PolicyPlacement | undefined)[];
  readonly moves: readonly MoveVerdict[];
  /** Units that would move, but wait until they are probed everywhere; with the nodes that are not probed yet. */
  readonly waiting: ReadonlyMap<number, readonly NodeId[]>;
  readonly copies: DesiredCopies;
  /** When the answer changes because of the time; wall clock, ms. */
  readonly recheckAtMs: number | undefined;
}

/**
 * Asks the policy. A healthy resource moves to a better node only when it, and all that is colocated with it, has been
 * probed everywhere. If the answer would move others, the policy is asked again with those held in place. The same
 * goes for resources on a node that is behind.
 */
export function askPolicy(snapshot: Snapshot, faults: FaultTable, copies: DesiredCopies): Answer {
  const { situation, ties } = faults;
  const config = configInput(snapshot.config, snapshot.wallMs);
  const askOnce = (now: Snapshot, table: FaultTable, wanted: Wanted): Asked => {
    const seen = table.situation;
    const names = new Names(seen);
    const input = inputFor(now, seen, config.input, names, wanted);
    const avoiding = avoidFaults(table, wanted, (bars) => {
      const bans = [...bars.bans, ...input.bans, ...copies.bans];
      const unpromotable = [...input.unpromotable, ...bars.unpromotable];
      const decide = (more: readonly BanInput[]): Decision =>
        decideSteadily(
          seen,
          withLeadsFirst(seen, { ...input, bans: [...bans, ...more], unpromotable }),
        );
      const decision = decide([]);
      const closed = copies.withoutSource(decision);
      return closed.length === 0 ? decision : decide(closed);
    });
    return { names, ...avoiding };
  };
  const moves = judgeMoves(snapshot, faults, (other, granted) => {
    const seen = other === snapshot ? undefined : readSituation(other);
    const table = seen ? new FaultTable(seen, readTies(seen), faults.soft) : faults;
    return askOnce(other, table, { moves: granted, held: new Set() }).decision;
  });
  const granted = moves.filter((move) => move.kind === 'granted');
  const moved = new Set(granted.flatMap(({ unit }) => [...tiedUnits(ties, unit)]));
  const waiting = new Map<number, readonly NodeId[]>();
  const stays = new Map<string, BanInput>();
  const place = (wanted: Wanted): Asked & Pick<Answer, 'placements'> => {
    const asked = askOnce(snapshot, faults, wanted);
    return { ...asked, placements: placementsByInstance(situation, asked.decision, asked.names) };
  };
  for (;;) {
    const held = new Set(waiting.keys());
    const wanted = { moves: granted, held, stays: [...stays.values()] };
    const marked = place(wanted);
    for (const wish of [
      ...staysWishes(situation, marked.placements, moved),
      ...holdWishes(situation, marked.placements, granted),
    ]) {
      stays.set(`${wish.resource} ${wish.node}`, wish);
    }
    if (stays.size > wanted.stays.length) continue;
    const calmer = calmerOf(situation, marked, () =>
      place({ moves: granted, held, isUnmarked: true }),
    );
    const early = movesTooEarly(situation, ties, calmer.placements, held);
    if (early.size === 0) {
      const times = [config, faults].flatMap(({ recheckAtMs }) => recheckAtMs ?? []);
      const recheckAtMs = times.length === 0 ? undefined : Math.min(...times);
      return { ...calmer, moves, waiting, copies, recheckAtMs };
    }
    for (const [unit, nodes] of early) waiting.set(unit, nodes);
  }
}

interface Asked extends Avoiding {
  readonly names: Names;
}

interface Wanted {
  readonly moves: readonly GrantedMove[];
  /** Units that must not move now. */
  readonly held: ReadonlySet<number>;
  /** Preferences that keep resources on nodes that are behind, or in place for a hold. */
  readonly stays?: readonly BanInput[] | undefined;
  /** Nothing is banned from nodes that are behind. */
  readonly isUnmarked?: boolean | undefined;
}

function inputFor(
  snapshot: Snapshot,
  situation: Situation,
  config: ConfigInput['input'],
  names: Names,
  wanted: Wanted,
): PolicyInput & Required<Pick<PolicyInput, 'bans' | 'unpromotable'>> {
  const { tickets = [], kept } = snapshot.status;
  const { nodes, resources } = config;
  const source = { situation, names, tickets, kept, ...wanted, nodes };
  const { wishes, ...status } = statusPart(source);
  const own = config.constraints.filter(
    (constraint) => !isWithinOne(situation, constraint) && !pullsInVain(situation, constraint),
  );
  const settled = settledUnits(situation);
  const known = asTheyAre(situation, resources);
  const countsCapacity = config.options.placement !== 'default';
  return {
    ...status,
    states: status.states.map((it) => withFeatureAttributes(it, snapshot)),
    isAllKnown: true,
    placing: { settled, isApartFromAll: true },
    options: { ...config.options, fencing: 'off', probes: false },
    // With utilization, the policy itself places settled units first.
    resources: countsCapacity ? known : stayingFirst(situation, known, settled, own),
    constraints: own.map((it) => withoutBrokenInfluence(situation, it)).toSorted(byStrength),
    unpromotable: [
      ...featureModels.flatMap((feature) => feature.unpromotable?.(snapshot) ?? []),
      ...wanted.moves.flatMap((move) => promotionBars(situation, move)),
    ],
    bans: [
      ...copyBans(situation),
      ...dataBans(situation),
      ...featureModels.flatMap(
        (feature) => feature.bans?.(snapshot, tieTestOf(snapshot.config, snapshot.status)) ?? [],
      ),
      ...unfencingBans(situation),
      ...(wanted.isUnmarked === true ? [] : behindBans(situation, names)),
      ...(wanted.stays ?? []),
      ...warmUnits(situation).flatMap((units) => stickinessOfServers(situation, units)),
      ...wishes,
    ],
  };
}

function withFeatureAttributes(state: NodeStateInput, snapshot: Snapshot): NodeStateInput {
  const more = featureModels.map((feature) => feature.attributes?.(snapshot, nodeId(state.name)));
  return { ...state, attributes: Object.assign({}, state.attributes, ...more) };
}

/** Copies of clones that a failure has stopped until a cleanup, each with all other parts of its copy. */
function copyBans({ lasting, spans }: Situation): readonly BanInput[] {
  return [...lasting.stopped].flatMap(([primitive, { nodes }]) => {
    const unit = spans.get(primitive)?.unit;
    if (unit?.clone === undefined) return [];
    return unit.parts.flatMap((part) =>
      [...nodes].map(([node, reason]): BanInput => {
        return { resource: part.primitive.id, node, reason };
      }),
    );
  });
}

/** Mandatory rules come first, because the policy uses the first of two ordering rules for the same actions. */
function byStrength(a: ConstraintInput, b: ConstraintInput): number {
  return Number(isOptional(a)) - Number(isOptional(b));
}

function isOptional(constraint: ConstraintInput): boolean {
  return constraint.kind === 'order' && constraint.strength === 'optional';
}

/** A rule between parts of one unit has no effect: the order of the parts decides, if they have one. */
function isWithinOne({ spans }: Situation, constraint: ConstraintInput): boolean {
  const [a, b] =
    constraint.kind === 'order'
      ? [constraint.first, constraint.then]
      : constraint.kind === 'colocation'
        ? [constraint.dependent, constraint.primary]
        : [];
  if (a === undefined || b === undefined) return false;
  const [one, other] = [a, b].map(({ resource }) => spans.get(resource as never));
  if (one === undefined || other === undefined) return false;
  return constraint.kind === 'order' ? !canBeOrdered(one, other) : one.unit === other.unit;
}

/**
 * A dependent that is stopped on purpose must not influence the placement of others, because they would move for
 * nothing.
 */
function pullsInVain({ spans }: Situation, constraint: ConstraintInput): boolean {
  if (constraint.kind !== 'colocation' || constraint.dependent === undefined) return false;
  const span = spans.get(constraint.dependent.resource as never);
  const parts = span?.unit.parts.slice(span.from, span.to + 1) ?? [];
  return parts.length > 0 && parts.every((part) => part.intended !== undefined);
}

function withoutBrokenInfluence(
  situation: Situation,
  constraint: ConstraintInput,
): ConstraintInput {
  if (constraint.kind !== 'colocation' || constraint.primary?.role !== 'promoted')
    return constraint;
  const { dependent, primary } = constraint;
  const isBroken = dependent && hasFailedBesideAll(situation, dependent.resource, primary.resource);
  return isBroken ? { ...constraint, influence: false } : constraint;
}

/**
 * A resource that could not be stopped counts as unmanaged, so that its colocated resources stay with it. A resource
 * that a failure has stopped until a cleanup counts as stopped by a user.
 */
function asTheyAre(
  situation: Situation,
  resources: readonly ResourceInput[],
): readonly ResourceInput[] {
  const blocked = new Set<string>();
  for (const instance of situation.instances) {
    const isBlocked = situation.nodes.some(
      ({ index, presence }) => presence === 'joined' && instance.locals[index]?.state === 'blocked',
    );
    if (isBlocked && instance.home === undefined) {
      blocked.add(partOf(situation, instance).primitive.id);
    }
  }
  const { spans, lasting } = situation;
  const ended = [...lasting.stopped.keys()].filter((id) => spans.get(id)?.unit.clone === undefined);
  const said = new Map<string, ResourceInput['meta']>([
    ...ended.map((id) => [id, { targetRole: 'stopped' }] as const),
    ...[...blocked].map((id) => [id, { managed: false }] as const),
  ]);
  return said.size === 0 ? resources : resources.map((item) => withMeta(item, said));
}

function withMeta(
  resource: ResourceInput,
  said: ReadonlyMap<string, ResourceInput['meta']>,
): ResourceInput {
  if (resource.children.length > 0) {
    return { ...resource, children: resource.children.map((child) => withMeta(child, said)) };
  }
  const own = said.get(resource.id);
  return own === undefined ? resource : { ...resource, meta: { ...resource.meta, ...own } };
}

function placementsByInstance(
  situation: Situation,
  decision: Decision,
  names: Names,
): readonly (PolicyPlacement | undefined)[] {
  const placements: (PolicyPlacement | undefined)[] = situation.instances.map(() => undefined);
  names.settle(decision);
  for (const placement of decision.placements) {
    const found = names.ofPlacement(placement);
    if (found !== undefined) placements[found.index] = placement;
  }
  return placements;
}

/** Healthy units that would move before they are probed everywhere. */
function movesTooEarly(
  situation: Situation,
  ties: Ties,
  placements: readonly (PolicyPlacement | undefined)[],
  held: ReadonlySet<number>,
): ReadonlyMap<number, readonly NodeId[]> {
  const early = new Map<number, readonly NodeId[]>();
  for (const unit of situation.units) {
    if (unit.clone !== undefined || held.has(unit.index)) continue;
    const isMoving = unit.parts.some((part) =>
      part.instances.some((instance) => leavesGoodPlace(situation, instance, placements)),
    );
    if (!isMoving) continue;
    const nodes = unprobedNodes(situation, ties, unit);
    if (nodes.length > 0) early.set(unit.index, nodes);
  }
  return early;
}

function leavesGoodPlace(
  situation: Situation,
  instance: Instance,
  placements: readonly (PolicyPlacement | undefined)[],
): boolean {
  const to = placements[instance.index]?.node;
  const [place, ...others] = placesOf(instance);
  if (to === undefined || place === undefined || others.length > 0) return false;
  const node = nodeAt(situation, place);
  return node.id !== to && node.refusal === undefined && isUp(localAt(instance.locals, place));
}

/**
 * Bans on nodes that a fence device has not unfenced yet, for resources with `needs: unfencing` and for those without
 * `needs`. Resources that already run there stay, even if the device was changed.
 */
function unfencingBans({ config, nodes, units }: Situation): readonly BanInput[] {
  if (config.fencing?.devices.every(({ unfences }) => unfences !== true) !== false) return [];
  const closed = nodes.filter(
    ({ id, worker, attributes }) =>
      worker && devicesToUnfence(config.fencing, id, attributes).length > 0,
  );
  if (closed.length === 0) return [];
  return units.flatMap(({ parts }) => {
    // What is placed as a whole waits as a whole.
    if (parts.every(({ settings: { needs = 'unfencing' } }) => needs !== 'unfencing')) return [];
    const places = new Set(parts.flatMap((part) => part.instances.flatMap(placesOf)));
    return parts.flatMap(({ primitive: { id: resource } }) =>
      closed
        .filter(({ index }) => !places.has(index))
        .map(({ id: node }): BanInput => {
          return { resource, node, reason: { rule: 'needs-unfencing', node } };
        }),
    );
  });
}

/** The nodes on which a unit, or another one that is colocated with it, is not probed yet. */
function unprobedNodes(situation: Situation, ties: Ties, unit: Unit): readonly NodeId[] {
  const tied = tiedUnits(ties, unit);
  const instances = [...tied].flatMap((item) => item.parts.flatMap((part) => part.instances));
  return situation.nodes
    .filter((node) => node.worker)
    .filter((node) =>
      instances.some(
        (instance) =>
          (instance.home === undefined || instance.home === node.index) &&
          localAt(instance.locals, node.index).state === 'unknown' &&
          !isProbeDeferred(situation, instance, node),
      ),
    )
    .map((node) => node.id);
}
