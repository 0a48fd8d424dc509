import { afterAll, beforeAll, expect, it } from 'vitest';
import type { StatusReport } from '../../src/api/requests.ts';
import type { Host } from '../lab/host.ts';
import { PowerController } from '../lab/power-controller.ts';
import { runningProcesses } from '../lab/running-processes.ts';
import { TestCluster } from './cluster.ts';

const hosts = ['alpha', 'beta', 'gamma'];
const address = '10.77.0.120';
const config = `cluster: lab
options: { loss-limit: 0 }
resources:
  ip: { agent: address, with: { ip: ${address}/24 } }
  store: { agent: process, with: { command: sleep 777001 } }
  batch: { agent: process, with: { command: sleep 777002 } }
groups:
  # Stays where it is when a switch restarts, and moves only once its node is proven off.
  shop: { members: [ip, store], on-lease-lost: keep }
rules:
  - together: { dependent: batch, with: shop, score: 100 }
fencing:
  retry-after: 10s
  devices:
${PowerController.devices(hosts, '2s')}`;

let cluster: TestCluster;
let power: PowerController;
beforeAll(async () => {
  cluster = await TestCluster.up({
    name: `kept-${process.pid % 100_000}`,
    config,
    prepare: (host) => PowerController.install(host),
    outside: async (lab) => {
      power = await PowerController.start(lab);
    },
  });
});
afterAll(async () => {
  await power?.stop();
  await cluster?.down();
});

async function isolate(host: Host): Promise<void> {
  await Promise.all([0, 1].map((link) => cluster.lab.cut(host.name, link)));
}

/** What of the three a host has, as its kernel says. */
async function has(host: Host): Promise<readonly string[]> {
  const runs = (pattern: RegExp): boolean => runningProcesses(host, pattern).length > 0;
  const { stdout } = await host.exec(['ip', '-o', 'address', 'show']);
  return [
    ...(stdout.includes(` ${address}/`) ? ['ip'] : []),
    ...(runs(/^sleep 777001/) ? ['store'] : []),
    ...(runs(/^sleep 777002/) ? ['batch'] : []),
  ];
}

it('without a lease it goes on, its address too, until the node is proven off', async () => {
  await cluster.untilCalm();
  const owner = await cluster.activeHost('store');
  const others = cluster.running.filter((host) => host !== owner);
  expect(await has(owner)).toEqual(['ip', 'store', 'batch']);
  power.setMode(owner.name, 'refuses');
  await isolate(owner);

  // The resource without that setting pauses with the lease, and is started elsewhere.
  await expect.poll(() => has(owner)).toEqual(['ip', 'store']);
  const elsewhere = async (): Promise<readonly string[]> =>
    (await Promise.all(others.map(has))).flat();
  await expect.poll(elsewhere).toEqual(['batch']);
  // Longer than any lease, and several refused tries.
  const [other] = others;
  if (other === undefined) throw new Error('no other host');
  const hasFailedTwice = ({ fencing }: StatusReport): boolean =>
    fencing?.status.requests.some(
      ({ node, tries }) =>
        node === owner.name && tries.filter(({ end }) => end?.succeeded === false).length > 1,
    ) ?? false;
  await cluster.until('the device has refused twice', hasFailedTwice, { host: other });
  expect(await has(owner)).toEqual(['ip', 'store']);
  expect(await elsewhere()).toEqual(['batch']);

  power.heal();
  await expect
    .poll(async () => [...(await elsewhere())].toSorted())
    .toEqual(['batch', 'ip', 'store']);
});

it('a node that nobody could switch off puts it down before it joins again', async () => {
  await cluster.lab.heal();
  await cluster.untilCalm();
  const owner = await cluster.activeHost('store');
  power.setMode(owner.name, 'refuses');
  await isolate(owner);
  const [other] = cluster.running.filter((host) => host !== owner);
  await cluster.until(
    'it is lost',
    ({ facts }) =>
      facts.members.some(({ node, presence }) => node === owner.name && presence !== 'joined'),
    other === undefined ? {} : { host: other },
  );
  expect(await has(owner)).toContain('store');
  await cluster.lab.heal();
  await cluster.untilCalm();
  const all = (await Promise.all(cluster.running.map(has))).flat().toSorted();
  expect(all).toEqual(['batch', 'ip', 'store']);
  const { stdout } = await owner.exec(['pgrep', '-cf', '^sleep 777']);
  expect(runningProcesses(owner, /^sleep 777/), 'none is left frozen').toHaveLength(Number(stdout));
});
