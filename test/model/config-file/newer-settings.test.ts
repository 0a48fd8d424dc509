import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { configJsonSchema } from '../../../src/model/config-file/json-schema.ts';
import { readForCluster } from '../../../src/model/config-file/read-for-cluster.ts';
import { LEVEL_KEYWORD } from '../../../src/model/config-file/shape-parts.ts';
import { FEATURE_LEVEL } from '../../../src/model/version.ts';
import { schemaKeys } from '../../compatibility/surface.ts';

const web = (more: string): string => `resources: { web: { agent: "systemd:nginx", ${more} } }`;

function refused(body: string, level: number, before?: string): readonly string[] {
  const source = before === undefined ? undefined : `cluster: shop\n${before}\n`;
  const read = readForCluster(`cluster: shop\n${body}\n`, { level, source });
  return read.kind === 'valid' ? [] : read.problems.map((it) => `${it.path}: ${it.message}`);
}

test.each([
  ['options: { accept-outage: true }', 'options.accept-outage', 6],
  ['options: { reach: 192.0.2.1 }', 'options.reach', 6],
  ['options: { shutdown-lock: forever }', 'options.shutdown-lock', 5],
  [web('overlap: allowed'), 'resources.web.overlap', 5],
  [web('overlap: never'), 'resources.web.overlap', 5],
  [web('notify: { timeout: 5s }'), 'resources.web.notify', 5],
  [web('fit: { disk-free: 10% }'), 'resources.web.fit', 8],
  [web('fit: { disk-free: 10%, demote: false }'), 'resources.web.fit.demote', 9],
  [web('health: 80'), 'resources.web.health', 14],
  [web('health: { check: http, every: 1s }'), 'resources.web.health', 14],
  ['defaults: { resources: [{ overlap: allowed }] }', 'defaults.resources.0.overlap', 5],
  [
    `${web('')}\nclones: { all: { of: web, max: 2, replace-after: 1h } }`,
    'clones.all.replace-after',
    9,
  ],
  [
    'resources: { up: { agent: check, with: { command: "true" } } }',
    'resources.up.with.command',
    6,
  ],
  ['coordination: { read-only: true }', 'coordination.read-only', 7],
  ['tasks: { dump: { run: "systemd:dump" } }', 'tasks.dump.run', 9],
  ['tasks: { dump: { run: "true", instances: 3 } }', 'tasks.dump.instances', 9],
])('%s is refused while older nodes may take part', (body, path, level) => {
  expect(refused(body, level - 1)).toEqual([
    `${path}: needs feature level ${level}, and the cluster has level ${level - 1}`,
  ]);
  expect(refused(body, level)).toEqual([]);
});

test('an old setting is accepted with its old values', () => {
  expect(refused('options: { shutdown-lock: 5min }', 4)).toEqual([]);
});

test('of a new section only the section is named', () => {
  expect(refused('tasks: { dump: { run: "systemd:dump" } }', 6)).toEqual([
    'tasks: needs feature level 7, and the cluster has level 6',
  ]);
});

test('a setting that an earlier release has accepted does not prevent other changes', () => {
  const before = 'options: { accept-outage: true }';
  expect(refused('options: { accept-outage: true, stickiness: 5 }', 4, before)).toEqual([]);
  expect(refused('options: { accept-outage: true, reach: 192.0.2.1 }', 4, before)).toHaveLength(1);
});

test('a cluster stores only whole texts, and parts from level 15', () => {
  expect(refused('part: shop', 15)).toEqual([
    'part: a part cannot replace the whole configuration',
  ]);
  expect(refused('parts: {}', 14)).toEqual([expect.stringContaining('needs feature level 15')]);
});

test('every key and word that the first release did not have says from which level it is known', () => {
  const list = join(import.meta.dirname, '../../compatibility/testdata/config-keys.txt');
  const first = new Set(readFileSync(list, 'utf8').trim().split('\n'));
  const withoutLevels: unknown = JSON.parse(JSON.stringify(configJsonSchema()), (key, part) => {
    // The list of the first release has no values that stand alone.
    if (key === 'const') return undefined;
    const level: unknown = part?.[LEVEL_KEYWORD];
    if (level === undefined) return part;
    expect(level).toBeLessThanOrEqual(FEATURE_LEVEL);
    return undefined;
  });
  // The first release has accepted any name for a parameter.
  const keys = schemaKeys(withoutLevels).filter((key) => !key.startsWith('.resources.*.with.'));
  expect(keys.filter((key) => !first.has(key))).toEqual([]);
});
