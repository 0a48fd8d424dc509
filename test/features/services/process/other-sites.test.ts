import { Resolver } from 'node:dns/promises';
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { ServiceInstance } from '../../../../src/features/services/model/catalog.ts';
import { sharedCatalog, siteFiles } from '../../../../src/features/services/model/site-catalog.ts';
import { freePorts } from '../../../free-ports.ts';
import { catalogOf, instance, node } from './support/catalog.ts';
import { ServedNode } from './support/served-node.ts';

const config = `cluster: paris
services:
  web: { open: true, elsewhere: nearest }
`;
const far = node('far', 21);
const near = node('near', 31);
const soon = { timeout: 30_000, interval: 20 };

let served: ServedNode;
let version = 10;
const resolver = new Resolver();

/** Writes what the agent writes when a site has answered this long ago. */
function hear(site: 'oslo' | 'rome', instances: readonly ServiceInstance[], agoMs = 0): void {
  const files = siteFiles(served.file.runDirectory, site);
  version += 1;
  const catalog = { ...catalogOf([site === 'oslo' ? far : near], instances), version };
  const confirmedAtMs = Number(process.hrtime.bigint() / 1_000_000n) - agoMs;
  const contact = { changedAtMs: version, confirmedAtMs, roundTripMs: site === 'oslo' ? 80 : 20 };
  mkdirSync(dirname(files.catalog), { recursive: true });
  writeFileSync(files.catalog, JSON.stringify(sharedCatalog(catalog, site)));
  writeFileSync(files.contact, JSON.stringify(contact));
  served.discovery.follow(served.file);
}

/** Further in the future than any test takes. */
const STAYS = -600_000;

function byDns(name: string): Promise<readonly string[] | string | undefined> {
  return resolver.resolve4(name).catch((error: NodeJS.ErrnoException) => error.code);
}

async function byHttp(path: string): Promise<readonly string[]> {
  type Row = { readonly Node: Readonly<Record<string, string>> };
  const rows = await served.json<readonly Row[]>(`/v1/health/service/${path}`);
  return rows.map(({ Node }) => `${Node.Datacenter} ${Node.Address}`);
}

beforeAll(async () => {
  const [unused] = await freePorts(1);
  served = await ServedNode.start(config, {
    sites: ['lima', 'oslo', 'rome'],
    copiedKeys: [{ prefix: 'shop/', from: 'oslo' }],
    coordinationPort: unused,
  });
  resolver.setServers([`127.0.0.1:${served.file.dnsPort}`]);
  hear('oslo', [instance('web', far, { tags: ['blue'] }), instance('mail', far)], STAYS);
  hear('rome', [instance('web', near)], STAYS);
});
afterAll(() => served?.stop());

test('a client that names a site gets its instances, with names of that site', async () => {
  expect(await byDns('web.service.oslo.consul')).toEqual([far.address]);
  const [place] = await resolver.resolveSrv('_web._tcp.oslo.consul');
  expect(place?.name).toBe('far.node.oslo.consul');
  expect(await byDns('far.node.oslo.consul')).toEqual([far.address]);
  expect(await byHttp('web?dc=OSLO')).toEqual([`oslo ${far.address}`]);
  expect(await served.json('/v1/catalog/services?dc=rome')).toEqual({ web: [] });
  expect(await served.json('/v1/catalog/datacenters')).toEqual(['paris', 'rome', 'oslo', 'lima']);
});

test('what is not known of a site is an error, and never an empty list', async () => {
  expect(await byDns('web.service.lima.consul')).toBe('ESERVFAIL');
  expect(await byDns('web.service.bern.consul')).toBe('ENOTFOUND');
  for (const path of ['health/service/web?dc=lima', 'health/service/web?dc=bern', 'kv/a?dc=oslo']) {
    expect((await served.ask(`/v1/${path}`)).text).toMatch(/^No path to datacenter/);
  }
  expect((await served.ask('/v1/health/service/web?dc=oslo&consistent')).status).toBe(500);
});

test('elsewhere: nearest gives the nearest site that has what the client asks for', async () => {
  expect(await byDns('web.service.consul')).toEqual([near.address]);
  expect(await byDns('blue.web.service.consul')).toEqual([far.address]);
  expect(await byHttp('web')).toEqual([`rome ${near.address}`]);
  expect(await byHttp('web?tag=blue')).toEqual([`oslo ${far.address}`]);
  expect(await byDns('web.service.paris.consul')).toBe('ENOTFOUND');
  expect(await byHttp('web?dc=paris')).toEqual([]);
  expect(await byDns('mail.service.consul')).toBe('ENOTFOUND');
});

test('a change on another site ends the blocking queries that it concerns', async () => {
  const waits = await Promise.all(
    ['web?passing', 'web?passing&dc=rome'].map(async (path) => {
      const { headers } = await served.ask(`/v1/health/service/${path}`);
      return { answer: byHttp(`${path}&index=${headers['x-consul-index']}`) };
    }),
  );
  hear('rome', [instance('web', near, { status: 'critical' })], STAYS);
  expect(await Promise.all(waits.map(({ answer }) => answer))).toEqual([
    [`oslo ${far.address}`],
    [],
  ]);
});

test('a silent site answers by its name with its age, and gets no other clients', async () => {
  hear('rome', [instance('web', near)], 60_000);
  expect(await byDns('web.service.consul')).toEqual([far.address]);
  expect(await byDns('web.service.rome.consul')).toEqual([near.address]);
  const { headers } = await served.ask('/v1/health/service/web?dc=rome');
  expect(headers['x-consul-knownleader']).toBe('false');
  expect(Number(headers['x-consul-lastcontact'])).toBeGreaterThanOrEqual(60_000);
});

test('clients return when this site has an instance again', async () => {
  expect(await served.put('/v1/agent/service/register', { Name: 'web', Port: 80 })).toBe('200');
  await expect.poll(() => byDns('web.service.consul'), soon).toEqual(['10.0.0.1']);
  expect(await byHttp('web')).toEqual(['paris 10.0.0.1']);
});

test('a change of copied keys is refused with the site that has the original', async () => {
  expect(await served.put('/v1/kv/shop/a')).toMatch(/^403 .* change them on oslo/);
  expect((await served.ask('/v1/kv/sh?recurse', { method: 'DELETE' })).status).toBe(403);
});

test('another site gets no output of checks, and what is no catalog is refused', () => {
  const checks = [{ id: 'a', name: 'a', status: 'passing', output: 'private' }] as const;
  const catalog = catalogOf([far], [instance('web', far, { checks })]);
  expect(JSON.stringify(sharedCatalog(catalog, 'oslo'))).not.toContain('private');
  for (const broken of [
    undefined,
    'text',
    { ...catalog, nodes: [null] },
    { ...catalog, instances: [{}] },
  ]) {
    expect(sharedCatalog(broken, 'oslo')).toBeUndefined();
  }
});
