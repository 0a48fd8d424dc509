import { expect, test } from 'vitest';
import { problemText } from '../../../src/model/config-file/config-problem.ts';
import { readConfig } from '../../../src/model/config-file/read-config.ts';

const start = `cluster: oslo
sites: { paris: { at: [192.0.2.1] }, oslo: { at: [192.0.2.2] } }
`;

function problemsOf(mirrors: string, rest = 'coordination: {}\n'): string {
  const read = readConfig(`${start}${rest}mirrors: { ${mirrors} }\n`);
  return read.kind === 'valid' ? '' : read.problems.map(problemText).join('\n');
}

test('the whole tree and all keys can be mirrors beside each other', () => {
  expect(problemsOf('a: { from: paris, tree: / }, b: { from: oslo, keys: / }')).toBe('');
  expect(problemsOf('a: { from: paris, tree: /a }, b: { from: oslo, tree: /ab }')).toBe('');
});

test.each([
  ['a: { tree: /a }', 'from'],
  ['a: { from: paris }', 'names no data'],
  ['a: { from: paris, tree: /a, keys: a/ }', 'has both'],
  ['a: { from: pariss, tree: /a }', 'is no cluster in sites:'],
  ['a: { from: paris, to: [paris], tree: /a }', 'paris has the original'],
  ['a: { from: paris, tree: a }', 'is no path'],
  ['a: { from: paris, tree: /a/ }', 'is no path'],
  ['a: { from: paris, tree: /a/.. }', 'is no path'],
  ['a: { from: paris, tree: /consul/kv }', 'belongs to this cluster alone'],
  ['a: { from: paris, keys: shop }', 'is no folder of keys'],
  ['a: { from: paris, keys: /shop/ }', 'is no folder of keys'],
  ['a: { from: paris, tree: / }, b: { from: oslo, tree: /a }', 'overlaps with mirror a'],
  ['a: { from: paris, keys: a/b/ }, b: { from: paris, keys: a/ }', 'overlaps with mirror a'],
])('%s is refused with one message', (mirrors, message) => {
  expect(problemsOf(mirrors)).toContain(message);
  expect(readConfig(`${start}coordination: {}\nmirrors: { ${mirrors} }\n`)).toMatchObject({
    problems: [{}],
  });
});

test('a cluster has up to 16 mirrors, each with a path of up to 1000 characters', () => {
  const mirrors = (length: number): string =>
    Array.from({ length }, (_, i) => `m${i}: { from: paris, tree: /m${i} }`).join(', ');
  expect(problemsOf(mirrors(16))).toBe('');
  expect(problemsOf(mirrors(17))).toContain('has 17 mirrors, and 16 are possible');
  expect(problemsOf(`a: { from: paris, tree: /${'x'.repeat(999)} }`)).toBe('');
  expect(problemsOf(`a: { from: paris, tree: /${'x'.repeat(1000)} }`)).toContain('is no path');
});

test('a mirror needs the coordination service', () => {
  expect(problemsOf('a: { from: paris, tree: /a }', '')).toContain('add `coordination: {}`');
});
