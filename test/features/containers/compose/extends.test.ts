import { existsSync, readFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { expect, test } from 'vitest';
import { imported, importedFiles } from './imported.ts';

const folder = join(import.meta.dirname, 'testdata/extends');

function readFile(path: string): string | undefined {
  const real = join(folder, relative('/srv/shop', path));
  return existsSync(real) ? readFileSync(real, 'utf8') : undefined;
}

test('services that extend others are what Docker Compose makes of them', () => {
  const [own, flat] = ['compose.yaml', 'flat.yaml'].map((name) => {
    const { parameters, rules } = imported(readFile(`/srv/shop/${name}`) ?? '', { readFile });
    // Docker Compose sorts the keys of maps.
    const sorted = Object.entries(parameters).map(([id, { options = '', ...rest }]) => [
      id,
      { ...rest, options: options.split(' ').toSorted() },
    ]);
    return { parameters: Object.fromEntries(sorted), rules: rules.toSorted() };
  });
  expect(own).toEqual(flat);
  expect(own?.parameters.worker).toMatchObject({ 'env.ONLY': 'lib', memory: '536870912' });
});

test('`!reset` removes one inherited variable', () => {
  const { parameters } = imported(`services:
  a: { image: "a:1", environment: [A=1, B=2] }
  b: { extends: a, environment: { A: !reset null } }`);
  expect(Object.keys(parameters.b ?? {}).filter((key) => key.startsWith('env.'))).toEqual([
    'env.B',
  ]);
});

const extending = 'services:\n  web: { extends: { file: lib/a.yaml, service: a } }';

test('a note and a mistake name the file and the line of the inherited key', () => {
  const base = (keys: string): Record<string, string> => ({
    'compose.yaml': extending,
    'lib/a.yaml': `services:\n  a:\n    image: a:1\n    ${keys}`,
  });
  const origin = { file: 'lib/a.yaml', line: 4 };
  expect(importedFiles(base('logging: {}')).notes).toMatchObject([origin]);
  for (const keys of ['ports: [http]', 'user: $A$' + '{', 'user: [']) {
    expect(() => importedFiles(base(keys))).toThrow(expect.objectContaining(origin));
  }
});

const chain = (length: number, keys: string): string =>
  `services:\n${Array.from({ length }, (_, i) => `  s${i}: { extends: s${i + 1} }\n`).join('')}  s${length}: { image: "a:1", ${keys} }`;
const many = Array.from({ length: 30_000 }, (_, i) => `L${i}`).join(',');

test.each([
  ['a missing service', { 'compose.yaml': 'services: { a: { extends: b } }' }, 'not a service of'],
  ['a missing file', { 'compose.yaml': extending }, 'lib/a.yaml, which does not exist'],
  ['a file without services', { 'compose.yaml': extending, 'lib/a.yaml': 'a' }, 'not a service of'],
  [
    'no service',
    { 'compose.yaml': 'services: { a: { extends: { file: b } } }' },
    'needs a service',
  ],
  [
    'a cycle',
    { 'compose.yaml': 'services: { a: { extends: b }, b: { extends: a } }' },
    'a extends itself: a, b, a',
  ],
  [
    'a cycle through files',
    {
      'compose.yaml': extending,
      'lib/a.yaml': 'services: { a: { extends: { file: ../compose.yaml, service: web } } }',
    },
    'extends itself',
  ],
  ['a long chain', { 'compose.yaml': chain(60, '') }, 'through more than 50 services'],
  ['endless growth', { 'compose.yaml': chain(45, `labels: [${many}]`) }, 'give more than'],
])('extends with %s is refused', (_, files, words) => {
  expect(() => importedFiles(files)).toThrow(words);
});
