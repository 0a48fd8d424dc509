import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Host } from '../lab/host.ts';
import { agentUnit, holdfast, type TestCluster } from './cluster.ts';
import {
  askFarm,
  FarmClients,
  farm,
  farmAddresses,
  farmCluster,
  farmConfig,
  holderOf,
  startBackEnds,
  workersOn,
} from './farm-cluster.ts';

const [address] = farmAddresses;

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await farmCluster('farms');
}, 300_000);
afterAll(() => cluster?.down());

/** The back ends that answer a dozen clients without cookies. */
async function backEnds(): Promise<readonly string[]> {
  const found = new Set<string>();
  for (let i = 0; i < 12; i += 1) found.add((await askFarm(cluster, address)).backEnd);
  return [...found].toSorted();
}

describe('a load balancer farm', { timeout: 180_000 }, () => {
  it('has one address on each balancer, and all back ends behind both', async () => {
    const holders = await Promise.all(farmAddresses.map((item) => holderOf(cluster, item)));
    expect(holders.map(({ name }) => name).toSorted()).toEqual(['alpha', 'beta']);
    expect(await backEnds()).toEqual(['alpha:8080', 'beta:8080', 'gamma:8080']);
  });

  it('loses no request when a back end is killed, and none when one leaves in order', async () => {
    const clients = await FarmClients.start(cluster.lab, address);
    await cluster.host('gamma').execOrThrow(['pkill', '-KILL', '-f', 'farm-back-ends']);
    await cluster.untilCalm();
    await holdfast(cluster.host('alpha'), ['node', 'standby', 'gamma', '--wait']);
    await holdfast(cluster.host('alpha'), ['node', 'online', 'gamma', '--wait']);
    await expect.poll(backEnds).toContain('gamma:8080');
    const { requests, failures } = await clients.stop();
    expect(requests).toBeGreaterThan(200);
    expect(failures).toEqual({});
  });

  it('follows its commands without a reload', async () => {
    const alpha = cluster.host('alpha');
    const gamma = cluster.host('gamma');
    const more = startBackEnds(gamma, [9001]);
    const added = `${gamma.address()}:9001`;
    await farm(alpha, 'add', 'shop', added);
    await expect.poll(backEnds).toContain('gamma:9001');
    await farm(alpha, 'drain', 'shop', added);
    await expect.poll(backEnds).not.toContain('gamma:9001');
    await expect.poll(() => farm(alpha, 'status', 'shop')).toContain('drained');
    await farm(alpha, 'drain', 'shop', added, '--undo');
    await expect.poll(backEnds).toContain('gamma:9001');
    await farm(alpha, 'remove', 'shop', added);
    await expect.poll(() => farm(alpha, 'status', 'shop')).not.toContain(added);
    more.kill('SIGKILL');
    for (const name of ['alpha', 'beta']) expect(await workersOn(cluster.host(name))).toBe(1);
  });

  it('keeps its configuration when HAProxy does not accept the new one, and says why', async () => {
    const tls = '    tls: { certificate: /etc/ssl/none.pem, port: 80 }\n';
    await cluster.configure(farmConfig(tls));
    const status = (host: Host): Promise<string> => holdfast(host, ['status', '--all']);
    await expect.poll(() => status(cluster.host('gamma'))).toContain('/etc/ssl/none.pem');
    expect((await askFarm(cluster, address)).backEnd).toMatch(/:8080$/);
    await cluster.configure(farmConfig());
    await expect.poll(() => status(cluster.host('gamma'))).not.toContain('/etc/ssl/none.pem');
  });

  it('serves from the other balancer when one loses its power, with the same back end for each cookie', async () => {
    const lost = await holderOf(cluster, address);
    const { cookie, backEnd } = await stickyElsewhere(lost);
    await lost.powerOff();
    await expect.poll(() => askFarm(cluster, address, cookie)).toMatchObject({ backEnd });
    expect((await holderOf(cluster, address)).name).not.toBe(lost.name);
  });

  it('starts its balancer at the first attempt after a boot', async () => {
    const [lost] = cluster.lab.hosts.filter((host) => !cluster.running.includes(host)) as [Host];
    const host = cluster.host('gamma');
    await lost.powerOn();
    await cluster.until(
      'both balancers have an address again',
      ({ facts }) =>
        facts.instances.some(
          ({ instance, node, assignment }) =>
            instance.startsWith('shop-10') && node === lost.name && assignment !== undefined,
        ),
      { host },
    );
    expect(await holdfast(host, ['events'])).not.toMatch(/shop-balancer.*fail|fail.*shop-balancer/);
  });

  it('leaves no files when it is removed, even on a node that is away', async () => {
    const alpha = cluster.host('alpha');
    const beta = cluster.host('beta');
    const places = ['/run/holdfast/farms/shop', '/var/lib/holdfast/farms/shop'];
    const left = async (host: Host): Promise<string> =>
      (await host.exec(['ls', '-d', ...places])).stdout;
    await cluster.untilCalm();
    expect(await left(beta)).toBe(`${places.join('\n')}\n`);
    await beta.stopUnit('holdfast');
    await cluster.until(
      'the others have a leader',
      ({ raft }) => raft.leader !== undefined && raft.leader !== beta.name,
      { host: alpha },
    );
    await cluster.configure(farmConfig().replace(/farms:.*/s, ''), alpha);
    await beta.startUnit(await agentUnit());
    for (const host of [alpha, beta]) await expect.poll(() => left(host)).toBe('');
  });
});

/** A client whose back end is on another host than its balancer. */
async function stickyElsewhere(
  balancer: Host,
): Promise<{ readonly cookie: string; readonly backEnd: string }> {
  for (;;) {
    const found = await askFarm(cluster, address);
    if (found.cookie !== '' && !found.backEnd.startsWith(balancer.name)) return found;
  }
}
