import { describe, expect, test } from 'vitest';
import {
  commonParts,
  firstParts,
  hasPart,
  partCount,
  partNumbers,
  partSet,
  unitedParts,
  withoutParts,
} from '../../../../src/features/tasks/model/part-set.ts';
import { fc } from '../../../properties.ts';

const numbers = fc.uniqueArray(fc.integer({ min: 1, max: 30 }));

function sorted(values: Iterable<number>): readonly number[] {
  return [...values].toSorted((a, b) => a - b);
}

describe('a set of parts', () => {
  test('is written as ranges', () => {
    expect(partSet([3, 1, 2, 7, 9, 8, 12])).toBe('1-3,7-9,12');
    expect(partSet([])).toBe('');
  });

  test('behaves as a set', () => {
    fc.assert(
      fc.property(numbers, numbers, fc.integer({ min: 0, max: 31 }), (one, other, count) => {
        const a = new Set(one);
        const b = new Set(other);
        const first = partSet(one);
        const second = partSet(other);
        expect(partNumbers(first)).toEqual(sorted(a));
        expect(partCount(first)).toBe(a.size);
        expect(partNumbers(unitedParts(first, second))).toEqual(sorted(a.union(b)));
        expect(partNumbers(withoutParts(first, second))).toEqual(sorted(a.difference(b)));
        expect(partNumbers(commonParts(first, second))).toEqual(sorted(a.intersection(b)));
        expect(partNumbers(firstParts(first, count))).toEqual(sorted(a).slice(0, count));
        expect(hasPart(first, count)).toBe(a.has(count));
      }),
    );
  });
});
