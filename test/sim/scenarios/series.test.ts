import { describe, expect, it } from 'vitest';
import { defaultMeta, type ResourceConfig } from '../../../src/model/config.ts';
import { resourceId } from '../../../src/model/ids.ts';
import type { Host } from '../host.ts';
import { goodAgents } from '../operation-script.ts';
import { primitive } from '../sample-cluster.ts';
import { Cluster } from '../support/cluster.ts';

const count = 20;
const names = Array.from({ length: count }, (_, index) => `vip-${index}`);
const last = `vip-${count - 1}`;

/** One group of many addresses: they are ordered together, and each follows the one before by itself. */
function pile(): ResourceConfig {
  const members = names.map((name) => primitive(name, { kind: 'address' }));
  return { kind: 'group', id: resourceId('pile'), members, meta: defaultMeta };
}

function settled(seed: number): Cluster {
  const cluster = new Cluster({ seed, nodes: 3, resources: [pile()] });
  cluster.simulation.powerOnAll();
  cluster.untilWhole(30_000);
  cluster.run(10_000);
  return cluster;
}

/** Asks for the move of all and gives the host that shall have them. */
function move(cluster: Cluster): { readonly from: Host; readonly to: Host } {
  const from = cluster.ownerOf(last);
  const to = cluster.otherThan(from, cluster.leader());
  const request = { kind: 'move', resource: resourceId('pile'), to: to.id, by: 'test' } as const;
  expect(cluster.askAndWait(to.index, request, 2000)?.kind).toBe('done');
  return { from, to };
}

/** How many entries with orders there were after an event. */
function decisions(cluster: Cluster, after: number): number {
  const answer = cluster.ask(cluster.leader().index, { kind: 'events', after, limit: 10_000 });
  const events = answer?.kind === 'events' ? answer.events : [];
  return new Set(events.flatMap(({ what }) => (what.kind === 'ordered' ? [what.decision] : [])))
    .size;
}

function lastEvent(cluster: Cluster): number {
  const answer = cluster.ask(0, { kind: 'events', after: 0, limit: 100_000 });
  return answer?.kind === 'events' ? (answer.events.at(-1)?.number ?? 0) : 0;
}

describe('a series of quick orders', () => {
  it('moves a whole group with one decision for its stops and one for its starts', () => {
    const cluster = settled(51);
    const before = lastEvent(cluster);
    const { to } = move(cluster);
    cluster.untilActive([last], 20_000);
    cluster.untilWhole(20_000);
    expect(names.every((name) => cluster.ownerOf(name) === to)).toBe(true);
    expect(decisions(cluster, before)).toBe(2);
  });

  it.each([52, 53, 54])('goes on when the agent dies in the midst of it (seed %s)', (seed) => {
    const cluster = settled(seed);
    const { from, to } = move(cluster);
    cluster.run(20 + (seed % 3) * 30);
    from.killAgent();
    cluster.simulation.waitFor(20_000, () => cluster.ownersOf('vip-5').includes(to.index), 1);
    to.killAgent();
    cluster.untilWhole(30_000);
    expect(new Set(names.map((name) => cluster.ownerOf(name).id)).size).toBe(1);
  });

  it('ends where one fails: what comes after it is not begun, and all start elsewhere', () => {
    const cluster = settled(55);
    const { from, to } = move(cluster);
    const end = { exitCode: 1, reason: 'no such device' };
    to.quality = {
      ...goodAgents,
      broken: ({ instance, action }) =>
        instance === 'vip-9' && action === 'start' ? end : undefined,
    };
    cluster.untilActive([last], 60_000);
    cluster.untilWhole(30_000);
    expect(cluster.ownerOf(last)).not.toBe(to);
    expect(names.every((name) => cluster.ownerOf(name) === cluster.ownerOf(last))).toBe(true);
    expect(from.powered).toBe(true);
  });

  it('is taken over by others when its host loses its power in the midst of it', () => {
    const cluster = settled(56);
    const { to } = move(cluster);
    cluster.simulation.waitFor(20_000, () => cluster.ownersOf('vip-9').includes(to.index), 1);
    to.powerOff();
    cluster.run(3000);
    cluster.untilActive(names, 20_000);
    to.powerOn();
    cluster.untilWhole(30_000);
  });
});
