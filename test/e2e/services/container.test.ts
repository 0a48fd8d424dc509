import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { agentPid } from '../../bench/bench-cluster.ts';
import type { Host } from '../../lab/host.ts';
import { runningProcesses } from '../../lab/running-processes.ts';
import { holdfast, TestCluster } from '../cluster.ts';
import { exampleConfig, exampleHosts } from './example.ts';
import { containerProcesses, containerRemains, installPodman, killContainer } from './podman.ts';

const address = '10.77.0.100';

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await TestCluster.up({
    name: `image-${process.pid % 100_000}`,
    hosts: exampleHosts,
    config: `${exampleConfig('container')}options: { loss-limit: 0, on-lease-lost: stop }\n`,
    prepare: (host) => installPodman(host),
  });
});
afterAll(async () => {
  await cluster?.down();
});

/** Does something to the active host, and expects that another one serves only after its container has ended. */
async function expectTakeover(fault: (active: Host) => Promise<unknown>): Promise<Host> {
  await cluster.untilCalm();
  const active = await cluster.activeHost();
  const observer = await cluster.lab.observe({ address });
  await observer.waitForAnswer({ from: active.name });
  expect(await containerProcesses(active)).toEqual(['conmon', 'httpd', 'serve']);
  expect(await containerRemains(active)).toContain('--dport 80');
  await fault(active);
  await observer.waitForAnswer({ notFrom: active.name });
  if (active.state === 'on') expect(await containerProcesses(active)).toEqual([]);
  expect((await observer.stop()).overlaps).toEqual([]);
  return active;
}

function cutOff(host: Host): Promise<void> {
  return cluster.lab.partition([[host.name], exampleHosts.filter((name) => name !== host.name)]);
}

describe('examples/container', () => {
  it('moves as planned with the stop signal of the image, and leaves nothing behind', async () => {
    const former = await expectTakeover((active) => {
      const to = exampleHosts.find((name) => name !== active.name) ?? '';
      return holdfast(active, ['resource', 'move', 'site', to, '--wait']);
    });
    expect(await containerRemains(former)).toBe('');
    const logs = await holdfast(former, ['logs', '--resource', 'web']);
    expect(logs).toContain(`serving on ${former.name}`);
    expect(logs).toMatch(/web.*stopping$/m);
    expect(logs).toContain(`serving on ${(await cluster.activeHost()).name}`);
    await holdfast(former, ['resource', 'clear', 'site']);
  });

  it('starts the container again in its place when it is killed', async () => {
    const active = await cluster.activeHost();
    const since = await cluster.lastEvent();
    await killContainer(active);
    const event = await cluster.untilEvent(({ what }) => what.kind === 'failed', since);
    expect(JSON.stringify(event)).toContain('the container ended');
    await cluster.untilCalm();
    const { stdout } = await cluster.lab.execOutside(['curl', '-s', '-m', '5', address]);
    expect(stdout.trim()).toBe(active.name);
  });

  it('keeps the container across a restart of the agent, and still notices its end', async () => {
    const active = await cluster.activeHost();
    const pid = (): Promise<string> => active.execOrThrow(['pgrep', '-x', 'serve']);
    const before = await pid();
    const agent = await agentPid(active);
    await active.execOrThrow(['kill', '-KILL', agent]);
    await expect.poll(() => agentPid(active)).not.toMatch(new RegExp(`^(?:${agent})?$`));
    await cluster.untilCalm();
    expect(await pid()).toBe(before);
    const since = await cluster.lastEvent();
    await killContainer(active);
    await cluster.untilEvent(({ what }) => what.kind === 'failed', since);
    await cluster.untilCalm();
    await holdfast(active, ['resource', 'cleanup', 'web']);
  });

  it('ends with the lease in a partition, and its port is released without a quorum', async () => {
    const former = await expectTakeover(cutOff);
    await expect.poll(() => containerRemains(former)).toBe('');
    await cluster.lab.heal();
  });

  it('ends with the lease also while the agent and conmon are frozen', async () => {
    const former = await expectTakeover(async (active) => {
      await active.execOrThrow(['pkill', '-STOP', '-x', 'conmon']);
      await active.execOrThrow(['kill', '-STOP', await agentPid(active)]);
      await cutOff(active);
    });
    // The heart has killed conmon, so the next agent has removed the forwarding of the port.
    await expect.poll(() => containerRemains(former)).toBe('');
    await cluster.lab.heal();
  });

  it('survives a power-off, and runs on that host again', async () => {
    const former = await expectTakeover((active) => active.powerOff());
    await former.powerOn();
    await expectTakeover((active) =>
      holdfast(active, ['resource', 'move', 'site', former.name, '--wait']),
    );
    expect((await cluster.untilCalm()).facts.failures).toEqual([]);
    expect((await cluster.activeHost()).name).toBe(former.name);
  });

  it('by default only pauses with the lease, and leaves nothing behind when its node returns', async () => {
    await cluster.configure(`${exampleConfig('container')}options: { loss-limit: 0 }\n`);
    await cluster.untilCalm();
    const former = await cluster.activeHost();
    const running = () => runningProcesses(former, /^httpd|\/serve$/);
    const observer = await cluster.lab.observe({ address });
    await observer.waitForAnswer({ from: former.name });
    expect(running()).not.toEqual([]);
    await cutOff(former);
    await observer.waitForAnswer({ notFrom: former.name });
    expect(running()).toEqual([]);
    expect(await containerProcesses(former)).toEqual(['conmon', 'httpd', 'serve']);
    await cluster.lab.heal();
    await expect.poll(() => containerRemains(former)).toBe('');
    expect(await containerProcesses(former)).toEqual([]);
    expect((await observer.stop()).overlaps).toEqual([]);
  });
});
