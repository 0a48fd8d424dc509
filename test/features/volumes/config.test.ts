import { describe, expect, it } from 'vitest';
import { type Checked, refusalOf } from '../../../src/features/volumes/model/host-facts.ts';
import { wantedVolumes } from '../../../src/features/volumes/model/wanted.ts';
import {
  changeSettings,
  leadsIntoList,
  readSetting,
} from '../../../src/model/config-file/edits/edit-parts.ts';
import { readConfig } from '../../../src/model/config-file/read-config.ts';
import { readForCluster } from '../../../src/model/config-file/read-for-cluster.ts';
import { writeConfig } from '../../../src/model/config-file/write-config.ts';
import { allPrimitives } from '../../../src/model/resources/resources.ts';
import { neededBy } from '../../../src/provision/remote/probe-script.ts';
import { configOf } from '../../cli/support/status-fixture.ts';

const file = (replicate: string, more = '') =>
  `cluster: test\nresources:\n  db: { agent: 'systemd:mariadb', replicate: ${replicate} }\n${more}`;
const errorsOf = (text: string) => {
  const read = readConfig(text);
  return read.kind === 'valid' ? '' : read.problems.map(({ message }) => message).join('\n');
};

describe('replicate in a file', () => {
  it.each([
    '[/var/lib/mysql, /srv/my files/]',
    '{ paths: [/srv/a], size: 5GB, storage: vg0, nodes: [alpha, bravo] }',
  ])('reads and writes %s', (setting) => {
    const config = configOf(file(setting));
    expect(configOf(writeConfig(config))).toEqual(config);
    expect(wantedVolumes(config)).toHaveLength(1);
  });

  it.each([
    ['[]', '', /paths|replicate|empty|least/],
    ['[var/lib/mysql]', '', /not a plain absolute path/],
    ['[/srv/../etc]', '', /not a plain absolute path/],
    ['[/]', '', /contains/],
    ['[/var/lib]', '', /belongs to holdfast/],
    ['[/var/log]', '', /needed by the host/],
    ['[/var/lib/holdfast-volumes/x]', '', /belongs to holdfast/],
    ['[/srv/a, /srv/a/b]', '', /nested/],
    ['[/srv/a]', "  web: { agent: 'systemd:nginx', replicate: [/srv/a/] }", /replicated twice/],
    ['[/srv/a]', "  db-data: { agent: 'systemd:nginx' }", /needs the name db-data/],
    ['[/srv/a]', 'clones: { all: { of: db } }', /runs on several nodes/],
    ['[/srv/a]', 'defaults: { resources: { overlap: allowed } }', /overlap/],
    ['[/srv/a]', 'defaults: { resources: { replicate: [/srv/b] } }', /cannot have `replicate`/],
    [
      '[/srv/a]',
      "  nfs: { agent: 'systemd:nfs-server', replicate: [/srv/b] }",
      /serves from the kernel/,
    ],
    ['[/srv/a]', '  own: { agent: volume }', /made by holdfast/],
    ['{ paths: [/srv], storage: /srv/images }', '', /would contain the storage/],
    [`{ paths: [/srv/a], storage: "/dev/x'; reboot" }`, '', /is no storage/],
    ['{ paths: [/srv/a], size: 1MB }', '', /at least 32MB/],
    ['{ paths: [/srv/a], nodes: [alpha, alpha] }', '', /two different nodes/],
    ['{ paths: [/srv/a], nodes: [alpha, w] }', 'nodes: { w: { role: witness } }', /is a witness/],
  ])('refuses %s beside "%s"', (setting, more, message) => {
    expect(errorsOf(file(setting, more))).toMatch(message);
  });

  it('takes a list with commas from a command, and keeps the other settings', () => {
    const set = (text: string, key: string, word: string) => {
      const setting = readSetting(key, word);
      if (typeof setting === 'string') expect.fail(setting);
      expect(leadsIntoList(text, ['resources', 'db'], setting.path)).toBe(false);
      return changeSettings(text, ['resources', 'db'], [setting]);
    };
    const grown = set(file('[/srv/a]'), 'replicate.size', '3GB');
    const [wanted] = wantedVolumes(configOf(set(grown, 'replicate', '/srv/a,/srv/b')));
    expect(wanted).toMatchObject({ paths: ['/srv/a', '/srv/b'], sizeMb: 3072 });
  });

  it('waits for the end of an upgrade', () => {
    expect(readForCluster(file('[/srv/a]'), { level: 28 }).kind).toBe('invalid');
    expect(readForCluster(file('[/srv/a]'), { level: 29 }).kind).toBe('valid');
  });

  it('makes `cluster create` look for its programs', () => {
    const config = configOf(file('[/srv/a]'));
    expect(neededBy(allPrimitives(config), config).programs).toEqual(['drbdadm', 'rsync', 'fuser']);
  });
});

describe('the check of the hosts', () => {
  const directory = { path: '/srv/a', kind: 'directory', usedMb: 100, owners: ['user mysql'] };
  const good = {
    missing: [],
    module: '8.4.11',
    room: 5000,
    directories: [directory],
    accounts: { 'user mysql': 105 },
  };
  const refusal = (bravo: object, alpha: object = {}, setting = '[/srv/a]') => {
    const [wanted = expect.fail()] = wantedVolumes(configOf(file(setting)));
    const hosts = Object.entries({ alpha, bravo }).map(([node, facts]) => ({
      node,
      facts: { ...good, ...facts },
    }));
    const { text, hint } = refusalOf(wanted, undefined, hosts as unknown as Checked[]) ?? {};
    return text && `${text}; ${hint}`;
  };
  const missing = { directories: [{ ...directory, kind: 'missing', usedMb: 0, owners: [] }] };

  it('accepts a second node that lacks the directory', () => {
    expect(refusal(missing)).toBeUndefined();
  });

  it.each([
    [{ missing: ['drbd-utils'] }, /on bravo: apt install drbd-utils/],
    [{ module: undefined }, /bravo has no module drbd/],
    [{ module: '9.2.5' }, /only 8.4/],
    [{ room: 1000 }, /room for 1000MB, and the volume needs 2048MB/],
    [{ accounts: { 'user mysql': 110 } }, /105 on alpha but 110 on bravo.*usermod -u 105 mysql/],
    [{ ...missing, accounts: {} }, /useradd -u 105 mysql/],
    [{ directories: [{ ...directory, kind: 'mount' }] }, /mount point on bravo/],
    [
      { directories: [{ ...directory, kind: 'link', realPath: '/srv/b' }] },
      /link.*directory, \/srv\/b/,
    ],
  ])('refuses %j', (facts, text) => {
    expect(refusal(facts)).toMatch(text);
  });

  it('refuses a typo, a volume that is too small, and a device with data', () => {
    expect(refusal(missing, missing)).toMatch(/exists on no node/);
    expect(refusal({}, {}, '{ paths: [/srv/a], size: 64MB }')).toMatch(/do not fit/);
    expect(
      refusal({ room: '/dev/sdb is not empty' }, {}, '{ paths: [/srv/a], storage: /dev/sdb }'),
    ).toMatch(/on bravo, .* not empty/);
  });
});
