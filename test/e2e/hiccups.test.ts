import { afterAll, beforeAll, beforeEach, expect, it, onTestFinished } from 'vitest';
import { Clients } from '../bench/hiccups/clients.ts';
import type { Host } from '../lab/host.ts';
import { runningProcesses } from '../lab/running-processes.ts';
import { floatingIp, TestCluster } from './cluster.ts';

const site = {
  name: 'site',
  protocol: 'http',
  address: floatingIp,
  port: 80,
  everyMs: 100,
} as const;

let cluster: TestCluster;
let owner: Host;
const running = () => runningProcesses(owner, /^nginx/);
const existing = async () => (await owner.exec(['pgrep', 'nginx'])).stdout;

beforeAll(async () => {
  cluster = await TestCluster.up({ name: `hiccup-${process.pid % 100_000}` });
});
afterAll(() => cluster?.down());
beforeEach(async () => {
  await cluster.lab.heal();
  await cluster.untilCalm();
  owner = await cluster.activeHost();
});

it('a service pauses while no node has a quorum, and continues with its processes and connections', async () => {
  const clients = new Clients(cluster.lab, [site]);
  onTestFinished(() => clients.stop());
  await clients.untilAnswers([site]);
  const before = running();
  const since = await cluster.lastEvent();
  expect(before).not.toEqual([]);
  await cluster.lab.partition(cluster.hosts.map(({ name }) => [name]));
  await expect.poll(running).toEqual([]);
  await expect.poll(() => owner.execOrThrow(['ip', 'address', 'show', 'to', floatingIp])).toBe('');
  await cluster.lab.heal();
  await clients.untilAnswers([site]);
  await cluster.untilCalm();
  expect(running()).toEqual(before);
  expect(await clients.completeHeld([site])).toEqual([site]);
  const events = await cluster.events(owner, since);
  expect(events.filter(({ what }) => what.kind === 'failed')).toEqual([]);
});

it('a paused service that another node has taken over ends when its node returns', async () => {
  const observer = await cluster.lab.observe({ address: floatingIp });
  await observer.waitForAnswer({ from: owner.name });
  const before = await existing();
  const others = cluster.hosts.filter((host) => host !== owner).map(({ name }) => name);
  await cluster.lab.partition([[owner.name], others]);
  await observer.waitForAnswer({ notFrom: owner.name });
  expect([running(), await existing()]).toEqual([[], before]);
  await cluster.lab.heal();
  await cluster.untilCalm();
  await expect.poll(existing).toBe('');
  expect((await observer.stop()).overlaps).toEqual([]);
});
