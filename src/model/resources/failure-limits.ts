import { compareText } from '../../base/order.ts';
import { FOREVER_MS } from '../config.ts';
import { type InstanceId, type NodeId, primitiveOf, type ResourceId } from '../ids.ts';
import type { Reason } from '../reason.ts';
import type { ClusterStatus, Failure, InstanceStatus } from '../status.ts';

export interface FailureLimit {
  readonly primitive: ResourceId;
  readonly node: NodeId;
  /** ban: it must not run there. pause: it keeps its place, and its next start waits. */
  readonly kind: 'ban' | 'pause';
  /** Wall clock, ms. */
  readonly untilMs: number;
  readonly reason: Reason;
}

/** A unit of placement, and the nodes on which it could run without its failures. */
export interface LimitedUnit {
  readonly primitives: readonly {
    readonly id: ResourceId;
    readonly meta: { readonly restarts: number; readonly failureWindowMs: number };
  }[];
  readonly nodes: readonly NodeId[];
  /** Each copy of a clone has its own node: a banned copy does not run on another node instead. */
  readonly isCloned: boolean;
}

export type FailureFacts = Pick<ClusterStatus, 'failures' | 'instances' | 'orders'>;

/** Pause before the next start on a node: none after the first failure, this after the second, then doubled. */
const PAUSE_MS = 1000;
const PAUSE_MAX_MS = 60_000;
/** If no other node is left, a ban ends early: after this time, then after twice this time, and so on. */
const LAST_RESORT_MS = 30_000;

/**
 * Too many failures within the window ban a resource from that node until enough of them have expired. A failure that a
 * retry cannot fix (agent missing, wrong parameters) bans it immediately. Before that it is restarted on the same node,
 * after a growing pause, so that a resource that fails immediately does not use up all its retries within a moment. If
 * every node is banned only because of failures that may be temporary, bans end early, one after the other: the
 * resource recovers without help once the cause is gone.
 */
export function failureLimits(
  units: readonly LimitedUnit[],
  facts: FailureFacts,
  wallMs: number,
  movesAway: (failure: Failure) => boolean = () => false,
): readonly FailureLimit[] {
  const places = new Map<string, Failure[]>();
  for (const failure of facts.failures) {
    const key = `${primitiveOf(failure.instance)} ${failure.node}`;
    const list = places.get(key);
    if (list === undefined) places.set(key, [failure]);
    else list.push(failure);
  }
  if (places.size === 0) return [];
  const well = whatIsWell(facts, places);
  return units.flatMap((unit) => {
    const own = unit.primitives.flatMap((primitive) =>
      unitPlaces(primitive.id, places).flatMap(([node, failures]) =>
        judge(primitive, node, failures, {
          wallMs,
          movesAway,
          isWell: well.has(`${primitive.id} ${node}`),
        }),
      ),
    );
    return shorten(unit, own).filter((limit) => limit.untilMs > wallMs);
  });
}

/**
 * The failures since the newest join of their node. A node that joins again has ended everything, and mostly been booted:
 * what was missing then may be there. Only failed stops and `on-fail: fence` still count, because they lead to the next reboot.
 */
export function standingFailures({
  failures,
  members,
}: Pick<ClusterStatus, 'failures' | 'members'>): readonly Failure[] {
  const joinedMs = new Map(
    members.flatMap(({ node, presence, sinceMs }) =>
      presence === 'joined' ? [[node, sinceMs]] : [],
    ),
  );
  return failures.filter(
    ({ node, action, atMs, fences }) =>
      action === 'stop' || fences === true || atMs >= (joinedMs.get(node) ?? 0),
  );
}

interface Judged extends FailureLimit {
  /** When the ban ends if no other node is left; undefined: not early. */
  readonly earlyMs: number | undefined;
}

function unitPlaces(
  primitive: ResourceId,
  places: ReadonlyMap<string, readonly Failure[]>,
): readonly (readonly [NodeId, readonly Failure[]])[] {
  const own = [...places].flatMap(([, failures]) => {
    const first = failures[0];
    if (first === undefined || primitiveOf(first.instance) !== primitive) return [];
    return [[first.node, failures] as const];
  });
  return own.sort(([a], [b]) => compareText(a, b));
}

/** Resources that have started since their last failure, or are starting: former failures do not move them. */
function whatIsWell(
  facts: FailureFacts,
  places: ReadonlyMap<string, readonly Failure[]>,
): ReadonlySet<string> {
  const well = new Set<string>();
  const lastMs = (instance: InstanceId, node: NodeId): number =>
    Math.max(
      ...(places.get(`${primitiveOf(instance)} ${node}`) ?? [])
        .filter((failure) => failure.instance === instance)
        .map((failure) => failure.atMs),
    );
  const isWell = (item: InstanceStatus): boolean =>
    item.role !== 'stopped' && item.failed === undefined && item.blocked === undefined;
  for (const item of facts.instances) {
    if (isWell(item)) well.add(`${primitiveOf(item.instance)} ${item.node}`);
  }
  for (const order of facts.orders) {
    if (order.action !== 'start' || order.atMs < lastMs(order.instance, order.node)) continue;
    well.add(`${primitiveOf(order.instance)} ${order.node}`);
  }
  return well;
}

interface How {
  readonly wallMs: number;
  /** Whether a failure is enough to leave the node. */
  readonly movesAway: (failure: Failure) => boolean;
  readonly isWell: boolean;
}

function judge(
  { id, meta }: LimitedUnit['primitives'][number],
  node: NodeId,
  failures: readonly Failure[],
  { wallMs, movesAway, isWell }: How,
): readonly Judged[] {
  const { restarts, failureWindowMs: windowMs } = meta;
  const recent = failures.filter((failure) => failure.atMs + windowMs > wallMs).sort(newestFirst);
  const newest = recent[0];
  if (newest === undefined || isWell) return [];
  const place = { resource: id, node };
  const isForgotten = windowMs < FOREVER_MS;
  const hard = recent.find(isHard);
  if (hard !== undefined) {
    const untilMs = hard.atMs + windowMs;
    const { exitCode, reason: text } = hard;
    const details = { exitCode, text, untilMs: isForgotten ? untilMs : undefined };
    const reason: Reason = { rule: 'unusable', ...place, ...details };
    return [{ primitive: id, node, kind: 'ban', untilMs, reason, earlyMs: undefined }];
  }
  const last = { action: newest.action, text: newest.reason };
  const oneTooMany = recent[restarts] ?? recent.find(movesAway);
  if (oneTooMany !== undefined) {
    const untilMs = oneTooMany.atMs + windowMs;
    const times = isForgotten ? { windowMs, untilMs } : { windowMs: undefined, untilMs: undefined };
    const counted = { failures: recent.length, ...times, last };
    const reason: Reason = { rule: 'too-many-failures', ...place, ...counted };
    const extra = Math.max(0, recent.length - restarts - 1);
    const waitMs = LAST_RESORT_MS * 2 ** Math.min(extra, 10);
    const earlyMs = Math.min(untilMs, endOfWait(recent, waitMs, wallMs));
    return [{ primitive: id, node, kind: 'ban', untilMs, reason, earlyMs }];
  }
  const pauseMs = pauseAfter(recent.length);
  if (pauseMs === 0) return [];
  const untilMs = endOfWait(recent, pauseMs, wallMs);
  const reason: Reason = { rule: 'backs-off', ...place, failures: recent.length, untilMs, last };
  return [{ primitive: id, node, kind: 'pause', untilMs, reason, earlyMs: undefined }];
}

/** A failure in the future was dated by a leader whose clock was ahead: waiting for that moment has no use. */
function endOfWait(recent: readonly Failure[], waitMs: number, wallMs: number): number {
  const last = recent.find(({ atMs }) => atMs <= wallMs + waitMs);
  return last === undefined ? wallMs : last.atMs + waitMs;
}

/** A total order, so that failures of the same millisecond give the same plan in whatever order they are listed. */
function newestFirst(a: Failure, b: Failure): number {
  return (
    b.atMs - a.atMs ||
    compareText(b.reason, a.reason) ||
    b.exitCode - a.exitCode ||
    compareText(b.action, a.action) ||
    compareText(b.instance, a.instance)
  );
}

function pauseAfter(failures: number): number {
  return failures < 2 ? 0 : Math.min(PAUSE_MAX_MS, PAUSE_MS * 2 ** Math.min(failures - 2, 10));
}

/** If bans leave no node, those for failures that may be temporary end early. */
function shorten(unit: LimitedUnit, limits: readonly Judged[]): readonly FailureLimit[] {
  const banned = new Set(limits.filter(({ kind }) => kind === 'ban').map(({ node }) => node));
  const isLastResort = unit.isCloned || unit.nodes.every((node) => banned.has(node));
  return limits.map(({ earlyMs, ...limit }) => {
    if (!isLastResort || earlyMs === undefined) return limit;
    const { reason } = limit;
    if (reason.rule !== 'too-many-failures') return limit;
    return { ...limit, untilMs: earlyMs, reason: { ...reason, untilMs: earlyMs } };
  });
}

/** OCF codes 2 to 6 mean a fault of the node or the definition, which a retry cannot fix: arguments, permissions … */
function isHard(failure: Failure): boolean {
  const isAnswer = failure.action === 'start' || failure.action === 'monitor';
  return isAnswer && failure.exitCode >= 2 && failure.exitCode <= 6;
}
