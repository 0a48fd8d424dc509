import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { problemsOf } from '../../src/api/problems.ts';
import type { Host } from '../lab/host.ts';
import { nodePath } from '../lab/project.ts';
import { holdfast, TestCluster } from './cluster.ts';
import { builtPrograms } from './programs.ts';

/** Each host has its own /var. */
const program = '/var/lib/app/serve';
const listen = `require('net').createServer().listen(8080, '0.0.0.0')`;
const config = `cluster: lab
resources:
  app: { agent: process, with: { command: ${program} } }
rules:
  - prefer: { resource: app, node: alpha, score: 200 }
  - prefer: { resource: app, node: beta, score: 100 }
`;
const soon = { timeout: 90_000, interval: 1000 };

let cluster: TestCluster;

async function install(host: Host): Promise<void> {
  await host.execOrThrow(['mkdir', '-p', '/var/lib/app']);
  await host.writeFile(`${program}.new`, `#!/bin/sh\nexec '${nodePath}' -e "${listen}"\n`);
  await host.execOrThrow(['install', `${program}.new`, program]);
}

beforeAll(async () => {
  const prepare = async (host: Host): Promise<void> => {
    if (host.name !== 'beta') await install(host);
  };
  cluster = await TestCluster.up({ name: 'readiness', config, prepare });
}, 240_000);
afterAll(() => cluster?.down());

const on = (name: string, ...argv: readonly string[]): Promise<string> =>
  holdfast(cluster.host(name), argv);

async function problems(): Promise<readonly string[]> {
  const status = await cluster.status(cluster.host('gamma'));
  const found = status === undefined ? [] : problemsOf(status);
  return found
    .filter(({ code }) => ['node-not-ready', 'node-barred'].includes(code))
    .map(({ text }) => text);
}

describe('a node that could not run a resource', { timeout: 240_000 }, () => {
  const missing = `app cannot start on beta: the program ${program} does not exist`;

  test('is named before it is needed', async () => {
    await expect.poll(problems, soon).toEqual([missing]);
    expect(await on('gamma', 'status')).toContain(`on beta: install ${program}`);
    expect(await on('gamma', 'why', 'app', '--all-nodes')).toMatch(
      /beta +has a fault \(cannot-start\): .*the program/,
    );
    expect(await on('gamma', 'simulate', '--fail=alpha')).toContain('alpha → gamma');
    expect(await on('gamma', 'simulate', '--standby=alpha', '--standby=gamma')).toContain(missing);
  });

  test('is named for a configuration that is not applied yet', async () => {
    const input = config.replace(
      'rules:',
      '  other: { agent: process, with: { command: no-such } }\nrules:',
    );
    const cli = [nodePath, join(await builtPrograms(), 'cli.js')];
    const { stderr } = await cluster
      .host('gamma')
      .exec([...cli, 'apply', '-f', '-', '--dry-run'], { input });
    expect(stderr).toContain(
      'warning: other cannot start on alpha, beta and gamma: the program no-such does not exist',
    );
  });

  test('is tried if no other is left, and is free again after the repair, without a cleanup', async () => {
    for (const name of ['gamma', 'alpha']) await on('gamma', 'node', 'standby', name);
    await cluster.until('the start fails', ({ facts }) => facts.failures.length > 0);
    for (const name of ['alpha', 'gamma']) await on('gamma', 'node', 'online', name);
    await cluster.untilCalm();
    await expect.poll(problems, soon).toEqual([missing]);
    await install(cluster.host('beta'));
    await cluster.until('the failures are cleared', ({ facts }) => facts.failures.length === 0);
    await expect.poll(problems, soon).toEqual([]);
  });

  test('is to be repaired, and not cleaned up, also if all nodes lack the same', async () => {
    const other = '  other: { agent: process, with: { command: /var/other } }\nrules:';
    await cluster.configure(config.replace('rules:', other));
    await cluster.until('all are barred', ({ bans = [] }) => bans.length === 3);
    const remedy = 'on alpha, beta and gamma: install /var/other';
    const ofOther = async () => {
      const status = await cluster.status(cluster.host('gamma'));
      return status && problemsOf(status).filter(({ about }) => about === 'other');
    };
    await expect
      .poll(async () => (await ofOther())?.[0], soon)
      .toMatchObject({
        code: 'resource-not-running',
        text: expect.stringContaining('other cannot start on alpha, beta and gamma'),
        next: expect.stringContaining(remedy),
      });
    expect(await problems()).toEqual([]);
    const why = await on('gamma', 'why', 'other');
    expect([why.split(remedy).length - 1, why.includes('cleanup')]).toEqual([1, false]);
    await cluster.configure(config);
    await cluster.untilCalm();
  });

  test('because its port is taken does not get it in a failover', async () => {
    const alpha = cluster.host('alpha');
    const beta = cluster.host('beta');
    await on('gamma', 'resource', 'move', 'app', 'alpha', '--wait');
    await beta.startUnit({ name: 'other', argv: [nodePath, '-e', listen] });
    await expect
      .poll(problems, soon)
      .toEqual([expect.stringMatching(/^app cannot start on beta: port 8080 is in use/)]);
    await alpha.powerOff();
    const { facts } = await cluster.until('gamma runs it', (status) =>
      status.facts.instances.some(({ node, role }) => node === 'gamma' && role === 'started'),
    );
    expect(facts.failures.filter(({ instance }) => instance === 'app')).toEqual([]);
  });
});
