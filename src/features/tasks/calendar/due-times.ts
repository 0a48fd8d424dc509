import { CRON_LEVEL } from '../../../model/levels.ts';
import { FEATURE_LEVEL } from '../../../model/version.ts';
import { nextOfInterval, parseSchedule } from '../model/task-schedule.ts';
import type { DueAnswer, DueQuestion } from '../model.ts';
import { Pattern } from './pattern.ts';
import { clockOf } from './zone-clock.ts';

/** The latest due times are sought in the last minutes first, then in ever longer times. */
const WINDOW_MS = 120_000;

/** Patterns are read once. */
const known = new Map<string, (afterMs: number) => number | undefined>();
const KNOWN_MAX = 20_000;

/**
 * The first due time after another one. On the day on which clocks are put forward, a fixed time that does not exist is due
 * right after the gap; when they are put back, it is due once. `level`: the feature level of the cluster, so that every
 * node that may lead it finds the same times.
 */
export function nextDue(
  schedule: string,
  timeZone: string,
  afterMs: number,
  level: number = FEATURE_LEVEL,
): number | undefined {
  const isFormer = level < CRON_LEVEL;
  const key = `${schedule} ${timeZone} ${isFormer}`;
  const next = known.get(key) ?? finder(schedule, timeZone, isFormer);
  if (known.size >= KNOWN_MAX) known.clear();
  known.set(key, next);
  return next(afterMs);
}

function finder(
  schedule: string,
  timeZone: string,
  isFormer: boolean,
): (afterMs: number) => number | undefined {
  const parsed = parseSchedule(schedule);
  if (typeof parsed === 'string') return () => undefined;
  if (parsed.kind === 'interval') return (afterMs) => nextOfInterval(parsed.everyMs, afterMs);
  const pattern = new Pattern(parsed.pattern, isFormer);
  const clock = clockOf(timeZone);
  return (afterMs) => pattern.next(clock, afterMs);
}

export function answerDue(question: DueQuestion): DueAnswer {
  const { task, schedule, timeZone, afterMs, nowMs, pastMax, level } = question;
  const next = (ms: number): number | undefined => nextDue(schedule, timeZone, ms, level);
  const first = next(afterMs);
  const common = { task, schedule, afterMs, nowMs };
  if (first === undefined || first > nowMs) return { ...common, past: [], nextMs: first };
  for (let windowMs = WINDOW_MS; ; windowMs *= 2) {
    const fromMs = Math.max(afterMs, nowMs - windowMs);
    const past: number[] = [];
    let at = next(fromMs);
    for (; at !== undefined && at <= nowMs; at = next(at)) past.push(at);
    if (past.length >= pastMax || fromMs === afterMs) {
      return { ...common, past: past.slice(-pastMax), nextMs: at };
    }
  }
}
