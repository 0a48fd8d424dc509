import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { MirrorStatus } from '../../src/features/mirrors/problems.ts';
import type { Host } from '../lab/host.ts';
import { follow } from '../remedies/follow.ts';
import { agentUnit } from './cluster.ts';
import { serviceUnit, startService } from './service-unit.ts';
import { SiteGroup } from './site-group.ts';

const patience = { timeout: 120_000, interval: 500 };

/** `from`: the site with the originals. Only paris runs the web server. */
function configOf(site: string, from: string): string {
  const web = `resources: { web: { agent: process, with: { command: sleep 778003 } } }
services: { web: { of: web, port: 80 } }`;
  const mirrors = `mirrors:
  settings: { from: ${from}, tree: /app }
  shop: { from: ${from}, keys: shop/ }`;
  return `options: { loss-limit: 0 }
coordination: {}
discovery: {}
${site === 'paris' ? web : 'services: { web: { open: true, elsewhere: nearest } }'}
${mirrors}
`;
}

let group: SiteGroup;
let paris: Host;
beforeAll(async () => {
  group = await SiteGroup.up({
    name: `mirror-${process.pid % 100_000}`,
    clusters: { paris: 1, oslo: 3 },
    config: (site) => configOf(site, 'paris'),
  });
  paris = group.hostOf('paris');
  const agent = await agentUnit();
  for (const host of group.lab.hosts) {
    await startService(host, 'coordination', [agent]);
    await startService(host, 'discovery', [agent, await serviceUnit('coordination')]);
  }
}, 400_000);
afterAll(() => group?.down());

async function curl(host: Host, path: string, ...more: readonly string[]): Promise<string> {
  return (await host.exec(['curl', '-s', ...more, `http://127.0.0.1:8500/v1/${path}`])).stdout;
}

async function dig(host: Host, name: string): Promise<string> {
  return (await host.exec(['dig', '+short', '-p', '8600', '@127.0.0.1', name])).stdout.trim();
}

const put = (host: Host, value: string): Promise<string> =>
  curl(host, 'kv/shop/colour', '-X', 'PUT', '-d', value);

async function untilValue(site: string, value: string): Promise<void> {
  await expect.poll(() => curl(group.hostOf(site), 'kv/shop/colour?raw'), patience).toBe(value);
}

async function untilMirrors(
  site: string,
  holds: (mirror: MirrorStatus) => boolean,
): Promise<readonly MirrorStatus[]> {
  const { mirrors = [] } = await group
    .cluster(site)
    .until(`mirrors: ${holds}`, (it) => it.mirrors?.every(holds) === true);
  return mirrors;
}

async function configure(site: string, from: string): Promise<void> {
  await group.cluster(site).configure(group.fileOf(site, configOf(site, from)));
}

describe('data and names across sites', { timeout: 300_000 }, () => {
  it('copies the tree and the keys, which are read-only on the other site', async () => {
    await untilMirrors('oslo', ({ state }) => state === 'current');
    await group.holdfast('paris', 'tree', 'create', '/app/config', 'red', '--parents');
    expect(await put(paris, 'red')).toBe('true');
    await untilValue('oslo', 'red');
    const get = (): Promise<string> => group.holdfast('oslo', 'tree', 'get', '/app/config');
    await expect.poll(get, patience).toContain('red');
    await expect(group.holdfast('oslo', 'tree', 'set', '/app/config', 'x')).rejects.toThrow(
      '/app/config is a read-only copy',
    );
    expect(await put(group.hostOf('oslo'), 'x')).toContain('change them on paris');
    expect(await group.holdfast('oslo', 'site', 'status')).toMatch(
      /settings +tree \/app +paris +at most \d+ m?s behind +oslo\d/,
    );
  });

  it('answers with the services of the other site', async () => {
    for (const host of group.hostsOf('oslo')) {
      await expect
        .poll(() => dig(host, 'web.service.paris.consul'), patience)
        .toBe(paris.address());
      await expect.poll(() => dig(host, 'web.service.consul'), patience).toBe(paris.address());
    }
    await group.holdfast('paris', 'resource', 'stop', 'web');
    await expect.poll(() => dig(group.hostOf('oslo'), 'web.service.consul'), patience).toBe('');
    await group.holdfast('paris', 'resource', 'start', 'web');
  });

  it('continues on another node when the one that copies loses its power', async () => {
    const [{ node = '' } = {}] = await untilMirrors('oslo', ({ state }) => state === 'current');
    await group.lab.host(node).powerOff();
    const lostMs = performance.now();
    await put(paris, 'green');
    await untilValue('oslo', 'green');
    console.log(`another node copies after ${Math.round(performance.now() - lostMs)} ms`);
    await untilMirrors('oslo', (it) => it.state === 'current' && it.node !== node);
  });

  it('shows the lag while the line is down, keeps the names, and catches up', async () => {
    const host = group.hostOf('oslo');
    await group.cutOff('paris');
    const cutMs = Date.now();
    await put(paris, 'blue');
    const [first] = await untilMirrors('oslo', ({ state }) => state === 'behind');
    expect(first?.asOfMs).toBeLessThanOrEqual(cutMs);
    await follow(host, {
      code: 'mirror-behind',
      proposes: 'holdfast site status',
      shows: /paris +\d+ (?:s|min).* behind/,
    });
    await untilValue('oslo', 'green');
    await expect.poll(() => dig(host, 'web.service.consul'), patience).toBe('');
    expect(await dig(host, 'web.service.paris.consul')).toBe(paris.address());
    await group.lab.heal();
    await untilValue('oslo', 'blue');
  });

  it('makes the copy the original, and overwrites the former one only when a person says so', async () => {
    await configure('oslo', 'oslo');
    await expect.poll(() => put(group.hostOf('oslo'), 'white'), patience).toBe('true');
    await configure('paris', 'oslo');
    await untilMirrors('paris', ({ state }) => state === 'has-own-data');
    await untilValue('paris', 'blue');
    for (const name of ['shop', 'settings']) {
      await follow(paris, {
        code: 'mirror-blocked',
        proposes: `holdfast site overwrite ${name}`,
        answer: name,
      });
    }
    await untilValue('paris', 'white');
    await untilMirrors('paris', ({ state }) => state === 'current');
  });

  it('follows the services of the other site while this one has no quorum', async () => {
    const [last, other] = group.cluster('oslo').running as [Host, Host];
    await other.powerOff();
    await group.cluster('oslo').until('no quorum', ({ raft }) => !raft.quorate);
    const mail = '{"Name":"mail","Port":25}';
    await curl(paris, 'agent/service/register', '-X', 'PUT', '-d', mail);
    await expect.poll(() => dig(last, 'mail.service.paris.consul'), patience).toBe(paris.address());
    expect(await curl(last, 'health/service/web?dc=paris&passing')).toContain('"paris1"');
  });
});
