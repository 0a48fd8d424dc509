import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { problemsOf } from '../../src/api/problems.ts';
import { credentials } from '../features/providers/support/provider-api.ts';
import { floatingIp, holdfast, type TestCluster } from './cluster.ts';
import { type ProviderCluster, providerCluster, untilAssigned } from './provider-cluster.ts';

const patience = { timeout: 60_000, interval: 200 } as const;
const name = `providers${process.pid % 1000}`;

/** The host that answers a client; undefined: none does. */
async function servingHost({ lab }: TestCluster): Promise<string | undefined> {
  const { stdout } = await lab.execOutside(['curl', '-s', '--noproxy', '*', '-m', '1', floatingIp]);
  return lab.hosts.find((host) => stdout.includes(host.name))?.name;
}

async function untilProblem(cluster: TestCluster, code: string, severity: string): Promise<string> {
  const isIt = (it: { code: string; severity: string }) =>
    it.code === code && it.severity === severity;
  const status = await cluster.until(code, (now) => problemsOf(now).some(isIt));
  const found = problemsOf(status).find(isIt);
  expect(found?.next).toBe('holdfast doctor');
  return found?.text ?? '';
}

/** What `doctor` prints, whatever else it finds on a host of the lab. */
function doctor(cluster: TestCluster): Promise<string> {
  return holdfast(cluster.running[0] ?? expect.fail('no host'), ['doctor'])
    .catch(String)
    .then((text) => text.replaceAll(/\s+/g, ' '));
}

describe('an address at Hetzner Cloud, on three hosts', () => {
  let made: ProviderCluster;
  beforeAll(async () => {
    made = await providerCluster(name, 'hetzner-cloud', 3);
    made.api.actionMs = 500;
  });
  afterAll(() => made?.down());

  it('is taken back after the call of a host that has lost its power meanwhile', async () => {
    const { cluster, api } = made;
    const first = await untilAssigned(cluster);
    await expect.poll(() => servingHost(cluster), patience).toBe(first);
    const second = cluster.hosts.find((host) => host.name !== first) ?? expect.fail('no host');
    const arrived = Promise.withResolvers<void>();
    const released = Promise.withResolvers<undefined>();
    api.intercept = async ({ method }) => {
      if (method !== 'POST') return undefined;
      api.intercept = async () => undefined;
      arrived.resolve();
      return await released.promise;
    };
    await cluster.post('/v1/resources/site/move', { to: second.name });
    await arrived.promise;
    await second.powerOff();
    await cluster.untilCalm();
    const owner = await untilAssigned(cluster);
    released.resolve(undefined);
    await expect.poll(() => api.holder, { ...patience, interval: 10 }).toBe(second.name);
    await expect.poll(() => servingHost(cluster), patience).toBe(owner);
    await second.powerOn();
    await cluster.untilCalm();
  });

  it('has a token that may only read found by doctor, and replaced without a restart', async () => {
    const { cluster } = made;
    const setToken = (input: string) =>
      holdfast(cluster.host('alpha'), ['secret', 'set', 'cloud'], { input });
    const since = await cluster.lastEvent();
    await setToken(credentials.readToken);
    expect(await doctor(cluster)).toMatch(/token_readonly.*holdfast secret set cloud/);
    await setToken('wrong');
    expect(await untilProblem(cluster, 'provider-fails', 'warning')).toContain('401, unauthorized');
    await setToken(credentials.token);
    expect(await doctor(cluster)).not.toContain('cannot move');
    const events = await cluster.events(undefined, since);
    expect(events.filter(({ what }) => what.kind === 'ordered')).toEqual([]);
  });

  it('starts on another host while the API throttles, and is assigned afterwards', async () => {
    const { cluster, api } = made;
    const former = await untilAssigned(cluster);
    api.isThrottled = true;
    await cluster.host(former).powerOff();
    expect(await untilProblem(cluster, 'address-elsewhere', 'critical')).toContain(
      'rate_limit_exceeded',
    );
    expect(await doctor(cluster)).toMatch(/cannot move.*429/);
    const owner = await cluster.activeHost('web');
    expect([owner.state, await servingHost(cluster)]).toEqual(['on', undefined]);
    api.isThrottled = false;
    await expect.poll(() => servingHost(cluster), patience).toBe(owner.name);
  });
});

describe('an address at DigitalOcean, on a pair', () => {
  let made: ProviderCluster;
  beforeAll(async () => {
    const site = ', overlap: allowed, warm-standby: true, health: http';
    made = await providerCluster(name, 'digitalocean', 2, site);
  });
  afterAll(() => made?.down());

  it('is assigned by the node that continues without a quorum', async () => {
    const { cluster } = made;
    const voter = await cluster.leader();
    await holdfast(voter, ['resource', 'move', 'site', voter.name, '--wait']);
    expect(await servingHost(cluster)).toBe(voter.name);
    await voter.powerOff();
    const owner = await untilAssigned(cluster);
    expect(await servingHost(cluster)).toBe(owner);
  });
});
