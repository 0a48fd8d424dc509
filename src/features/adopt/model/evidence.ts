import type { ClusterOptions } from '../../../model/config.ts';
import type { NodeId } from '../../../model/ids.ts';
import type { Failover, WrongLoss } from '../model.ts';
import type { Note, Silent } from './notes.ts';

/** Two nodes probe at different times, so a start may be seen this long before the stop. */
export const PROBES_APART_MS = 5000;
/** A start later than this after a stop or silence has another cause. */
const FAILOVER_MAX_MS = 600_000;
/** A node that has booted is heard before its agent makes a note. */
const AGENT_START_MS = 30_000;
/**
 * The proposed lease time is twice the silence, because a pause between heartbeats, which is a quarter of that time, may add to
 * it at each end.
 */
const RESERVE = 2;
/** The proposal has these steps, and the limit of the setting. */
const STEP_MS = 100;
const DETECT_LIMIT_MS = 60_000;

type Of<K extends Note['kind']> = Extract<Note, { readonly kind: K }>;

interface Silence extends Silent {
  readonly node: NodeId;
  readonly atMs: number;
  /** Infinite: it lasts, or the agent that began it has ended. */
  readonly endMs: number;
}

/** Puts the notes of all nodes together. */
export function evidenceOf(
  given: readonly Note[],
  options: Pick<ClusterOptions, 'detectMaxMs'>,
): { readonly failovers: readonly Failover[]; readonly wrongLosses: readonly WrongLoss[] } {
  const notes = given.toSorted((a, b) => a.atMs - b.atMs);
  const silences = silencesOf(notes);
  const failovers = notes.flatMap((note) =>
    note.kind === 'runs' ? (failoverOf(note, notes, silences) ?? []) : [],
  );
  const isFailover = ({ node, atMs, silentMs }: WrongLoss): boolean =>
    failovers.some(
      ({ from, doneMs }) =>
        from === node && isWithin(doneMs, atMs, atMs + silentMs + PROBES_APART_MS),
    );
  const wrongLosses = lossesOf(notes, silences, options).filter((loss) => !isFailover(loss));
  return { failovers, wrongLosses };
}

function isWithin(ms: number, fromMs: number, toMs: number): boolean {
  return fromMs <= ms && ms <= toMs;
}

function silencesOf(notes: readonly Note[]): readonly Silence[] {
  return notes.flatMap((note, at) => {
    if (note.kind !== 'silent') return [];
    const next = notes.find(
      (it, later) =>
        later > at &&
        it.node === note.node &&
        (it.kind === 'began' || ('peer' in it && it.peer === note.peer)),
    );
    const endMs = next?.kind === 'heard' ? next.atMs : Number.POSITIVE_INFINITY;
    // The agent was late, not the peer.
    return endMs - note.atMs > note.detectMs ? [{ ...note, endMs }] : [];
  });
}

/** Undefined: it has run on that node before, or nothing shows that it has ended on another one. */
function failoverOf(
  run: Of<'runs'>,
  notes: readonly Note[],
  silences: readonly Silence[],
): Failover | undefined {
  const { resource, role, node: to, atMs: doneMs } = run;
  const isRun = (it: Note): boolean => it.kind === 'runs' && it.resource === resource;
  const previous = notes.slice(0, notes.indexOf(run)).findLast(isRun);
  const sinceMs = Math.max(previous?.atMs ?? 0, doneMs - FAILOVER_MAX_MS);
  const ends = notes.filter((it) => it.kind === 'ends' && it.resource === resource) as Of<'ends'>[];
  const end =
    ends.findLast((it) => it.node !== to && isWithin(it.atMs, sinceMs, doneMs)) ??
    ends.find((it) => it.node !== to && isWithin(it.atMs, doneMs, doneMs + PROBES_APART_MS));
  const causes = silences.filter(
    ({ peer, atMs, endMs, plans }) =>
      peer !== to &&
      isWithin(atMs, sinceMs, doneMs) &&
      plans.some((plan) => plan.resource === resource) &&
      (end === undefined || end.atMs <= endMs),
  );
  // A node that is cut off itself knows least about what the others would do.
  const silence = causes.findLast(({ node }) => node === to) ?? causes.at(-1);
  const would = silence?.plans.find((plan) => plan.resource === resource)?.would;
  const moved = { resource, role, to, doneMs };
  if (silence !== undefined && would !== undefined) {
    // Where the promotion scores are the other manager's, its choice is the best guess.
    const guess = would.action === 'take-over' ? { ...would, node: would.node ?? to } : would;
    return {
      ...moved,
      from: silence.peer,
      cause: 'node-silent',
      beganMs: silence.atMs,
      would: guess,
    };
  }
  if (end === undefined) return undefined;
  return {
    ...moved,
    from: end.node,
    cause: 'stopped',
    beganMs: Math.min(end.atMs, doneMs),
    would: end.would,
  };
}

/** A lease needs packets in both directions, so a silence counts against both of its nodes. */
function lossesOf(
  notes: readonly Note[],
  silences: readonly Silence[],
  { detectMaxMs }: Pick<ClusterOptions, 'detectMaxMs'>,
): readonly WrongLoss[] {
  const wasOff = (node: NodeId, { atMs, endMs }: Silence): boolean =>
    notes.some(
      (it) =>
        it.kind === 'began' && it.node === node && isWithin(it.atMs, atMs, endMs + AGENT_START_MS),
    );
  const isPassing = (it: Silence): boolean => Number.isFinite(it.endMs) && !wasOff(it.peer, it);
  const losses: WrongLoss[] = [];
  for (const silence of silences.filter(isPassing)) {
    const around = silences.filter((it) => it.atMs < silence.endMs && silence.atMs < it.endMs);
    for (const node of [silence.peer, silence.node]) {
      const isKnown = losses.some((it) => it.node === node && silence.atMs < it.atMs + it.silentMs);
      const decisive = isKnown ? undefined : decisiveSilence(node, silence, around);
      if (decisive === undefined || !isPassing(decisive)) continue;
      const { atMs, endMs, detectMs, peer, plans, own, voters } = decisive;
      const isOnlyVoter = voters.length === 1 && voters[0] === node;
      // The only voter keeps its lease. But the other node of a pair starts what may overlap.
      const moved = plans.filter(({ would }) => !isOnlyVoter || would.action === 'take-over');
      const resources = peer === node ? moved.map(({ resource }) => resource) : own;
      if (isOnlyVoter && (peer !== node || resources.length === 0)) continue;
      const silentMs = Math.round(endMs - atMs);
      const detectMinMs = Math.min(
        DETECT_LIMIT_MS,
        Math.ceil((silentMs * RESERVE) / STEP_MS) * STEP_MS,
      );
      const avoidedBy = { detectMinMs, detectMaxMs: Math.max(detectMaxMs, detectMinMs) };
      losses.push({ node, atMs, silentMs, detectMs, resources, avoidedBy });
    }
  }
  return losses.toSorted((a, b) => a.atMs - b.atMs);
}

/** The silence whose end gave a node its majority back; undefined: it had one all the time. */
function decisiveSilence(
  node: NodeId,
  silence: Silence,
  around: readonly Silence[],
): Silence | undefined {
  const { voters } = silence;
  const others = voters.filter((voter) => voter !== node);
  if (others.length === 0) return silence;
  const length = ({ atMs, endMs }: Silence): number =>
    Math.min(endMs - atMs, Number.MAX_SAFE_INTEGER);
  const longestFirst = (some: readonly Silence[]): readonly Silence[] =>
    some.toSorted((a, b) => length(b) - length(a));
  const isBetween = (it: Silence, voter: NodeId): boolean =>
    (it.node === voter && it.peer === node) || (it.node === node && it.peer === voter);
  const cuts = others.flatMap((voter) =>
    longestFirst(around.filter((it) => isBetween(it, voter))).slice(0, 1),
  );
  return longestFirst(cuts)[Math.ceil(voters.length / 2) - 1];
}
