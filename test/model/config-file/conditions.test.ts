import { describe, expect, test } from 'vitest';
import { parseCondition } from '../../../src/model/config-file/rules/parse-condition.ts';
import type { Condition } from '../../../src/model/rules/condition.ts';
import { nextChangeMs } from '../../../src/model/rules/condition-change.ts';
import { conditionHolds } from '../../../src/model/rules/condition-holds.ts';
import { conditionText } from '../../../src/model/rules/condition-text.ts';
import { parseUtc, utcText } from '../../../src/model/text/utc-time.ts';
import { fc, runs } from '../../properties.ts';

function parsed(text: string): Condition {
  const result = parseCondition(text);
  if (result.kind === 'condition') return result.condition;
  throw new Error(`${text}: ${result.message} (at ${result.at})`);
}

function holds(text: string, attributes: Readonly<Record<string, string>>, at?: string): boolean {
  return conditionHolds(parsed(text), {
    nowMs: parseUtc(at ?? '2026-11-20T14:00:00Z') ?? 0,
    valueOf: (name) => attributes[name],
    settingOf: (from, name) => (from === 'with' && name === 'port' ? '80' : undefined),
  });
}

const names = fc.constantFrom('rack', 'memory', 'and', 'date', '#uname', 'a b', 'node', 'x-y.z');
const values = fc.oneof(fc.constantFrom('r1', 'or', '', "it's", 'with.x', '(', '1.5'), fc.string());
const leaf: fc.Arbitrary<Condition> = fc.oneof(
  names.map((name): Condition => ({ kind: 'defined', name })),
  fc.record({
    kind: fc.constant('compare' as const),
    name: names,
    sign: fc.constantFrom('=', '!=', '<', '<=', '>', '>='),
    value: values,
    from: fc.constant('text' as const),
  }),
  fc.record({
    kind: fc.constant('compare' as const),
    name: names,
    sign: fc.constantFrom('=', '!='),
    value: fc.constantFrom('port', 'ip'),
    from: fc.constantFrom('with', 'meta'),
    as: fc.constantFrom('text', 'integer', 'number', 'version'),
  }),
  fc
    .tuple(fc.integer({ min: 0, max: 2_000_000_000 }), fc.integer({ min: 0, max: 2_000_000_000 }))
    .map(([a, b]): Condition => ({ kind: 'range', fromMs: a * 1000, untilMs: b * 1000 })),
  fc.integer({ min: 0, max: 23 }).map(
    (low): Condition => ({
      kind: 'pattern',
      parts: {
        hours: { low, high: 23 },
        weekdays: { low: 2, high: 2 },
        years: { low: 2026, high: undefined },
      },
    }),
  ),
);
const conditions: fc.Arbitrary<Condition> = fc.letrec<{ whole: Condition }>((tie) => ({
  whole: fc.oneof(
    { maxDepth: 3 },
    leaf,
    tie('whole').map((of): Condition => ({ kind: 'not', of })),
    fc
      .tuple(fc.constantFrom('all', 'any'), fc.array(tie('whole'), { minLength: 2, maxLength: 3 }))
      .map(([kind, of]): Condition => ({ kind, of })),
  ),
})).whole;

describe('conditions', () => {
  test('what is written is read again as the same', () => {
    fc.assert(
      fc.property(conditions, (condition) => {
        const text = conditionText(condition);
        expect(conditionText(parsed(text))).toBe(text);
        const facts = {
          nowMs: 1_795_000_000_000,
          valueOf: (name: string) => (name === 'rack' ? 'r1' : undefined),
        };
        expect(conditionHolds(parsed(text), facts)).toBe(conditionHolds(condition, facts));
      }),
      runs(500),
    );
  });

  test('compare texts whatever their case, and numbers by their size', () => {
    expect(holds('rack = R1', { rack: 'r1' })).toBe(true);
    expect(holds('memory > 9', { memory: '10' })).toBe(true);
    expect(holds('memory > 9 as text', { memory: '10' })).toBe(false);
    expect(holds('kernel < 6.10 as version', { kernel: '6.9' })).toBe(true);
    expect(holds('kernel < 6.10', { kernel: '6.9' })).toBe(false);
    expect(holds('port = with.port', { port: '80' })).toBe(true);
  });

  test('an attribute that nobody set is unequal to everything and in no order', () => {
    expect(holds('rack = r1', {})).toBe(false);
    expect(holds('rack != r1', {})).toBe(true);
    expect(holds('memory < 9 or memory >= 9', {})).toBe(false);
    expect(holds('undefined rack and not defined rack', {})).toBe(true);
  });

  test('`and` binds closer than `or`', () => {
    expect(holds('a = 1 or b = 1 and c = 1', { a: '1' })).toBe(true);
    expect(holds('(a = 1 or b = 1) and c = 1', { a: '1' })).toBe(false);
  });

  test('times count with both ends, and come again', () => {
    const range = 'date from 2026-12-24 until 2026-12-26T12:00:00Z';
    expect(holds(range, {}, '2026-12-24T00:00:00Z')).toBe(true);
    expect(holds(range, {}, '2026-12-26T12:00:00Z')).toBe(true);
    expect(holds(range, {}, '2026-12-26T12:00:01Z')).toBe(false);
    // The 20th of November 2026 is a Friday, in week 47.
    expect(holds('date in hours=9-16 weekdays=1-5', {}, '2026-11-20T16:59:59Z')).toBe(true);
    expect(holds('date in hours=9-16 weekdays=1-5', {}, '2026-11-20T17:00:00Z')).toBe(false);
    expect(holds('date in weeks=47 yeardays=324 weekyears=2026', {})).toBe(true);
    expect(holds('date in weeks=53 weekyears=2026', {}, '2027-01-03T00:00:00Z')).toBe(true);
  });

  test('tell when the time will change them', () => {
    const now = parseUtc('2026-11-20T14:30:00Z') ?? 0;
    const next = (text: string) => {
      const at = nextChangeMs(parsed(text), now);
      return at === undefined ? undefined : utcText(at);
    };
    expect(next('date in hours=9-16')).toBe('2026-11-20T17:00:00Z');
    expect(next('not (rack = r1 or date in weekdays=6-7)')).toBe('2026-11-21T00:00:00Z');
    expect(next('date from 2026-12-24 until 2026-12-25')).toBe('2026-12-24T00:00:00Z');
    expect(next('date until 2026-01-01')).toBe(undefined);
    expect(next('rack = r1')).toBe(undefined);
  });

  test('a fault is told with its place', () => {
    const fault = (text: string) => {
      const result = parseCondition(text);
      return result.kind === 'fault' ? `${result.at}: ${result.message}` : 'none';
    };
    expect(fault('rack =')).toBe('6: here should stand a value');
    expect(fault('rack r1')).toBe("5: after 'rack' should stand one of = != < <= > >=, not 'r1'");
    expect(fault('(rack = r1')).toBe("10: here should stand ')'");
    expect(fault('rack = r1 r2')).toBe("10: 'r2' is one word too many");
    expect(fault('date from noon')).toBe("10: 'noon' is not a time, such as 2026-11-20T14:00:00Z");
    expect(fault('date in hours=16-9')).toBe(
      "14: the range 16-9 is empty; take two joined by 'or'",
    );
    expect(fault('date in months=13')).toBe('15: months are from 1 to 12, not 13');
    expect(fault("rack = 'r1")).toBe("7: ''r1' cannot be read");
    expect(fault('')).toBe('0: here should stand the name of an attribute');
  });
});

test('a condition that is nested without end gets one clear error', () => {
  for (const start of ['(', 'not ']) {
    const result = parseCondition(`${start.repeat(20_000)}a = b`);
    expect(result).toMatchObject({ kind: 'fault', message: 'it is nested more than 100 times' });
  }
  expect(parsed(`${'('.repeat(100)}a = b${')'.repeat(100)}`).kind).toBe('compare');
});
