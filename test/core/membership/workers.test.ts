import { describe, expect, it } from 'vitest';
import { nodeId } from '../../../src/model/ids.ts';
import { detectMinMsOf } from '../../../src/model/quorum/cluster-size.ts';
import { HeartWorld, type WorldOptions } from './heart-world.ts';
import { calmed, linksOf, notesOf, peersOf } from './watched-world.ts';

const voters = ['a', 'b', 'c'];

function large(count = 3, more: Partial<WorldOptions> = {}): ReturnType<typeof calmed> {
  const workers = Array.from({ length: count }, (_, at) => `w${at}`);
  const mode = { takesTurns: true, isLarge: true } as const;
  return calmed(new HeartWorld({ nodes: [...voters, ...workers], voters, mode, ...more }));
}

function expectNo(world: HeartWorld, ...kinds: readonly string[]): void {
  for (const host of world.hosts.values()) {
    for (const kind of kinds) expect(notesOf(host, kind), `${kind} on ${host.id}`).toEqual([]);
  }
}

function setVoters(world: HeartWorld, names: readonly string[], informed: readonly string[]): void {
  world.configuration += 1;
  world.voters = names.map(nodeId);
  const { configuration } = world;
  for (const name of informed) {
    world.say(world.host(name), { kind: 'voters', configuration, voters: world.voters });
  }
}

describe('workers of a large cluster', () => {
  it('exchange heartbeats only with the voters, which send few of their own', () => {
    const { world, sent } = large();
    world.runFor(40_000);
    expect(sent.filter(({ from, to }) => from[0] === 'w' && to[0] === 'w')).toEqual([]);
    const fromVoter = sent.flatMap(({ from, to, packet }) =>
      from === 'a' && to === 'w1' && packet.kind === 'heartbeat' ? [packet.hears] : [],
    );
    expect(fromVoter.length).toBeLessThanOrEqual(2 * 10);
    expect(fromVoter[0]).toEqual(['b', 'c', 'w1']);
    expect(peersOf(world.host('w0')).map(({ node }) => node)).toEqual(voters);
    expect(peersOf(world.host('a'))[0]?.hears).toEqual(['a', 'c', 'w0', 'w1', 'w2']);
    expectNo(world, 'peer-silent', 'link-down', 'lease-ended');
  });

  it.each([
    ['a worker', 'w0', 'a'],
    ['a voter', 'b', 'w0'],
  ])('notice the loss of %s as fast as in a small cluster', (_what, lost, other) => {
    const { world } = large();
    world.powerOff(lost);
    world.runFor(251);
    expect(notesOf(world.host(other), 'peer-silent')).toHaveLength(1);
    world.runFor(5000);
    expectNo(world, 'lease-ended');
  });

  it('get nothing while they are silent, and are heard on all links soon after their start', () => {
    const { world, sent } = large();
    world.powerOff('w0');
    world.runFor(1000);
    sent.length = 0;
    world.runFor(20_000);
    expect(sent.filter(({ to }) => to === 'w0')).toEqual([]);
    world.startHeart('w0', false);
    world.runFor(200);
    expect(world.leaseStands(world.host('w0'))).toBe(true);
    expect(peersOf(world.host('w0')).map(({ hears }) => hears.includes(nodeId('w0')))).toEqual([
      true,
      true,
      true,
    ]);
    expect(linksOf(world.host('a'), 'w0')).toMatchObject([{ up: true }, { up: true }]);
  });

  it.each([
    ['both directions', (): boolean => true, 1000],
    ['the direction to the worker', (from: string): boolean => from === 'a', 13_000],
  ])('show the voter a link that fails in %s, and its repair', (_what, isCut, withinMs) => {
    const { world } = large();
    const { carry } = world;
    world.carry = (from, _to, link) => (link === 'net1' && isCut(from) ? undefined : 0.2);
    world.runFor(withinMs);
    expect(linksOf(world.host('a'), 'w0')).toMatchObject([{ up: true }, { up: false }]);
    world.carry = carry;
    world.runFor(1500);
    expect(linksOf(world.host('a'), 'w0')).toMatchObject([{ up: true }, { up: true }]);
    expectNo(world, 'peer-silent', 'lease-ended');
  });

  it('have all links and leases again after a time of heavy loss and stalls', () => {
    const { world } = large(10);
    const { carry, prng } = world;
    world.carry = () => (prng.chance(0.7) ? undefined : prng.integer(0, 300));
    for (const name of ['a', 'w1', 'w2']) world.freeze(name, 3000);
    world.runFor(20_000);
    world.carry = carry;
    world.runFor(3000);
    for (const host of world.hosts.values()) {
      expect(world.leaseStands(host)).toBe(true);
      expect(peersOf(host).flatMap(({ links }) => links.filter(({ up }) => !up))).toEqual([]);
    }
  });

  it('learn within a round that the agent of a voter is down', () => {
    const { world } = large();
    world.stopAgent('a', false);
    world.runFor(110);
    expect(peersOf(world.host('w2'))[0]).toMatchObject({ node: 'a', agent: false });
  });

  it('keep their leases while all voters are replaced, without their logs', () => {
    const { world } = large(4);
    for (const names of ['a b c w0', 'b c w0', 'b c w0 w1', 'c w0 w1', 'c w0 w1 w2', 'w0 w1 w2']) {
      setVoters(world, names.split(' '), [...voters, 'w0', 'w1', 'w2']);
      world.runFor(600);
    }
    expect(peersOf(world.host('w3')).map(({ node }) => node)).toEqual(['w0', 'w1', 'w2']);
    expect(peersOf(world.host('a')).map(({ node }) => node)).toEqual(['w0', 'w1', 'w2']);
    expectNo(world, 'lease-ended', 'peer-silent');
  });

  it('learn the new voters from the former ones, which are workers by now', () => {
    const { world } = large(4);
    world.freeze('w3', 2000);
    world.runFor(100);
    setVoters(world, ['w0', 'w1', 'w2'], [...voters, 'w0', 'w1', 'w2']);
    world.runFor(2500);
    expect(world.leaseStands(world.host('w3'))).toBe(true);
  });

  it.each([
    ['voters', voters, ['w0']],
    ['workers', ['w0'], voters],
  ])(
    'keep their leases while the cluster grows and shrinks, if %s learn it first',
    (_who, first, last) => {
      const { world } = large(1);
      const options = { detectMinMs: 100, detectMaxMs: world.timing.detectMaxMs };
      for (const nodes of [200, 250, 300, 250, 200, 150, 100, 50, 100, 150]) {
        const detectMinMs = detectMinMsOf(options, 12, nodes);
        const timing = { ...world.timing, detectMinMs, intervalMs: detectMinMs / 4 };
        for (const names of [first, last]) {
          for (const name of names) world.configure(world.host(name), timing);
          world.runFor(3000);
        }
      }
      expectNo(world, 'lease-ended');
    },
  );

  it('keep their leases by the witness when another voter fails', () => {
    const { world } = large(3, { witnesses: ['c'] });
    world.powerOff('a');
    world.runFor(10_000);
    expectNo(world, 'lease-ended');
    expect(peersOf(world.host('c')).filter(({ heard }) => !heard)).toMatchObject([{ node: 'a' }]);
  });

  it('cause few views on a voter when many fail together', () => {
    const { world } = large(60);
    const { told } = world.host('a');
    told.length = 0;
    for (let at = 0; at < 60; at += 1) world.after(at, () => world.powerOff(`w${at}`));
    world.runFor(400);
    expect(peersOf(world.host('a')).filter(({ heard }) => heard)).toHaveLength(2);
    expect(told.filter(({ message }) => message.kind === 'view').length).toBeLessThan(25);
  });
});
