import { afterAll, beforeAll, expect, it } from 'vitest';
import type { Host } from '../lab/host.ts';
import { agentUnit, floatingIp, TestCluster } from './cluster.ts';

let cluster: TestCluster;

beforeAll(async () => {
  cluster = await TestCluster.up({ name: `stop-${process.pid % 100_000}` });
});
afterAll(async () => {
  await cluster?.down();
});

/** The main process of nginx on a host; empty where none runs. */
async function nginxOf(host: Host): Promise<string> {
  const { stdout } = await host.exec(['pgrep', '-o', 'nginx']);
  return stdout.trim();
}

it('a heart that is ended leaves nothing behind that another node may start', async () => {
  await cluster.untilCalm();
  const active = await cluster.activeHost();
  const observer = await cluster.lab.observe({ address: floatingIp });
  await observer.waitForAnswer({ from: active.name });
  await active.stopUnit('holdfast');
  expect(await nginxOf(active)).toBe('');
  await observer.waitForAnswer({ notFrom: active.name });
  expect((await observer.stop()).overlaps).toEqual([]);
  await active.startUnit(await agentUnit());
});

it('a heart that is restarted leaves what runs to the next one', async () => {
  await cluster.untilCalm();
  const active = await cluster.activeHost();
  const before = await nginxOf(active);
  const logged = active.unitLog('holdfast').length;
  // What the unit's ExecStop does in a restart.
  await active.execOrThrow(['touch', '/run/holdfast/restart']);
  await active.signalUnit('holdfast', 'SIGTERM');
  await cluster.untilCalm();
  const log = active.unitLog('holdfast').slice(logged);
  // On a machine so busy that the lease ends before the next heart is there, it may be stopped, and the log says so.
  if ((await nginxOf(active)) !== before) {
    expect(log).toContain('lost the lease');
    expect(log).toContain('stopped all exclusive resources');
  }
});

it('a heart that cannot begin puts down what the one before it left, before another node starts it', async () => {
  await cluster.untilCalm();
  const active = await cluster.activeHost();
  const observer = await cluster.lab.observe({ address: floatingIp });
  await observer.waitForAnswer({ from: active.name });
  // A restart, after somebody has configured a watchdog that is not there.
  await active.execOrThrow(['touch', '/run/holdfast/restart']);
  await active.stopUnit('holdfast');
  // The heart before has left another one counting.
  await active.execOrThrow(['sh', '-c', 'true >/run/dog; printf /run/dog >/run/holdfast/watchdog']);
  const unit = await agentUnit();
  const env = { ...unit.env, HOLDFAST_WATCHDOG: '/nonexistent 2s' };
  await active.startUnit({ ...unit, env, restart: 'no' });
  await observer.waitForAnswer({ notFrom: active.name });
  expect(await nginxOf(active)).toBe('');
  expect((await observer.stop()).overlaps).toEqual([]);
  expect((await active.unit('holdfast'))?.lastEnd).toBe('78');
  expect(await active.execOrThrow(['cat', '/run/dog'])).toBe('V');
  await active.startUnit(unit);
});

it('a full run directory ends no heart, and keeps none from starting', async () => {
  await cluster.untilCalm();
  const active = await cluster.activeHost();
  const host = cluster.lab.hosts.find((item) => item !== active) ?? active;
  await host.stopUnit('holdfast');
  await host.execOrThrow(['mount', '-t', 'tmpfs', '-o', 'size=400k', 'tmpfs', '/run/holdfast']);
  await host.startUnit(await agentUnit());
  await cluster.untilCalm();
  const fill = 'dd if=/dev/zero of=/run/holdfast/full bs=1k 2>/dev/null || true';
  await host.execOrThrow(['sh', '-c', fill]);
  const { restarts } = (await host.unit('holdfast')) ?? {};
  // Each heart remembers the runs of its peers.
  await active.signalUnit('holdfast', 'SIGKILL');
  await cluster.until('the full directory is told', () =>
    host.unitLog('holdfast').includes('cannot save its memory'),
  );
  expect((await host.unit('holdfast'))?.restarts).toBe(restarts);
  await host.signalUnit('holdfast', 'SIGKILL');
  await cluster.untilCalm();
  await host.execOrThrow(['rm', '/run/holdfast/full']);
});
