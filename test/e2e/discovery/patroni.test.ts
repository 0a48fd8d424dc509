import { afterAll, beforeAll, expect, it } from 'vitest';
import { servingNodes } from '../../../src/features/coordination/problems.ts';
import type { Host } from '../../lab/host.ts';
import { agentUnit, TestCluster } from '../cluster.ts';
import { serviceUnit, startService } from '../service-unit.ts';
import { exampleFile, exampleHosts } from '../services/example.ts';
import { replicated, sql, startPatroni, untilPrimary } from '../services/patroni.ts';

/** The example for the coordination service, with Consul's API in place of ZooKeeper's protocol. */
const configuration = exampleFile('coordination', 'patroni.yml')
  .replace(
    /^zookeeper:\n(?: .*\n)+/m,
    "consul: { host: '127.0.0.1:8500', register_service: true }\n",
  )
  .replace('ttl: 30', 'ttl: 20');

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await TestCluster.up({
    name: 'lookup-pg',
    hosts: exampleHosts,
    config: 'cluster: shop\ncoordination: {}\ndiscovery: {}\n',
  });
  const [agent, coordination] = [await agentUnit(), await serviceUnit('coordination')];
  await Promise.all(
    cluster.lab.hosts.map(async (host) => {
      await startService(host, 'discovery', [agent, coordination]);
      await host.startUnit(coordination);
    }),
  );
  await cluster.until('all servers serve', (status) => servingNodes(status).length === 3);
}, 300_000);

afterAll(() => cluster?.down());

async function addressOf(host: Host, name: string): Promise<string> {
  const { stdout } = await host.exec(['dig', '+short', '@127.0.0.1', '-p', '8600', name]);
  return stdout.trim();
}

it('Patroni keeps its state by Consul, and registers its databases', async () => {
  await Promise.all(cluster.running.map((host) => startPatroni(host, configuration)));
  const first = await replicated(cluster);
  const other = cluster.running.find((host) => host !== first) as Host;
  await expect.poll(() => addressOf(other, 'primary.shop.service.consul')).toBe(first.address(0));

  await first.powerOff();
  const second = await untilPrimary(cluster);
  expect(second).not.toBe(first);
  expect(await sql(second, 'select number from orders')).toBe('42\n');
  await expect.poll(() => addressOf(second, 'primary.shop.service.consul')).toBe(second.address(0));
}, 300_000);
