import { expect, test } from 'vitest';
import { coordinationAccessChanges } from '../../../src/features/coordination/model/access.ts';
import { legacyAccessChanges } from '../../../src/features/legacy/model.ts';
import { discoveryAccessChanges } from '../../../src/features/services/model/discovery.ts';
import type { ClusterConfig } from '../../../src/model/config.ts';
import { readForCluster } from '../../../src/model/config-file/read-for-cluster.ts';

/** As a cluster of level 29 reads it, once all its nodes have the next release. */
function configOf(text: string): ClusterConfig {
  const read = readForCluster(`cluster: shop\n${text}\n`, { level: 29, knownLevel: 30 });
  if (read.kind === 'invalid') throw new Error(read.problems[0]?.message);
  return read.config;
}

function settingsAdvised(text: string): readonly string[] {
  const config = configOf(text);
  return [...coordinationAccessChanges(config), ...discoveryAccessChanges(config)].flatMap(
    ({ subject, fix }) =>
      /holdfast set \w+\.(\S+)=true$/
        .exec(fix)
        ?.slice(1)
        .map((key) => `${subject} ${key}`) ?? [],
  );
}

test.each([
  ['', []],
  ['coordination: {}', ['port 2181 local-writes']],
  [
    'coordination: { listen: [eth0], local-writes: true }',
    ['port 2181 remote-writes', 'port 2181 clear-text-passwords'],
  ],
  [
    'coordination: { listen: [eth0], local-writes: true, remote-writes: true, clear-text-passwords: true }',
    [],
  ],
  ['discovery: { tokens: /t, etcd: {} }', ['port 8500 local-writes', 'port 2379 local-writes']],
  [
    'discovery: { tokens: /t, listen-for: { keys: [eth0] }, etcd: { listen: [eth0], users: /u } }',
    ['port 8500 local-writes', 'port 8500 clear-text-passwords', 'port 2379 clear-text-passwords'],
  ],
  ['discovery: { tokens: /t, listen: [eth0], local-writes: true, clear-text-passwords: true }', []],
])('before the level rises, "%s" gets the advice %j', (text, advised) => {
  expect(settingsAdvised(text)).toEqual(advised);
});

test('the settings that keep clients are accepted before the level rises, but not while a node cannot read them', () => {
  const text = 'cluster: shop\ncoordination: { remote-writes: true }\n';
  expect(readForCluster(text, { level: 29, knownLevel: 29 })).toMatchObject({
    problems: [{ hint: expect.stringContaining('--keep-level') }],
  });
  expect(() => configOf('discovery: { tls: { certificate: /c, key: /k } }')).toThrow('level 30');
});

test('the host names that only legacy-http allows are listed, unless the option is written', () => {
  const accepted = { kinds: ['host'], uses: [{ kind: 'host', name: 'b.example' }] } as const;
  expect(
    legacyAccessChanges(configOf('options: { http-names: a.example }'), accepted),
  ).toMatchObject([{ fix: expect.stringContaining("'a.example,b.example'") }]);
  expect(legacyAccessChanges(configOf('options: { legacy-http: true }'), accepted)).toEqual([]);
  expect(legacyAccessChanges(configOf(''), undefined)).toEqual([]);
});

test('the keys that `listen` no longer opens are listed, until `listen-for` names them', () => {
  const fixes = (more: string): readonly string[] =>
    discoveryAccessChanges(
      configOf(
        `coordination: {}\ndiscovery: { listen: [eth0, eth1], local-writes: true, ${more} }`,
      ),
    ).map(({ fix }) => fix);
  expect(fixes('listen-for: { keys: [eth1] }')).toEqual([
    expect.stringContaining("keys='[eth1,eth0]'"),
  ]);
  expect(fixes('listen-for: { keys: [eth0, eth1] }')).toEqual([]);
});
