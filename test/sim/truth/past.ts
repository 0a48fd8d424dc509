import type { ClusterEvent } from '../../../src/model/event.ts';
import { type InstanceId, primitiveOf } from '../../../src/model/ids.ts';
import { downtimesOf, timelineOf } from '../../../src/timeline/timeline.ts';
import { ANSWER_AGE_MS } from './reality.ts';
import { promoted } from './statements.ts';

/** Shorter outages may vanish between the times that two hosts have noted. */
const OUTAGE_MS = 1000;
/** How much shorter than it was an outage may be shown. */
const TOLERANCE_MS = 200;

interface Life {
  /** Since when it runs on each of its present nodes. */
  readonly since: Map<string, number>;
  /** When it has ended on nodes that still have power. */
  readonly ended: Map<string, number>;
  /** Undefined: it runs, or has never run. */
  down: Outage | undefined;
  readonly outagesMs: number[];
  /** Nodes on which it ran for longer than an answer may be old. */
  readonly stays: Set<string>;
}

interface Outage {
  fromMs: number;
  /** The nodes that must report an end; none: they have lost their power. */
  readonly witnesses: string[];
  /** So much of it does not count, unless a monitor looks for the resource. */
  unseenMs: number;
  /** Nodes that have stopped everything since then: their monitors cannot tell that it had ended before. */
  readonly swept: Set<string>;
}

/** The last incarnation in which a node has worked. */
export interface Membership {
  readonly node: string;
  readonly incarnation: number;
  /** It has asked for the next one, which the log may have already. */
  readonly isJoining: boolean;
}

/** A resource that runs only once, or the promoted role of a primitive, has begun or ended on a node. */
export interface Change {
  readonly name: string;
  readonly node: string;
  readonly isRunning: boolean;
  readonly isPowerOff: boolean;
  /** For how long its end may stay hidden from all nodes. */
  readonly unseenMs?: number;
  readonly atMs: number;
}

/**
 * What has really happened in a run, to be compared with `timeline` and `events` after all nodes have reported. Only
 * lengths are compared, because the wall clocks of hosts differ.
 */
export class Past {
  readonly #lives = new Map<string, Life>();
  #powerOffs: Membership[] = [];
  /** By the wall clock: earlier downtimes have been compared. */
  #sinceMs = Number.NEGATIVE_INFINITY;

  change({ name, node, isRunning, isPowerOff, atMs, unseenMs = 0 }: Change): void {
    const life = this.#lives.get(name) ?? {
      since: new Map<string, number>(),
      ended: new Map<string, number>(),
      down: undefined,
      outagesMs: [],
      stays: new Set<string>(),
    };
    this.#lives.set(name, life);
    if (isRunning) {
      const downMs = atMs - (life.down?.fromMs ?? atMs) - (life.down?.unseenMs ?? 0);
      if (downMs >= OUTAGE_MS) life.outagesMs.push(downMs);
      life.down = undefined;
      if (!life.since.has(node)) life.since.set(node, atMs);
      return;
    }
    if (atMs - (life.since.get(node) ?? atMs) > ANSWER_AGE_MS) life.stays.add(node);
    if (!life.since.delete(node)) return;
    if (isPowerOff) life.ended.delete(node);
    else life.ended.set(node, atMs);
    if (life.since.size > 0) return;
    const recent = [...life.ended].filter(([, endMs]) => atMs - endMs < ANSWER_AGE_MS);
    const witnesses = recent.map(([witness]) => witness);
    life.down = { fromMs: atMs, witnesses, unseenMs, swept: new Set() };
  }

  /** For this time these nodes could not notice or report the end of a resource, so it does not count. */
  excuse(nodes: readonly string[], ms: number): void {
    for (const { down } of this.#lives.values()) {
      if (down?.witnesses.some((witness) => nodes.includes(witness))) down.fromMs += ms;
    }
  }

  /** A start on this node may report a success that it did not have. */
  mayBeFaked(name: string, node: string, unseenMs: number): void {
    const down = this.#lives.get(name)?.down;
    if (down === undefined) return;
    down.witnesses.push(node);
    down.unseenMs = unseenMs;
  }

  /** A monitor on this node looks for the resource. */
  noticed(name: string, node: string): void {
    const down = this.#lives.get(name)?.down;
    if (down?.witnesses.includes(node) && !down.swept.has(node)) down.unseenMs = 0;
  }

  /** The lease of this node has ended, and its heart stops what needs one. */
  leaseEnded(node: string): void {
    for (const { down } of this.#lives.values()) down?.swept.add(node);
  }

  /** Forgets what has been compared. */
  beginAgain(wallMs: number): void {
    this.#sinceMs = wallMs;
    this.#powerOffs = [];
    for (const { outagesMs, stays } of this.#lives.values()) {
      outagesMs.length = 0;
      stays.clear();
    }
  }

  /** A member has lost its power. */
  poweredOff(membership: Membership): void {
    this.#powerOffs.push(membership);
  }

  /** The first power-off that the events do not mention, as the end of a sentence. */
  forgottenLoss(events: readonly ClusterEvent[]): string | undefined {
    const forgotten = this.#powerOffs.find(({ node, incarnation, isJoining }) => {
      const ended = [incarnation, ...(isJoining ? nextIncarnation(events, node, incarnation) : [])];
      return !ended.some((one) => events.some(({ what }) => isEndOf(what, node, one)));
    });
    return (
      forgotten &&
      `events: nothing of the power-off of ${forgotten.node} in incarnation ${forgotten.incarnation}`
    );
  }

  /** The first node on which an instance has run, and which its timeline lacks, as the end of a sentence. */
  forgottenPlace(events: readonly ClusterEvent[], instance: InstanceId): string | undefined {
    const spans = timelineOf(events, (other) => other === instance);
    const shown = new Set<string | undefined>(
      spans.flatMap(({ node, also = [], mayHaveRunOn }) => [node, ...also, mayHaveRunOn]),
    );
    const place = [...(this.#lives.get(instance)?.stays ?? [])].find((node) => !shown.has(node));
    return place && `timeline ${instance}: nothing of its time on ${place}`;
  }

  /** Set if the downtimes of a primitive are shown shorter than they were, as the end of a sentence. */
  forgottenTime(
    events: readonly ClusterEvent[],
    resource: string,
    wallMs: number,
  ): string | undefined {
    const { outagesMs = [] } =
      this.#lives.get(promoted(resource)) ?? this.#lives.get(resource) ?? {};
    const shownMs = downtimesOf(events, (instance) => primitiveOf(instance) === resource)
      .filter(({ fromMs, untilMs = fromMs }) => untilMs > this.#sinceMs)
      // One that lasts may contain an earlier one, if the resource is not known to have worked between them.
      .map(({ fromMs, untilMs = wallMs }) => untilMs - fromMs);
    if (sum(shownMs) >= sum(outagesMs) - TOLERANCE_MS * outagesMs.length) return undefined;
    const text = (lengths: readonly number[]): string => lengths.map(Math.round).join(' + ') || '0';
    return `timeline ${resource}: down for ${text(shownMs)} ms, but it was for ${text(outagesMs)} ms`;
  }
}

function nextIncarnation(
  events: readonly ClusterEvent[],
  node: string,
  incarnation: number,
): readonly number[] {
  return events
    .flatMap(({ what }) =>
      what.kind === 'node-joined' && what.node === node ? [what.incarnation] : [],
    )
    .filter((other) => other > incarnation)
    .slice(0, 1);
}

function isEndOf(what: ClusterEvent['what'], node: string, incarnation: number): boolean {
  if (!('node' in what) || what.node !== node) return false;
  if (what.kind === 'node-joined') return what.unnoticed === incarnation;
  return (
    (what.kind === 'node-lost' || what.kind === 'node-left') && what.incarnation === incarnation
  );
}

function sum(lengths: readonly number[]): number {
  return lengths.reduce((total, ms) => total + ms, 0);
}
