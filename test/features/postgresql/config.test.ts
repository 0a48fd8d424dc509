import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { obstacleOf, serviceOf } from '../../../src/features/emergency/model/service-plan.ts';
import { configChanges } from '../../../src/model/config-file/config-changes.ts';
import { deleteResource } from '../../../src/model/config-file/edits/edit-config.ts';
import { changeSettings, readSetting } from '../../../src/model/config-file/edits/edit-parts.ts';
import { newerSettings } from '../../../src/model/config-file/newer-settings.ts';
import { readConfig } from '../../../src/model/config-file/read-config.ts';
import { writeConfig } from '../../../src/model/config-file/write-config.ts';
import { resourceId } from '../../../src/model/ids.ts';
import { kindOf } from '../../../src/model/kinds/kinds.ts';
import { knownCostly } from '../../../src/model/patience/known-costly.ts';
import { settingsOf } from '../../../src/model/resources/resource-settings.ts';
import { allPrimitives } from '../../../src/model/resources/resources.ts';
import { maskSecrets } from '../../../src/model/security/mask-secrets.ts';
import { withPublicTexts } from '../../../src/model/security/private-values.ts';
import { planInstallation } from '../../../src/provision/remote/installation-plan.ts';
import { configOf } from '../../forecast/sample.ts';

const addresses = 'address: 192.0.2.150/24, readers: 192.0.2.151/24';

/** The database is on line 4. */
function file(parameters = addresses, keys = '', more = ''): string {
  return `cluster: demo
resources:
  web: { agent: "systemd:nginx" }
  db: { agent: postgresql, with: { ${parameters} }, ${keys} }
${more}`;
}

function problems(text: string): readonly string[] {
  const read = readConfig(text);
  return read.kind === 'valid'
    ? []
    : read.problems.map((it) => `${it.line} ${it.path}: ${it.message}`);
}

test.each([
  file(),
  file('cluster: 15/shop, clients: "10.0.0.0/8,2001:db8::/32", without-replica: wait'),
  file(`${addresses}, clients: 192.0.2.0/24`),
  file(`${addresses}, clients: none, settings.auto_explain.log_analyze: "on"`),
  file(
    addresses,
    'stopped: true, patience: 1s, promote: { timeout: 1min }, monitor: { every: 3s }',
  ),
])('it is written as it was read: %#', (text) => {
  const written = writeConfig(configOf(text));
  expect(parse(written)).toEqual(parse(text));
  expect(configOf(written)).toEqual(configOf(text));
});

test('clients come from the network of the address, and both forms of settings are the same', () => {
  const text = file(
    `${addresses}, settings: { Work_Mem: 8MB, log_file_mode: 0640 }, settings.jit: off`,
  );
  expect(configOf(text).databases).toMatchObject([
    { clients: ['192.0.2.0/24'], settings: { work_mem: '8MB', log_file_mode: '0640', jit: 'off' } },
  ]);
});

test.each([
  ['stopped: true', { targetRole: 'stopped' }],
  ['managed: false', { managed: false }],
  ['maintenance: true', { maintenance: true }],
])('%s covers all parts', (keys, settings) => {
  const config = configOf(file(addresses, keys));
  for (const id of ['db-server', 'db-address', 'db-readers'])
    expect(settingsOf(config, resourceId(id))).toMatchObject(settings);
});

test('a change of settings is one of the database, and of no resource that would restart', () => {
  const before = configOf(file());
  const after = configOf(file(`${addresses}, settings.jit: off`));
  const changes = { added: [], removed: [], changed: [{ kind: 'resource', name: 'db' }] };
  expect(configChanges(before, after)).toEqual(changes);
  expect(configChanges(before, configOf(file('')))).toEqual(changes);
  expect(after.resources).toEqual(before.resources);
});

test.each([
  [
    'settings: { Primary_Conninfo: x }',
    'settings.Primary_Conninfo: holdfast sets primary_conninfo',
  ],
  ['settings.port: 5433', 'settings.port: port belongs to each host'],
  ['settings.include_dir: x', 'settings.include_dir: include_dir belongs'],
  ['settings.recovery_target_lsn: x', 'settings.recovery_target_lsn: a replica with'],
  ...['off', 'false', 'local', 'Remote_Write'].map((it) => [
    `settings.synchronous_commit: ${it}`,
    'settings.synchronous_commit: must be on',
  ]),
  ['settings.work-mem: 1', "settings.work-mem: 'work-mem' cannot name"],
  ['settings.jit: "a\\nb"', 'settings.jit: must be one line'],
  ['settings: { jit: on }, settings.JIT: off', 'settings.JIT: jit is set twice'],
  ['settings: jit', 'settings: must be a map'],
  ['clients: [10.0.0.0/8, "x:y/8"]', "clients: 'x:y/8' is not a network"],
  ['address: 192.0.2.1', 'address: must be an IP address with a prefix'],
  ['address: 192.0.2.1/24, readers: 192.0.2.1/24', 'readers: must differ'],
  ['cluster: main', 'cluster: must be a version and a name'],
  ['without-replica: stop', 'without-replica: must be continue or wait'],
  ['adress: x', 'adress: postgresql has no parameter'],
])('%s is refused', (parameters, message) => {
  expect(problems(file(parameters))).toEqual([
    expect.stringContaining(`4 resources.db.with.${message}`),
  ]);
});

test.each([
  ['fit: { lag: 1MB }', '', '4 resources.db.fit: postgresql cannot have'],
  ['stopped: perhaps', '', '4 resources.db.stopped: must be'],
  ['promote: { timeout: soon }', '', '4 resources.db.promote.timeout:'],
  ['overlap: allowed', '', '4 resources.db.overlap:'],
  ['on-lease-lost: demote', '', '4 resources.db.on-lease-lost: postgresql cannot'],
  [
    '',
    'rules: [{ ticket: { name: main, resource: db } }]',
    '4 resources.db: cannot depend on a ticket',
  ],
  ['max: 2', '', '4 resources.db.max: unknown key'],
  ['', 'groups: { all: { members: [web, db] } }', '5 groups.all.members: the database db'],
  ['', 'clones: { all: { of: db } }', '5 clones.all.of: the database db'],
  ['', 'templates: { all: { agent: postgresql } }', '5 templates.all.agent: a template cannot'],
  ['', 'defaults: { resources: { fit: { lag: 1MB } } }', '5 defaults: the database db cannot'],
  ['', '  two: { agent: "postgresql:15-shop" }', '5 resources.two.agent: the parameter `cluster`'],
  [
    '',
    '  two: { agent: postgresql, with: { cluster: 15/shop } }',
    '5 resources.two: would use the same server',
  ],
  [
    '',
    '  two: { agent: "systemd:postgresql@15-main" }',
    '5 resources.two.agent: postgresql@15-main.service may be',
  ],
  ['', '  db-address: { agent: "systemd:x" }', "5 resources.db-address: 'db-address' belongs"],
])('%s%s is refused once, at its line', (keys, more, message) => {
  expect(problems(file(addresses, keys, more))).toEqual([expect.stringContaining(message)]);
});

test('servers with different names share the hosts', () => {
  const others = `  two: { agent: postgresql, with: { cluster: 15/shop } }
  three: { agent: "systemd:postgresql@15-old" }`;
  expect(problems(file('cluster: 15/main', '', others))).toEqual([]);
});

test.each(['settings: { jit: on }', 'settings.jit: on'])(
  'a command changes and removes %s',
  (parameters) => {
    const after = (word: string) => {
      const setting = readSetting('with.settings.jit', word);
      if (typeof setting === 'string') return expect.fail(setting);
      return configOf(changeSettings(file(parameters), ['resources', 'db'], [setting]))
        .databases?.[0]?.settings;
    };
    expect([after('off'), after('')]).toEqual([{ jit: 'off' }, {}]);
  },
);

test('the rules about its parts are deleted with it', () => {
  const text = file(addresses, '', 'rules: [{ order: { first: db-address, then: web } }]');
  expect(configOf(deleteResource(text, 'db').text)).toMatchObject({
    resources: [{ id: 'web' }],
    rules: [],
  });
});

test('it needs its feature level, also without parameters', () => {
  expect(newerSettings(file(''), { level: 27 })).toMatchObject([
    { path: ['resources', 'db', 'agent'] },
  ]);
});

test('low roles see the addresses and no setting, and saved states have no secret', () => {
  const text = file(
    `${addresses}, settings: { archive_command: send hunter2, app.secret: hunter3 }`,
  );
  for (const data of [configOf(text), parse(text), parse(writeConfig(configOf(text)))]) {
    expect(JSON.stringify(withPublicTexts(data))).toContain('192.0.2.150/24');
    expect(JSON.stringify(withPublicTexts(data))).not.toContain('hunter');
    expect(JSON.stringify(maskSecrets(data, () => '***'))).not.toContain('hunter3');
  }
});

test('patience knows it as a database, and run-here refuses it', () => {
  const config = configOf(file(`${addresses}, cluster: 15/main`));
  const service = serviceOf(config, 'db');
  expect(service.map(knownCostly)).toContain('database');
  expect(service.map((it) => obstacleOf(config, it)).join()).toContain('which copy is current');
});

test('--install brings the package, and leaves the start to the cluster', () => {
  const missing = allPrimitives(configOf(file()))
    .slice(1)
    .flatMap(({ agent }) => kindOf(agent).installed?.(agent)?.what ?? []);
  const facts = {
    missing,
    installed: '1.0',
    distribution: { id: 'debian', like: '', version: '12' },
  };
  expect(planInstallation(facts as never, undefined, 'known')).toMatchObject({
    services: ['postgresql'],
    unitsToDisable: ['postgresql'],
  });
});
