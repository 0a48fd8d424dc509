import { describe, expect, it, vi } from 'vitest';
import { whyLines } from '../../../src/cli/commands/why.ts';
import type { ResourceConfig } from '../../../src/model/config.ts';
import { happeningText } from '../../../src/model/event-text.ts';
import { resourceId } from '../../../src/model/ids.ts';
import { failoverText } from '../../../src/screen/status-screen.ts';
import { FrontWatch, type HealthFaults, HealthHost, withHealth } from '../features/health.ts';
import type { Host } from '../host.ts';
import { frontGroup, primitive } from '../sample-cluster.ts';
import { Cluster, type ClusterShape, statusOf } from '../support/cluster.ts';
import { Disarmable } from '../support/disarmed.ts';

const port = (host: Host) => host.ports.of(HealthHost);
const warm = () => withHealth(frontGroup({ overlap: 'allowed' }, true));
const web = primitive('web', { kind: 'process' });
const webs = {
  kind: 'clone',
  id: resourceId('webs'),
  of: web,
  max: undefined,
  maxPerNode: 1,
  interleave: true,
  meta: {},
} as const;

function start(resource: ResourceConfig, startMs = 0, shape: ClusterShape = {}) {
  const cluster = new Cluster({ nodes: 3, resources: [resource], ...shape });
  const everywhere = (faults: HealthFaults) => {
    for (const host of cluster.simulation.hosts) port(host).faults = { startMs, ...faults };
  };
  everywhere({});
  cluster.start();
  const owner = cluster.host(cluster.ownersOf('vip')[0] ?? 0);
  const front = new FrontWatch(cluster.simulation);
  /** Has a fault for a time, and expects that nothing is stopped. */
  const ridesOut = (ms: number, fault: () => () => void) =>
    cluster.calmly(() => {
      const undo = fault();
      cluster.run(ms);
      undo();
      cluster.run(15_000);
    });
  return { cluster, owner, front, everywhere, ridesOut };
}

const costly = (shape: ClusterShape = {}) => start(withHealth(frontGroup()), 3500, shape);

const patienceLine = (answer: Parameters<typeof whyLines>[0]) =>
  whyLines(answer, [], { allNodes: false, scores: false }).find((it) => it.startsWith('patience:'));

describe('an adopted server', () => {
  function adopted() {
    const resources = [
      withHealth(frontGroup()),
      primitive('db', { kind: 'systemd', unit: 'db' }, { patienceMs: 0 }),
    ];
    const cluster = new Disarmable({ watching: 'pacemaker', resources }).startBeside();
    cluster.arm('pacemaker');
    cluster.untilWhole(5000);
    cluster.run(5000);
    return { cluster, owner: cluster.ownerOf('web') };
  }

  it('keeps its processes when it pauses for 3 s, which status and why explain', () => {
    const { cluster, owner } = adopted();
    cluster.calmly(() => {
      port(owner).hang();
      cluster.run(3000);
      port(owner).resume();
      cluster.run(15_000);
    });
    expect(statusOf(cluster, owner).patience).toMatchObject([{ ms: 5000, why: 'unknown' }]);
    const answer = cluster.ask(0, { kind: 'why', resource: resourceId('front') });
    if (answer?.kind !== 'why') return expect.fail('no explanation');
    expect(patienceLine(answer)).toContain(
      'because the cluster has not yet seen how long web takes to start',
    );
  });

  it('is cheap after the cluster has seen a quick start', () => {
    const { cluster, owner } = adopted();
    port(owner).hang();
    cluster.run(20_000);
    expect(cluster.ownersOf('web')).toHaveLength(1);
    expect(statusOf(cluster, owner).patience).toBeUndefined();
  });
});

describe('a server that needs seconds until its first answer', () => {
  it('is costly after its first start, which status and why explain', () => {
    const { cluster, owner } = costly();
    const status = statusOf(cluster, owner);
    expect(status.patience).toMatchObject([{ node: owner.id, resource: 'web', why: 'measured' }]);
    expect(failoverText(status)).toMatch(/lost after 0\.5-3\.\d s of silence/);
    const answer = cluster.ask(0, { kind: 'why', resource: resourceId('front') });
    if (answer?.kind !== 'why') return expect.fail('no explanation');
    expect(patienceLine(answer)).toMatch(
      /^patience: 3\.\d s for its node.*, 10\.0 s for an answer.*, 5\.0 s for a lost carrier, because a restart of web takes 3\.\d s$/,
    );
    cluster.configure(() => ({ resources: [] }));
    cluster.run(1000);
    expect(statusOf(cluster, owner).facts.costs).toEqual([]);
  });

  it('is not measured while the cluster has an older feature level', () => {
    const { cluster, owner } = costly({ level: 17 });
    const { facts, patience } = statusOf(cluster, owner);
    expect([facts.level, facts.costs, patience]).toEqual([17, undefined, undefined]);
  });

  it('is reported immediately when it pauses for 8 s, and keeps its processes', () => {
    const { cluster, owner, front, ridesOut } = costly();
    ridesOut(6000, () => {
      port(owner).hang();
      cluster.run(2000);
      expect(front.problems()).toMatchObject([
        { severity: 'critical', text: expect.stringContaining('It gets 10.0 s to answer') },
      ]);
      return () => port(owner).resume();
    });
    expect(front.events.map(({ kind }) => kind)).toEqual(['unanswered', 'answered']);
  });

  it('is restarted when a hang outlasts the patience', () => {
    const { cluster, owner, front } = costly();
    port(owner).hang();
    cluster.calmly(() => cluster.run(9900));
    cluster.run(2000);
    expect(front.starts('web')).toEqual([owner.id]);
  });

  it('is not stopped if it answers between the verdict and the stop', () => {
    const { cluster, owner, front } = costly();
    port(owner).hang();
    const isFailed = (): boolean => front.events.some(({ kind }) => kind === 'failed');
    // The last check can begin in the instant of the verdict, which polling would miss.
    const perform = vi.spyOn(port(owner), 'perform').mockImplementation((call) => {
      if (isFailed()) port(owner).resume();
      HealthHost.prototype.perform.call(port(owner), call);
    });
    cluster.simulation.waitFor(15_000, () => port(owner).serves);
    perform.mockRestore();
    cluster.run(3000);
    expect(front.events.map(happeningText)).toContainEqual(expect.stringMatching(/^stop web/));
    expect([front.starts('web'), front.problems()]).toEqual([[], []]);
    port(owner).hang();
    cluster.run(12_000);
    expect(front.starts('web')).toEqual([owner.id]);
  });

  it.each([
    ['patience: 0s', withHealth(frontGroup({ patienceMs: 0 }))],
    ['a written timeout', withHealth(frontGroup(), { timeoutMs: 500 })],
  ])('is restarted without a wait with %s', (_, resource) => {
    const { cluster, owner, front } = start(resource, 3500);
    port(owner).hang();
    cluster.run(2200);
    expect(front.starts('web')).toEqual([owner.id]);
  });

  it('gives its address to a warm standby immediately, and is restarted late', () => {
    const { cluster, owner, front } = start(warm(), 3500);
    port(owner).hang();
    expect(front.untilServed(2000)).toBe(true);
    cluster.run(8000);
    expect(front.starts('web')).toEqual([]);
    cluster.run(4000);
    expect(front.starts('web')).toEqual([owner.id]);
  });

  it.each(['cutCable', 'blockPort'] as const)(
    'rides out %s for 4 s, and moves if it lasts',
    (fault) => {
      const { cluster, owner, front, ridesOut } = costly();
      const cut = () => {
        port(owner).faults = { drops: 'others' };
        const undo = cluster.faults[fault](owner.index, 0);
        return () => {
          port(owner).faults = {};
          undo();
        };
      };
      ridesOut(4000, cut);
      cut();
      cluster.run(fault === 'cutCable' ? 6000 : 13_000);
      expect(front.starts('vip')).toHaveLength(1);
      expect(cluster.ownerOf('vip')).not.toBe(owner);
    },
  );

  it('is not stopped for a carrier that has returned before the order', () => {
    const { cluster, owner, front } = costly();
    const plugIn = cluster.faults.cutCable(owner.index, 0);
    cluster.run(4800);
    plugIn();
    cluster.run(15_000);
    expect(front.events.map(happeningText)).toContainEqual(expect.stringMatching(/^stop web/));
    expect(front.events.filter(({ kind }) => kind === 'done')).toEqual([]);
  });
});

describe('no failure', () => {
  it.each([
    [0, 700],
    [3500, 6000],
  ])('is a late answer (a start of %i ms, answers after %i ms)', (startMs, answerMs) => {
    const { everywhere, ridesOut } = start(withHealth(frontGroup()), startMs);
    ridesOut(40_000, () => {
      everywhere({ answerMs: () => answerMs });
      return () => everywhere({});
    });
  });

  it('is a restart by systemd, until the start period has passed', () => {
    const { cluster, owner, front } = start(warm());
    port(owner).faults = { startMs: 3500 };
    port(owner).restart();
    cluster.calmly(() => cluster.run(10_000));
    port(owner).faults = { startMs: 60_000 };
    port(owner).restart();
    expect(front.untilServed(7000)).toBe(true);
  });

  it('is what nodes without a carrier report', () => {
    const { cluster, everywhere, ridesOut } = start(withHealth(frontGroup()));
    ridesOut(5000, () => {
      everywhere({ drops: 'others' });
      const undo = cluster.faults.cutLink(0);
      return () => {
        everywhere({});
        undo();
      };
    });
  });

  it.each([1, 2, 3])('is what checks have found during a partition (seed %i)', (seed) => {
    const { cluster, front, everywhere } = start(withHealth(webs), 0, { seed });
    everywhere({ hasErrors: true });
    const undo = [0, 1].map((host) => cluster.faults.isolate(host));
    cluster.run(4000 + 130 * seed);
    for (const heal of undo) heal();
    cluster.run(300);
    everywhere({});
    cluster.run(5000);
    expect(front.events.filter(({ kind }) => kind === 'unanswered')).toEqual([]);
  });

  it.each([2000, 8000, 30_000])('is the silence of a server that is paused for %i ms', (ms) => {
    const { cluster, owner, front } = start(withHealth(frontGroup()));
    const undo = [0, 1].map((host) => cluster.faults.isolate(host));
    port(owner).hang();
    cluster.run(ms);
    for (const heal of undo) heal();
    cluster.untilActive(['vip', 'web'], 3000);
    port(owner).resume();
    cluster.run(5000);
    expect(front.events.filter(({ kind }) => kind === 'unanswered' || kind === 'ordered')).toEqual(
      [],
    );
  });

  it('is what other nodes have found while the host stood still', () => {
    const { cluster, owner, front } = start(withHealth(frontGroup()), 0, {
      options: { detectMinMs: 5000 },
    });
    port(owner).faults = { drops: 'others' };
    owner.freeze();
    cluster.run(3000);
    port(owner).faults = {};
    owner.thaw();
    cluster.run(5000);
    expect(front.events.filter(({ kind }) => kind === 'unanswered')).toEqual([]);
  });
});

describe.each([1, 2, 3])(
  'copies that all fail alike, and would not start again (seed %i)',
  (seed) => {
    it.each([
      ['the one with the address', warm()],
      ['one of a clone', withHealth(webs)],
    ])('leave %s running', (_, resource) => {
      const { cluster, front, everywhere } = start(resource, 0, { nodes: 2, seed });
      for (const host of cluster.simulation.hosts) {
        host.quality = {
          ...host.quality,
          broken: ({ action }) =>
            action === 'start' ? { exitCode: 1, reason: 'a typo' } : undefined,
        };
      }
      for (let round = 0; round < 2; round += 1) {
        everywhere({ hasErrors: true });
        cluster.run(10_000);
        everywhere({});
        cluster.run(10_000);
        expect(front.hosts.filter(({ serves }) => serves)).toHaveLength(1);
        expect(front.holder?.serves).not.toBe(false);
      }
    });
  },
);

it('a fault of all copies that comes in waves never restarts the one with the address', () => {
  const { cluster, owner, front, everywhere } = start(warm(), 0, { nodes: 2 });
  for (let gapMs = 1500; gapMs < 4500; gapMs += 170) {
    everywhere({ hasErrors: true });
    cluster.run(3000);
    everywhere({});
    cluster.run(gapMs);
    expect(front.starts('web'), `before the gap of ${gapMs} ms`).not.toContain(owner.id);
  }
});

it('copies that all hang are repaired one after the other', () => {
  const { cluster, owner, front } = start(warm(), 0, { nodes: 2 });
  for (const host of front.hosts) host.hang();
  cluster.run(8000);
  expect(front.starts('web')).toEqual([cluster.otherThan(owner).id, owner.id]);
  expect(front.problems().filter(({ severity }) => severity !== 'note')).toEqual([]);
});
