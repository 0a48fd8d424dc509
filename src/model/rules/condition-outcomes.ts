import { unreachable } from '../../base/assert.ts';
import { civilTime } from '../text/utc-time.ts';
import type { Condition } from './condition.ts';
import { conditionHolds } from './condition-holds.ts';

/** What is certain about the future of a node. */
export interface Prospects {
  /** Wall clock, ms since 1970. */
  readonly nowMs: number;
  /** The values that an attribute can have, with `undefined` for "not set"; undefined: any. */
  readonly valuesOf: (name: string) => readonly (string | undefined)[] | undefined;
}

/** Whether a condition can have this result, now or later. `false` is certain; `true` may be too hopeful. */
export function canBe(result: boolean, condition: Condition, prospects: Prospects): boolean {
  const { nowMs } = prospects;
  switch (condition.kind) {
    case 'all':
    case 'any': {
      const can = (item: Condition): boolean => canBe(result, item, prospects);
      return (condition.kind === 'all') === result
        ? condition.of.every(can)
        : condition.of.some(can);
    }
    case 'not':
      return canBe(!result, condition.of, prospects);
    case 'defined':
    case 'compare': {
      const values = prospects.valuesOf(condition.name);
      if (values === undefined || (condition.kind === 'compare' && condition.from !== 'text'))
        return true;
      return values.some(
        (value) => conditionHolds(condition, { nowMs, valueOf: () => value }) === result,
      );
    }
    case 'range': {
      const { fromMs = nowMs, untilMs } = condition;
      return result ? (untilMs ?? nowMs) >= nowMs : untilMs !== undefined || fromMs > nowMs;
    }
    case 'pattern':
      return (
        !result ||
        (condition.parts.years?.high ?? Number.POSITIVE_INFINITY) >= civilTime(nowMs).years
      );
    default:
      return unreachable(condition);
  }
}

/** The parts of a condition that ask for an attribute. */
export function attributeTests(
  condition: Condition,
): readonly Extract<Condition, { readonly name: string }>[] {
  if ('name' in condition) return [condition];
  if (condition.kind === 'not') return attributeTests(condition.of);
  return 'of' in condition ? condition.of.flatMap(attributeTests) : [];
}
