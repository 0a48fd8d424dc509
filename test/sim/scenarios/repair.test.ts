import { describe, expect, it } from 'vitest';
import { problemsOf } from '../../../src/api/problems.ts';
import { redundancyOf } from '../../../src/api/redundancy.ts';
import { emptyImage } from '../disk-image.ts';
import type { Host } from '../host.ts';
import { falsified, imageOf } from '../log-drill.ts';
import { Cluster, type ClusterShape, services, statusOf } from '../support/cluster.ts';
import { SealingMachines } from '../support/sealing-machines.ts';

function damage(host: Host): void {
  host.disk.image = { ...emptyImage(), condition: 'damaged' };
}

/** Returns how long it took. */
function until(cluster: Cluster, host: Host, condition: string, withinMs: number): number {
  const { simulation } = cluster;
  const began = simulation.now;
  simulation.waitFor(withinMs, () => host.disk.image.condition === condition, 10);
  expect([simulation.failure, host.disk.image.condition]).toEqual([undefined, condition]);
  return simulation.now - began;
}

function setStickiness(cluster: Cluster, stickiness: number): void {
  const answer = cluster.configure(({ options }) => ({ options: { ...options, stickiness } }));
  expect(answer?.kind).toBe('done');
}

function screen(cluster: Cluster, host: Host): readonly string[] {
  const problems = problemsOf(statusOf(cluster, host)).filter(
    ({ severity }) => severity !== 'note',
  );
  return problems.map(({ text, next }) => `${text} => ${next}`);
}

describe('a node with a damaged log', () => {
  it.each([1, 2, 3])('is repaired while its services continue (seed %i)', (seed) => {
    const cluster = new Cluster({ seed, nodes: 3 }).start();
    const host = cluster.ownerOf('db');
    cluster.calmly(() => {
      host.killAgent();
      damage(host);
      until(cluster, host, 'whole', 5000);
      cluster.untilWhole(5000);
    });
    cluster.run(6000);
    cluster.otherThan(host).powerOff();
    cluster.run(3000);
    cluster.untilActive(services, 1000);
  });

  it('waits for the node that has a confirmed change, and both screens say why', () => {
    const cluster = new Cluster({ nodes: 3 }).start();
    const alpha = cluster.host(0);
    const bravo = cluster.host(1);
    const charlie = cluster.host(2);
    charlie.powerOff();
    cluster.run(4000);
    setStickiness(cluster, 77);
    for (const host of [alpha, bravo]) host.powerOff();
    damage(bravo);
    for (const host of [bravo, charlie]) host.powerOn();
    cluster.run(20_000);
    expect(services.flatMap((name) => cluster.ownersOf(name))).toEqual([]);
    expect(screen(cluster, bravo)).toEqual([
      expect.stringMatching(/^the cluster log of bravo is damaged.*waits for a repair/),
    ]);
    expect(screen(cluster, charlie)[0]).toMatch(
      /^no quorum: bravo cannot vote.* => on alpha: systemctl start holdfast$/,
    );
    expect(redundancyOf(statusOf(cluster, charlie)).staying).toEqual(['charlie']);
    alpha.powerOn();
    cluster.untilWhole(20_000);
    expect(cluster.reports().map((report) => report?.options.stickiness)).toEqual([77, 77, 77]);
    expect(cluster.reports().flatMap((report) => report?.logTroubles ?? [])).toEqual([]);
  });

  it('grants no lease, although its heart has not restarted', () => {
    const cluster = new Cluster({ nodes: 3 }).start();
    const owner = cluster.ownerOf('db');
    const damaged = cluster.otherThan(owner);
    cluster.otherThan(owner, damaged).powerOff();
    cluster.run(3000);
    expect(statusOf(cluster, owner).lease.standing).toBe(true);
    damaged.killAgent();
    damage(damaged);
    cluster.run(8000);
    expect(statusOf(cluster, owner).lease.standing).toBe(false);
  });

  it('lets other nodes take its services if the repair does not end', () => {
    const cluster = new Cluster({ nodes: 3 }).start();
    const host = cluster.ownerOf('db');
    host.killAgent();
    damage(host);
    host.disk.quality = { syncMinMs: 60_000, syncMaxMs: 60_000 };
    cluster.run(10_000);
    expect(screen(cluster, cluster.otherThan(host))).toContainEqual(
      expect.stringMatching(/does not vote: it is being repaired/),
    );
    expect(cluster.ownerOf('db')).toBe(host);
    cluster.run(30_000);
    expect(cluster.ownerOf('db')).not.toBe(host);
  });

  it('is fenced by its peer in the two-node mode, and then repaired', () => {
    const cluster = new Cluster({ nodes: 2, protection: 'pair' }).start();
    const host = cluster.host(1);
    host.killAgent();
    damage(host);
    cluster.run(15_000);
    host.powerOn();
    cluster.untilWhole(30_000);
    expect(host.disk.image.condition).toBe('whole');
  });

  it('waits for a person if it is the only voter, and the other node names the command', () => {
    const cluster = new Cluster({ nodes: 2 }).start();
    const voter = cluster.leader();
    voter.powerOff();
    damage(voter);
    voter.powerOn();
    cluster.run(15_000);
    expect(screen(cluster, cluster.otherThan(voter))[0]).toContain(
      `holdfast quorum recover --damaged ${voter.id}`,
    );
  });
});

describe('a node with another history', () => {
  it('stops its services, which move, and says so on all screens', () => {
    const cluster = new Cluster({ nodes: 3 }).start();
    const host = cluster.ownerOf('db');
    host.killAgent();
    host.disk.image = falsified(imageOf(host));
    until(cluster, host, 'differs', 10_000);
    cluster.run(5000);
    expect(cluster.ownerOf('db')).not.toBe(host);
    const line = expect.stringMatching(
      `^the cluster log of ${host.id} differs.* => on ${host.id}: systemctl restart holdfast$`,
    );
    for (const asked of cluster.simulation.hosts)
      expect(screen(cluster, asked)).toContainEqual(line);
  });
});

describe('a shared witness', () => {
  function withWitness(shape: ClusterShape = {}): {
    readonly cluster: Cluster;
    readonly witness: Host;
    readonly machines: SealingMachines;
  } {
    const machines = new SealingMachines('charlie');
    const cluster = new Cluster({ nodes: 3, witness: true, machines, ...shape });
    cluster.simulation.powerOnAll();
    cluster.untilActive(services, 10_000);
    cluster.run(6000);
    for (let i = 1; i <= 30; i += 1) setStickiness(cluster, i);
    return { cluster, witness: cluster.host(2), machines };
  }

  it('is repaired from a sealed snapshot, and sees no hash of whole commands', () => {
    const { cluster, witness, machines } = withWitness();
    witness.powerOff();
    damage(witness);
    witness.powerOn();
    until(cluster, witness, 'whole', 10_000);
    cluster.run(10_000);
    cluster.leader().powerOff();
    cluster.run(5000);
    cluster.untilActive(services, 1000);
    expect(machines.seenByWitness.filter((text) => text.includes('"content"'))).toEqual([]);
    expect(cluster.reports().flatMap((report) => report?.logTroubles ?? [])).toEqual([]);
  });

  it('is noticed when it returns with a disk that is older than the log of the leader', () => {
    const { cluster, witness } = withWitness();
    const old = imageOf(witness);
    for (let i = 31; i <= 80; i += 1) setStickiness(cluster, i);
    cluster.run(2000);
    witness.powerOff();
    witness.disk.image = old;
    for (let i = 81; i <= 120; i += 1) setStickiness(cluster, i);
    witness.powerOn();
    until(cluster, witness, 'damaged', 5000);
    until(cluster, witness, 'whole', 10_000);
  });

  it.each([4, 10])('keeps no restored node from its lease (seed %i)', (seed) => {
    const { cluster, witness } = withWitness({ seed, twoHistories: true });
    const both = [cluster.host(0), cluster.host(1)];
    const boot = (): void => {
      for (const host of both) host.powerOn();
      cluster.untilActive(services, 20_000);
      cluster.run(2000);
    };
    for (const host of both) host.powerOff();
    const images = new Map(both.map((host) => [host, imageOf(host)]));
    boot();
    const { members: first } = statusOf(cluster, cluster.leader()).facts;
    for (const host of [witness, ...both]) host.powerOff();
    for (const [host, image] of images) host.disk.image = image;
    boot();
    const leader = cluster.leader();
    const incarnation = () => statusOf(cluster, leader).facts.members[leader.index]?.incarnation;
    const refused = incarnation() ?? 0;
    expect(refused, 'with this seed the witness knows a newer incarnation').toBeLessThan(
      first[leader.index].incarnation,
    );
    witness.powerOn();
    cluster.run(10_000);
    cluster.untilActive(services, 0);
    expect(incarnation()).toBeGreaterThan(refused);
  });

  it('stops if it has another history', () => {
    const { cluster, witness } = withWitness();
    cluster.run(2000);
    witness.powerOff();
    const image = imageOf(witness);
    const entries = image.entries.map((entry) =>
      entry.index === image.commit
        ? { index: entry.index, term: entry.term, kind: 'no-op' as const }
        : entry,
    );
    witness.disk.image = { ...image, entries };
    witness.powerOn();
    until(cluster, witness, 'differs', 10_000);
    cluster.untilActive(services, 0);
  });
});
