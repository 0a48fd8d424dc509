import { expect, it } from 'vitest';
import { ClusterState } from '../../../src/core/store/cluster-state.ts';
import { LOWEST_LEVEL } from '../../../src/model/former-levels.ts';
import { FEATURE_LEVEL } from '../../../src/model/version.ts';
import type { Host } from '../host.ts';
import { between, forkPrng } from '../random-streams.ts';
import { Cluster, type ClusterShape, services, statusOf } from '../support/cluster.ts';
import { Disarmable } from '../support/disarmed.ts';

class Site extends Cluster {
  constructor(shape: ClusterShape = {}) {
    super({ nodes: 3, ...shape });
    this.start();
  }

  lower(level = LOWEST_LEVEL, by: Host = this.host(0)) {
    const request = { kind: 'lower-level', level, dryRun: false, by: 'test' } as const;
    return this.askAndWait(by.index, request, 3000);
  }

  raise(by: Host = this.host(0)) {
    return this.askAndWait(by.index, { kind: 'raise-level', by: 'test' }, 3000);
  }

  hiccup(host: Host, ms: number): void {
    const heal = this.faults.isolate(host.index);
    this.run(ms);
    heal();
  }
}

/** The parts of a snapshot of release f8e31fba. */
const formerParts =
  `clusterId config configSource configVersion data definitions disarmed events failures fencing format halt health index
  instances interrupted kept lastMs leaving level locks members nextEvent nextFence nextNumber nextOrder nextWish orders outside revisions
  secrets sections tickets tokens alerts updates wishes`.split(/\s+/);

it.each([2, 3])('%i nodes go back and forth without a stop, twice', (nodes) => {
  const site = new Site({ nodes });
  site.askAndWait(0, { kind: 'restart', resource: 'db' as never, by: 'test' }, 1000);
  site.run(10_000);
  site.calmly(() => {
    for (const _ of [1, 2]) {
      expect(site.lower()).toMatchObject({ kind: 'done', changed: true });
      site.run(2000);
      for (const host of site.simulation.hosts) {
        const { snapshot, entries } = host.disk.image;
        const later = entries.filter(({ index }) => index > (snapshot?.index ?? 0));
        expect(JSON.stringify(later)).not.toContain('lower-level');
        const stored = JSON.parse(snapshot?.data ?? '');
        expect(stored).toMatchObject({ level: LOWEST_LEVEL, events: [] });
        expect(formerParts).toEqual(expect.arrayContaining(Object.keys(stored)));
        ClusterState.restore(snapshot?.data ?? '').assertInvariants();
      }
      expect(site.lower()).toMatchObject({ kind: 'done', changed: false });
      expect(site.raise()).toMatchObject({ kind: 'done', changed: true });
      site.run(2000);
      for (const { disk } of site.simulation.hosts)
        expect(JSON.parse(disk.image.snapshot?.data ?? '').level).toBe(FEATURE_LEVEL);
    }
  });
  expect(statusOf(site, site.host(0)).facts.runs).toHaveLength(services.length);
});

it('a failover works at the lower level', () => {
  const site = new Site();
  site.lower();
  site.ownerOf('vip').powerOff();
  site.untilActive(services, 3000);
});

it('a cluster that watches goes back without an action, and can take over afterwards', () => {
  const site = new Disarmable({ watching: 'keepalived' }).startBeside();
  site.changes.clear();
  const answer = site.request({ kind: 'lower-level', level: LOWEST_LEVEL, dryRun: false });
  expect(answer).toMatchObject({ kind: 'done', changed: true });
  site.run(5000);
  expect(site.changes.byCluster).toEqual([]);
  site.arm('keepalived');
  site.untilWhole(5000);
  for (const name of services) expect(site.ownersOf(name)).toEqual([0]);
});

it('a node that is off keeps the level up', () => {
  const site = new Site();
  site.host(2).powerOff();
  site.run(5000);
  const message = `${site.host(2).id} does not work, and could not convert its data`;
  expect(site.lower()).toMatchObject({ kind: 'error', code: 'unsafe', message });
});

it('services that have outlasted a pause keep the level up until their node has rebooted', () => {
  const site = new Site();
  const manage = (managed: boolean) =>
    site.configure(({ resources }) => ({
      resources: resources.map((it) => ({ ...it, meta: { ...it.meta, managed } })),
    }));
  const owner = site.ownerOf('vip');
  manage(false);
  site.hiccup(owner, 3000);
  site.run(3000);
  manage(true);
  site.untilWhole(10_000);
  expect(site.lower(17)).toMatchObject({ hint: `holdfast node reboot ${owner.id}` });
  expect(site.lower(18)).toMatchObject({ kind: 'done' });
  owner.powerOff();
  site.run(3000);
  owner.powerOn();
  site.untilWhole(10_000);
  expect(site.lower(17)).toMatchObject({ kind: 'done', changed: true });
});

/** `HOLDFAST_LEVEL_SEEDS=FIRST+COUNT` runs other seeds. */
const [first = 1, count = 4] = process.env.HOLDFAST_LEVEL_SEEDS?.split('+').map(Number) ?? [];
const seeds = Array.from({ length: count }, (_none, at) => first + at);

it.each(seeds)('changes of the level among faults leave one owner (seed %i)', (seed) => {
  const site = new Site({ seed, ...(seed % 3 === 0 && { sharedWitness: true, witness: true }) });
  const prng = forkPrng(seed, 'levels');
  const { hosts } = site.simulation;
  const ask = (host: Host, request: object): unknown =>
    host.agent && site.ask(host.index, { by: 'test', dryRun: false, ...request } as never);
  const lower = (host: Host): unknown =>
    ask(host, {
      kind: 'lower-level',
      level: prng.integer(LOWEST_LEVEL, FEATURE_LEVEL - 1),
    });
  const steps: readonly ((host: Host) => unknown)[] = [
    lower,
    lower,
    (host) => ask(host, { kind: 'raise-level' }),
    (host) => [lower(site.otherThan(host)), site.hiccup(host, between(prng, 100, 2500))],
    (host) => [host.powerOff(), lower(site.otherThan(host)), site.run(1500), host.powerOn()],
    (host) => host.killAgent(),
    (host) => host.killHeart(between(prng, 50, 1500)),
    (host) => ask(host, { kind: 'move', resource: 'front', to: prng.pick(hosts).id }),
  ];
  for (let step = 0; step < 20; step += 1) {
    prng.pick(steps)(prng.pick(hosts));
    site.run(between(prng, 1, prng.pick([20, 1000, 4000])));
  }
  site.run(15_000);
  for (const name of services) expect(site.ownersOf(name)).toHaveLength(1);
});
