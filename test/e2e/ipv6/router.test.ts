import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { prepareAsRoot } from '../../../build/prepare.ts';
import type { Host } from '../../lab/host.ts';
import { installWeb } from '../../lab/web.ts';
import { TestCluster } from '../cluster.ts';
import { OutsideProgram } from '../waiting-clients.ts';
import { advertisedRoutes, routerKinds, routersConfig, startRadvd } from './manual-routers.ts';

/** On each node, and in no network of the client. */
const beyond = 'fd99::1';
const routes = ['fe80::1 dev net0', 'fe80::1 dev net1'];

describe.each(routerKinds)('the client of IPv6 routers $kind', ({ stem }) => {
  let cluster: TestCluster;

  beforeAll(async () => {
    await prepareAsRoot({ packages: ['radvd'] });
    cluster = await TestCluster.up({
      name: `radvd-${process.pid % 100_000}`,
      config: routersConfig(stem),
      prepare: async (host) => {
        await host.execOrThrow(['ip', 'address', 'add', beyond, 'dev', 'lo']);
        await host.startUnit(await installWeb(host));
        await startRadvd(host, [`${stem}0`, `${stem}1`]);
      },
    });
  });
  afterAll(() => cluster?.down());

  const outside = async (line: string): Promise<string> =>
    (await cluster.lab.execOutside(line.split(' '))).stdout.trim();

  async function untilThrough(host: Host): Promise<void> {
    // Sooner than the client would find the router without an announcement.
    await expect
      .poll(() => outside(`curl -s -m 1 --interface net0 http://[${beyond}]/`), { timeout: 5000 })
      .toBe(host.name);
  }

  /** The next advertisement would hide a short loss, so all changes are followed between two marks. */
  async function keepsRoutes(work: () => Promise<void>): Promise<void> {
    await expect.poll(() => advertisedRoutes(cluster.lab)).toEqual(routes);
    const monitor = new OutsideProgram(cluster.lab, ['ip', '-6', 'monitor', 'route']);
    const mark = async (address: string): Promise<void> => {
      for (const verb of ['add', 'del']) await outside(`ip route ${verb} ${address} dev net0`);
    };
    const listens = monitor.untilLine(/^fd98::1/);
    await expect.poll(() => Promise.race([listens, mark('fd98::1')])).toBeDefined();
    const first = monitor.untilLine(/^Deleted default.*|^fd98::2/);
    await work();
    await mark('fd98::2');
    expect((await first)[0]).toBe('fd98::2');
    monitor.kill();
    expect(await advertisedRoutes(cluster.lab)).toEqual(routes);
  }

  async function moveTo({ name }: Host, resource: string): Promise<void> {
    await cluster.post(`/v1/resources/${resource}/move`, { to: name });
    await expect.poll(async () => (await cluster.activeHost(resource)).name).toBe(name);
    await cluster.untilCalm();
  }

  /** A new client would get its route too. */
  async function untilAdvertised(): Promise<void> {
    await expect
      .poll(() => outside('rdisc6 -1 -r 1 net0'), { timeout: 15_000 })
      .toMatch(/from fe80::1$/);
  }

  it('keeps its default routes through 10 moves', () =>
    keepsRoutes(async () => {
      for (let move = 0; move < 10; move += 1) {
        const at = cluster.hosts.indexOf(await cluster.activeHost('office'));
        const next = cluster.hosts.at(at - 1) ?? expect.fail('no host');
        await moveTo(next, 'office');
        await untilThrough(next);
        await untilAdvertised();
      }
    }));

  it('keeps them through a power-off', () =>
    keepsRoutes(async () => {
      await (await cluster.activeHost('office')).powerOff();
      await cluster.until('it is down', ({ facts }) =>
        facts.members.some(({ presence }) => presence === 'down'),
      );
      await cluster.untilCalm();
      await untilThrough(await cluster.activeHost('office'));
      await untilAdvertised();
    }));

  it('keeps them when radvd stops on a former owner', () =>
    keepsRoutes(async () => {
      const former = await cluster.activeHost('office');
      const next = cluster.running.find((host) => host !== former) ?? expect.fail('no host');
      for (const resource of ['office', 'guests']) await moveTo(next, resource);
      await former.stopUnit('radvd');
      await untilThrough(next);
    }));
});
