import { describe, expect, it } from 'vitest';
import type { Host } from '../../lab/host.ts';
import { floatingIp, holdfast } from '../cluster.ts';
import { WaitingClients } from '../waiting-clients.ts';
import { HandoverCluster, siteConfig } from './handover-cluster.ts';
import { leftoversOn } from './move-clients.ts';

describe.each([2, 3])('a fault during a handover among %i nodes', (nodes) => {
  const config = siteConfig('warm-standby: true, overlap: allowed, drain: 1h');
  const site = new HandoverCluster(nodes, config);

  /** Alpha has the only vote of a pair. */
  async function draining(name: string) {
    const [former, next] = [name, name === 'alpha' ? 'beta' : 'alpha'].map((it) =>
      site.cluster.lab.host(it),
    ) as [Host, Host];
    await site.hosts();
    await site.move(former);
    await site.untilClean();
    const clients = await WaitingClients.open(site.cluster.lab, floatingIp, 3);
    await site.move(next);
    for (const host of [former, next]) expect(await leftoversOn(host)).not.toBe('');
    return { former, next, clients };
  }

  const answerer = async (): Promise<string> =>
    (await site.cluster.lab.execOutside(['curl', '-sm', '2', floatingIp])).stdout.trim();

  it.each(['alpha', 'beta'])('the former owner %s loses its power', async (name) => {
    const { former, next, clients } = await draining(name);
    await former.powerOff();
    expect((await clients.woken()).reset).toBe(3);
    await site.untilClean();
    expect(await answerer()).toBe(next.name);
  });

  it.each(['alpha', 'beta'])('the successor of %s loses its power', async (name) => {
    const { next, clients } = await draining(name);
    await next.powerOff();
    await expect.poll(answerer).toMatch(/^[a-z]+$/);
    await site.untilClean();
    await site.cluster.lab.execOutside(['ip', 'neigh', 'flush', 'dev', 'net0']);
    expect(await answerer()).toMatch(/^[a-z]+$/);
    clients.kill();
  });

  it.each(['former', 'next'] as const)('the agent of the %s owner is killed', async (which) => {
    const hosts = await draining('alpha');
    await hosts[which].execOrThrow(['sh', '-c', 'kill -KILL $(pgrep -f "[a]gent[.]js")']);
    await site.untilClean();
    expect(await answerer()).toBe(hosts.next.name);
    expect((await hosts.clients.woken()).reset).toBe(3);
  });

  it.each([0, 1])('host %i lacks nftables: the dry run says so, and the move works', async (at) => {
    const hosts = await site.hosts();
    const [first, second] = hosts;
    const lacking = at === 0 ? first : second;
    await lacking.execOrThrow(['mount', '--bind', '/dev/null', '/usr/sbin/nft']);
    const dryRun = () => holdfast(first, ['resource', 'move', 'site', second.name, '--dry-run']);
    await expect
      .poll(dryRun)
      .toContain(`connections of ip would break: ${lacking.name} lacks the package nftables`);
    const clients = await WaitingClients.open(site.cluster.lab, floatingIp, 1);
    await site.move(second);
    expect(await answerer()).toBe(second.name);
    await lacking.execOrThrow(['umount', '/usr/sbin/nft']);
    await site.untilClean();
    clients.kill();
    await site.cluster.until('nftables is back', ({ facts }) =>
      facts.members.every(({ attributes }) => attributes?.['handover-trouble'] === undefined),
    );
  });
});

describe('a node that is too slow to list its connections', () => {
  const site = new HandoverCluster(2, siteConfig('warm-standby: true, drain: 1h'));

  it('keeps them when the address returns during its drain', async () => {
    const [first, second] = await site.hosts();
    await first.execOrThrow(['cp', '/usr/bin/ss', '/srv/ss']);
    await first.writeFile('/srv/slow-ss', '#!/bin/sh\nsleep 4; exec /srv/ss "$@"\n');
    const slowDown = 'chmod +x /srv/slow-ss; mount --bind /srv/slow-ss /usr/bin/ss';
    await site.unharmed({ kept: 2, lifeMs: 600_000 }, async () => {
      await site.move(second);
      await first.execOrThrow(['sh', '-ec', slowDown]);
      await site.move(first);
      await site.untilClean();
    });
  });
});
