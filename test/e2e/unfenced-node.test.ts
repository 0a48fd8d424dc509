import { afterAll, beforeAll, expect, test } from 'vitest';
import type { CommandResult } from '../lab/command.ts';
import { PowerController } from '../lab/power-controller.ts';
import { projectRoot } from '../lab/project.ts';
import { TestCluster } from './cluster.ts';

/** Because of `cache`, a lost node is down as soon as its lease has ended, before it is fenced. */
const config = `cluster: lab
options: { takeover: fencing }
resources:
  cache: { agent: process, with: { command: sleep 1000001 }, needs: quorum }
  db: { agent: process, with: { command: sleep 1000002 } }
tasks:
  dump: { run: sleep 1000003 }
rules:
  - prefer: { resource: cache, node: gamma }
  - prefer: { resource: db, node: gamma }
  - prefer: { resource: dump, node: gamma }
fencing:
  devices:
${PowerController.devices(['alpha', 'beta', 'gamma'], '2s')}`;

let cluster: TestCluster;
let power: PowerController;

beforeAll(async () => {
  cluster = await TestCluster.up({
    name: `await-${process.pid % 100_000}`,
    config,
    prepare: PowerController.install,
    outside: async (lab) => {
      power = await PowerController.start(lab);
    },
  });
});
afterAll(async () => {
  await power?.stop();
  await cluster?.down();
});

function holdfast(...argv: readonly string[]): Promise<CommandResult> {
  return cluster.lab.host('alpha').exec([`${projectRoot}/bin/holdfast`, ...argv]);
}

const said = async (...argv: readonly string[]): Promise<string> =>
  (await holdfast(...argv)).stdout.replaceAll(/\s+/g, ' ');

test('a frozen node whose device fails keeps its task and cannot be removed, until it is confirmed to be off', async () => {
  const alpha = cluster.lab.host('alpha');
  const gamma = cluster.lab.host('gamma');
  const patience = { timeout: 60_000, interval: 500 };
  await cluster.untilCalm();
  await holdfast('task', 'run', 'dump');
  await expect.poll(() => said('task', 'list'), patience).toContain('dump runs on gamma');

  power.setMode('gamma', 'refuses');
  await gamma.freeze();
  await cluster.until(
    'cache runs elsewhere',
    ({ facts }) =>
      facts.instances.some(
        ({ instance, node, role }) =>
          instance === 'cache' && node !== 'gamma' && role === 'started',
      ),
    { host: alpha },
  );
  const advice = 'once it is off: holdfast fence confirm gamma';
  expect(await said('task', 'list')).toContain('dump unknown: no news of gamma');
  expect(await said('why', 'dump')).toContain(advice);
  const status = await said('status', '--all');
  expect(status).toContain('task dump may still be running on gamma');
  expect(status).toContain('1 task, 0 running');
  const removal = await holdfast('node', 'remove', 'gamma', '--yes');
  expect(removal.stderr).toContain('gamma is not confirmed to be off, and may still run db');
  expect(removal.stderr).toContain(advice);
  expect((await holdfast('node', 'remove', 'gamma', '--dry-run')).stderr).toBe(removal.stderr);

  await power.switchOff('gamma');
  expect((await holdfast('fence', 'confirm', 'gamma', '--typed=gamma')).exitCode).toBe(0);
  await expect.poll(() => said('task', 'list'), patience).toMatch(/dump runs on (alpha|beta)/);
  expect((await holdfast('node', 'remove', 'gamma', '--yes')).exitCode).toBe(0);
});
