import { describe, expect, test } from 'vitest';
import { fc, runs } from '../properties.ts';
import { damagedBytes, damagedJson } from './damage.ts';
import { parsers } from './parsers.ts';

describe.each(parsers)('the parser for $name', ({ samples, isJson, read, refusal }) => {
  test('takes its samples', () => {
    for (const sample of samples) expect(read(sample)).toBeDefined();
  });

  test('reads a damaged input, or refuses it in its own way', () => {
    const inputs = fc.oneof(damagedBytes(samples), ...(isJson ? [damagedJson(samples)] : []));
    const check = (bytes) => {
      try {
        read(bytes);
      } catch (error) {
        if (refusal === undefined || !(error instanceof refusal)) throw error;
      }
    };
    fc.assert(fc.property(inputs, check), runs(3000));
  });
});
