import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Host } from '../../lab/host.ts';
import { byFamily, inFamily } from '../../lab/ip-family.ts';
import { TestCluster } from '../cluster.ts';
import { exampleConfig, exampleHosts } from './example.ts';
import { siteFile } from './site.ts';

/** On the path that has none of the hundred: there, the observer's questions come from many addresses. */
const main = inFamily('10.77.0.100');
const hundred = Array.from({ length: 100 }, (_, at) => inFamily(`10.77.1.${110 + at}`));

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await TestCluster.up({
    name: `many-${process.pid % 100_000}`,
    hosts: exampleHosts,
    config: inFamily(exampleConfig('many-addresses')),
    prepare: (host: Host) =>
      host.writeFile(
        '/etc/nginx/sites-enabled/default',
        siteFile.replace('80', byFamily('80', '[::]:80')),
      ),
  });
});
afterAll(async () => {
  await cluster?.down();
});

/** How many of the hundred addresses a host has. */
async function countOn(host: Host): Promise<number> {
  const text = await host.execOrThrow(['ip', '-o', 'address', 'show', 'dev', 'net1']);
  return hundred.filter((address) => text.includes(` ${address}/`)).length;
}

async function counts(): Promise<readonly number[]> {
  return await Promise.all(cluster.running.map(countOn));
}

describe('examples/many-addresses', () => {
  it('has all hundred on one host, and each answers', async () => {
    expect((await counts()).toSorted((a, b) => a - b)).toEqual([0, 0, 100]);
    const script = `for ip in ${hundred.join(' ')}; do
      curl -s -m 5 "http://${byFamily('$ip', '[$ip]')}/" || echo "$ip does not answer"
    done | sort | uniq -c`;
    const { stdout } = await cluster.lab.execOutside(['/bin/sh', '-c', script]);
    expect(stdout.trim()).toBe(`100 ${(await cluster.activeHost()).name}`);
  });

  it('moves all of them simultaneously, and never has one of them twice', async () => {
    const active = await cluster.activeHost();
    const to = cluster.running.find((host) => host !== active);
    if (to === undefined) throw new Error('no other host');
    const observer = await cluster.lab.observe({ address: main, intervalMs: 20 });
    await observer.waitForAnswer({ from: active.name });
    await cluster.post('/v1/resources/site/move', { to: to.name });
    await observer.waitForAnswer({ from: to.name });
    await cluster.untilCalm();
    expect(await countOn(to)).toBe(100);
    expect(await countOn(active)).toBe(0);
    expect((await observer.stop()).overlaps).toEqual([]);
  });

  it('takes all of them over from a host that lost its power', async () => {
    const active = await cluster.activeHost();
    const observer = await cluster.lab.observe({ address: main, intervalMs: 20 });
    await observer.waitForAnswer({ from: active.name });
    await active.powerOff();
    const { host } = await observer.waitForAnswer({ notFrom: active.name });
    expect(await countOn(cluster.host(host))).toBe(100);
    expect((await observer.stop()).overlaps).toEqual([]);
  });
});
