import { afterAll, beforeAll, expect, it } from 'vitest';
import { servingNodes } from '../../../src/features/coordination/problems.ts';
import type { Host } from '../../lab/host.ts';
import { agentUnit, TestCluster } from '../cluster.ts';
import { serviceUnit, startService } from '../service-unit.ts';
import { exampleFile, exampleHosts } from '../services/example.ts';
import {
  admitPatroni,
  patronictl,
  replicated,
  sql,
  startPatroni,
  untilStandby,
} from '../services/patroni.ts';

const former = '10.77.0.1:2479';
const configuration = exampleFile('coordination', 'patroni.yml').replace(
  /^zookeeper:\n(?: .*\n)+/m,
  `etcd3: { hosts: '${former}', username: patroni, password: unchecked }\n`,
);

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await TestCluster.up({
    name: 'from-etcd',
    hosts: exampleHosts,
    prepare: admitPatroni,
    config: 'cluster: shop\ncoordination: {}\ndiscovery: { etcd: { listen: [10.77.0.0/24] } }\n',
  });
  const agent = await agentUnit();
  const coordination = await serviceUnit('coordination');
  await Promise.all(
    cluster.lab.hosts.map(async (host) => {
      await startService(host, 'discovery', [agent, coordination]);
      await host.startUnit(coordination);
    }),
  );
  await cluster.until('all servers serve', (status) => servingNodes(status).length === 3);
}, 300_000);

afterAll(() => cluster?.down());

it('Patroni moves from etcd with a new address, as the manual says, and PostgreSQL keeps running', async () => {
  const urls = ['listen', 'advertise'].map((flag) => `--${flag}-client-urls=http://${former}`);
  const argv = ['/usr/bin/etcd', '--data-dir=/var/lib/former-etcd', ...urls];
  await cluster.host('alpha').startUnit({ name: 'etcd', argv });
  await Promise.all(cluster.running.map((host) => startPatroni(host, configuration)));
  const primary = await replicated(cluster);
  const state = (): Promise<readonly string[]> =>
    Promise.all([
      patronictl(primary, 'show-config'),
      ...cluster.running.map((host) => sql(host, 'select pg_postmaster_start_time()')),
    ]);
  const before = await state();

  await patronictl(primary, 'pause', '--wait');
  const move = async (host: Host): Promise<void> => {
    const file = '/etc/patroni/config.yml';
    await host.writeFile(file, (await host.readFile(file)).replace(former, '127.0.0.1:2379'));
    await host.signalUnit('patroni', 'SIGTERM');
  };
  await move(primary);
  await expect
    .poll(() => patronictl(primary, 'list'), { interval: 2000 })
    .toMatch(/Leader.*Maintenance mode: on/s);
  await Promise.all(cluster.running.filter((host) => host !== primary).map(move));
  const members = async (): Promise<number> =>
    (await patronictl(primary, 'list')).split('running').length - 1;
  await expect.poll(members, { interval: 2000 }).toBe(3);
  await cluster.host('alpha').stopUnit('etcd');
  await patronictl(primary, 'resume', '--wait');
  await untilStandby(cluster, primary);
  expect(await state()).toEqual(before);
});

it('other machines read, and hear why they cannot write', async () => {
  const ask = (call: string): Promise<string> => {
    const url = `http://${cluster.host('alpha').address(0)}:2379/v3/kv/${call}`;
    const body = JSON.stringify({ key: btoa('/service/shop/leader') });
    return cluster.host('bravo').execOrThrow(['curl', '-s', '-d', body, url]);
  };
  expect(await ask('deleterange')).toContain('other machines may only read');
  expect(await ask('range')).toContain('"count":"1"');
});
