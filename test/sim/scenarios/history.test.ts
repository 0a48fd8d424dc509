import { describe, expect, it } from 'vitest';
import type { ClusterEvent } from '../../../src/model/event.ts';
import { inOrderOfTime } from '../../../src/model/event-order.ts';
import { eventText } from '../../../src/model/event-text.ts';
import { instanceId, resourceId } from '../../../src/model/ids.ts';
import { downtimesOf, knownEvents, timelineOf } from '../../../src/timeline/timeline.ts';
import type { Host } from '../host.ts';
import { calmPath } from '../network.ts';
import { Observer } from '../observer.ts';
import { goodAgents } from '../operation-script.ts';
import { frontGroup, primitive } from '../sample-cluster.ts';
import { Cluster, type ClusterShape, stopsWithLease } from '../support/cluster.ts';
import type { Activation } from '../world.ts';

const seeds = [1, 3];
/** How far the history may be from what a client has seen. */
const TOLERANCE_MS = 200;
/** The end of a lease counts like the order of a stop. A process that ignores it runs until it is killed, within S. */
const SELF_STOP_MS = 500;
const site = ['vip', 'web'];

/** Sees from outside when services are down. */
class Client extends Observer {
  readonly #changes: Activation[] = [];

  override onActivation(change: Activation): void {
    this.#changes.push(change);
  }

  /** The lengths of the times in which one of these was active nowhere, after all had been active. */
  gapsMs(names: readonly string[]): readonly number[] {
    const active = new Set<string>();
    const gaps: number[] = [];
    let downAt: number | undefined;
    let wasUp = false;
    for (const { atMs, host, instance, active: isActive } of this.#changes) {
      if (isActive) active.add(`${instance} ${host}`);
      else active.delete(`${instance} ${host}`);
      const isUp = names.every((name) => [...active].some((key) => key.startsWith(`${name} `)));
      if (wasUp && !isUp) downAt = atMs;
      if (!wasUp && isUp && downAt !== undefined) gaps.push(atMs - downAt);
      wasUp = isUp;
    }
    return gaps;
  }
}

class Night {
  readonly client = new Client();
  readonly cluster: Cluster;

  constructor(shape: ClusterShape) {
    this.cluster = new Cluster({ ...shape, observers: [this.client] }).start();
  }

  /** Two nodes of which one votes, with a group that may overlap and a resource that may not. */
  static pair(seed: number, hasNtp = false): { night: Night; voter: Host; other: Host } {
    const resources = [frontGroup({ overlap: 'allowed' }), primitive('db', { kind: 'process' })];
    const night = new Night({ seed, nodes: 2, resources, hasNtp });
    const voter = night.cluster.leader();
    return { night, voter, other: night.cluster.otherThan(voter) };
  }

  moveTo(host: Host): void {
    const { cluster } = this;
    for (const id of ['front', 'db']) {
      const move = { kind: 'move', resource: resourceId(id), to: host.id, by: 'test' } as const;
      cluster.askAndWait(cluster.leader().index, move, 2000);
    }
    // Longer than the clocks of the hosts differ.
    cluster.run(12_000);
    expect([cluster.ownerOf('web'), cluster.ownerOf('db')]).toEqual([host, host]);
  }

  /** Two nodes have no contact for a while. */
  cutApartWithAllOn(owner: Host): void {
    this.moveTo(owner);
    const heal = this.cluster.faults.partition([0]);
    this.cluster.run(10_000);
    heal();
    this.untilMorning();
  }

  untilMorning(): void {
    this.cluster.untilWhole(30_000);
    this.cluster.run(4000);
  }

  answer(host: Host): { events: readonly ClusterEvent[]; unreported?: readonly ClusterEvent[] } {
    const answer = this.cluster.ask(host.index, { kind: 'events', after: 0, limit: 10_000 });
    return answer?.kind === 'events' ? answer : expect.fail('no events');
  }

  texts(host: Host): readonly string[] {
    return inOrderOfTime(knownEvents(this.answer(host))).map(eventText);
  }

  /** The last places of a resource. */
  places(host: Host, name: string, count: number): readonly string[] {
    return timelineOf(knownEvents(this.answer(host)), (instance) => instance === name)
      .map(({ node, also = [], isUnknown }) =>
        node === undefined ? (isUnknown ? 'unknown' : 'away') : [node, ...also].join(' '),
      )
      .slice(-count);
  }

  /** The host shows as many downtimes as the client has seen, and the last ones as long. */
  expectTrue(host: Host, names: readonly string[], count = 1, stopMs = 0): void {
    const seen = this.client.gapsMs(names);
    const shown = downtimesOf(knownEvents(this.answer(host)), (id) => names.includes(id));
    expect(shown).toHaveLength(seen.length);
    expect(seen.length).toBeGreaterThanOrEqual(count);
    for (let back = 1; back <= count; back += 1) {
      const { fromMs = 0, untilMs = Number.NaN, isAtMost } = shown.at(-back) ?? {};
      const errorMs = untilMs - fromMs - (seen.at(-back) ?? 0);
      expect(errorMs).toBeGreaterThan(-TOLERANCE_MS);
      expect(errorMs).toBeLessThan(Math.max(TOLERANCE_MS, stopMs));
      expect(isAtMost).toBeUndefined();
    }
  }

  expectTrueEverywhere(names: readonly string[], count = 1, stopMs = 0): void {
    for (const host of this.cluster.simulation.hosts) {
      expect(this.answer(host).unreported).toBeUndefined();
      this.expectTrue(host, names, count, stopMs);
    }
  }
}

describe('the history of three nodes', () => {
  it.each(seeds)('counts from the power failure, also of the leader (seed %i)', (seed) => {
    for (const isLeader of [true, false]) {
      const night = new Night({ seed, nodes: 3 });
      const leader = night.cluster.leader();
      const victim = isLeader ? leader : night.cluster.otherThan(leader);
      night.moveTo(victim);
      victim.powerOff();
      night.cluster.run(5000);
      victim.powerOn();
      night.untilMorning();
      night.expectTrueEverywhere(site);
      night.expectTrueEverywhere(['db']);
    }
  });

  it.each(seeds)('counts from the end of a killed process (seed %i)', (seed) => {
    const night = new Night({ seed, nodes: 3 });
    const { cluster } = night;
    cluster.simulation.world.kill(cluster.ownerOf('db').index, instanceId('db'), true);
    night.untilMorning();
    night.expectTrueEverywhere(['db']);
  });

  it.each(seeds)('also if no leader takes the report at first (seed %i)', (seed) => {
    const night = new Night({ seed, nodes: 3 });
    const { cluster } = night;
    const leader = cluster.leader();
    const owner = cluster.otherThan(leader);
    night.moveTo(owner);
    leader.powerOff();
    cluster.simulation.world.kill(owner.index, instanceId('db'), true);
    cluster.run(5000);
    night.expectTrue(owner, ['db']);
  });

  it('counts from the last good monitor if only a monitor finds the failure, and says so', () => {
    const night = new Night({ nodes: 3 });
    const { cluster } = night;
    cluster.simulation.world.kill(cluster.ownerOf('web').index, instanceId('web'), false);
    cluster.run(30_000);
    const [shown] = downtimesOf(night.answer(cluster.leader()).events, (id) => id === 'web');
    const [seenMs = Number.NaN] = night.client.gapsMs(['web']);
    expect((shown?.untilMs ?? 0) - (shown?.fromMs ?? 0)).toBeGreaterThanOrEqual(seenMs);
    expect(shown?.isAtMost).toBe(true);
  });

  it.each(seeds)('has the time without a quorum, meanwhile and afterwards (seed %i)', (seed) => {
    for (const isSurvivor of [true, false]) {
      const night = new Night({ seed, nodes: 3 });
      const { cluster } = night;
      const survivor = cluster.host(0);
      const others = [cluster.host(1), cluster.host(2)];
      night.moveTo(isSurvivor ? survivor : others[0]);
      for (const host of others) host.powerOff();
      cluster.run(20_000);
      expect(night.places(survivor, 'db', 1)).toEqual([isSurvivor ? 'away' : 'unknown']);
      for (const host of others) host.powerOn();
      night.untilMorning();
      night.expectTrueEverywhere(['db'], 1, isSurvivor ? SELF_STOP_MS : 0);
      expect(night.texts(others[1]).join('\n')).toContain(`${survivor.id} has lost contact with`);
    }
  });

  it.each([
    ['during', 100],
    ['during', 5000],
    ['after', 100],
  ])('has the outage of a cut %s a start, if the agent restarts %i ms later', (when, ms) => {
    const night = new Night({ nodes: 3 });
    const { cluster } = night;
    const owner = cluster.leader();
    night.moveTo(owner);
    cluster.simulation.world.kill(owner.index, instanceId('db'), true);
    const isOrdered = (): boolean =>
      cluster.status(owner.index)?.facts.orders.some(({ action }) => action === 'start') === true;
    if (when === 'during') expect(cluster.simulation.waitFor(5000, isOrdered, 1)).toBe(true);
    else cluster.untilActive(['db'], 5000);
    // Of the two nodes that meet again, the owner has the longer log.
    const absent = cluster.otherThan(owner);
    const heal = cluster.faults.partition([owner.index]);
    absent.powerOff();
    cluster.untilActive(['db'], 200);
    cluster.run(ms);
    owner.killAgent();
    cluster.run(20_000);
    heal();
    cluster.untilActive(['db'], 10_000);
    absent.powerOn();
    night.untilMorning();
    const seenMs = night.client.gapsMs(['db']).at(-1) ?? 0;
    expect(seenMs).toBeGreaterThan(15_000);
    for (const host of cluster.simulation.hosts) {
      const shown = downtimesOf(night.answer(host).events, (id) => id === 'db');
      const { fromMs = 0, untilMs = Number.NaN } = shown.at(-1) ?? {};
      expect(shown).toHaveLength(2);
      expect(untilMs - fromMs - seenMs).toBeGreaterThan(-TOLERANCE_MS);
      expect(untilMs - fromMs - seenMs).toBeLessThan(SELF_STOP_MS);
    }
  });

  it('takes nothing for down because a node that was cut off did not hear its node', () => {
    const night = new Night({ nodes: 3 });
    const { cluster } = night;
    night.moveTo(cluster.host(0));
    const before = night.places(cluster.host(2), 'db', 9);
    const heal = cluster.faults.partition([2]);
    cluster.run(5000);
    expect(night.places(cluster.host(2), 'db', 1)).toEqual(['unknown']);
    heal();
    night.untilMorning();
    expect(night.places(cluster.host(2), 'db', 9)).toEqual(before);
  });

  it('says that it knows only the longest downtime after all nodes were off', () => {
    const night = new Night({ nodes: 3 });
    const { cluster } = night;
    for (const host of cluster.simulation.hosts) host.powerOff();
    cluster.run(60_000);
    cluster.simulation.powerOnAll();
    night.untilMorning();
    const shown = downtimesOf(night.answer(cluster.leader()).events, (id) => id === 'db');
    expect(shown).toMatchObject([{ isAtMost: true }]);
    expect((shown[0]?.untilMs ?? 0) - (shown[0]?.fromMs ?? 0)).toBeGreaterThan(55_000);
  });
});

describe('the history of two nodes without a witness', () => {
  it.each(seeds)('has the loss of the only voter, meanwhile and afterwards (seed %i)', (seed) => {
    const { night, voter, other } = Night.pair(seed);
    night.moveTo(voter);
    voter.powerOff();
    night.cluster.run(44_000);
    expect(night.places(other, 'web', 3)).toEqual([voter.id, 'away', other.id]);
    expect(night.places(other, 'db', 2)).toEqual([voter.id, 'unknown']);
    night.expectTrue(other, site);
    voter.powerOn();
    night.untilMorning();
    expect(night.places(voter, 'web', 3)).toEqual([voter.id, 'away', other.id]);
    night.expectTrueEverywhere(site);
    night.expectTrueEverywhere(['db']);
    const texts = night.texts(voter);
    const loss = texts.findIndex((text) => text.includes(`has lost contact with ${voter.id}`));
    expect(texts.slice(loss + 1, loss + 4)).toEqual([
      `${other.id} continues without ${voter.id}, with the resources that may overlap`,
      `vip is started on ${other.id} (without a quorum)`,
      `web is started on ${other.id} (without a quorum)`,
    ]);
  });

  it.each([0, 1])('has the stop of holdfast on a node that is alone, after %i boots', (boots) => {
    const { night, voter, other } = Night.pair(1, true);
    const { cluster } = night;
    night.moveTo(voter);
    voter.powerOff();
    if (boots > 0) {
      other.powerOff();
      other.powerOn();
    }
    cluster.run(60_000);
    other.heart?.deliver({ kind: 'stop' });
    expect(cluster.simulation.waitFor(1000, () => cluster.ownersOf('web').length === 0, 1)).toBe(
      true,
    );
    cluster.run(100);
    other.killHeart(2000);
    cluster.run(15_000);
    const [shown] = downtimesOf(knownEvents(night.answer(other)), (id) => site.includes(id)).slice(
      -1,
    );
    const errorMs =
      (shown?.untilMs ?? 0) - (shown?.fromMs ?? 0) - (night.client.gapsMs(site).at(-1) ?? 0);
    expect(Math.abs(errorMs)).toBeLessThan(SELF_STOP_MS);
    expect(shown?.isAtMost).toBeUndefined();
  });

  it.each(seeds)('has the loss of the node without a vote (seed %i)', (seed) => {
    const { night, other } = Night.pair(seed);
    night.moveTo(other);
    other.powerOff();
    night.cluster.run(10_000);
    other.powerOn();
    night.untilMorning();
    night.expectTrueEverywhere(site);
    night.expectTrueEverywhere(['db']);
  });

  it.each(seeds)('has what the lease stops when the only voter is gone (seed %i)', (seed) => {
    const { night, voter, other } = Night.pair(seed);
    night.moveTo(other);
    voter.powerOff();
    night.cluster.run(20_000);
    expect(night.places(other, 'web', 1)).toEqual([other.id]);
    expect(night.places(other, 'db', 1)).toEqual(['away']);
    voter.powerOn();
    night.untilMorning();
    night.expectTrueEverywhere(site, 0);
    night.expectTrueEverywhere(['db'], 1, SELF_STOP_MS);
  });

  it.each(seeds)('has a failure while alone, also after a crash of the agent (seed %i)', (seed) => {
    const { night, voter, other } = Night.pair(seed);
    const { cluster } = night;
    night.moveTo(voter);
    voter.powerOff();
    cluster.run(5000);
    cluster.simulation.world.kill(other.index, instanceId('web'), true);
    cluster.run(5000);
    other.killAgent();
    cluster.run(10_000);
    voter.powerOn();
    night.untilMorning();
    night.expectTrueEverywhere(site, 2);
  });

  it.each([false, true])(
    'has one failure of what is kept without a lease (agent crashes: %s)',
    (crashes) => {
      const night = new Night({
        nodes: 2,
        resources: [frontGroup(), primitive('db', { kind: 'process' })],
        protection: 'keep',
      });
      const { cluster } = night;
      const voter = cluster.leader();
      const other = cluster.otherThan(voter);
      night.moveTo(other);
      voter.powerOff();
      cluster.run(3000);
      cluster.simulation.world.kill(other.index, instanceId('db'), true);
      cluster.run(3000);
      if (crashes) other.killAgent();
      cluster.run(3000);
      voter.powerOn();
      night.untilMorning();
      night.expectTrueEverywhere(['db'], 1);
      const answer = cluster.ask(voter.index, { kind: 'events', after: 0, limit: 1000 });
      const kinds = answer?.kind === 'events' ? answer.events.map(({ what }) => what.kind) : [];
      expect(kinds.includes('alone-failed')).toBe(crashes);
    },
  );

  it.each([1, 2, 3, 4, 5, 6])(
    'calls no stop at the end of a time alone a failure (seed %i)',
    (seed) => {
      const { night, voter, other } = Night.pair(seed);
      night.cutApartWithAllOn(other);
      expect(night.texts(voter).filter((text) => /died|failed/.test(text))).toEqual([]);
    },
  );

  it.each(seeds)('shows both nodes while they were cut off from each other (seed %i)', (seed) => {
    const { night, voter, other } = Night.pair(seed);
    night.cutApartWithAllOn(voter);
    expect(night.places(voter, 'web', 3)).toEqual([voter.id, `${voter.id} ${other.id}`, voter.id]);
    night.expectTrueEverywhere(site, 0);
  });

  it.each(seeds)('shows both also if the node without a vote ran it (seed %i)', (seed) => {
    const { night, voter, other } = Night.pair(seed, true);
    night.cutApartWithAllOn(other);
    expect(night.places(voter, 'web', 3)).toEqual([other.id, `${other.id} ${voter.id}`, voter.id]);
  });

  it.each(seeds)('does not date a reboot of the voter back to an earlier cut (seed %i)', (seed) => {
    const { night, voter, other } = Night.pair(seed);
    const { cluster } = night;
    night.moveTo(voter);
    const heal = cluster.faults.partition([0]);
    cluster.run(60_000);
    voter.powerOff();
    cluster.run(5000);
    voter.powerOn();
    cluster.run(5000);
    heal();
    night.untilMorning();
    const seenMs = night.client.gapsMs(['db']).at(-1) ?? 0;
    const shown = downtimesOf(knownEvents(night.answer(other)), (id) => id === 'db').at(-1);
    expect(shown?.isAtMost).toBe(true);
    expect((shown?.untilMs ?? 0) - (shown?.fromMs ?? 0)).toBeGreaterThan(seenMs);
  });

  it.each(seeds)('has what a node did that booted alone (seed %i)', (seed) => {
    const { night, voter, other } = Night.pair(seed);
    night.moveTo(voter);
    for (const host of [voter, other]) host.powerOff();
    night.cluster.run(20_000);
    other.powerOn();
    night.cluster.run(30_000);
    expect(night.places(other, 'web', 3)).toEqual([voter.id, 'away', other.id]);
    voter.powerOn();
    night.untilMorning();
    expect(night.places(voter, 'web', 5).slice(0, 4)).toEqual([voter.id, 'away', other.id, 'away']);
  });
});

describe('the history of a node without an agent', () => {
  it('has the time for which a process was dead before the next agent found that', () => {
    const night = new Night({ nodes: 3 });
    const { cluster } = night;
    const owner = cluster.ownerOf('db');
    cluster.run(10_000);
    owner.quality = { ...goodAgents, slowness: 8 }; // So the watch reports it before the first monitor.
    owner.breakAgent(3000);
    cluster.simulation.world.kill(owner.index, instanceId('db'), true);
    cluster.untilActive(['db'], 10_000);
    night.untilMorning();
    const [seenMs = 0] = night.client.gapsMs(['db']);
    const [shown] = downtimesOf(knownEvents(night.answer(owner)), (id) => id === 'db');
    expect(seenMs).toBeGreaterThan(2000);
    expect((shown?.untilMs ?? 0) - (shown?.fromMs ?? 0)).toBeGreaterThan(seenMs);
    expect(shown?.isAtMost).toBe(true);
  });

  it.each(seeds)('has the moment at which the heart stopped its resources (seed %i)', (seed) => {
    const night = new Night({ seed, nodes: 1 });
    const host = night.cluster.host(0);
    host.breakAgent(20_000);
    night.cluster.run(40_000);
    night.untilMorning();
    night.expectTrueEverywhere(['db'], 1, SELF_STOP_MS);
    expect(night.texts(host).join('\n')).toContain('while its agent did not work');
  });
});

describe('the history with a second fault', () => {
  it.each([
    ['stop', stopsWithLease, 1500],
    ['pause', {}, 0],
  ])('has a %s that began and ended while the node had no agent', (_, options, leastMs) => {
    const night = new Night({ nodes: 3, options });
    const { cluster } = night;
    cluster.ownerOf('db').breakAgent(3000);
    const undos = [0, 1].map((link) => cluster.faults.cutLink(link));
    expect(cluster.simulation.waitFor(1500, () => cluster.ownersOf('db').length === 0, 1)).toBe(
      true,
    );
    for (const undo of undos) undo();
    night.untilMorning();
    const [seenMs = 0] = night.client.gapsMs(['db']);
    const [shown] = downtimesOf(knownEvents(night.answer(cluster.leader())), (id) => id === 'db');
    expect(seenMs).toBeGreaterThan(leastMs);
    expect(shown?.untilMs).toBeDefined();
    expect((shown?.untilMs ?? 0) - (shown?.fromMs ?? 0)).toBeGreaterThan(seenMs - TOLERANCE_MS);
  });

  it('has that silent peers continued, also from an agent that starts after the cut', () => {
    const night = new Night({ nodes: 3 });
    const { cluster } = night;
    const host = cluster.otherThan(cluster.leader());
    const undos = [0, 1].map((link) => cluster.faults.cutLink(link));
    cluster.run(3000);
    host.breakAgent(1000);
    for (const undo of undos) undo();
    night.untilMorning();
    const peers = night
      .answer(host)
      .events.flatMap(({ what }) =>
        what.kind === 'contact-lost' && what.node === host.id ? what.peers : [],
      );
    expect(peers.map(({ hasContinued }) => hasContinued)).toEqual([true, true]);
  });

  it('has a takeover of a node that crashes soon after it', () => {
    const { night, voter, other } = Night.pair(1);
    night.moveTo(voter);
    voter.powerOff();
    night.cluster.untilActive(site, 3000);
    night.cluster.run(100);
    other.killHeart(200);
    night.cluster.run(3000);
    voter.powerOn();
    night.untilMorning();
    night.expectTrueEverywhere(site);
  });

  it.each(seeds)('has the power-off of a node whose full disk lacks its join (seed %i)', (seed) => {
    const night = new Night({ seed, nodes: 3 });
    const { cluster } = night;
    const victim = cluster.otherThan(cluster.leader());
    const incarnation = (): number | undefined =>
      cluster.status(cluster.leader().index)?.facts.members.find(({ node }) => node === victim.id)
        ?.incarnation;
    const first = incarnation();
    victim.powerOff();
    victim.powerOn();
    victim.disk.fill();
    expect(cluster.simulation.waitFor(5000, () => incarnation() !== first, 10)).toBe(true);
    cluster.run(50);
    const second = incarnation();
    victim.powerOff();
    victim.disk.repair();
    victim.powerOn();
    night.untilMorning();
    expect(incarnation()).not.toBe(second);
  });

  it('counts from the power failure although the leader was stalled then', () => {
    const night = new Night({ nodes: 3 });
    const leader = night.cluster.leader();
    const victim = night.cluster.otherThan(leader);
    night.moveTo(victim);
    victim.powerOff();
    leader.stallHeart(350);
    night.cluster.run(8000);
    victim.powerOn();
    night.untilMorning();
    night.expectTrueEverywhere(['db']);
  });

  it('has a process again that has survived the end of the lease, because the heart was killed', () => {
    const night = new Night({ nodes: 3, options: { ...stopsWithLease, selfStopMs: 2000 } });
    const { cluster } = night;
    const owner = cluster.leader();
    night.moveTo(owner);
    const { things } = cluster.simulation.world.kernel(owner.index);
    const db = things.get(instanceId('db')) ?? expect.fail('db does not run');
    things.set(instanceId('db'), { ...db, stubborn: true });
    const others = cluster.simulation.hosts.filter((host) => host !== owner);
    for (const host of others) host.stallAgent(3000);
    const heal = cluster.faults.isolate(owner.index);
    const hasLease = (): boolean => cluster.status(owner.index)?.lease?.standing === true;
    expect(cluster.simulation.waitFor(3000, () => !hasLease(), 1)).toBe(true);
    // The agent notes the end of the lease, and checks nothing. The lease is back before the heart would kill.
    cluster.run(10);
    owner.stallAgent(1000);
    heal();
    cluster.run(700);
    owner.killHeart(20);
    night.untilMorning();
    expect(night.client.gapsMs(['db'])).toEqual([]);
    for (const host of cluster.simulation.hosts) {
      expect(night.places(host, 'db', 3)).toEqual([owner.id, 'away', owner.id]);
      expect(night.places(host, 'web', 3)).toEqual([owner.id, 'away', owner.id]);
    }
  });

  it('dates a report that has waited for a stalled leader', () => {
    const night = new Night({ nodes: 3 });
    const { cluster } = night;
    const owner = cluster.otherThan(cluster.leader());
    night.moveTo(owner);
    cluster.leader().stallAgent(450);
    cluster.simulation.world.kill(owner.index, instanceId('db'), true);
    night.untilMorning();
    night.expectTrueEverywhere(['db']);
  });

  it('has the end of an instance whose start its node did not see in the log', () => {
    const { night, voter, other } = Night.pair(1, true);
    const { cluster } = night;
    night.moveTo(voter);
    const move = { kind: 'move', resource: resourceId('db'), to: other.id, by: 'test' } as const;
    cluster.ask(voter.index, move);
    const isLogged = (): boolean => night.places(voter, 'db', 1)[0] === other.id;
    cluster.simulation.waitFor(2000, () => cluster.ownersOf('db').includes(other.index), 1);
    const slow = { ...calmPath, delayMs: 150 };
    const undo = cluster.faults.worsen(slow, (from) => from === voter.index);
    expect(cluster.simulation.waitFor(2000, isLogged, 1)).toBe(true);
    cluster.run(20);
    const heal = cluster.faults.isolate(voter.index);
    voter.powerOff();
    cluster.run(3000);
    other.killHeart(200);
    heal();
    undo();
    cluster.run(3000);
    voter.powerOn();
    night.untilMorning();
    night.expectTrueEverywhere(['db'], 1, SELF_STOP_MS);
  });

  it('has the end of a time alone, although the agent that began it is gone', () => {
    const { night, voter, other } = Night.pair(1);
    voter.powerOff();
    night.cluster.run(3000);
    voter.powerOn();
    const isHeard = (): boolean => night.cluster.status(other.index)?.peers[0]?.heard === true;
    expect(night.cluster.simulation.waitFor(3000, isHeard, 1)).toBe(true);
    other.killAgent();
    night.untilMorning();
    const kinds = night.answer(voter).events.map(({ what }) => what.kind);
    expect(kinds.filter((kind) => kind.startsWith('alone-')).at(-1)).toBe('alone-ended');
  });

  it.each([true, false])(
    'has a waiting failure once, if its node loses the power (%s)',
    (isRead) => {
      const { night, voter, other } = Night.pair(1);
      const { cluster } = night;
      night.moveTo(other);
      if (isRead) voter.stallAgent(2000);
      const heal = isRead ? undefined : cluster.faults.cutOneWay(other.index, voter.index);
      cluster.simulation.world.kill(other.index, instanceId('db'), true);
      cluster.run(300);
      other.powerOff();
      heal?.();
      cluster.run(3000);
      other.powerOn();
      night.untilMorning();
      const { events } = night.answer(voter);
      expect(events.filter(({ what }) => what.kind.endsWith('failed'))).toHaveLength(1);
    },
  );

  it('has a failure of what outlasts the lease, although the agent ends before it has a quorum', () => {
    const db = primitive('db', { kind: 'process' });
    const kept = { ...db, meta: { ...db.meta, onLeaseLost: 'keep' } } as const;
    const night = new Night({ nodes: 3, resources: [frontGroup(), kept] });
    const { cluster } = night;
    const owner = cluster.otherThan(cluster.leader());
    night.moveTo(owner);
    const mends = [cluster.faults.cutLink(0), cluster.faults.cutLink(1)];
    cluster.run(4000);
    cluster.simulation.world.kill(owner.index, instanceId('db'), true);
    cluster.run(15_000);
    owner.killAgent();
    cluster.run(2000);
    for (const mend of mends) mend();
    night.untilMorning();
    night.expectTrueEverywhere(['db']);
  });

  it('counts from before the end of the former agent if the new one finds a failure', () => {
    const night = new Night({ nodes: 3 });
    const { cluster } = night;
    const owner = cluster.otherThan(cluster.leader());
    night.moveTo(owner);
    owner.stallAgent(10_000);
    cluster.simulation.world.kill(owner.index, instanceId('db'), true);
    cluster.run(1000);
    night.untilMorning();
    const seenMs = night.client.gapsMs(['db']).at(-1) ?? 0;
    const shown = downtimesOf(knownEvents(night.answer(owner)), (id) => id === 'db').at(-1);
    const shownMs = (shown?.untilMs ?? 0) - (shown?.fromMs ?? 0);
    expect(seenMs).toBeGreaterThan(2000);
    expect(shown?.isAtMost).toBe(true);
    expect(shownMs).toBeGreaterThan(seenMs);
    expect(shownMs).toBeLessThan(seenMs + 7000);
  });

  it.each([true, false])(
    'has a start whose result waits for a quorum once (power-off: %s)',
    (isOff) => {
      const night = new Night({ nodes: 3, protection: 'keep', hasNtp: true });
      const { cluster } = night;
      const leader = cluster.leader();
      const host = cluster.otherThan(leader);
      night.moveTo(leader);
      const move = { kind: 'move', resource: resourceId('db'), to: host.id, by: 'test' } as const;
      cluster.ask(leader.index, move);
      expect(
        cluster.simulation.waitFor(2000, () => cluster.ownersOf('db').includes(host.index), 0.1),
      ).toBe(true);
      const heal = cluster.faults.cutLink(0);
      const healOther = cluster.faults.cutLink(1);
      cluster.run(5000);
      if (isOff) host.powerOff();
      heal();
      healOther();
      cluster.run(3000);
      host.powerOn();
      night.untilMorning();
      expect(night.places(leader, 'db', 4)).toContain(host.id);
      const alone = night
        .texts(leader)
        .filter((text) => text.endsWith(`db is started on ${host.id} (without a quorum)`));
      expect(alone).toHaveLength(isOff ? 1 : 0);
    },
  );

  it('counts from the freeze of a host if a service died during it', () => {
    const { night, voter, other } = Night.pair(1, true);
    const { cluster } = night;
    night.moveTo(voter);
    voter.freeze();
    cluster.simulation.world.kill(voter.index, instanceId('web'), true);
    cluster.run(5000);
    other.powerOff();
    cluster.run(4000);
    voter.thaw();
    cluster.run(3000);
    other.powerOn();
    night.untilMorning();
    const shown = downtimesOf(knownEvents(night.answer(voter)), (id) => id === 'web').at(-1);
    expect(shown?.isAtMost).toBe(true);
    expect((shown?.untilMs ?? 0) - (shown?.fromMs ?? 0)).toBeGreaterThan(4000);
  });

  it('counts from the freeze also on a node that continues alone', () => {
    const { night, voter, other } = Night.pair(1, true);
    const { cluster } = night;
    night.moveTo(voter);
    voter.powerOff();
    cluster.run(3000);
    other.freeze();
    cluster.run(1000);
    cluster.simulation.world.kill(other.index, instanceId('web'), true);
    cluster.run(8000);
    other.thaw();
    cluster.run(3000);
    const seenMs = night.client.gapsMs(['web']).at(-1) ?? 0;
    const shown = downtimesOf(knownEvents(night.answer(other)), (id) => id === 'web').at(-1);
    expect(seenMs).toBeGreaterThan(5000);
    expect(shown?.isAtMost).toBe(true);
    expect((shown?.untilMs ?? 0) - (shown?.fromMs ?? 0)).toBeGreaterThan(seenMs);
  });

  it('counts from the last monitor if a node that continues alone finds a failure', () => {
    const { night, voter, other } = Night.pair(1);
    const { cluster } = night;
    night.moveTo(other);
    cluster.simulation.world.kill(other.index, instanceId('web'), false);
    cluster.run(500);
    voter.powerOff();
    cluster.run(5000);
    const seenMs = night.client.gapsMs(['web']).at(-1) ?? 0;
    const shown = downtimesOf(knownEvents(night.answer(other)), (id) => id === 'web').at(-1);
    expect(night.texts(other).join()).toMatch(/web.*without a quorum/);
    expect((shown?.untilMs ?? 0) - (shown?.fromMs ?? 0)).toBeGreaterThan(seenMs);
  });

  it('has the end of what needs no lease on a node that stops because it is being fenced', () => {
    const night = new Night({ nodes: 3, protection: 'lease', hasNtp: true });
    const { cluster } = night;
    const owner = cluster.otherThan(cluster.leader());
    night.moveTo(owner);
    cluster.simulation.devices.setMode(`power-${owner.id}`, 'half');
    const request = { kind: 'fence', node: owner.id, action: 'off', by: 'test' } as const;
    cluster.ask(cluster.leader().index, request);
    cluster.run(50);
    cluster.faults.isolate(owner.index);
    cluster.run(1000);
    expect(cluster.ownersOf('db')).not.toContain(owner.index);
    expect(night.texts(owner).join('\n')).toMatch(/lost its lease: it stops .*db/);
  });

  it('forgets a failed monitor that the cluster never heard of, if the resource runs on', () => {
    const night = new Night({ nodes: 3, protection: 'keep', hasNtp: true });
    const { cluster } = night;
    const owner = cluster.otherThan(cluster.leader());
    night.moveTo(owner);
    const heals = [0, 1].map((link) => cluster.faults.cutLink(link));
    owner.quality = { ...goodAgents, fail: 1 };
    const hasFailed = (): boolean => /db.*without a quorum/.test(night.texts(owner).join('\n'));
    expect(cluster.simulation.waitFor(9000, hasFailed, 100)).toBe(true);
    owner.healAgents();
    cluster.run(100);
    owner.killAgent();
    cluster.run(1000);
    for (const heal of heals) heal();
    night.untilMorning();
    expect(night.places(cluster.leader(), 'db', 1)).toEqual([cluster.ownerOf('db').id]);
  });
});
