import { describe, expect, it } from 'vitest';
import { problemsOf } from '../../../src/api/problems.ts';
import { quorumLines, quorumView } from '../../../src/cli/screen/quorum-view.ts';
import { AWAY_MS, BACK_MS } from '../../../src/core/node/leader/voter-choice.ts';
import { plainPaint } from '../../../src/screen/paint.ts';
import type { Host } from '../host.ts';
import { TAKEOVER_LIMIT_MS } from '../run-seed.ts';
import { Cluster, services } from '../support/cluster.ts';

/** Time for two changes of the voter set. */
const CHANGES_MS = 3000;

const screen = { width: 80, paint: plainPaint };

function votersOf(cluster: Cluster, host: Host = cluster.leader()): readonly string[] {
  return cluster.status(host.index)?.raft.voters.toSorted() ?? [];
}

function namesOf(hosts: readonly Host[]): readonly string[] {
  return hosts.map(({ id }) => id).toSorted();
}

/** Switches the leader off again and again, until two hosts are left. Returns the hosts in the order of their failure. */
function decline(cluster: Cluster, pauseMs: number): readonly Host[] {
  const failed: Host[] = [];
  while (failed.length < cluster.simulation.hosts.length - 2) {
    const host = cluster.leader();
    failed.push(host);
    host.powerOff();
    cluster.run(pauseMs - cluster.untilActive(services, TAKEOVER_LIMIT_MS));
    expect(votersOf(cluster).length).toBeGreaterThanOrEqual(3);
  }
  return failed;
}

describe('votes follow the nodes that work', () => {
  it.each([10, 5, 3])(
    'of %i nodes that fail 30 s apart, the last two run all services',
    (nodes) => {
      const cluster = new Cluster({ seed: 60 + nodes, nodes }).start();
      const status = cluster.status(0);
      expect(status && quorumView(status).survivesInTurn).toBe(nodes - 2);
      const failed = decline(cluster, 30_000);
      for (const service of services) expect(failed).not.toContain(cluster.ownerOf(service));
      for (const host of failed) host.powerOn();
      cluster.untilWhole(10_000);
      expect(votersOf(cluster).length).toBeLessThan(5);
      cluster.calmly(() => cluster.run(BACK_MS + 3 * CHANGES_MS));
      expect(votersOf(cluster)).toHaveLength(Math.min(nodes, 7));
    },
    120_000,
  );

  it('a learner takes the vote of a node that is down within moments, and keeps it', () => {
    const cluster = new Cluster({ seed: 61, nodes: 4 }).start();
    const [first, ...others] = cluster.simulation.hosts;
    first?.powerOff();
    cluster.run(CHANGES_MS);
    expect(votersOf(cluster)).toEqual(namesOf(others));
    first?.powerOn();
    cluster.run(BACK_MS + CHANGES_MS);
    expect(votersOf(cluster)).toEqual(namesOf(others));
  });

  it('the history has the time at which the voters changed, not that of the event before', () => {
    const cluster = new Cluster({ seed: 62 }).start();
    cluster.otherThan(cluster.leader()).powerOff();
    cluster.run(AWAY_MS + CHANGES_MS);
    const answer = cluster.ask(cluster.leader().index, { kind: 'events', after: 0, limit: 10_000 });
    const events = answer?.kind === 'events' ? answer.events : [];
    const [lost, changed] = ['node-lost', 'voters-changed'].map(
      (kind) => events.findLast(({ what }) => what.kind === kind)?.atMs ?? Number.NaN,
    );
    expect(Number(changed) - Number(lost)).toBeGreaterThanOrEqual(AWAY_MS);
  });

  it('a new leader continues the wait and the changes of the former one', () => {
    const cluster = new Cluster({ seed: 62 }).start();
    const dead = cluster.otherThan(cluster.leader());
    dead.powerOff();
    cluster.run(AWAY_MS - 1000);
    expect(votersOf(cluster)).toHaveLength(5);
    cluster.leader().killAgent();
    const asked = cluster.otherThan(dead, cluster.host(0));
    const isFour = (): boolean => votersOf(cluster, asked).length === 4;
    expect(cluster.simulation.waitFor(4000, isFour, 100)).toBe(true);
    const leader = cluster.leader();
    leader.powerOff();
    cluster.run(2 * CHANGES_MS);
    const living = cluster.simulation.hosts.filter((host) => host !== dead && host !== leader);
    expect(votersOf(cluster)).toEqual(namesOf(living));
    cluster.untilActive(services, 1);
  });

  it('two voters that were cut off together lose their votes, and disturb nothing when they return', () => {
    const cluster = new Cluster({ seed: 63 }).start();
    const owner = cluster.ownerOf('db');
    const away = [owner, cluster.otherThan(owner)];
    const heal = cluster.faults.partition(away.map(({ index }) => index));
    cluster.run(AWAY_MS + 2 * CHANGES_MS);
    const staying = cluster.simulation.hosts.filter((host) => !away.includes(host));
    expect(votersOf(cluster)).toEqual(namesOf(staying));
    const leader = cluster.leader();
    const successor = cluster.ownerOf('db');
    heal();
    cluster.untilWhole(10_000);
    expect([cluster.leader().id, cluster.ownerOf('db').id]).toEqual([leader.id, successor.id]);
  });

  it('after a power cut a majority of all nodes waits for the last voters, and each node names them', () => {
    const cluster = new Cluster({ seed: 64 }).start();
    const [alpha, bravo, charlie, delta] = [0, 1, 2, 3].map((index) => cluster.host(index));
    const removed = [alpha, bravo].filter((host) => host !== undefined);
    for (const host of removed) host.powerOff();
    cluster.run(AWAY_MS + 2 * CHANGES_MS);
    for (const host of cluster.simulation.hosts) host.powerOff();
    for (const host of [...removed, charlie]) host?.powerOn();
    cluster.run(10_000);
    for (const index of [0, 1, 2]) {
      const status = cluster.status(index);
      if (status === undefined) throw new Error('no status');
      expect(problemsOf(status)[0]?.text).toContain(
        'reaches 1 of the last 3 voters (charlie, delta, echo) and needs 2 (no contact: delta, echo)',
      );
      expect(quorumLines(status, quorumView(status), screen).slice(2, 5)).toEqual([
        'needs 1 more voter to continue',
        `the last voters known to ${status.self}: charlie, delta, echo`,
        'start or connect 1 of: delta, echo',
      ]);
    }
    for (const service of services) expect(cluster.ownersOf(service)).toEqual([]);
    delta?.powerOn();
    cluster.untilActive(services, 15_000);
  });
});
