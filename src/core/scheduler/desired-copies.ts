import { sortedBy } from '../../base/order.ts';
import type { CloneConfig, ClusterConfig } from '../../model/config.ts';
import { defaultNode } from '../../model/config.ts';
import { type NodeId, primitiveOf, type ResourceId } from '../../model/ids.ts';
import type { CopyNote, Snapshot } from '../../model/plan.ts';
import type { Reason } from '../../model/reason.ts';
import {
  copyAttribute,
  copyAttributesIn,
  type HeldCopy,
  heldCopyText,
  readHeldCopy,
} from '../../model/resources/copy-holders.ts';
import { primitivesOf } from '../../model/resources/resources.ts';
import { nodesThatMayRun } from '../../model/rules/may-run.ts';
import { type InstanceStatus, type MemberStatus, works } from '../../model/status.ts';
import type { Decision } from './policy/decision.ts';
import type { BanInput } from './policy/input.ts';

/** A copy stays where it is whatever rules prefer: to move it, all its data would be copied. */
const STAYS_SCORE = 100_000;
/** Less than that of a running copy, which is chosen if one of them is too many. */
const RETURNS_SCORE = STAYS_SCORE / 2;

/**
 * A copy that fails again and again is missing all the time: it is back only when it has run this long. The leader makes
 * a new plan at least this often, so this needs no deadline.
 */
const STEADY_MS = 60_000;

/** What the copies of clones with `replace-after` mean for the present plan. */
export interface DesiredCopies {
  /** The same snapshot, in which each of these clones has as many copies as may run now. */
  readonly snapshot: Snapshot;
  readonly bans: readonly BanInput[];
  /** For each place of a new copy (`placeKey`): the node whose copy it replaces. */
  readonly replaced: ReadonlyMap<string, NodeId>;
  /** Further bans, if a decision would start a new copy and stop all from which it could get its data. */
  withoutSource(decision: Decision): readonly BanInput[];
  /** What is to be remembered about nodes. */
  readonly notes: readonly CopyNote[];
  /** When another node gets a copy if nothing else happens; wall clock, ms. */
  readonly recheckAtMs: number | undefined;
}

type ReplacingClone = CloneConfig & { readonly max: number; readonly replaceAfterMs: number };

/** A node, and its copy of one clone. */
interface Holder {
  readonly node: NodeId;
  /** The node may run the copy now, or keeps it in maintenance. */
  readonly isOpen: boolean;
  readonly runs: boolean;
  readonly isFit: boolean;
  /** Its stop has begun and is not complete: the members of a group stop one after the other. */
  readonly isStopping: boolean;
  /** When it last started or stopped; wall clock. */
  readonly sinceMs: number;
  /** What is remembered of its data; undefined: it has none that was ever complete. */
  readonly held: HeldCopy | undefined;
}

/**
 * Keeps the desired number of copies of clones whose copies have data. Such a copy belongs to its node: if that is gone,
 * another node gets a new copy only after `replace-after`. Until the new one is fit, the old ones continue, also one
 * that has returned; then the surplus one is stopped.
 */
export function desiredCopies(snapshot: Snapshot): DesiredCopies {
  const clones = snapshot.config.resources.filter(isReplacing);
  const plans = clones.map((clone) => planClone(clone, snapshot));
  const ends = plans.flatMap(({ replaceAtMs }) => replaceAtMs ?? []);
  return {
    snapshot: withLimits(snapshot, new Map(plans.map(({ clone, max }) => [clone, max]))),
    bans: plans.flatMap(({ bans }) => bans),
    withoutSource: (decision) => plans.flatMap((plan) => plan.withoutSource(decision)),
    replaced: new Map(plans.flatMap(({ replaced }) => replaced)),
    notes: [...plans.flatMap(({ notes }) => notes), ...forgotten(snapshot, clones)],
    recheckAtMs: ends.length === 0 ? undefined : Math.min(...ends),
  };
}

export function placeKey(clone: ResourceId, node: NodeId): string {
  return `${clone} ${node}`;
}

function isReplacing(resource: ClusterConfig['resources'][number]): resource is ReplacingClone {
  if (resource.kind !== 'clone') return false;
  return resource.replaceAfterMs !== undefined && resource.max !== undefined;
}

interface ClonePlan extends Pick<DesiredCopies, 'withoutSource'> {
  readonly clone: ResourceId;
  readonly max: number;
  readonly bans: readonly BanInput[];
  readonly replaced: readonly (readonly [place: string, former: NodeId])[];
  readonly notes: readonly CopyNote[];
  readonly replaceAtMs: number | undefined;
}

function planClone(clone: ReplacingClone, snapshot: Snapshot): ClonePlan {
  const { wallMs } = snapshot;
  const all = holdersOf(clone, snapshot);
  // A surplus copy is no longer fit once its stop has begun. It must not count as a new one that is awaited.
  const hasEnough = all.filter(({ isOpen, isFit }) => isOpen && isFit).length >= clone.max;
  const ending = all.filter(({ isOpen, isStopping }) => hasEnough && isOpen && isStopping);
  const holders = all.filter((holder) => !ending.includes(holder));
  const running = holders.filter(({ isOpen, runs }) => isOpen && runs);
  const away = holders.filter(({ isOpen, runs, held }) => held !== undefined && !(isOpen && runs));
  const returning = away.filter(({ isOpen }) => isOpen);
  const sources = holders.filter(({ runs, held }) => runs && held !== undefined);
  // After an outage of the whole cluster the nodes return one after the other.
  const aliveMs = Math.min(wallMs, ...sources.map(({ sinceMs }) => sinceMs));
  const endOf = ({ held }: Holder): number =>
    Math.max(held?.sinceMs ?? wallMs, aliveMs) + clone.replaceAfterMs;
  const awaited = away.filter((holder) => endOf(holder) > wallMs);
  // Without a copy that works, a new one would begin with no data.
  const hasSource = away.length === 0 || sources.length > 0;
  const free = Math.max(0, clone.max - running.length - awaited.length);
  const spares = hasSource ? free : 0;
  const present = running.length + returning.length;
  const surplus = Math.max(0, present - clone.max);
  const unfit = running.filter(({ isFit }) => !isFit).length;
  const max = Math.min(clone.max, present + spares) + Math.min(surplus, unfit);
  const isShort = running.length < clone.max && away.length > 0;
  const reason: Reason = isShort
    ? {
        rule: 'copy-awaited',
        resource: clone.id,
        nodes: (hasSource ? awaited : away).map(({ node }) => node),
        ...(hasSource
          ? { afterMs: clone.replaceAfterMs, untilMs: Math.min(...awaited.map(endOf)) }
          : {}),
      }
    : { rule: 'clone-limit', resource: clone.id, max: clone.max };
  const missing = away.find((holder) => !awaited.includes(holder))?.node;
  return {
    clone: clone.id,
    max,
    bans: [
      ...holders.flatMap((holder) => placeOf(clone, holder, spares > 0 ? undefined : reason)),
      ...ending.flatMap(({ node }) =>
        primitivesOf(clone).map(({ id }) => ({ resource: id, node, reason })),
      ),
    ],
    withoutSource: (decision) => (spares > 0 ? bansWithoutSource(clone, holders, decision) : []),
    replaced: holders.flatMap(({ node, held }) =>
      missing === undefined || held !== undefined ? [] : [[placeKey(clone.id, node), missing]],
    ),
    notes: notesOf(clone, all, snapshot),
    replaceAtMs: awaited.length === 0 ? undefined : Math.min(...awaited.map(endOf)),
  };
}

function bansWithoutSource(
  clone: CloneConfig,
  holders: readonly Holder[],
  { placements }: Decision,
): readonly BanInput[] {
  const nodes = holders.filter(({ held }) => held !== undefined).map(({ node }) => node);
  const [first] = primitivesOf(clone);
  const placed = placements.flatMap(({ resource, node, role }) =>
    resource === first?.id && role !== 'stopped' ? (node ?? []) : [],
  );
  if (nodes.length === 0 || placed.length === 0 || nodes.some((node) => placed.includes(node)))
    return [];
  return holders
    .filter(({ runs, held }) => !runs && held === undefined)
    .flatMap((holder) =>
      placeOf(clone, holder, { rule: 'copy-awaited', resource: clone.id, nodes }),
    );
}

/** The score of a node for a copy. `closed`: why nodes without a copy get none. */
function placeOf(
  clone: CloneConfig,
  { node, isOpen, runs, held }: Holder,
  closed: Reason | undefined,
): readonly BanInput[] {
  const [first] = primitivesOf(clone);
  if (first === undefined) return [];
  const place = { resource: first.id, node } as const;
  if (!runs && held === undefined)
    return closed === undefined ? [] : [{ ...place, reason: closed }];
  if (!isOpen) return [];
  const score = runs ? STAYS_SCORE : RETURNS_SCORE;
  return [{ ...place, score, reason: { rule: 'stickiness', node, score }, isHabit: true }];
}

function holdersOf(clone: CloneConfig, snapshot: Snapshot): readonly Holder[] {
  const { config, status, leaving } = snapshot;
  const primitives = primitivesOf(clone).map(({ id }) => id);
  const copies = status.instances.filter(({ instance }) =>
    primitives.includes(primitiveOf(instance)),
  );
  const orders = status.orders.filter(({ instance }) => primitives.includes(primitiveOf(instance)));
  const allowed = nodesThatMayRun(
    config,
    clone,
    status.members.map(({ node }) => node),
  );
  return sortedBy(status.members, ({ node }) => node).map((member): Holder => {
    const { node } = member;
    const isHere = member.presence === 'joined';
    const own = isHere ? copies.filter((copy) => copy.node === node) : [];
    const changing = isHere ? orders.filter((order) => order.node === node) : [];
    const mayRun = allowed.includes(node);
    const runs = own.some(isActive) || changing.some(({ action }) => action === 'start');
    return {
      node,
      isOpen: isOpen(member, config) && mayRun && !leaving.includes(node),
      runs,
      isFit:
        changing.length === 0 &&
        primitives.every((id) =>
          own.some((copy) => primitiveOf(copy.instance) === id && isFit(copy)),
        ),
      isStopping: changing.some(({ action }) => action === 'stop') || isPartlyStopped(own),
      sinceMs: Math.max(0, ...own.map(({ sinceMs }) => sinceMs)),
      held: mayRun ? readHeldCopy(status.kept?.[node]?.[copyAttribute(clone.id)]) : undefined,
    };
  });
}

function isOpen({ node, presence }: MemberStatus, { nodes }: ClusterConfig): boolean {
  return presence === 'joined' && !(nodes[node] ?? defaultNode).standby;
}

function isActive({ role, failed, blocked }: InstanceStatus): boolean {
  return role !== 'stopped' || failed !== undefined || blocked !== undefined;
}

/** Whether a member of a copy was stopped after the start of those that still run. */
function isPartlyStopped(members: readonly InstanceStatus[]): boolean {
  const starts = members.filter(isActive).map(({ assignment = 0 }) => assignment);
  const stops = members.flatMap((member) =>
    isActive(member) ? [] : (member.lastStop?.order ?? []),
  );
  return starts.length > 0 && Math.max(0, ...stops) > Math.max(...starts);
}

function isFit(status: InstanceStatus): boolean {
  return works(status) && status.unfit === undefined;
}

/** A copy is remembered until enough others are fit: then its data is old. */
function notesOf(
  { id, max }: ReplacingClone,
  holders: readonly Holder[],
  { wallMs, status }: Snapshot,
): readonly CopyNote[] {
  const name = copyAttribute(id);
  const fit = holders.filter(({ isFit }) => isFit).length;
  const nowHeld = ({ runs, isFit, sinceMs, held }: Holder): HeldCopy | undefined => {
    const isSteady = sinceMs + STEADY_MS <= wallMs;
    if (isFit && (held === undefined || isSteady)) return { sinceMs: undefined };
    if (runs || held === undefined) return held;
    return fit >= max ? undefined : { sinceMs: held.sinceMs ?? wallMs };
  };
  return holders.flatMap((holder): readonly CopyNote[] => {
    const { node } = holder;
    const before = status.kept?.[node]?.[name];
    const now = nowHeld(holder);
    const value = now && heldCopyText(now);
    return value === before ? [] : [{ node, name, value }];
  });
}

/** Clones that no longer have `replace-after`, or no longer exist. */
function forgotten({ status }: Snapshot, clones: readonly ReplacingClone[]): readonly CopyNote[] {
  const names = new Set(clones.map(({ id }) => copyAttribute(id)));
  return sortedBy(status.members, ({ node }) => node).flatMap(({ node }) =>
    copyAttributesIn(status.kept?.[node] ?? {})
      .filter((name) => !names.has(name))
      .map((name): CopyNote => ({ node, name, value: undefined })),
  );
}

/** The last configuration that was made of another one: what was computed from it stays valid. */
const limited = new WeakMap<
  ClusterConfig,
  { readonly key: string; readonly config: ClusterConfig }
>();

function withLimits(snapshot: Snapshot, limits: ReadonlyMap<ResourceId, number>): Snapshot {
  const { config } = snapshot;
  const isSame = config.resources.every(
    (resource) =>
      !limits.has(resource.id) ||
      (resource.kind === 'clone' && resource.max === limits.get(resource.id)),
  );
  if (isSame) return snapshot;
  const key = [...limits].join();
  const known = limited.get(config);
  if (known?.key === key) return { ...snapshot, config: known.config };
  const resources = config.resources.map((resource) => {
    const max = limits.get(resource.id);
    return resource.kind === 'clone' && max !== undefined ? { ...resource, max } : resource;
  });
  const fresh = { ...config, resources };
  limited.set(config, { key, config: fresh });
  return { ...snapshot, config: fresh };
}
