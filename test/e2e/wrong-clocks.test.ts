import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { Host } from '../lab/host.ts';
import { nodePath } from '../lab/project.ts';
import { setWallClock, wallClockEnvironment, withWallClock } from '../lab/wall-clock.ts';
import { agentUnit, holdfast, linkFlags, TestCluster, webConfig } from './cluster.ts';
import { builtPrograms } from './programs.ts';

const DAY_MS = 86_400_000;
const YEAR_MS = 365 * DAY_MS;
/** As a host without a battery has it shortly after its boot. */
const backTo1970Ms = 60_000 - Date.now();

let cluster: TestCluster;

const unit = async () => withWallClock(await agentUnit());

beforeAll(async () => {
  cluster = await TestCluster.up({
    name: 'wrong-clocks',
    config: `${webConfig('default')}tasks:\n  often: { run: "true", schedule: "* * * * *" }\n`,
    prepare: (host) => setWallClock(host, 0),
    unit,
  });
}, 240_000);
afterAll(() => cluster?.down());

async function restart(hosts: readonly Host[], aheadMs: number): Promise<void> {
  await Promise.all(hosts.map((host) => host.stopUnit('holdfast')));
  // So the run number comes from the clock, as at the first start after a boot.
  for (const host of hosts) await host.execOrThrow(['rm', '/run/holdfast/heart-run.json']);
  await Promise.all(hosts.map((host) => setWallClock(host, aheadMs)));
  await Promise.all(hosts.map(async (host) => host.startUnit(await unit())));
}

async function expectService(): Promise<void> {
  const { facts } = await cluster.untilCalm();
  expect(facts.members.map(({ presence }) => presence)).toEqual(['joined', 'joined', 'joined']);
  const host = await cluster.activeHost();
  expect(await host.execOrThrow(['pgrep', '-x', 'nginx'])).not.toBe('');
}

describe('a wrong clock at the start', { timeout: 240_000 }, () => {
  test.each([
    ['of one node, 40 days behind,', ['gamma'], -40 * DAY_MS],
    ['of all nodes, in 1970,', ['alpha', 'beta', 'gamma'], backTo1970Ms],
    ['of all nodes, 200 years ahead,', ['alpha', 'beta', 'gamma'], 200 * YEAR_MS],
  ])('%s keeps no node out', async (_, names, aheadMs) => {
    await restart(
      names.map((name) => cluster.host(name)),
      aheadMs,
    );
    await expectService();
  });

  test('of the signing node and of a new node lets it join, with a warning', async () => {
    const alpha = cluster.host('alpha');
    const gamma = cluster.host('gamma');
    const env = wallClockEnvironment;
    await gamma.stopUnit('holdfast');
    await cluster.until('gamma is down', ({ facts }) =>
      facts.members.some(({ presence }) => presence === 'down'),
    );
    await holdfast(alpha, ['node', 'remove', 'gamma', '--yes'], { env });
    await gamma.execOrThrow(['rm', '-r', '/etc/holdfast', '/var/lib/holdfast', '/run/holdfast']);
    await setWallClock(gamma, backTo1970Ms);
    const input = await holdfast(alpha, ['cluster', 'token'], { env });
    const cli = [nodePath, join(await builtPrograms(), 'cli.js')];
    const joined = await gamma.exec([...cli, 'cluster', 'join', '-', ...linkFlags(gamma)], {
      env,
      input,
    });
    expect(joined.stdout).toContain('gamma is admitted');
    expect(joined.stderr).toMatch(/^warning: the clock of this host is \d+ d .*behind that of \w+/);
    await gamma.startUnit(await unit());
    await expectService();
  });
});
