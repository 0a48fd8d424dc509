import { civilTime } from '../text/utc-time.ts';
import type { Comparison, Condition, DatePattern, DateUnit } from './condition.ts';

export interface ConditionFacts {
  /** Wall clock, ms since 1970. */
  readonly nowMs: number;
  /** Value of an attribute (or property); undefined where it is not defined. */
  valueOf(name: string): string | undefined;
  /** Value of a parameter or setting of the resource. */
  settingOf?(from: 'with' | 'meta', name: string): string | undefined;
}

export function conditionHolds(condition: Condition, facts: ConditionFacts): boolean {
  switch (condition.kind) {
    case 'all':
      return condition.of.every((item) => conditionHolds(item, facts));
    case 'any':
      return condition.of.some((item) => conditionHolds(item, facts));
    case 'not':
      return !conditionHolds(condition.of, facts);
    case 'defined':
      return facts.valueOf(condition.name) !== undefined;
    case 'compare':
      return comparisonHolds(condition, facts);
    default:
      return dateHolds(condition, facts.nowMs);
  }
}

/** Evaluates conditions that depend only on the time. */
export function dateHolds(
  condition: Extract<Condition, { readonly kind: 'range' | 'pattern' }>,
  nowMs: number,
): boolean {
  if (condition.kind === 'pattern') return patternHolds(condition, nowMs);
  const { fromMs, untilMs } = condition;
  return (fromMs === undefined || nowMs >= fromMs) && (untilMs === undefined || nowMs <= untilMs);
}

function patternHolds({ parts }: DatePattern, nowMs: number): boolean {
  const time = civilTime(nowMs);
  return Object.entries(parts).every(([unit, { low, high }]) => {
    const value = time[unit as DateUnit];
    return value >= low && (high === undefined || value <= high);
  });
}

function comparisonHolds(comparison: Comparison, facts: ConditionFacts): boolean {
  const { name, sign, value, from } = comparison;
  const actual = facts.valueOf(name);
  const wanted = from === 'text' ? value : facts.settingOf?.(from, value);
  const order = compareTexts(actual, wanted, comparison.as ?? guessed(sign, actual, wanted));
  if (sign === '=') return order === 0;
  if (sign === '!=') return order !== 0;
  if (actual === undefined || wanted === undefined) return false;
  switch (sign) {
    case '<':
      return order < 0;
    case '<=':
      return order <= 0;
    case '>':
      return order > 0;
    case '>=':
      return order >= 0;
  }
}

function guessed(sign: string, a: string | undefined, b: string | undefined): string {
  if (sign === '=' || sign === '!=') return 'text';
  return (a ?? '').includes('.') || (b ?? '').includes('.') ? 'number' : 'integer';
}

function compareTexts(a: string | undefined, b: string | undefined, as: string): number {
  if (a === undefined || b === undefined) return Number(a !== undefined) - Number(b !== undefined);
  if (as === 'version') return compareVersions(a, b);
  if (as === 'text') return compareWords(a, b);
  const pattern = as === 'integer' ? /^\s*[+-]?\d+/ : /^\s*[+-]?(?:\d+\.?\d*|\.\d+)(?:e[+-]?\d+)?/i;
  const left = pattern.exec(a);
  const right = pattern.exec(b);
  if (left === null || right === null) return compareWords(a, b);
  return Number(left[0]) - Number(right[0]);
}

/** Letter case does not matter. */
function compareWords(a: string, b: string): number {
  const left = a.toLowerCase();
  const right = b.toLowerCase();
  if (left === right) return 0;
  return left < right ? -1 : 1;
}

export function compareVersions(a: string, b: string): number {
  const left = a.split(/[.-]/).map(Number);
  const right = b.split(/[.-]/).map(Number);
  for (let i = 0; i < Math.max(left.length, right.length); i += 1) {
    const difference = (left[i] ?? 0) - (right[i] ?? 0);
    if (difference !== 0) return difference;
  }
  return 0;
}
