import { afterEach, describe, expect, it } from 'vitest';
import type { ApiRequest } from '../../../src/api/requests.ts';
import { primitiveOf, resourceId } from '../../../src/model/ids.ts';
import { configOf } from '../../cli/support/status-fixture.ts';
import { SpeakerHost } from '../features/bgp.ts';
import { Cluster } from '../support/cluster.ts';

const drainMs = 3000;
const stepMs = 20;
const all = [0, 1, 2];
const restart: ApiRequest = {
  kind: 'restart',
  together: undefined,
  resource: resourceId('pods'),
  by: 'test',
};

const shapes = {
  'the address first': `groups: { pod: { members: [any, web] } }
clones: { pods: { of: pod, update: { drain: 3s, settle: 0s } } }`,
  'the server first': `groups: { pod: { members: [web, any] } }
clones: { pods: { of: pod, update: { drain: 3s, settle: 0s } } }`,
  'two clones': `clones: { pods: { of: web, update: { drain: 3s, settle: 0s } }, anys: { of: any } }
rules: [{ together: { dependent: anys, with: pods } }]`,
};

let cluster: Cluster;

afterEach(() => expect(cluster.simulation.failure).toBeUndefined());

function begin(shape: string, refused: readonly number[] = []): void {
  const {
    resources,
    rules,
    bgp = [],
  } = configOf(`cluster: demo
bgp: { router: { at: 192.0.2.254, as: 65000, local-as: 65010 } }
resources:
  any: { agent: address, with: { ip: 203.0.113.5, via: bgp } }
  web: { agent: "systemd:nginx", health: http }
${shape}`);
  cluster = new Cluster({ nodes: 3, resources, rules, change: (it) => ({ ...it, bgp }) }).start();
  cluster.run(2000);
  expect(all.filter(announces)).toEqual(all);
  for (const host of refused) {
    const speaker = cluster.host(host).ports.of(SpeakerHost);
    speaker.isAccepted = false;
    speaker.perform({ plan: speaker.plan });
  }
  cluster.run(500);
}

function runs(host: number, resource: string): boolean {
  const { things, addresses } = cluster.simulation.world.kernel(host);
  return [...things.values(), ...addresses.values()].some(
    ({ instance }) => primitiveOf(instance) === resource,
  );
}

const serves = (host: number): boolean => runs(host, 'web') && runs(host, 'any');

const announces = (host: number): boolean =>
  runs(host, 'any') && cluster.host(host).ports.of(SpeakerHost).plan?.routes[0]?.use === 'announce';

/** For each host that stops serving, how long it has served without its route. */
function drains(forMs: number): ReadonlyMap<number, number> {
  const withdrawnMs = new Map<number, number>();
  const stopped = new Map<number, number>();
  const serving = all.filter(serves);
  for (let ms = 0; ms < forMs; ms += stepMs) {
    cluster.run(stepMs);
    for (const host of serving.filter((it) => !stopped.has(it))) {
      if (announces(host)) withdrawnMs.delete(host);
      else if (!withdrawnMs.has(host)) withdrawnMs.set(host, ms);
      if (!serves(host)) stopped.set(host, ms - (withdrawnMs.get(host) ?? ms));
    }
  }
  return stopped;
}

function standby(...hosts: readonly number[]): void {
  const added = hosts.map((host) => [cluster.host(host).id, { attributes: {}, standby: true }]);
  cluster.configure(({ nodes }) => ({ nodes: { ...nodes, ...Object.fromEntries(added) } }));
}

/** The stop itself takes a moment too. */
const inSeconds = (ms: number | undefined): number => Math.floor(((ms ?? Number.NaN) + 200) / 1000);

describe.each(Object.entries(shapes))('an anycast route with %s', (_name, shape) => {
  it('is withdrawn for the drain of each copy in a rolling restart, and returns', () => {
    begin(shape);
    cluster.ask(0, restart);
    expect([...drains(30_000).values()].map(inSeconds)).toEqual(all.map(() => drainMs / 1000));
    expect(all.filter(announces)).toEqual(all);
  });

  it.each([
    ['standby', () => standby(1)],
    ['shutdown', () => cluster.ask(1, { kind: 'leave', by: 'test' })],
  ])('is withdrawn for the drain before a %s', (_what, act) => {
    begin(shape);
    act();
    expect(inSeconds(drains(8000).get(1))).toBe(drainMs / 1000);
    expect(all.filter(announces)).toEqual([0, 2]);
  });
});

describe('an anycast route has no drain', () => {
  const shape = shapes['the address first'];

  it.each([
    ['standby', () => standby(1)],
    ['restart', () => cluster.ask(0, restart)],
  ])('before the %s of the last node with a session', (_what, act) => {
    begin(shape, [0, 2]);
    act();
    expect(inSeconds(drains(30_000).get(1))).toBe(0);
  });

  it('if all copies stop together', () => {
    begin(shape);
    standby(...all);
    expect([...drains(2000).values()].map(inSeconds)).toEqual([0, 0, 0]);
  });
});
