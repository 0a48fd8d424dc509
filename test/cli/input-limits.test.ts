import { mkdtempSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterAll, expect, test } from 'vitest';
import { removeScratch } from '../remove-scratch.ts';
import { runCommand } from './support/run-command.ts';

const directory = mkdtempSync(join(tmpdir(), 'holdfast-limits-'));
afterAll(() => removeScratch(directory));

const small = 'services:\n  a:\n    image: b\n';
const nested = (open: string, inner: string, close: string): string =>
  `${open.repeat(10_000)}${inner}${close.repeat(10_000)}`;
/** Twelve definitions, each of which uses the former one ten times. */
const growing = (line: (n: number, former: number) => string): string =>
  Array.from({ length: 12 }, (_, n) => line(n + 1, n)).join('\n');
const variable = (name: string): string => `\${${name}}`;

function file(name: string, content: string | Buffer): string {
  writeFileSync(join(directory, name), content);
  return join(directory, name);
}

function dump(): string {
  const path = file('dump', small);
  truncateSync(path, 200_000_000);
  return path;
}

function includes(): string {
  for (let n = 1; n <= 12; n += 1) file(`part${n}`, `include part${n - 1}\n`.repeat(10));
  file('part0', '');
  return join(directory, 'part12');
}

const compose = (text: string, ...more: string[]): string[] => [
  'import',
  'compose',
  file('in', text),
  ...more,
];
const keepalived = (text: string): string[] => ['import', 'keepalived', file('in', text)];
const pacemaker = (text: string | Buffer): string[] => ['import', 'pacemaker', file('in', text)];
const check = (text: string): string[] => ['config', 'check', file('in', `cluster: a\n${text}`)];
const deep = 'more than 50 levels deep';
const grown = 'more than 16000000 characters';

test.each<[string, () => readonly string[], string]>([
  ['a dump as Compose file', () => ['import', 'compose', dump()], 'larger than 1 MB'],
  ['a dump for keepalived', () => ['import', 'keepalived', dump()], 'larger than 4 MB'],
  ['a dump for Pacemaker', () => ['import', 'pacemaker', dump()], 'larger than 100 MB'],
  [
    'a long text of crmsh',
    () => pacemaker('primitive a Dummy\n'.repeat(120_000)),
    'may have 2000000 characters',
  ],
  [
    'a long text of pcs',
    () => pacemaker('Cluster Name:\n'.repeat(150_000)),
    'may have 2000000 characters',
  ],
  [
    'a long script of crm',
    () => pacemaker('crm configure primitive a Dummy\n'.repeat(40_000)),
    'may have 1000000 characters',
  ],
  [
    'a long CIB',
    () => pacemaker(`<cib>${' '.repeat(8_000_000)}</cib>`),
    '8000000 characters outside its status',
  ],
  [
    'a long status',
    () => pacemaker(`<cib><status>${'<a/>'.repeat(500_000)}</status></cib>`),
    'may have 500000 tags',
  ],
  [
    'many resources',
    () => pacemaker('primitive a Dummy\n'.repeat(20_001)),
    '20000 resources and constraints',
  ],
  ['a device without end', () => ['config', 'check', '/dev/zero'], 'larger than 4 MB'],
  ['a dump as .env', () => compose(small, '--env-file', dump()), 'larger than 1 MB'],
  ['a dump as env_file', () => compose(`${small}    env_file: ${dump()}`), 'larger than 1 MB'],
  ['an included dump', () => keepalived(`include ${dump()}`), grown],
  [
    'a packed dump',
    () => pacemaker(Buffer.concat(Array(101).fill(gzipSync(Buffer.alloc(1_000_000))))),
    'larger than 100 MB',
  ],
  ['deep lists of Compose', () => compose(`${small}x-a: ${nested('[', '', ']')}`), deep],
  ['deep lists', () => check(`tags: ${nested('[', '', ']')}`), deep],
  ['deep lists without brackets', () => check(`rules:\n${nested('- ', 'a', '')}\ntags: {}`), deep],
  [
    'a deep condition',
    () =>
      check(
        `resources: { a: { agent: "systemd:a" } }\nrules: [{ never: { resource: a, when: "${nested('(', 'a = 1', ')')}" } }]`,
      ),
    'nested more than 100 times',
  ],
  ['deep variables', () => compose(`${small}    user: "${nested('$\u007bA:-', 'x', '}')}"`), deep],
  [
    'a deep outline of pcs',
    () => {
      const rules = Array.from({ length: 60 }, (_, n) => `${' '.repeat(n + 2)}Rule: score=1\n`);
      return pacemaker(
        `Cluster Name: a\nResources:\n Resource: p (class=ocf provider=heartbeat type=Dummy)\n${rules.join('')}`,
      );
    },
    deep,
  ],
  ['deep braces', () => keepalived(nested('a {\n', '', '}\n')), deep],
  ['many conditions', () => keepalived(nested('@^a ', 'b', '')), 'more than 30 conditions'],
  [
    'a growing .env',
    () => {
      const lines = growing((n, former) => `V${n}=${variable(`V${former}`).repeat(10)}`);
      return compose(small, '--env-file', file('grow.env', `V0=xxxxxxxxxx\n${lines}`));
    },
    grown,
  ],
  [
    'aliases of a long text',
    () => compose(`x-a: &a ${'x'.repeat(100_000)}\n${small}    command: [${'*a, '.repeat(1000)}]`),
    grown,
  ],
  [
    'growing parameters',
    () =>
      keepalived(
        `$V0=x\n${growing((n, former) => `$V${n}=${variable(`V${former}`).repeat(10)}`)}\n$V12`,
      ),
    grown,
  ],
  ['growing includes', () => ['import', 'keepalived', includes()], grown],
])('%s is refused, and the message names the limit', async (_what, words, limit) => {
  const { exitCode, error } = await runCommand(join(directory, 'no.sock'), ...words());
  expect([exitCode, error.slice(0, 400)]).toEqual([65, expect.stringContaining(limit)]);
});

test.each([
  ['a template whose resource is left out', 'pcs resource create RESOURCE_NAME\n', 65],
  ['the configuration of a new cluster', 'node 1: alpha\nproperty cluster-name=shop\n', 0],
])('an import without any resource: %s', async (_what, text, exitCode) => {
  expect(await runCommand(join(directory, 'no.sock'), ...pacemaker(text))).toMatchObject({
    exitCode,
  });
});
