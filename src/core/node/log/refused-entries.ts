import { addMs, earliest, type Instant, msBetween } from '../../../base/instant.ts';
import type { Command } from '../../../model/command.ts';
import type { Outcome } from '../../../model/outcome.ts';
import { later, type NodeContext, type Unstamped } from '../context.ts';
import type { Applied, NodePart } from '../node-part.ts';

/** Number of refusals without a pause: an entry may simply have lost a race. */
const FREE_REFUSALS = 2;
const PAUSE_MIN_MS = 100;
const PAUSE_MAX_MS = 30_000;
/** An entry that the leader still wants this long after its first refusal is a problem, … */
const LASTING_MS = 5000;
/** … until the leader has not wanted it for this time. */
const OVER_MS = 3000;
const JOURNAL_EVERY_MS = 600_000;

/** The refusals of one entry. */
interface Series {
  /** The section, or the kind of the command. */
  readonly topic: string;
  readonly since: Instant;
  count: number;
  wantedAt: Instant;
  pausedUntil: Instant;
}

/**
 * Slows down a leader that repeats an entry of its own which the store refuses. Only that entry waits, and only while the state
 * stays the same, so the pause delays no failover.
 */
export class RefusedEntries implements NodePart {
  /** Indexes of the leader's own entries that are not applied yet. */
  readonly #own = new Set<number>();
  readonly #series = new Map<string, Series>();
  #journalAt: Instant | undefined;

  /** What the lasting refusals are about. */
  get topics(): readonly string[] {
    if (this.#series.size === 0) return [];
    return [...new Set([...this.#series.values()].filter(lasts).map(({ topic }) => topic))];
  }

  deadline(): Instant | undefined {
    let first: Instant | undefined;
    for (const { wantedAt } of this.#series.values()) {
      first = earliest(first, addMs(wantedAt, OVER_MS));
    }
    return first;
  }

  wake({ now }: NodeContext): void {
    for (const [key, { wantedAt }] of this.#series) {
      if (addMs(wantedAt, OVER_MS) <= now) this.#series.delete(key);
    }
  }

  roleChanged(): void {
    this.#own.clear();
    this.#series.clear();
  }

  /** Appends entries of the leader's own, unless all of them have to wait. The result is that of `NodeContext.append`. */
  append(commands: readonly Unstamped<Command>[], context: NodeContext): number | undefined {
    if (commands.every((command) => this.#waits(command, context.now))) return undefined;
    const first = context.appendNow(...commands);
    if (first !== undefined) for (const at of commands.keys()) this.#own.add(first + at);
    return first;
  }

  #waits(command: Unstamped<Command>, now: Instant): boolean {
    const series = this.#series.size === 0 ? undefined : this.#series.get(keyOf(command));
    if (series === undefined) return false;
    series.wantedAt = now;
    return now < series.pausedUntil;
  }

  applied({ entry, done }: Applied, context: NodeContext): void {
    const { raft, now } = context;
    // Only the leader that has appended it: each start applies the log again.
    if (done === undefined || raft.role !== 'leader' || entry.term !== raft.term) return;
    const isOwn = this.#own.delete(entry.index);
    const { command, outcome } = done;
    const refusal = refusalOf(command, outcome);
    if (refusal !== undefined) {
      this.#report(refusal, isOwn ? this.#count(command, context) : undefined, context);
    } else if (this.#series.size > 0) {
      if (isOwn) this.#series.delete(keyOf(command));
      if (outcome.kind !== 'applied' || !outcome.changed) return;
      for (const series of this.#series.values()) series.pausedUntil = now;
    }
  }

  #count(command: Command, { now }: NodeContext): Series {
    const key = keyOf(command);
    const topic = command.kind === 'section' ? command.section : command.kind;
    const first = { topic, since: now, count: 0, wantedAt: now, pausedUntil: now };
    const series = this.#series.get(key) ?? first;
    this.#series.set(key, series);
    series.count += 1;
    const doublings = series.count - FREE_REFUSALS - 1;
    // After refused orders the leader waits by itself, before it makes the next plan.
    if (doublings >= 0 && command.kind !== 'order') {
      series.pausedUntil = addMs(now, Math.min(PAUSE_MIN_MS * 2 ** doublings, PAUSE_MAX_MS));
    }
    return series;
  }

  #report(text: string, series: Series | undefined, context: NodeContext): void {
    if (series === undefined || series.count === 1) {
      context.emit({ kind: 'note', note: { kind: 'refused', text } });
    } else if (lasts(series) && (this.#journalAt ?? context.now) <= context.now) {
      this.#journalAt = later(context, JOURNAL_EVERY_MS);
      context.emit({ kind: 'note', note: { kind: 'refused', text, times: series.count } });
    }
  }
}

function refusalOf({ kind }: Command, outcome: Outcome): string | undefined {
  if (outcome.kind === 'refused') return outcome.message;
  if (kind !== 'order' || outcome.changed) return undefined;
  return 'all orders of a decision; "holdfast events" has the reasons';
}

function lasts({ since, wantedAt }: Series): boolean {
  return msBetween(since, wantedAt) >= LASTING_MS;
}

/** Repetitions of an entry differ only in their times, and orders also in their decision. */
function keyOf(command: Unstamped<Command>): string {
  if (command.kind === 'order') return command.kind;
  return JSON.stringify(command, (key, value) => (key.endsWith('Ms') ? undefined : value));
}
