import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { readBackup, writeBackup } from '../../src/cli/backup/backup-file.ts';
import { runCommand } from './support/run-command.ts';
import { ServedCluster } from './support/served-cluster.ts';

const site = `cluster: simulated
# The password was chosen by Ann.
resources:
  db: { agent: "ocf:heartbeat:Dummy", with: { state: /run/db, password: geheim123 } }
`;

let served: ServedCluster;
const path = (name: string): string => join(served.directory, name);
const written = (name: string, text: string): string => {
  writeFileSync(path(name), text);
  return path(name);
};
beforeAll(async () => {
  served = await ServedCluster.start();
  const { error } = await served.run('apply', '--yes', '-f', written('site.yaml', site), '--wait');
  expect(error).toBe('');
});
afterAll(() => served.stop());

test('a backup has all that people wrote; who may not see it is refused with 77 and writes none', async () => {
  expect((await served.run('backup', 'create', path('whole'))).exitCode).toBe(0);
  expect(readBackup(path('whole')).config).toBe(site);
  const half = await runCommand(served.viewSocket(), 'backup', 'create', path('half'));
  expect([half.exitCode, half.error]).toEqual([
    77,
    expect.stringMatching(/needs the role operate.*passwords(?:.|\n)*usermod -aG holdfast-operate/),
  ]);
  expect(existsSync(path('half'))).toBe(false);
});

test('the mask of a secret is refused as its value, with the place', async () => {
  const masked = site.replace('geheim123', "'***'");
  const file = written('masked.yaml', masked);
  for (const command of [`apply -f ${file}`, `config check ${file}`]) {
    const { exitCode, error } = await served.run(...command.split(' '));
    expect([exitCode, error], command).toEqual([
      65,
      expect.stringContaining(`${file}:4:73: resources.db.with.password: '***' stands in place`),
    ]);
  }
  await served.run('backup', 'create', path('whole'));
  writeBackup(path('old'), { ...readBackup(path('whole')), config: masked });
  const { exitCode, error } = await served.run('backup', 'restore', path('old'), '--yes');
  expect([exitCode, error]).toEqual([65, expect.stringContaining('resources.db.with.password')]);
  expect((await served.run('config', 'show')).out).toBe(site);
});

test('a restore does not bring back a former ban of DRBD', async () => {
  await served.run('backup', 'create', path('whole'));
  const kept = { '': { 'drbd-current-r0': 'alpha 7', season: 'winter' } };
  writeBackup(path('banned'), { ...readBackup(path('whole')), kept });
  await served.run('backup', 'restore', path('banned'), '--yes');
  const { out } = await served.run('attribute', 'list');
  expect([out.includes('season'), out.includes('drbd')]).toEqual([true, false]);
});

test('the dry run of a restore lists changes that start and stop nothing', async () => {
  await served.run('backup', 'create', path('before'));
  await served.run('resource', 'set', 'db', 'stickiness=77');
  const { out } = await served.run('backup', 'restore', path('before'), '--dry-run');
  expect(out).toContain('changes to the configuration: 1 changed (db)');
});

test('a restore names the nodes whose attributes it cannot restore yet', async () => {
  await served.run('backup', 'create', path('whole'));
  const kept = { delta: { rack: '4' }, echo: { rack: '5' }, foxtrot: {} };
  writeBackup(path('larger'), { ...readBackup(path('whole')), kept });
  const { exitCode, out } = await served.run('backup', 'restore', path('larger'), '--yes');
  expect(exitCode).toBe(0);
  expect(out).toContain('warning: the attributes of delta, echo are not restored');
  expect(out).toContain(`holdfast backup restore ${path('larger')}`);
});

test('a restored attribute survives a power cut of all nodes directly after the command', async () => {
  const { cluster } = served;
  const { hosts } = cluster.simulation;
  await served.run('backup', 'create', path('whole'));
  writeBackup(path('later'), { ...readBackup(path('whole')), kept: { '': { season: 'spring' } } });
  for (const { disk } of hosts) disk.quality = { syncMinMs: 400, syncMaxMs: 400 };
  expect((await served.run('backup', 'restore', path('later'), '--yes')).exitCode).toBe(0);
  for (const host of hosts) host.powerOff();
  for (const host of hosts) host.powerOn();
  cluster.run(20_000);
  expect(served.status.facts.kept?.['']?.season).toBe('spring');
});
