import { describe, expect, it } from 'vitest';
import { HeartWorld, type WorldOptions } from './heart-world.ts';
import { calmed, linksOf, notesOf, type Sent } from './watched-world.ts';

const options: WorldOptions = { nodes: ['a', 'b', 'c'], mode: { takesTurns: true } };

function between(sent: readonly Sent[], from: string, to: string): readonly Sent[] {
  return sent.filter((item) => item.from === from && item.to === to);
}

function heartbeats(sent: readonly Sent[]): readonly Sent[] {
  return between(sent, 'a', 'b').filter(({ packet }) => packet.kind === 'heartbeat');
}

describe('links that take turns', () => {
  it.each([2, 3])(
    'carry one heartbeat and one ack in a round, and report no loss: %i links',
    (count) => {
      const links = ['net0', 'net1', 'net2'].slice(0, count);
      const { world, sent } = calmed(new HeartWorld({ ...options, links }));
      world.runFor(30_000);
      expect(between(sent, 'a', 'b').length).toBeLessThanOrEqual(2 * 301);
      for (const name of links) {
        expect(heartbeats(sent).filter(({ link }) => link === name)).toHaveLength(300 / count);
      }
      expect(linksOf(world.host('b'), 'a')).toMatchObject(
        links.map(() => ({ up: true, lossPercent: 0 })),
      );
    },
  );

  it.each([0, 100])(
    'delay one heartbeat by a quarter of an interval when one fails (%i ms later)',
    (waitMs) => {
      const { world, sent } = calmed(new HeartWorld(options));
      world.runFor(200 + waitMs);
      const cutAt = world.now;
      const { carry } = world;
      world.carry = (from, to, link, packet) =>
        link === 'net0' ? undefined : carry(from, to, link, packet);
      world.runFor(3000);
      const times = heartbeats(sent).map(({ at }) => at);
      const gaps = times.slice(1).map((at, index) => at - (times[index] ?? 0));
      expect(Math.max(...gaps)).toBeLessThan(126);
      for (const host of world.hosts.values()) {
        expect(notesOf(host, 'peer-silent')).toEqual([]);
        expect(notesOf(host, 'lease-ended')).toEqual([]);
        expect(notesOf(host, 'link-down').filter((at) => at <= cutAt + 601)).toHaveLength(2);
      }
      // The delay of the repetition is no part of the round trip.
      expect(linksOf(world.host('a'), 'b')[1]?.rttMs).toBeLessThan(1);
    },
  );

  it('count a grant for a repetition from the first sending (R2)', () => {
    const { world } = calmed(new HeartWorld({ ...options, nodes: ['a', 'b'] }));
    const firstAt = new Map<number, number>();
    const host = world.host('a');
    world.carry = (from, _to, _link, { kind, sequence }) => {
      if (from !== 'a' || kind !== 'heartbeat') return 0.2;
      if (firstAt.has(sequence)) return firstAt.size === 1 ? 0.2 : undefined;
      firstAt.set(sequence, world.localNow(host));
      return undefined;
    };
    world.runFor(300);
    const [sentAt = 0] = firstAt.values();
    expect(host.heart.leaseUntil).toBe(sentAt + world.timing.detectMinMs);
  });

  it('still report the loss of a link', () => {
    const { world } = calmed(new HeartWorld(options));
    let count = 0;
    world.carry = (from, to, link, { kind }) => {
      if (from !== 'a' || to !== 'b' || link !== 'net1' || kind !== 'heartbeat') return 0.2;
      count += 1;
      return count % 5 === 0 ? undefined : 0.2;
    };
    world.runFor(60_000);
    const [good, bad] = linksOf(world.host('b'), 'a');
    expect(good?.lossPercent).toBe(0);
    expect(bad?.lossPercent).toBeGreaterThan(15);
    expect(bad?.lossPercent).toBeLessThan(25);
  });

  it.each<[string, Partial<WorldOptions>]>([
    ['one link is much slower', { carry: (_from, _to, link) => (link === 'net1' ? 15 : 0.2) }],
    ['the peer is far away', { carry: () => 40 }],
    ['the cluster has an older feature level', { mode: {} }],
  ])('are not used if %s', (_when, more) => {
    const { world, sent } = calmed(new HeartWorld({ ...options, ...more }));
    world.runFor(10_000);
    expect(heartbeats(sent)).toHaveLength(2 * 100);
    const isOld = more.mode !== undefined;
    expect(heartbeats(sent).some(({ packet }) => 'skipped' in packet)).toBe(!isOld);
  });
});
