import { describe, expect, it } from 'vitest';
import { holdfast } from '../cluster.ts';
import { HandoverCluster, siteConfig } from './handover-cluster.ts';
import { mixedLoad } from './move-clients.ts';

describe('a pair with a warm standby', () => {
  const site = new HandoverCluster(2, siteConfig());

  it('keeps every connection through a move and a standby', async () => {
    const [, second] = await site.hosts();
    await site.unharmed({ ...mixedLoad, perSecond: 20, lifeMs: 2000 }, async () => {
      await site.move(second);
      await holdfast(second, ['node', 'standby', second.name, '--wait']);
    });
    await site.untilClean();
  });
});

describe('a service that runs only once', () => {
  const site = new HandoverCluster(2, siteConfig('drain: 10s'));

  it('finishes its requests, and refuses no client', async () => {
    const [first, second] = await site.hosts();
    await site.unharmed({ perSecond: 20, download: 2, upload: 2, lifeMs: 1000 }, async () => {
      for (const host of [second, first]) await site.move(host);
    });
    await site.untilClean();
  });

  it('does not wait for idle connections', async () => {
    await site.cluster.configure(siteConfig('drain: 1h'));
    const [, second] = await site.hosts();
    const reports = await site.under({ idle: 3 }, () => site.move(second));
    expect(reports.map(({ failed }) => failed)).toEqual(Array(2).fill({ 'idle closed': 3 }));
  });
});

describe('a service that runs only once, with a resource for each of its addresses', () => {
  const config = siteConfig('drain: 10s')
    .replace(/(ip: "\S+) (\S+)", +} }/, '$1" } }\n  ip6: { agent: address, with: { ip: "$2" } }')
    .replace('[ip, web]', '[ip, ip6, web]');
  const site = new HandoverCluster(2, config);

  it('finishes the requests at both, and refuses no client', async () => {
    const [, second] = await site.hosts();
    await site.unharmed({ perSecond: 20, download: 2, upload: 2, lifeMs: 1000 }, () =>
      site.move(second),
    );
    await site.untilClean();
  });
});
