import { beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { ViewSchedule } from '../../../src/core/membership/view-schedule.ts';
import type { Entry } from '../../../src/core/raft/entry.ts';
import { RaftLog } from '../../../src/core/raft/log.ts';
import type { Command } from '../../../src/model/command.ts';
import { plainPaint } from '../../../src/screen/paint.ts';
import { statusScreen } from '../../../src/screen/status-screen.ts';
import { replaceMethod } from '../bugs/bug.ts';
import { hostNames, primitive, sampleConfig } from '../sample-cluster.ts';
import { withSites } from '../sites.ts';
import { LargeCluster } from '../support/large-cluster.ts';
import { settledNode } from '../support/settled-node.ts';
import {
  addWorkers,
  killLeaders,
  loseOwner,
  loseVoters,
  readOnWorkers,
  SILENCE_MS,
} from '../support/worker-drills.ts';

// The tests share one cluster, in this order. `npm run bench -- nodes` does the same with hundreds of nodes.
describe('a large cluster', () => {
  let cluster: LargeCluster;

  function appliedIndexes(): ReadonlySet<number> {
    const running = cluster.simulation.hosts.filter(({ agent }) => agent?.stalled === false);
    return new Set(running.map((host) => cluster.machineOf(host).state.index));
  }

  function write(): void {
    const cleanup = { kind: 'cleanup', resource: undefined, node: undefined, by: 'test' } as const;
    cluster.simulation.request(cluster.leader().index, cleanup, () => {});
  }

  beforeAll(() => {
    cluster = new LargeCluster({ nodes: 24, members: 16, standby: 7 });
    cluster.start();
  });

  it('grows beyond the size of a mesh without an election or a loss', () => {
    // The leader learns as late what its heart hears as with 1000 nodes.
    onTestFinished(replaceMethod(ViewSchedule, 'sent', (sent, [, now]) => sent(1000, now)));
    cluster.run(SILENCE_MS); // Before that no node can be lost.
    expect(addWorkers(cluster, 1600)).toBe(0);
    cluster.run(1500);
    expect(cluster.lost()).toEqual([]);
  });

  it('connects workers only to voters', () => {
    const streams = cluster.workers().map(({ index }) => cluster.simulation.streams.countOf(index));
    expect(new Set(streams)).toEqual(new Set([7]));
  });

  it('sends the log to the workers through the voters', () => {
    const { index } = cluster.leader();
    const before = cluster.counts.messages[index] ?? 0;
    write();
    cluster.run(30);
    expect(appliedIndexes().size).toBe(1);
    // An append and a commit for each other voter, and at most one round of heartbeats.
    expect((cluster.counts.messages[index] ?? 0) - before).toBeLessThanOrEqual(3 * 6);
  });

  it('finds another way for the log when a voter hangs', () => {
    for (const voter of cluster
      .voters()
      .filter((host) => host !== cluster.leader())
      .slice(0, 2)) {
      voter.stallAgent(4000);
    }
    write();
    cluster.until(
      'all nodes have the entry',
      3500,
      () => cluster.simulation.runFor(50) && appliedIndexes().size === 1,
    );
    cluster.run(4000);
  });

  it('asks the leader once for many readers', () => {
    expect(readOnWorkers(cluster, 5000)).toBeLessThan(600);
  });

  it('loses no worker with its leaders', () => {
    expect(killLeaders(cluster, 4)).toEqual([]);
  });

  it('moves the service of a lost worker', () => {
    expect(loseOwner(cluster)).toBeLessThan(1500);
  });

  it('keeps all workers when three voters fail, and gives their votes to workers', () => {
    expect(loseVoters(cluster, 3)).toEqual([]);
    cluster.until(
      'seven voters work',
      60_000,
      () => cluster.voters().filter(({ powered }) => powered).length === 7,
    );
    cluster.run(500);
    expect(appliedIndexes().size).toBe(1);
  });

  it('lets the workers know when there is no quorum', () => {
    const [worker] = cluster.workers();
    for (const voter of cluster.voters().slice(0, 4)) voter.powerOff();
    cluster.run(6000);
    expect(worker && cluster.status(worker).raft.quorate).toBe(false);
  });
});

it('a large cluster shrinks to a mesh without losing a node that stays', () => {
  const cluster = new LargeCluster({ nodes: 17 });
  cluster.start();
  cluster.run(SILENCE_MS);
  const leader = cluster.leader();
  const gone = cluster.simulation.host(16);
  gone.powerOff();
  cluster.until('it is lost', 2000, () => cluster.lost().length > 0);
  cluster.run(1000);
  const removal = { node: gone.id, newDatagramSecret: undefined, by: 'test' };
  cluster.simulation.request(leader.index, { kind: 'remove-node', ...removal }, () => {});
  cluster.run(3000);
  expect(cluster.machineOf(leader).state.memberCount).toBe(16);
  expect(cluster.lost()).toEqual([gone.id]);
});

describe('deliberate bugs of a voter that passes the log on', () => {
  /** A minority of the voters has entries that the next leader replaces, while all workers are on its side. */
  function replaceEntries(): void {
    const cluster = new LargeCluster({ nodes: 20 });
    cluster.start();
    const leader = cluster.leader();
    const workers = cluster.workers();
    const asked = (): number => cluster.counts.messages[workers[0]?.index ?? 0] ?? 0;
    cluster.run(500);
    const before = asked();
    cluster.until('a worker asks its voter', 3000, () => asked() > before, 10);
    cluster.run(1700); // It asks again after 2 s.
    const minority = [...new Set([leader, ...cluster.voters()])].slice(0, 3);
    const heal = cluster.faults.partition([...minority, ...workers].map(({ index }) => index));
    const cleanup = { kind: 'cleanup', resource: undefined, node: undefined, by: 'test' } as const;
    cluster.simulation.request(leader.index, cleanup, () => {});
    cluster.run(1500);
    heal();
    cluster.run(1000);
  }

  it('entries that are not committed make the logs differ', () => {
    replaceEntries();
    onTestFinished(
      replaceMethod(RaftLog, 'committedAfter', (_after, [index, ...limits], log) =>
        log.messageFrom(index + 1, ...limits),
      ),
    );
    expect(replaceEntries).toThrow('logs-agree');
  });

  it('so does leaving out the entry that ends the incarnation of a worker', () => {
    const withoutLoss = (entry: Entry): Entry =>
      entry.kind === 'command' && (entry.command as Command).kind === 'lost'
        ? { kind: 'no-op', index: entry.index, term: entry.term }
        : entry;
    onTestFinished(
      replaceMethod(RaftLog, 'committedAfter', (after, args) => after(...args)?.map(withoutLoss)),
    );
    const cluster = new LargeCluster({ nodes: 17, standby: 7 });
    cluster.start();
    cluster.run(SILENCE_MS);
    expect(() => loseOwner(cluster)).toThrow('logs-agree');
  });
});

it('shows many nodes and resources on one screen, and all of them on request', () => {
  const resources = Array.from({ length: 30 }, (_, at) =>
    primitive(`db${at}`, { kind: 'process' }),
  );
  const sites = { sizes: [40, 40, 20], roundTripMs: 0 };
  const config = withSites(sampleConfig(resources), hostNames.slice(0, 100), sites);
  const answer = settledNode(100, config, hostNames.slice(80, 100))({ kind: 'status' });
  if (answer?.kind !== 'status') throw new Error('no status');
  const screen = statusScreen(answer.status, { width: 80, paint: plainPaint });
  expect(screen.split('\n').length).toBeLessThan(24);
  expect(screen).toMatch(/^west +0 of 20 /m);
  expect(screen).toMatch(/^node0081 +down /m);
  expect(screen).toMatch(/more nodes, \d+ of them not online: holdfast node list/);
  const all = statusScreen(answer.status, { width: 80, paint: plainPaint, all: true });
  expect(all).toMatch(/^node0050 +online /m);
});
