/** Times of one event, by one clock. */
export interface Span {
  readonly beganMs: number;
  readonly endedMs: number;
  /** The end of the observation. */
  readonly watchedMs: number;
}

export interface Silence {
  /** The sum of the gaps between answers. */
  readonly totalMs: number;
  /** From the end of the event to the first answer after which no outage follows. */
  readonly afterMs: number;
}

/** An answer that is late by less than this is no gap. */
const lateMs = 250;
/** A shorter gap after the recovery is a delay of a busy machine, and no second outage. */
const outageMs = 1000;

/** @param answers their times, ascending, of a client that asks every `everyMs` */
export function silenceOf(answers: readonly number[], everyMs: number, span: Span): Silence {
  const { beganMs, endedMs, watchedMs } = span;
  let totalMs = 0;
  let afterMs = 0;
  let lastMs = beganMs;
  for (const atMs of [...answers.filter((it) => it > beganMs && it < watchedMs), watchedMs]) {
    const gapMs = atMs - lastMs;
    if (gapMs > everyMs + lateMs) {
      totalMs += gapMs;
      if (lastMs <= endedMs || gapMs > outageMs) afterMs = Math.max(0, atMs - endedMs);
    }
    lastMs = atMs;
  }
  return { totalMs, afterMs };
}
