import { describe, expect, it } from 'vitest';
import type { Packet } from '../../../src/core/membership/packet.ts';
import { nodeId } from '../../../src/model/ids.ts';
import { HeartWorld, type WorldOptions } from './heart-world.ts';
import { calmed, notesOf, type Sent } from './watched-world.ts';

const options: WorldOptions = { nodes: ['a', 'b', 'w'], witnesses: ['w'] };

/** Two nodes and a witness that have calmed down, and every packet since then. */
function calmWorld(more: Partial<WorldOptions> = {}): { world: HeartWorld; sent: Sent[] } {
  return calmed(new HeartWorld({ ...options, ...more }));
}

function cut(world: HeartWorld, one: string, other: string): void {
  const { carry } = world;
  world.carry = (from, to, link, packet) =>
    [from, to].sort().join() === [one, other].sort().join()
      ? undefined
      : carry(from, to, link, packet);
}

/** As version 0.1 sends and reads packets: it knows neither witnesses nor slow heartbeats. */
function asOld(packet: Packet): Packet {
  if (packet.kind !== 'heartbeat') return packet;
  const { witness: _witness, learner: _learner, pauseMs: _pause, ...old } = packet;
  return old;
}

describe('heartbeats to a witness', () => {
  it('go out every four seconds while the other node answers, and all leases stay valid', () => {
    const { world, sent } = calmWorld();
    const names = ['a', 'b', 'w'];
    const before = names.map((name) => notesOf(world.host(name), 'lease-ended').length);
    world.runFor(60_000);
    const withWitness = sent.filter(({ from, to }) => from === 'w' || to === 'w');
    // Heartbeats and acks in both directions, on two links, between the witness and two nodes.
    expect(withWitness.length).toBeLessThanOrEqual(16 * 2 * 2 * 2 * 2);
    expect(withWitness.length).toBeGreaterThan(100);
    expect(names.map((name) => notesOf(world.host(name), 'lease-ended').length)).toEqual(before);
    for (const name of names) {
      expect(notesOf(world.host(name), 'peer-silent')).toEqual([]);
      expect(notesOf(world.host(name), 'link-down')).toEqual([]);
    }
  });

  it('return to the full rate in time to keep the lease when the other node fails', () => {
    for (let offset = 0; offset < 4000; offset += 370) {
      const { world } = calmWorld();
      world.runFor(offset);
      world.powerOff('b');
      world.runFor(10_000);
      expect(notesOf(world.host('a'), 'lease-ended')).toEqual([]);
      const [silentAt = Number.POSITIVE_INFINITY] = notesOf(world.host('w'), 'peer-silent');
      expect(silentAt).toBeLessThan(12_000 + offset + 400);
    }
  });

  it('of two nodes that lose each other keep both leases, and the witness promises nothing', () => {
    const { world } = calmWorld();
    cut(world, 'a', 'b');
    world.runFor(300);
    const witness = world.host('w');
    const request = { kind: 'promise', node: world.host('b').id, incarnation: 2 } as const;
    world.say(witness, { ...request, term: 1, round: 1 });
    world.runFor(5000);
    expect(notesOf(world.host('a'), 'lease-ended')).toEqual([]);
    expect(notesOf(world.host('b'), 'lease-ended')).toEqual([]);
    expect(witness.told.map(({ message }) => message.kind)).toContain('heard');
    expect(witness.promises.size).toBe(0);
  });

  it('go out together with its own, so that it wakes up once for all of them', () => {
    const { world, sent } = calmWorld();
    world.runFor(20_000);
    sent.length = 0;
    world.runFor(40_000);
    const times = sent.filter(({ from, to }) => from === 'w' || to === 'w').map(({ at }) => at);
    const bursts = times.filter((at, index) => at - (times[index - 1] ?? 0) > 15);
    expect(bursts).toHaveLength(10);
  });

  it('show within seconds that the witness is silent, and cost no lease', () => {
    const { world } = calmWorld();
    world.powerOff('w');
    world.runFor(6000);
    for (const name of ['a', 'b']) {
      expect(notesOf(world.host(name), 'peer-silent')).toHaveLength(1);
      expect(notesOf(world.host(name), 'lease-ended')).toEqual([]);
    }
  });

  it('do not delay a promise about a node that has failed', () => {
    const { world } = calmWorld();
    world.powerOff('b');
    world.runFor(320);
    const request = { kind: 'promise', node: world.host('b').id, incarnation: 2 } as const;
    world.say(world.host('w'), { ...request, term: 1, round: 1 });
    world.runFor(180);
    expect(world.host('w').promises.size).toBe(1);
  });

  it.each([
    ['a witness', 'w'],
    ['a node', 'a'],
  ])('stay at the full rate with %s of an older version', (_what, old) => {
    const bend = (packet: Packet, from: string, to: string): Packet =>
      from === old || to === old ? asOld(packet) : packet;
    const { world, sent } = calmWorld({ bend });
    world.runFor(10_000);
    const count = sent.filter(
      ({ from, to, packet }) => from === old && to !== old && packet.kind === 'heartbeat',
    ).length;
    if (old === 'w') expect(count).toBe(100 * 2 * 2);
    for (const name of ['a', 'b', 'w']) {
      expect(notesOf(world.host(name), 'peer-silent')).toEqual([]);
      expect(notesOf(world.host(name), 'link-down')).toEqual([]);
      expect(notesOf(world.host(name), 'lease-ended')).toEqual([]);
    }
  });
});

describe('heartbeats between nodes without a vote', () => {
  const learners: Partial<WorldOptions> = {
    nodes: ['a', 'b', 'c', 'd', 'e'],
    voters: ['a', 'b', 'c'],
    witnesses: [],
  };
  const between = (sent: readonly Sent[], one: string, other: string): number =>
    sent.filter(({ from, to }) => [one, other].includes(from) && [one, other].includes(to)).length;

  function expectCalm(world: HeartWorld, names: readonly string[]): void {
    for (const name of names) {
      expect(notesOf(world.host(name), 'peer-silent')).toEqual([]);
      expect(notesOf(world.host(name), 'link-down')).toEqual([]);
      expect(notesOf(world.host(name), 'lease-ended')).toEqual([]);
    }
  }

  it('go out every four seconds, and those to voters at the full rate', () => {
    const { world, sent } = calmWorld(learners);
    world.runFor(20_000);
    // Heartbeats and acks in both directions, on two links.
    expect(between(sent, 'd', 'e')).toBeGreaterThanOrEqual(4 * 2 * 2 * 2);
    expect(between(sent, 'd', 'e')).toBeLessThanOrEqual(6 * 2 * 2 * 2);
    expect(between(sent, 'a', 'd')).toBeGreaterThan(200 * 2 * 2);
    expectCalm(world, ['a', 'b', 'c', 'd', 'e']);
  });

  it('show within eleven seconds that the other one is silent', () => {
    const { world } = calmWorld(learners);
    world.powerOff('e');
    world.runFor(11_000);
    expect(notesOf(world.host('d'), 'peer-silent')).toHaveLength(1);
    expect(notesOf(world.host('d'), 'lease-ended')).toEqual([]);
  });

  it('return to the full rate when one of them gets a vote, in time for the lease of the other one', () => {
    const { world, sent } = calmWorld(learners);
    world.configuration = 2;
    world.voters = ['a', 'b', 'c', 'd'].map(nodeId);
    const tell = (name: string): void => {
      const { configuration, voters } = world;
      world.say(world.host(name), { kind: 'voters', configuration, voters });
    };
    // d is the last one to know: until then it refuses.
    for (const name of ['a', 'b', 'c', 'e']) tell(name);
    world.runFor(200);
    tell('d');
    world.runFor(300);
    // Now the votes of d decide.
    world.powerOff('c');
    sent.length = 0;
    world.runFor(10_000);
    for (const name of ['a', 'b', 'd', 'e']) {
      expect(notesOf(world.host(name), 'lease-ended')).toEqual([]);
    }
    expect(between(sent, 'd', 'e')).toBeGreaterThan(100 * 2 * 2);
  });

  it('stay at the full rate with a node of an older version', () => {
    const bend = (packet: Packet, from: string, to: string): Packet =>
      from === 'e' || to === 'e' ? asOld(packet) : packet;
    const { world, sent } = calmWorld({ ...learners, bend });
    world.runFor(10_000);
    const fromNew = sent.filter(({ from, to }) => from === 'd' && to === 'e');
    expect(fromNew.filter(({ packet }) => packet.kind === 'heartbeat')).toHaveLength(100 * 2);
    expectCalm(world, ['a', 'b', 'c', 'd', 'e']);
  });
});
