import type { Condition, DatePattern, DateUnit } from './condition.ts';
import { dateHolds } from './condition-holds.ts';

/** When the time alone will next change whether a condition holds, ms; undefined: never. */
export function nextChangeMs(condition: Condition, nowMs: number): number | undefined {
  switch (condition.kind) {
    case 'all':
    case 'any':
      return earliest(condition.of.map((item) => nextChangeMs(item, nowMs)));
    case 'not':
      return nextChangeMs(condition.of, nowMs);
    case 'range': {
      const { fromMs, untilMs } = condition;
      const end = untilMs === undefined ? undefined : untilMs + 1;
      return earliest([fromMs, end].map((at) => (at !== undefined && at > nowMs ? at : undefined)));
    }
    case 'pattern':
      return nextPatternChangeMs(condition, nowMs);
    default:
      return undefined;
  }
}

function earliest(times: readonly (number | undefined)[]): number | undefined {
  const known = times.filter((time) => time !== undefined);
  return known.length === 0 ? undefined : Math.min(...known);
}

/** How long each part of the time stays the same at least; days for all larger ones. */
const stepsMs: Readonly<Partial<Record<DateUnit, number>>> = {
  seconds: 1000,
  minutes: 60_000,
  hours: 3_600_000,
};
const dayMs = 86_400_000;
/** Number of steps to look ahead; after that the conditions are evaluated again. */
const lookAhead = 1000;

function nextPatternChangeMs(pattern: DatePattern, nowMs: number): number {
  const units = Object.keys(pattern.parts) as readonly DateUnit[];
  const stepMs = Math.min(...units.map((unit) => stepsMs[unit] ?? dayMs));
  const now = dateHolds(pattern, nowMs);
  let at = (Math.floor(nowMs / stepMs) + 1) * stepMs;
  for (let i = 0; i < lookAhead; i += 1) {
    if (dateHolds(pattern, at) !== now) return at;
    at += stepMs;
  }
  return at;
}
