import { describe, expect, it } from 'vitest';
import { problemsOf } from '../../../src/api/problems.ts';
import { healthAnswer } from '../../../src/cli/exporter/exporter.ts';
import { BRAKED_MS, HEALTHY_MS } from '../../../src/features/health/node/judge.ts';
import {
  defaultNode,
  type MetaConfig,
  type OnFail,
  type ResourceConfig,
} from '../../../src/model/config.ts';
import { happeningText } from '../../../src/model/event-text.ts';
import { unansweringCopies } from '../../../src/model/health/health-status.ts';
import { nodeId, resourceId } from '../../../src/model/ids.ts';
import { metricsText } from '../../../src/screen/metrics-text.ts';
import { configOf } from '../../cli/support/status-fixture.ts';
import { FrontWatch, type HealthFaults, HealthHost, withHealth } from '../features/health.ts';
import type { Host } from '../host.ts';
import { frontGroup, primitive } from '../sample-cluster.ts';
import { Cluster, type ClusterShape, statusOf } from '../support/cluster.ts';

/** From the fault until clients get answers. */
const REPAIR_MS = 2000;
const REPORT_MS = 3000;
/** The wait for the answer of a promoted copy. */
const PATIENCE_MS = 10_000;

const warm = (meta: Partial<MetaConfig> = {}): ResourceConfig =>
  withHealth(frontGroup({ overlap: 'allowed', ...meta }, true));
const cold = (): ResourceConfig => withHealth(frontGroup());
const port = (host: Host): HealthHost => host.ports.of(HealthHost);

function start(nodes: number, resource: ResourceConfig, shape: ClusterShape = {}) {
  const cluster = new Cluster({ nodes, resources: [resource], ...shape }).start();
  const owner = cluster.host(cluster.ownersOf('vip')[0] ?? cluster.ownersOf('web')[0] ?? 0);
  const front = new FrontWatch(cluster.simulation);
  expect(front.problems()).toEqual([]);
  const everywhere = (faults: HealthFaults): void => {
    for (const host of front.hosts) host.faults = faults;
  };
  const codes = (): readonly string[] =>
    front.problems().map(({ severity, code }) => `${severity} ${code}`);
  const steps = (): readonly string[] =>
    front.events.flatMap((what) =>
      what.kind === 'unanswered' && !what.isCopy ? [what.hold ?? what.step] : [],
    );
  return { cluster, owner, other: cluster.otherThan(owner), front, everywhere, codes, steps };
}

function cleanUp(cluster: Cluster, host?: Host): void {
  const request = {
    kind: 'cleanup',
    resource: resourceId('front'),
    node: host?.id,
    by: 'test',
    dryRun: false,
  } as const;
  expect(cluster.askAndWait(0, request, 1000)).toMatchObject({ kind: 'done', changed: true });
}

describe('a service that runs and does not answer', () => {
  it('writes nothing to the log while it answers', () => {
    const { cluster, owner } = start(3, warm());
    const before = statusOf(cluster, owner).facts.index;
    cluster.run(20_000);
    expect(statusOf(cluster, owner).facts.index).toBe(before);
  });

  it('is not up in the metrics of any node while its own node is cut off in maintenance', () => {
    const { cluster, owner, other } = start(3, cold());
    const up = () =>
      [owner, other].map(
        (host) => /^holdfast_health_up\S+ (\d)$/m.exec(metricsText(statusOf(cluster, host)))?.[1],
      );
    cluster.configure(({ options }) => ({ options: { ...options, maintenance: true } }));
    cluster.run(REPORT_MS);
    expect(up()).toEqual(['1', '1']);
    const heal = cluster.faults.isolate(owner.index);
    cluster.run(PATIENCE_MS);
    expect(up()).toEqual(['0', '0']);
    heal();
    cluster.run(PATIENCE_MS);
    expect(up()).toEqual(['1', '1']);
  });

  it('is critical and not up on every node while its address stays at a pulled cable', () => {
    const { cluster, owner, other } = start(2, warm());
    const seenOn = (host: Host) => {
      const status = statusOf(cluster, host);
      const { severity, text } = problemsOf(status).find((it) => it.code === 'not-connected') ?? {};
      return [severity, text, /^holdfast_health_up\S+ (\d)$/m.exec(metricsText(status))?.[1]];
    };
    cluster.configure(({ options }) => ({ options: { ...options, maintenance: true } }));
    const plugIn = cluster.faults.cutCable(other.index, 0);
    cluster.run(REPORT_MS);
    expect(seenOn(owner)).toEqual(['warning', expect.stringContaining('only if no other'), '1']);
    plugIn();
    cluster.run(2 * PATIENCE_MS);
    cluster.faults.cutCable(owner.index, 0);
    cluster.run(REPORT_MS);
    for (const host of [owner, other])
      expect(seenOn(host)).toEqual(['critical', expect.stringContaining('cannot reach vip'), '0']);
  });

  it('is up in the metrics of the node that is left of a pair', () => {
    const { cluster } = start(2, warm());
    const voter = cluster.leader();
    voter.powerOff();
    cluster.run(PATIENCE_MS);
    expect(metricsText(statusOf(cluster, cluster.otherThan(voter)))).toContain(
      'holdfast_health_up{resource="front"} 1',
    );
  });

  it.each([2, 3])(
    'gives its address to the warm standby, and is then restarted (%i nodes)',
    (nodes) => {
      const { cluster, owner, front, codes } = start(nodes, warm());
      port(owner).hang();
      const began = cluster.simulation.now;
      expect(front.untilServed(REPAIR_MS)).toBe(true);
      const tookMs = cluster.simulation.now - began;
      cluster.run(4000);
      expect(front.starts('vip')).toHaveLength(1);
      expect(front.starts('web')).toEqual([owner.id]);
      expect(codes()).toEqual([]);
      const [downMs = 0] = front.events.flatMap((it) =>
        it.kind === 'answered' && !it.isCopy ? [it.downMs] : [],
      );
      expect(downMs).toBeGreaterThan(tookMs - 600);
      expect(downMs).toBeLessThan(tookMs + 200);
      expect(metricsText(statusOf(cluster, owner))).toContain(
        `holdfast_health_down_seconds{resource="front"} ${downMs / 1000}`,
      );
    },
  );

  it('is not called a ready standby while saturated processors delay the verdict', () => {
    const { cluster, owner, other, everywhere, codes } = start(2, warm());
    const why = (): string | undefined => {
      const answer = cluster.ask(owner.index, { kind: 'why', resource: resourceId('front') });
      return answer?.kind === 'why' ? answer.explanation?.statement : undefined;
    };
    expect(why()).toContain(`Its warm standby is ready on ${other.id}`);
    everywhere({ isSaturated: true });
    port(other).hang();
    const isDoubted = (): boolean => codes().includes('warning check-doubtful');
    expect(cluster.simulation.waitFor(10_000, isDoubted, 50)).toBe(true);
    expect(why()).toContain('No other node is ready as its warm standby');
  });

  it('is restarted where it is, and killed if it ignores the stop', () => {
    const { cluster, owner, front, steps } = start(3, cold());
    const timeouts: number[] = [];
    owner.quality = {
      ...owner.quality,
      broken: ({ action, timeoutMs }) => void (action === 'stop' && timeouts.push(timeoutMs)),
    };
    port(owner).hang();
    expect(front.untilServed(REPAIR_MS)).toBe(true);
    cluster.run(1000);
    expect([steps(), front.starts('vip'), timeouts]).toEqual([['restart'], [], [1000]]);
  });

  it.each([
    [2, 'others', true],
    [2, 'all', true],
    [5, 'others', false],
    [3, 'all', false],
  ] as const)(
    'leaves a node that drops its port (%i nodes, for %s, warm: %s)',
    (nodes, drops, isWarm) => {
      const { cluster, owner, front, steps } = start(nodes, isWarm ? warm() : cold());
      port(owner).faults = { drops };
      expect(front.untilServed(isWarm ? REPAIR_MS : 2500)).toBe(true);
      cluster.run(10_000);
      expect([steps(), front.starts('vip').length]).toEqual([['move'], 1]);
      expect(front.events.map(happeningText)).toContainEqual(
        expect.stringMatching(/^start vip .* because .*front did not answer on/),
      );
    },
  );

  it('does not return to a preferred node that drops its port, until a person moves it', () => {
    const rule = {
      kind: 'location',
      id: 'home',
      resource: resourceId('front'),
      node: nodeId('alpha'),
      score: 500,
    } as const;
    const { cluster, owner, front } = start(2, warm(), { rules: [rule] });
    port(owner).faults = { drops: 'others' };
    cluster.run(2 * HEALTHY_MS);
    expect(front.starts('vip')).toEqual(['bravo']);
    port(owner).faults = {};
    cluster.run(REPORT_MS);
    const move = {
      kind: 'move',
      resource: resourceId('front'),
      to: owner.id,
      by: 'test',
      dryRun: false,
    } as const;
    cluster.askAndWait(0, move, 1000);
    cluster.run(5000);
    expect(front.starts('vip')).toEqual(['bravo', 'alpha']);
  });

  it('stays on a node that it has left, once it had to return and answers', () => {
    const { cluster, owner, other, front } = start(3, warm(), { witness: true });
    port(owner).hang();
    cluster.run(5000);
    other.powerOff();
    cluster.run(5000);
    other.powerOn();
    cluster.run(20_000);
    expect(front.starts('vip')).toEqual([other.id, owner.id]);
  });

  it('moves again after a move that has helped', () => {
    const { cluster, front } = start(2, warm());
    for (let round = 0; round < 2; round += 1) {
      front.holder?.hang();
      expect(front.untilServed(REPAIR_MS)).toBe(true);
      cluster.run(HEALTHY_MS + 5000);
    }
    expect(front.starts('vip')).toHaveLength(2);
  });

  it('is restarted on a node that continues alone', () => {
    const { cluster, owner, other, front } = start(2, warm());
    owner.powerOff();
    cluster.run(3000);
    port(other).hang();
    expect(front.untilServed(REPAIR_MS)).toBe(true);
    port(other).faults = { hasErrors: true };
    cluster.run(REPORT_MS);
    expect(front.problems()).toMatchObject([{ severity: 'critical' }]);
    port(other).faults = {};
    owner.powerOn();
    cluster.untilWhole(20_000);
  });

  it('is restarted without a floating address', () => {
    const { cluster, owner, front } = start(3, withHealth(primitive('web', { kind: 'process' })));
    port(owner).hang();
    cluster.run(REPAIR_MS);
    expect([front.starts('web'), port(owner).serves]).toEqual([[owner.id], true]);
  });

  it('is judged with a shared witness, which does not know it', () => {
    const { owner, front } = start(3, warm(), { witness: true, sharedWitness: true });
    port(owner).faults = { drops: 'others' };
    expect(front.untilServed(REPAIR_MS)).toBe(true);
  });
});

describe('a copy that does not answer', () => {
  it('is not chosen when the node with the address fails', () => {
    const { cluster, owner, front, codes } = start(5, warm());
    const good = cluster.otherThan(...cluster.simulation.hosts.slice(0, 4));
    for (const host of cluster.simulation.hosts)
      if (host !== owner && host !== good) port(host).faults = { hasErrors: true };
    cluster.run(10_000);
    expect(new Set(codes())).toEqual(new Set(['warning copy-unanswered']));
    owner.powerOff();
    cluster.run(3000);
    expect(front.starts('vip')).toEqual([good.id]);
  });

  it('is found although it has never answered', () => {
    const { cluster, other, codes, front } = start(2, frontGroup({ overlap: 'allowed' }, true));
    port(other).faults = { hasErrors: true };
    cluster.configure(() => ({ resources: [warm()] }));
    cluster.run(10_000);
    expect([codes(), front.starts('web')]).toEqual([['warning copy-unanswered'], [other.id]]);
  });

  it('is left alone and used if the server listens only on the floating address', () => {
    const { cluster, owner, everywhere, codes, front } = start(
      2,
      frontGroup({ overlap: 'allowed' }, true),
    );
    everywhere({ isBound: true });
    cluster.configure(() => ({ resources: [warm()] }));
    cluster.calmly(() => cluster.run(10_000));
    expect([codes(), front.events.map(({ kind }) => kind)]).toEqual([
      ['note check-doubtful'],
      ['configured'],
    ]);
    port(owner).hang();
    expect(front.untilServed(REPAIR_MS)).toBe(true);
  });

  it('is chosen if no other node is left', () => {
    const { cluster, owner, other } = start(2, warm());
    port(other).faults = { hasErrors: true };
    cluster.run(10_000);
    owner.powerOff();
    cluster.run(3000);
    expect(cluster.ownerOf('vip')).toBe(other);
  });

  it('gets no clients, unless all copies of its clone are as bad', () => {
    const of = primitive('web', { kind: 'process' });
    const clone = {
      kind: 'clone',
      id: resourceId('webs'),
      of,
      max: undefined,
      maxPerNode: 1,
      interleave: true,
      meta: of.meta,
    } as const;
    const { cluster, other, front, everywhere, codes } = start(3, withHealth(clone));
    const leftOut = () => unansweringCopies(statusOf(cluster, other).facts).map(({ node }) => node);
    port(other).faults = { hasErrors: true };
    cluster.run(10_000);
    expect([leftOut(), front.starts('web'), codes()]).toEqual([
      [other.id],
      [other.id],
      ['warning copy-unanswered'],
    ]);
    const balanced = cluster.simulation.hosts.filter(
      (host) => healthAnswer('/health/webs', statusOf(cluster, host))?.code === 503,
    );
    expect(balanced).toEqual([other]);
    everywhere({ hasErrors: true });
    cluster.run(10_000);
    expect([leftOut(), new Set(codes())]).toEqual([[], new Set(['critical service-unanswered'])]);
  });
});

describe('a standby whose port is closed to other nodes', () => {
  const FOUND_MS = 16_000;
  const leftOut = (cluster: Cluster) =>
    unansweringCopies(statusOf(cluster, cluster.host(0)).facts).map(({ node }) => node);

  it('is reported from the move until the repair, also after a cleanup', () => {
    const { cluster, owner, codes } = start(2, warm());
    port(owner).faults = { drops: 'others' };
    cluster.run(REPORT_MS);
    expect(codes()).toEqual(['warning standby-closed']);
    cleanUp(cluster);
    cluster.run(6000);
    expect([codes(), leftOut(cluster)]).toEqual([['warning standby-closed'], [owner.id]]);
    port(owner).faults = {};
    cluster.run(REPORT_MS);
    expect([codes(), leftOut(cluster)]).toEqual([[], []]);
  });

  it.each([1, 2])('is not chosen when the node with the address fails (host %i)', (at) => {
    const { cluster, owner, front } = start(3, warm());
    port(cluster.host(at)).faults = { drops: 'others' };
    cluster.calmly(() => cluster.run(FOUND_MS));
    owner.powerOff();
    cluster.run(3000);
    expect(front.starts('vip')).toEqual([cluster.host(3 - at).id]);
  });

  it('is forgotten with its node', () => {
    const { cluster, owner, other } = start(3, warm());
    port(owner).faults = { drops: 'others' };
    cluster.run(REPORT_MS);
    port(owner).faults = { drops: 'all' };
    cluster.run(HEALTHY_MS + 5000);
    owner.powerOff();
    cluster.run(REPORT_MS);
    const removal = { node: owner.id, newDatagramSecret: undefined, by: 'test' };
    expect(cluster.askAndWait(other.index, { kind: 'remove-node', ...removal }, 5000)?.kind).toBe(
      'done',
    );
    cluster.run(100);
    expect(JSON.stringify(statusOf(cluster, other).facts.health)).not.toContain(owner.id);
  });

  it('does not get the address of a server that a restart repairs', () => {
    const { cluster, owner, other, front } = start(2, warm());
    port(other).faults = { drops: 'others' };
    cluster.run(FOUND_MS);
    port(owner).hang();
    cluster.run(5000);
    expect([front.starts('vip'), port(owner).serves]).toEqual([[], true]);
  });

  it('is found if it was never open, until a person accepts that', () => {
    const { cluster, other, codes } = start(2, frontGroup({ overlap: 'allowed' }, true));
    port(other).faults = { drops: 'others' };
    cluster.configure(() => ({ resources: [warm()] }));
    cluster.calmly(() => cluster.run(20_000));
    expect([codes(), leftOut(cluster)]).toEqual([['warning standby-closed'], [other.id]]);
    cleanUp(cluster, other);
    cluster.run(FOUND_MS);
    expect([codes(), leftOut(cluster)]).toEqual([[], []]);
  });

  it('is used if the firewalls have always admitted only the floating address', () => {
    const { cluster, owner, everywhere, codes, front } = start(
      2,
      frontGroup({ overlap: 'allowed' }, true),
    );
    everywhere({ isNodeAddressClosed: true });
    cluster.configure(() => ({ resources: [warm()] }));
    cluster.run(20_000);
    expect(codes()).toEqual([]);
    port(owner).hang();
    cluster.run(REPORT_MS);
    expect(front.starts('vip')).toHaveLength(1);
  });

  it.each(['blind', 'wrong-route'] as const)('is not made up by a node that is %s', (sight) => {
    const { cluster, owner, codes } = start(2, warm());
    port(owner).faults = { sight };
    cluster.run(FOUND_MS);
    expect(codes()).not.toContain('warning standby-closed');
  });

  it.each([
    [2, 'others', 'warning'],
    [2, 'all', 'warning'],
    [3, 'others', 'note'],
  ] as const)(
    'is reported until a cleanup if it is cold (%i nodes, for %s)',
    (nodes, drops, severity) => {
      const { cluster, owner, codes } = start(nodes, cold());
      port(owner).faults = { drops };
      cluster.run(HEALTHY_MS + 10_000);
      expect(codes()).toEqual([`${severity} standby-closed`]);
      cleanUp(cluster);
      cluster.run(100);
      expect(codes()).toEqual([]);
    },
  );
});

describe('a promoted copy', () => {
  function database(hasAddress: boolean) {
    const address = `  vip: { agent: address, with: { ip: 10.0.0.100/24 } }\nrules:\n  - together: { dependent: vip, with: promoted webs }`;
    const { resources, rules } = configOf(`cluster: demo
clones: { webs: { of: web, promotable: true } }
resources:
  web:
    agent: ocf:pacemaker:Stateful
    health: { check: 5432, start-period: 4s }
    monitor: [{ every: 5s }, { every: 4s, role: promoted }]
${hasAddress ? address : ''}`);
    const node = { ...defaultNode, attributes: { 'promotion-web': '10' } };
    const change: ClusterShape['change'] = (config, names) => ({
      ...config,
      nodes: Object.fromEntries(names.map((name) => [name, node])),
    });
    const started = start(3, warm(), { resources, rules, change });
    const { cluster } = started;
    const primary = (): Host | undefined =>
      cluster.simulation.hosts.find(({ index }) =>
        cluster.simulation.world
          .kernel(index)
          .things.values()
          .some(({ isPromoted }) => isPromoted),
      );
    return { ...started, primary, first: primary() ?? expect.fail('no primary') };
  }

  it.each([true, false])('is restarted if it hangs (with an address: %s)', (hasAddress) => {
    const { cluster, first, primary, front, codes } = database(hasAddress);
    port(first).hang();
    cluster.calmly(() => cluster.run(PATIENCE_MS));
    cluster.run(3000);
    expect([front.starts('web'), port(primary() ?? first).serves, codes()]).toEqual([
      [first.id],
      true,
      [],
    ]);
    expect(front.events.filter((what) => what.kind === 'answered' && !what.isCopy)).toHaveLength(1);
  });

  it('leaves a node that drops its port, for a replica that answers', () => {
    const { cluster, first, primary, front } = database(true);
    const bad = cluster.otherThan(first);
    port(bad).faults = { hasErrors: true };
    cluster.run(8000);
    port(first).faults = { drops: 'others' };
    cluster.calmly(() => cluster.run(PATIENCE_MS));
    expect(front.untilServed(3000)).toBe(true);
    cluster.run(1000);
    expect(primary()?.id).toBe(cluster.otherThan(first, bad).id);
  });
});

it('a copy that has failed its check counts again after `rise` answers', () => {
  const { cluster, other } = start(2, withHealth(warm(), { rise: 8 }));
  const leftOut = () => unansweringCopies(statusOf(cluster, other).facts).length;
  cluster.configure(({ options }) => ({ options: { ...options, maintenance: true } }));
  port(other).faults = { hasErrors: true };
  cluster.run(REPORT_MS);
  port(other).faults = {};
  cluster.run(3000);
  expect(leftOut()).toBe(1);
  cluster.run(2000);
  expect(leftOut()).toBe(0);
});

describe('a broken observer', () => {
  it.each([
    [2, 'blind'],
    [2, 'wrong-route'],
    [3, 'deceived'],
  ] as const)('decides nothing, and is named (%i nodes, %s)', (nodes, sight) => {
    const { cluster, other, front } = start(nodes, cold());
    port(other).faults = { sight };
    cluster.calmly(() => cluster.run(20_000));
    expect(front.problems()).toMatchObject([
      { code: 'check-doubtful', text: expect.stringContaining(other.id) },
    ]);
  });

  it('decides nothing if it runs the service', () => {
    const { cluster, owner, codes } = start(2, cold());
    port(owner).faults = { sight: 'deceived' };
    cluster.calmly(() => cluster.run(20_000));
    expect(codes()).toEqual(['warning check-doubtful']);
  });

  it('does not keep a hanging service from its restart', () => {
    const { cluster, owner, other, front } = start(3, cold());
    other.stallAgent(2400);
    port(cluster.otherThan(owner, other)).faults = { sight: 'blind' };
    port(owner).hang();
    expect(front.untilServed(5000)).toBe(true);
  });

  it('does not move a service for a pause that has ended', () => {
    const { cluster, owner, front } = start(2, warm());
    for (let pauseMs = 300; pauseMs < 500; pauseMs += 37) {
      port(owner).faults = { hasErrors: true };
      cluster.run(pauseMs);
      port(owner).faults = {};
      cluster.run(3111);
    }
    expect(front.events).toEqual([]);
  });
});

describe('a server that could not start again', () => {
  function lack(cluster: Cluster, ...texts: readonly string[]): void {
    const lacks = texts.map((text) => ({ resources: [resourceId('web')], text, fix: '' }));
    for (const { agent } of cluster.simulation.hosts)
      agent?.deliver({ kind: 'readiness', lacks, listening: [] });
    cluster.run(500);
  }

  it.each([
    ['a warm standby', warm()],
    ['a cold standby', cold()],
  ])('is not restarted beside %s that is as bad, until it could', (_name, resource) => {
    const { cluster, owner, other, front } = start(2, resource);
    port(other).faults = { drops: 'all' };
    cluster.run(8000);
    lack(cluster, 'its file is bad');
    port(owner).faults = { hasErrors: true };
    cluster.calmly(() => cluster.run(8000));
    expect(
      front
        .problems()
        .map(({ text }) => text)
        .join(),
    ).toMatch(/It is not restarted: web would not work on any node, because .*its file is bad/);
    lack(cluster);
    cluster.run(2000);
    expect(front.starts('web')).toContain(owner.id);
  });
});

describe('the brake', () => {
  it('ends the chase of a dead database, survives the leader, and ends by itself', () => {
    const { cluster, front, everywhere, codes, steps } = start(3, cold());
    everywhere({ hasErrors: true });
    cluster.run(REPORT_MS);
    expect(codes()).toEqual(['critical service-unanswered']);
    cluster.run(20_000);
    for (const host of cluster.simulation.hosts) {
      host.killAgent();
      cluster.run(10_000);
    }
    expect(steps()).toEqual(['restart', 'move', 'move-did-not-help']);
    expect(front.starts('web')).toHaveLength(2);
    expect(front.problems()[0]?.text).toContain(
      'The cluster leaves it as it is, because a move did not help',
    );
    everywhere({});
    expect(front.untilServed(10)).toBe(true);
    cluster.run(7000);
    expect(codes()).toEqual(['note service-braked']);
    cluster.run(BRAKED_MS);
    expect([codes(), front.events.at(-1)?.kind]).toEqual([[], 'brake-released']);
  });

  it('does not move an address to a standby that is as bad, and ends with a cleanup', () => {
    const { cluster, front, everywhere, steps } = start(2, warm());
    everywhere({ hasErrors: true });
    cluster.run(30_000);
    expect([steps(), front.starts('vip'), front.starts('web').length]).toEqual([
      ['fails-everywhere'],
      [],
      1,
    ]);
    cleanUp(cluster);
    cluster.run(2000);
    expect(front.starts('web')).toHaveLength(2);
  });

  it('moves again after a cleanup between a move and the first answer', () => {
    const { cluster, owner, other, front } = start(2, warm());
    port(other).faults = { answerMs: () => 300 };
    port(owner).faults = { hasErrors: true };
    expect(cluster.simulation.waitFor(5000, () => front.starts('vip').length > 0, 1)).toBe(true);
    cluster.run(20);
    port(owner).faults = {};
    cleanUp(cluster);
    cluster.run(10_000);
    port(other).faults = { drops: 'others' };
    cluster.run(5000);
    expect(front.starts('vip')).toEqual([other.id, owner.id]);
  });

  it('does not move an address because the standby finds the database back first', () => {
    const { cluster, other, front, everywhere } = start(2, warm());
    everywhere({ hasErrors: true });
    cluster.run(15_000);
    port(other).faults = {};
    const isReported = (): boolean =>
      statusOf(cluster, other).checks?.[0]?.sightings.some((it) => it.result === 'passed') === true;
    expect(cluster.simulation.waitFor(1000, isReported, 10)).toBe(true);
    // The owner waits two rounds of 500 ms, and may need one of them for its next check.
    cluster.run(400);
    everywhere({});
    cluster.run(5000);
    expect(front.starts('vip')).toEqual([]);
  });

  it('is sent to the alerts that name the group or a member', () => {
    const { alerts = [] } = configOf('cluster: demo\nalerts: { ops: { script: /x } }');
    const named = (name: string) =>
      alerts.map((alert) => ({ ...alert, resources: [resourceId(name)] }));
    const heard = ['web', 'front', 'db'].map((name) => {
      const { cluster, owner, everywhere } = start(2, warm(), {
        change: (config) => ({ ...config, alerts: named(name) }),
      });
      everywhere({ hasErrors: true });
      cluster.run(10_000);
      const sent = new Set(cluster.simulation.alertSink.heard.map(({ event }) => event));
      const events = owner.agent?.state?.eventsAfter(0, 1000) ?? [];
      return events.some(
        ({ number, what }) =>
          sent.has(number) && what.kind === 'unanswered' && what.step === 'brake',
      );
    });
    expect(heard).toEqual([true, true, false]);
  });

  it.each([1, 2, 3])('lets an overload follow the address only once (seed %i)', (seed) => {
    const { cluster, front } = start(seed === 1 ? 2 : 3, seed === 3 ? cold() : warm(), { seed });
    const overloaded: HealthFaults = { answerMs: (prng) => (prng.chance(0.15) ? 20 : 9000) };
    for (let ms = 0; ms < 120_000; ms += 50) {
      for (const host of front.hosts) host.faults = host === front.holder ? overloaded : {};
      cluster.run(50);
    }
    expect(front.starts('vip').length).toBeLessThanOrEqual(1);
    expect(front.starts('web').length).toBeLessThanOrEqual(3);
    expect(front.events.some((what) => what.kind === 'unanswered' && what.step === 'brake')).toBe(
      true,
    );
  });

  it('is not needed for saturated processors', () => {
    const { cluster, everywhere } = start(2, warm());
    everywhere({ isSaturated: true, answerMs: (prng) => prng.integer(5, 1500) });
    cluster.calmly(() => cluster.run(120_000));
  });

  it('is not needed for a slow start, during which status is not green', () => {
    const { cluster, front, everywhere, codes } = start(3, cold());
    everywhere({ startMs: 3500 });
    cluster.askAndWait(
      0,
      { kind: 'restart', together: undefined, resource: resourceId('front'), by: 'test' },
      1000,
    );
    cluster.run(2000);
    expect(codes()).toEqual(['critical service-unanswered']);
    cluster.run(8000);
    expect([codes(), front.starts('web').length]).toEqual([[], 1]);
  });
});

describe('the cluster only reports', () => {
  it('about a check that has never passed', () => {
    const { cluster, everywhere, steps, codes } = start(2, warm());
    everywhere({ hasErrors: true });
    cluster.configure(() => ({ resources: [withHealth(warm(), { check: '/typo' })] }));
    cluster.calmly(() => cluster.run(20_000));
    expect(steps()).toEqual(['never-passed']);
    expect(codes()).toContain('critical service-unanswered');
  });

  it('about a port that was always closed to other nodes', () => {
    const { cluster, everywhere, front } = start(2, frontGroup({ overlap: 'allowed' }, true));
    everywhere({ drops: 'others' });
    cluster.configure(() => ({ resources: [warm()] }));
    cluster.calmly(() => cluster.run(20_000));
    expect(front.problems()).toMatchObject([
      { text: expect.stringContaining('no other node ever got one') },
    ]);
  });

  it.each([
    ['warm', warm],
    ['cold', cold],
  ])('in maintenance, but not about a %s server that a person has stopped', (_, resource) => {
    const { cluster, owner, codes } = start(2, resource());
    const { world } = cluster.simulation;
    const { instance } = [...world.kernel(owner.index).things.values()][0];
    cluster.configure(({ options }) => ({ options: { ...options, maintenance: true } }));
    cluster.run(1000);
    const seen = new Set();
    const watch = (ms) => {
      for (let passed = 0; passed < ms; passed += 200) {
        cluster.run(200);
        for (const code of codes()) seen.add(code);
      }
    };
    world.kill(owner.index, instance, true);
    cluster.run(3000);
    watch(7000);
    const all = () => problemsOf(statusOf(cluster, owner)).map((it) => `${it.severity} ${it.code}`);
    expect(all()).toContain('critical resource-not-running');
    world.startOutside(owner.index, instance, frontGroup().members[1].agent);
    watch(7000);
    expect([...seen]).toEqual([]);
    expect(all()).not.toContain('critical resource-not-running');
    world.kill(owner.index, instance, true);
    cluster.run(5000);
    port(owner).faults = { hasErrors: true };
    world.startOutside(owner.index, instance, frontGroup().members[1].agent);
    cluster.run(10_000);
    expect(codes()).toEqual(['critical service-unanswered']);
  });

  it('in maintenance, and repairs after it', () => {
    const { cluster, owner, front, steps } = start(2, warm());
    cluster.configure(() => ({ resources: [warm({ maintenance: true })] }));
    port(owner).hang();
    cluster.calmly(() => cluster.run(10_000));
    cluster.configure(() => ({ resources: [warm()] }));
    expect(front.untilServed(REPAIR_MS)).toBe(true);
    expect(steps()).toEqual(['unmanaged', 'move']);
  });

  it.each<[OnFail, string]>([
    ['block', 'on-fail'],
    ['move', 'move'],
    ['standby', 'restart'],
  ])('or acts as on-fail: %s says', (onFail, step) => {
    const web = primitive('web', { kind: 'process' });
    const monitors = web.operations.monitors.map((monitor) => ({ ...monitor, onFail }));
    const { cluster, owner, steps, front } = start(
      3,
      withHealth({ ...web, operations: { ...web.operations, monitors } }),
    );
    port(owner).hang();
    cluster.run(5000);
    expect(steps()).toEqual([step]);
    expect(front.starts('web').map((node) => node === owner.id)).toEqual(
      { 'on-fail': [], move: [false], restart: [true] }[step],
    );
  });
});
