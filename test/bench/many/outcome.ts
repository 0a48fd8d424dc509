import type { Answer } from './client.ts';
import type { Figures } from './figures.ts';

/** What was seen of one event. */
export interface Sighting {
  readonly beganMs: number;
  /** The first answers after the event, oldest first. */
  readonly answers: readonly Answer[];
  /** Earlier answers of the services that the event must leave running. */
  readonly staying: readonly Answer[];
  /** The answers of all services when the cluster had settled. */
  readonly after: readonly Answer[];
  readonly journal: readonly string[];
}

/** When leaders were elected. */
export function electionsIn(journal: readonly string[]): readonly number[] {
  const lines = journal.filter((line) => line.includes('this node is the leader now'));
  return lines.map((line) => Math.round(Number.parseFloat(line) * 1000));
}

export function outcomeOf({ beganMs, answers, staying, after, journal }: Sighting): Figures {
  const processOf = ({ name, host, pid }: Answer): string => `${name} ${host} ${pid}`;
  const running = new Set(after.map(processOf));
  // The journal also has the starts that were too short for the client.
  const starts = journal.flatMap((line) => /: Started (app\d+)\.service/.exec(line)?.[1] ?? []);
  return {
    'first answer': answers[0] && answers[0].atMs - beganMs,
    'moved twice': new Set(starts.filter((name, at) => starts.indexOf(name) < at)).size,
    'other processes replaced':
      staying.length > 0 ? staying.filter((it) => !running.has(processOf(it))).length : undefined,
    elections: electionsIn(journal).length,
  };
}
