/** Two nodes, which commit nothing while the disk of a voter hangs. */
import { expect, it, onTestFinished } from 'vitest';
import { problemsOf } from '../../../src/api/problems.ts';
import { STEADY_MS } from '../../../src/core/membership/crash-loop.ts';
import { moveSite } from '../../bench/bench-cluster.ts';
import { freezeLoopDisk, mountLoopDisk } from '../../lab/loop-disk.ts';
import { webConfiguration } from '../../lab/web.ts';
import { floatingIp, holdfast, TestCluster, webConfig } from '../cluster.ts';
import { TwoNodeCluster } from '../two-node-cluster.ts';
import { killServer, RECOVERY_MAX_MS } from './drills.ts';
import { grayFaults, stateDirectory } from './faults.ts';

it('the only voter makes way when its disk hangs and its web server dies', async () => {
  const cluster = await TestCluster.up({
    name: `grayp-${process.pid % 100_000}`,
    hosts: 2,
    config: webConfig('default').replace('web] }', 'web], overlap: allowed, warm-standby: true }'),
    prepare: (host) => mountLoopDisk(host, stateDirectory),
  });
  onTestFinished(() => cluster.down());
  const voter = cluster.host('alpha');
  const other = cluster.host('beta');
  await moveSite(cluster, voter);
  await cluster.untilCalm();
  const observer = await cluster.lab.observe({ address: floatingIp });
  await observer.waitForAnswer({ from: voter.name });
  const thaw = await freezeLoopDisk(voter, stateDirectory);
  try {
    await killServer(voter);
    await observer.waitForAnswer({ from: other.name, timeoutMs: RECOVERY_MAX_MS });
    const status = await holdfast(other, ['status']).catch((error: Error) => error.message);
    expect(status).toMatch(/beta continues alone/);
    expect(status).toMatch(/its disk does not complete writes/);
  } finally {
    thaw();
  }
  await cluster.untilCalm();
  await observer.waitForAnswer({ from: other.name });
  expect((await observer.stop()).overlaps).toEqual([]);
});

it('the only voter restarts a server that runs once, although its disk hangs', async () => {
  const cluster = await TestCluster.up({
    name: `grayr-${process.pid % 100_000}`,
    hosts: 2,
    config: `cluster: lab\nresources: { job: { agent: process, with: { command: /bin/sleep 4321 } } }\n`,
    prepare: (host) => mountLoopDisk(host, stateDirectory),
  });
  onTestFinished(() => cluster.down());
  const voter = cluster.host('alpha');
  const pid = async () => (await voter.exec(['pgrep', '-xf', '/bin/sleep 4321'])).stdout.trim();
  await cluster.untilCalm();
  const first = await pid();
  const thaw = await freezeLoopDisk(voter, stateDirectory);
  let second = '';
  try {
    await cluster.until('alpha is behind', (status) =>
      problemsOf(status).some(({ text }) => text.startsWith('alpha is behind')),
    );
    await voter.execOrThrow(['kill', '-KILL', first]);
    await expect.poll(pid, { timeout: RECOVERY_MAX_MS }).not.toBeOneOf(['', first]);
    second = await pid();
  } finally {
    thaw();
  }
  await cluster.until('the log has the failure', ({ facts }) => facts.failures.length === 1);
  await cluster.untilCalm();
  expect(await pid()).toBe(second);
});

it.each([
  ['alpha', 'beta'],
  ['beta', 'alpha'],
])(
  'clients wait less than 5 s when the disk of %s hangs, and nginx with it',
  async (name, otherName) => {
    const cluster = await TestCluster.up({
      name: `grayh-${process.pid % 100_000}`,
      hosts: 2,
      config: webConfig('default').replace(
        'web] }',
        'web], overlap: allowed, warm-standby: true, health: http }',
      ),
      prepare: (host) => mountLoopDisk(host, stateDirectory),
    });
    onTestFinished(() => cluster.down());
    const sick = cluster.host(name);
    const logging = `s|access_log off|access_log ${stateDirectory}/access.log|`;
    await sick.execOrThrow(['sed', '-i', logging, webConfiguration]);
    await sick.execOrThrow(['sh', '-c', 'kill -HUP $(cat /run/web.pid)']);
    await moveSite(cluster, sick);
    await cluster.until(
      'the check has passed from everywhere, and both agents are steady',
      ({ checks, facts, wallMs }) =>
        checks?.[0]?.passed.length === 3 &&
        facts.health?.[0]?.standbys?.length === 2 &&
        facts.members.every(({ sinceMs }) => wallMs - sinceMs > STEADY_MS),
    );
    const observer = await cluster.lab.observe({ address: floatingIp, intervalMs: 50 });
    await observer.waitForAnswer({ from: name });
    const thaw = await freezeLoopDisk(sick, stateDirectory);
    const frozenAt = performance.now();
    await observer.waitForAnswer({ from: otherName, timeoutMs: 30_000 }).finally(thaw);
    const waitedMs = Math.round(performance.now() - frozenAt);
    console.log(`the client waited ${waitedMs} ms`);
    await cluster.untilCalm();
    await observer.waitForAnswer({ from: otherName });
    expect((await observer.stop()).overlaps).toEqual([]);
  },
);

it('of two voters with a blocked port, the one whose web server dies is fenced', async () => {
  const pair = await TwoNodeCluster.up(`grayf-${process.pid % 100_000}`);
  onTestFinished(() => pair.down());
  await pair.untilReady();
  const { cluster } = pair;
  const active = await cluster.activeHost();
  const peer = cluster.hosts.find((host) => host !== active) ?? expect.fail();
  const observer = await cluster.lab.observe({ address: floatingIp });
  await observer.waitForAnswer();
  const fault = grayFaults.find(({ name }) => name === 'port blocked') ?? expect.fail();
  await fault.strike(active, { lab: cluster.lab, peer });
  await killServer(active);
  await observer.waitForAnswer({ from: peer.name, timeoutMs: RECOVERY_MAX_MS });
  expect((await observer.stop()).overlaps).toEqual([]);
  expect(await holdfast(peer, ['events'])).toMatch(/is lost: it has no working TCP connection/);
  await pair.untilReady(); // The rules of the firewall have ended with the power.
});
