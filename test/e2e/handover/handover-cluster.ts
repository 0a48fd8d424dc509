import { afterAll, beforeAll, expect } from 'vitest';
import type { Host } from '../../lab/host.ts';
import { floatingIp, holdfast, TestCluster } from '../cluster.ts';
import { floatingIp6 } from '../waiting-clients.ts';
import type { MoveLoad, MoveReport } from './move-client.ts';
import { leftoversOn, MoveClients, serverCommand } from './move-clients.ts';

export const urls = [`http://${floatingIp}`, `http://[${floatingIp6}]`];

export function siteConfig(group = 'warm-standby: true', address = ''): string {
  return `cluster: lab
options: { loss-limit: 0 }
resources:
  ip: { agent: address, with: { ip: "${floatingIp}/24 ${floatingIp6}/64", ${address} } }
  web:
    agent: process
    with: { command: ${JSON.stringify(serverCommand(80))}, ready: "80" }
    health: { check: http, timeout: 5s }
groups:
  site: { members: [ip, web], ${group} }
`;
}

/** A cluster for the tests of one `describe`. */
export class HandoverCluster {
  #cluster: TestCluster | undefined;

  constructor(hosts: number, config: string, prepare?: (host: Host) => Promise<void>) {
    beforeAll(async () => {
      const name = `hand-${process.pid % 100_000}`;
      this.#cluster = await TestCluster.up({ name, hosts, config, ...(prepare && { prepare }) });
    });
    afterAll(() => this.#cluster?.down());
  }

  get cluster(): TestCluster {
    return this.#cluster ?? expect.fail('the cluster is not up');
  }

  /** All hosts when they are at rest, the one with the address first. */
  async hosts(): Promise<[Host, Host, Host]> {
    const { cluster } = this;
    for (const host of cluster.hosts) if (host.state === 'off') await host.powerOn();
    await cluster.untilCalm();
    await this.untilClean();
    const holder = await cluster.activeHost('ip');
    return [holder, ...cluster.hosts.filter((host) => host !== holder)] as [Host, Host, Host];
  }

  move(to: Host): Promise<string> {
    return holdfast(to, ['resource', 'move', 'site', to.name, '--wait']);
  }

  async untilClean(): Promise<void> {
    for (const host of this.cluster.running) await expect.poll(() => leftoversOn(host)).toBe('');
  }

  /** What clients of IPv4 and IPv6 get meanwhile. */
  async under(load: Partial<MoveLoad>, work: () => Promise<unknown>): Promise<MoveReport[]> {
    const all = await Promise.all(
      urls.map((url) => MoveClients.start(this.cluster.lab, url, load)),
    );
    try {
      await work();
      return await Promise.all(all.map((clients) => clients.stop()));
    } finally {
      for (const clients of all) clients.kill();
    }
  }

  /** No client fails, and no ARP request has two answers. */
  async unharmed(load: Partial<MoveLoad>, work: () => Promise<unknown>): Promise<MoveReport[]> {
    const observer = await this.cluster.lab.observe({ address: floatingIp, intervalMs: 20 });
    const reports = await this.under(load, work).finally(async () => {
      const { overlaps } = await observer.stop();
      expect(overlaps.filter(({ kind }) => kind === 'arp')).toEqual([]);
    });
    expect(reports.map(({ failed }) => failed)).toEqual([{}, {}]);
    return reports;
  }
}
