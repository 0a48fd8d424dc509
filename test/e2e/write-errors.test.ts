import { expect, it, onTestFinished } from 'vitest';
import type { Host } from '../lab/host.ts';
import { runningProcesses } from '../lab/running-processes.ts';
import { holdfast, startAgent, TestCluster } from './cluster.ts';
import { faultyUnit } from './faulty-unit.ts';
import { SiteGroup } from './site-group.ts';

const resources = `resources:
  shop: { agent: process, with: { command: sleep 778101 }, stop: { timeout: 5s } }
`;
const patience = { timeout: 90_000, interval: 200 };
const SLOW_MS = 300_000;

/** The running process of the resource by the name of its host, as the kernels have it. */
function processes(hosts: readonly Host[]): Record<string, string> {
  const found = hosts.map((host) => [host.name, runningProcesses(host, /^sleep 778101/).join()]);
  return Object.fromEntries(found.filter(([, process]) => process !== ''));
}

/** Waits until it runs on another host. It must never run on two. */
async function untilLeft(host: Host, hosts: readonly Host[]): Promise<void> {
  let places: readonly string[] = [];
  const isElsewhere = (): boolean => {
    places = Object.keys(processes(hosts));
    return places.some((name) => name !== host.name);
  };
  await expect.poll(isElsewhere, patience).toBe(true);
  expect(places).not.toContain(host.name);
}

/** An agent notices it at the next entry of the log, so the command that makes one may get no answer. */
async function breakLogs(hosts: readonly Host[], asked: Host): Promise<void> {
  await Promise.all(hosts.map((host) => host.writeFile('/run/write-errors', '')));
  const argv = ['node', 'attribute', asked.name, 'rack', '7'];
  await holdfast(asked, argv).catch(() => undefined);
}

it(
  'a site whose log cannot be written stops the resources of its ticket before the next site starts them',
  async () => {
    const group = await SiteGroup.up({
      name: `eios-${process.pid % 100_000}`,
      clusters: { paris: 1, oslo: 1 },
      hasArbiter: true,
      config: () => `${resources}tickets:
  shop: { failover: automatic, prefer: paris, profile: fast }
rules:
  - ticket: { name: shop, resource: shop }
`,
    });
    onTestFinished(() => group.down());
    const paris = group.hostOf('paris');
    const oslo = group.hostOf('oslo');
    await group.untilRunning('paris', 'shop');
    await paris.stopUnit('holdfast');
    await startAgent(paris, await faultyUnit());
    await expect.poll(() => Object.keys(processes([paris, oslo])), patience).toEqual([paris.name]);
    await breakLogs([paris], paris);
    await untilLeft(paris, [paris, oslo]);
    expect(paris.unitLog('holdfast')).toContain(
      'heart: the resources of ticket shop have not stopped in time',
    );
  },
  SLOW_MS,
);

it(
  'write errors on all nodes stop nothing, and on one node they move its resources',
  async () => {
    const cluster = await TestCluster.up({
      name: `eio-${process.pid % 100_000}`,
      config: `cluster: lab\n${resources}`,
      unit: faultyUnit,
    });
    onTestFinished(() => cluster.down());
    const { hosts } = cluster;
    await cluster.untilCalm();
    const owner = await cluster.activeHost('shop');
    const before = processes(hosts);
    await breakLogs(hosts, owner);
    await expect
      .poll(() => owner.unitLog('holdfast'), patience)
      .toContain('no other node can take over');
    expect(processes(hosts)).toEqual(before);
    for (const host of hosts.filter((other) => other !== owner)) {
      await host.execOrThrow(['rm', '/run/write-errors']);
    }
    await untilLeft(owner, hosts);
    expect(owner.unitLog('holdfast')).toContain(
      'the agent ends after each start: giving up the lease',
    );
  },
  SLOW_MS,
);
