/** What nodes state about themselves in their heartbeats, and what `status` makes of it. */
import { describe, expect, it } from 'vitest';
import { problemsOf } from '../../../src/api/problems.ts';
import { isCurrent, type ProgressReport } from '../../../src/api/progress-report.ts';
import type { StatusReport } from '../../../src/api/requests.ts';
import type { NodeEffect } from '../../../src/core/node/node-io.ts';
import { eventText } from '../../../src/model/event-text.ts';
import { instanceId } from '../../../src/model/ids.ts';
import type { BehindCause } from '../../../src/model/nodes/progress.ts';
import { metricsText } from '../../../src/screen/metrics-text.ts';
import { blockPortBetween, type GrayFault, grayFaults, mildFaults, onAll } from '../gray-faults.ts';
import type { Host } from '../host.ts';
import { Observer } from '../observer.ts';
import { realMachines } from '../real-machines.ts';
import { Cluster, statusOf } from '../support/cluster.ts';
import { LargeCluster } from '../support/large-cluster.ts';
import { silentHeart } from '../support/older-heart.ts';

const NAMED_WITHIN_MS = 5000;

const largeOutboundLost: GrayFault = ({ streams }, { index }) =>
  streams.filter(({ from, bytes }) => from === index && bytes > 1400);
const outboundBlocked: GrayFault = ({ streams }, { index }) =>
  streams.filter(({ from }) => from === index);

function reportOf(status: StatusReport, { id }: Host): ProgressReport {
  return status.progress?.find(({ node }) => node === id) ?? expect.fail(`nothing about ${id}`);
}

function namingTexts(status: StatusReport): string {
  const naming = problemsOf(status).filter(({ code }) => /^(node-behind|agent-down)$/.test(code));
  return naming.map(({ text }) => text).join('\n');
}

/** All other nodes name the host with that text in time. */
function expectNamed(cluster: Cluster, host: Host, text: string): void {
  const others = cluster.simulation.hosts.filter((other) => other !== host);
  const texts = (): string[] => others.map((asked) => namingTexts(statusOf(cluster, asked)));
  const wanted = `${host.id} is behind: ${text}`;
  cluster.simulation.waitFor(
    NAMED_WITHIN_MS,
    () => texts().every((it) => it.includes(wanted)),
    250,
  );
  for (const shown of texts()) expect(shown).toContain(wanted);
}

/** The causes that any node shows for any other one within this time. */
function causesSeen(cluster: Cluster, forMs: number): ReadonlySet<BehindCause> {
  const causes = new Set<BehindCause>();
  for (let ms = 0; ms < forMs; ms += 400) {
    cluster.run(400);
    const all = cluster.reports().flatMap((status) => status?.progress ?? []);
    for (const { behind } of all) if (behind !== undefined) causes.add(behind);
  }
  return causes;
}

describe('an idle node', () => {
  it.each([
    ['a hanging disk', grayFaults['disk hangs'], 'its disk does not complete writes'],
    ['write errors', grayFaults['write errors'], 'writes to its disk fail'],
    ['a blocked port', grayFaults['port blocked'], 'it has no working TCP connection;'],
    ['a port blocked outbound', outboundBlocked, 'it has no working TCP connection;'],
    ['large packets lost inbound', grayFaults['large packets lost'], 'it has no working TCP'],
    ['large packets lost outbound', largeOutboundLost, 'it has no working TCP'],
    ['an agent that restarts', grayFaults['agent restarts'], 'its agent is restarted again'],
  ])('with %s is named on all others, until the repair', (_, fault, text) => {
    const cluster = new Cluster({ nodes: 4, resources: [] }).start();
    const host = cluster.otherThan(cluster.leader());
    const repair = fault(cluster.simulation, host);
    expectNamed(cluster, host, text);
    const metrics = metricsText(statusOf(cluster, cluster.leader()));
    expect(metrics).toContain(`holdfast_node_behind{node="${host.id}"} 1`);
    cluster.run(2000);
    const history = cluster.ask(cluster.leader().index, { kind: 'events', after: 0, limit: 100 });
    const events = history?.kind === 'events' ? history.events : [];
    expect(events.map(eventText).join()).toContain(text.replace(';', ''));
    repair();
    cluster.run(9000);
    expect(causesSeen(cluster, 2000)).toEqual(new Set());
  });

  it.each(['write errors', 'port blocked'] as const)(
    'is named as soon after a short fault: %s',
    (name) => {
      const cluster = new Cluster({ nodes: 3, resources: [] }).start();
      const host = cluster.otherThan(cluster.leader());
      const repair = grayFaults[name](cluster.simulation, host);
      const isNamed = (): boolean =>
        reportOf(statusOf(cluster, cluster.leader()), host).behind !== undefined;
      cluster.simulation.waitFor(NAMED_WITHIN_MS, isNamed, 50);
      cluster.run(700);
      repair();
      cluster.simulation.waitFor(NAMED_WITHIN_MS, () => !isNamed(), 50);
      grayFaults[name === 'write errors' ? 'disk hangs' : name](cluster.simulation, host);
      expect(cluster.simulation.waitFor(4300, isNamed, 50)).toBe(true);
    },
  );

  it('whose agents hang, one after the other, is named when the second one is killed', () => {
    const cluster = new Cluster({ nodes: 3, resources: [] }).start();
    const leader = cluster.leader();
    const host = cluster.otherThan(leader);
    for (let ms = 0; ms < 7000; ms += 250) {
      if (host.agent?.stalled === false) {
        cluster.run(50);
        host.stallAgent(60_000);
      }
      cluster.run(250);
    }
    expect(namingTexts(statusOf(cluster, leader))).toContain('is restarted again and again');
    expect(isCurrent(reportOf(statusOf(cluster, leader), host))).toBe(false);
  });

  it('that reaches all but the leader says so', () => {
    const lines: string[] = [];
    const cluster = new Cluster({
      nodes: 3,
      resources: [],
      trace: (line) => lines.push(line),
    }).start();
    const host = cluster.otherThan(cluster.leader());
    blockPortBetween(cluster.simulation, host, cluster.leader());
    cluster.run(NAMED_WITHIN_MS);
    // The leader makes way before any screen shows it.
    expect(lines.find((line) => line.includes('"behind"'))).toMatch(
      RegExp(`${host.id}:.*leader-stream`),
    );
  });

  it.each(['disk hangs', 'port blocked'] as const)('that leads is named too: %s', (name) => {
    const cluster = new Cluster({ nodes: 3, resources: [] }).start();
    const host = cluster.leader();
    grayFaults[name](cluster.simulation, host);
    expectNamed(cluster, host, name === 'disk hangs' ? 'its disk' : 'it has no working TCP');
  });

  it.each([
    ['a witness', { nodes: 3, witness: true }],
    ['a shared witness', { nodes: 3, witness: true, sharedWitness: true }],
    ['one of several learners', { nodes: 9 }],
  ])('that is %s is named in spite of slow heartbeats', (_, shape) => {
    const cluster = new Cluster({ ...shape, resources: [] }).start();
    cluster.run(5000);
    const host = cluster.host(shape.nodes - 1);
    grayFaults['port blocked'](cluster.simulation, host);
    expectNamed(cluster, host, 'it has no working TCP connection');
  });

  it('writes once in two seconds, and sends no message beside the heartbeats of Raft', () => {
    const counts = new Map<string, number>();
    class Counter extends Observer {
      override onNodeEffect(_host: number, effect: NodeEffect): void {
        const kind = effect.kind === 'send' ? effect.message.kind : effect.kind;
        counts.set(kind, (counts.get(kind) ?? 0) + 1);
      }
    }
    const cluster = new Cluster({ nodes: 3, observers: [new Counter()] }).start();
    counts.clear();
    cluster.run(30_000);
    expect(counts.get('check-disk')).toBeLessThanOrEqual(3 * 19);
    expect([counts.get('echo-request'), counts.get('persist')]).toEqual([undefined, undefined]);
  });
});

describe('no node is behind', () => {
  it('because its disk is slow, or its agent stalls for moments', () => {
    const cluster = new Cluster({ nodes: 3 }).start();
    const host = cluster.otherThan(cluster.leader());
    host.disk.quality = { syncMinMs: 3000, syncMaxMs: 3000 };
    cluster.run(8000); // The first slow write is reported.
    mildFaults['disk takes seconds'](cluster.simulation, cluster.leader());
    for (let round = 0; round < 6; round += 1) {
      cluster.host(round % 3).stallAgent(900);
      expect(causesSeen(cluster, 3200)).toEqual(new Set());
    }
  });

  it('after one crash of an agent, or the loss of the leader', () => {
    const cluster = new Cluster({ nodes: 3 }).start();
    cluster.otherThan(cluster.leader()).killAgent();
    expect(causesSeen(cluster, 4000)).toEqual(new Set());
    cluster.leader().powerOff();
    expect(causesSeen(cluster, 6000)).toEqual(new Set());
  });
});

describe('the same fault on all nodes', () => {
  it.each(['disk hangs', 'write errors', 'port blocked'] as const)(
    'is one problem, and stops nothing: %s',
    (name) => {
      const cluster = new Cluster({ nodes: 3 }).start();
      cluster.calmly(() => {
        onAll(cluster.simulation, grayFaults[name]);
        cluster.run(12_000);
      });
      expect(namingTexts(statusOf(cluster, cluster.host(0)))).toMatch(
        /^alpha, bravo and charlie are behind, each because .*; resources keep running/,
      );
    },
  );
});

describe('the testimony of a node', () => {
  it.each([3, 9])('is always within its limit while all works (%i nodes)', (nodes) => {
    const cluster = new Cluster({ nodes }).start();
    cluster.run(5000);
    for (let step = 0; step < 60; step += 1) {
      cluster.run(170);
      const status = statusOf(cluster, cluster.host(step % nodes));
      expect(status.progress).toHaveLength(nodes);
      expect(status.progress?.filter((report) => !isCurrent(report))).toEqual([]);
    }
    const status = statusOf(cluster, cluster.leader());
    expect(new Set(status.progress?.map(({ ageLimitMs }) => ageLimitMs))).toEqual(new Set([2000]));
    expect(new Set(status.progress?.map(({ appliedIndex }) => appliedIndex)).size).toBe(1);
  });

  it('stands still from the moment of a failure that waits for the log', () => {
    const cluster = new Cluster({ nodes: 3 }).start();
    const owner = cluster.ownerOf('db');
    const asked = cluster.otherThan(owner);
    grayFaults['port blocked'](cluster.simulation, owner);
    cluster.simulation.world.kill(owner.index, instanceId('db'), true);
    cluster.run(2500);
    const { ageMs = 0, waitingMs = 0 } = reportOf(statusOf(cluster, asked), owner);
    // The notice of the death and a monitor take up to 100 ms.
    for (const ms of [ageMs, waitingMs]) expect(Math.abs(ms - 2450)).toBeLessThanOrEqual(50);
  });

  it('does not count on a node that has not applied its index', () => {
    const cluster = new Cluster({ nodes: 3 }).start();
    const owner = cluster.ownerOf('db');
    const asked = cluster.otherThan(owner, cluster.leader());
    grayFaults['port blocked'](cluster.simulation, asked);
    cluster.simulation.world.kill(owner.index, instanceId('db'), true);
    cluster.run(3000);
    expect(reportOf(statusOf(cluster, asked), owner).ageMs).toBeGreaterThan(2900);
    expect(isCurrent(reportOf(statusOf(cluster, cluster.leader()), owner))).toBe(true);
  });

  it('ages while its agents are restarted again and again', () => {
    const cluster = new Cluster({ nodes: 3, resources: [] }).start();
    const host = cluster.otherThan(cluster.leader());
    grayFaults['agent restarts'](cluster.simulation, host);
    cluster.run(5000);
    expect(reportOf(statusOf(cluster, cluster.leader()), host).ageMs).toBeGreaterThan(3400);
  });
});

it('a node that was shut down and cannot join again is not called shut down', () => {
  const cluster = new Cluster({ nodes: 3, resources: [] }).start();
  const host = cluster.otherThan(cluster.leader());
  cluster.askAndWait(host.index, { kind: 'leave', by: 'test' }, 1000);
  cluster.run(3000);
  const shown = (): string => JSON.stringify(problemsOf(statusOf(cluster, cluster.leader())));
  expect(shown()).toContain('was shut down');
  grayFaults['port blocked'](cluster.simulation, host);
  host.powerOn();
  cluster.run(NAMED_WITHIN_MS);
  expect(shown()).toContain(`${host.id} sends heartbeats, but has no TCP connection`);
  expect(shown()).not.toMatch(/was shut down|systemctl start/);
});

it('a node with an older heart states nothing, and works with the others', () => {
  const heart: typeof realMachines.heart = (start) =>
    start.self === 'bravo' ? silentHeart(start) : realMachines.heart(start);
  const cluster = new Cluster({ nodes: 3, machines: { ...realMachines, heart } }).start();
  const statuses = cluster.simulation.hosts.map((host) => statusOf(cluster, host));
  expect(statuses.map(({ progress }) => progress?.map(({ node }) => node).toSorted())).toEqual([
    ['alpha', 'charlie'],
    [],
    ['alpha', 'charlie'],
  ]);
  expect(statuses.map(namingTexts)).toEqual(['', '', '']);
});

it('a worker of a large cluster learns from a voter how far the other workers are', () => {
  const cluster = new LargeCluster({ nodes: 18 });
  cluster.start();
  cluster.run(8000);
  const [asked = expect.fail(), gray = expect.fail()] = cluster.workers().slice(-2);
  const stale = (host: Host): unknown =>
    cluster.status(host).progress?.filter((it) => !isCurrent(it));
  expect(cluster.status(asked).progress).toHaveLength(18);
  expect([stale(asked), stale(cluster.leader())]).toEqual([[], []]);
  grayFaults['disk hangs'](cluster.simulation, gray);
  cluster.run(NAMED_WITHIN_MS);
  expect(reportOf(cluster.status(cluster.leader()), gray).behind).toBe('disk-hangs');
  cluster.run(2000);
  expect(namingTexts(cluster.status(asked))).toContain(`${gray.id} is behind: its disk`);
});
