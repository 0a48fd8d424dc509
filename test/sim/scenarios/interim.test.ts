import { describe, expect, it } from 'vitest';
import { problemsOf } from '../../../src/api/problems.ts';
import { nodeViews } from '../../../src/api/view/node-view.ts';
import { healthAnswer } from '../../../src/cli/exporter/exporter.ts';
import { defaultOptions } from '../../../src/model/config.ts';
import { instanceId, resourceId } from '../../../src/model/ids.ts';
import type { Operation } from '../../../src/model/operation.ts';
import { metricsText } from '../../../src/screen/metrics-text.ts';
import { plainPaint } from '../../../src/screen/paint.ts';
import { checkedCluster } from '../../../src/screen/plugin-result.ts';
import { statusScreen } from '../../../src/screen/status-screen.ts';
import { grayFaults, mildFaults } from '../gray-faults.ts';
import type { Host } from '../host.ts';
import { goodAgents } from '../operation-script.ts';
import { realMachines } from '../real-machines.ts';
import { runSeed } from '../run-seed.ts';
import { frontGroup, primitive } from '../sample-cluster.ts';
import { Cluster, statusOf } from '../support/cluster.ts';

const seeds = [1, 2, 3];
/** The rest of the lease, a plan, and the starts. */
const INTERIM_LIMIT_MS = 600;
/** The rest of the lease, and nothing else. */
const DECISION_LIMIT_MS = 515;
/** A node that boots listens for the other one for three seconds. */
const BOOT_LIMIT_MS = 5000;
/** From the end of the cut to one owner. */
const HEALED_LIMIT_MS = 300;
/** Once the cluster decides again, a restart waits until the voter has made way, or for four entries. Each can wait for two writes of 2 s. */
const FAULTY_VOTER_LIMIT_MS = 16_000;

/** Two nodes of which one votes, with a group that may overlap and a resource that may not. */
function pair(seed: number): { cluster: Cluster; voter: Host; other: Host } {
  const resources = [frontGroup({ overlap: 'allowed' }), primitive('db', { kind: 'process' })];
  const cluster = new Cluster({ seed, nodes: 2, resources }).start();
  const voter = cluster.leader();
  return { cluster, voter, other: cluster.otherThan(voter) };
}

function moveTo(cluster: Cluster, host: Host): void {
  const by = cluster.leader().index;
  for (const id of ['front', 'db']) {
    const move = { kind: 'move', resource: resourceId(id), to: host.id, by: 'test' } as const;
    cluster.askAndWait(by, move, 2000);
  }
  cluster.run(3000);
  expect(cluster.ownerOf('web')).toBe(host);
  expect(cluster.ownerOf('db')).toBe(host);
}

/** Clients are served the whole time. */
function runServing(cluster: Cluster, forMs: number): void {
  const ends = cluster.simulation.now + forMs;
  while (cluster.simulation.now < ends) {
    cluster.run(20);
    expect(cluster.ownersOf('web').length).toBeGreaterThan(0);
  }
}

describe('one of two nodes without a witness', () => {
  it.each(seeds)('continues alone when the only voter has lost its power (seed %i)', (seed) => {
    const { cluster, voter, other } = pair(seed);
    moveTo(cluster, voter);
    voter.powerOff();
    cluster.untilActive(['vip', 'web'], INTERIM_LIMIT_MS);
    cluster.run(20_000);
    expect(cluster.ownerOf('web')).toBe(other);
    expect(cluster.ownersOf('db')).toEqual([]);
  });

  it.each(seeds)('finds out in time that the address is free (seed %i)', (seed) => {
    const { cluster, voter } = pair(seed);
    moveTo(cluster, voter);
    voter.powerOff();
    cluster.untilActive(['vip'], DECISION_LIMIT_MS);
  });

  it.each(seeds)('does not interrupt the services when the voter returns (seed %i)', (seed) => {
    const { cluster, voter } = pair(seed);
    moveTo(cluster, voter);
    voter.powerOff();
    cluster.run(5000);
    voter.powerOn();
    runServing(cluster, 20_000);
    cluster.untilWhole(10_000);
    expect(cluster.ownersOf('web')).toHaveLength(1);
  });

  it.each(seeds)('does not interrupt them when the voter fails again soon (seed %i)', (seed) => {
    const { cluster, voter } = pair(seed);
    moveTo(cluster, voter);
    voter.powerOff();
    cluster.run(3000);
    for (let time = 0; time < 3; time += 1) {
      voter.powerOn();
      runServing(cluster, 400 + 300 * time);
      voter.powerOff();
      runServing(cluster, 12_000);
    }
  });

  it.each(seeds)('serves on both sides of a cut, and on one soon after it (seed %i)', (seed) => {
    for (const place of ['voter', 'other'] as const) {
      const { cluster, ...hosts } = pair(seed);
      moveTo(cluster, hosts[place]);
      const heal = cluster.faults.partition([0]);
      cluster.run(10_000);
      expect(cluster.ownersOf('web')).toHaveLength(2);
      expect(cluster.ownersOf('db').length).toBeLessThanOrEqual(1);
      const server = cluster.simulation.world
        .kernel(hosts.other.index)
        .things.get(instanceId('web'));
      heal();
      cluster.run(HEALED_LIMIT_MS);
      expect(cluster.ownersOf('vip')).toHaveLength(1);
      // A server that ignores the signal is killed within the time to stop.
      if (server?.stubborn) runServing(cluster, defaultOptions.selfStopMs);
      expect(cluster.ownersOf('web')).toHaveLength(1);
      cluster.untilWhole(10_000);
    }
  });

  it.each(seeds)('serves on one side after a cut too short for a loss (seed %i)', (seed) => {
    for (const place of ['voter', 'other'] as const) {
      for (const cutMs of [400, 500, 600, 800]) {
        const { cluster, ...hosts } = pair(seed);
        moveTo(cluster, hosts[place]);
        const heal = cluster.faults.partition([0]);
        cluster.run(cutMs);
        heal();
        cluster.run(HEALED_LIMIT_MS);
        expect(cluster.ownersOf('vip')).toHaveLength(1);
        // A server that ignores the signal is killed within the time to stop.
        runServing(cluster, defaultOptions.selfStopMs);
        expect(cluster.ownersOf('web')).toHaveLength(1);
        runServing(cluster, 12_000);
        cluster.untilWhole(10_000);
      }
    }
  });

  // Seed 549: the voter returns while the address is being started.
  it.each([...seeds, 549])(
    'keeps what may run only once on one node through random faults (seed %i)',
    (seed) => {
      const wishes = {
        profile: 'storm',
        protection: 'none',
        kinds: undefined,
        damagesLogs: false,
      } as const;
      const options = { seed, nodes: 2, machines: realMachines, trace: undefined, freeze: false };
      expect(runSeed({ ...options, ...wishes }).failure).toBeUndefined();
    },
  );

  it.each(seeds)('touches nothing while the voter restarts, on either node (seed %i)', (seed) => {
    for (const place of ['voter', 'other'] as const) {
      const { cluster, ...hosts } = pair(seed);
      moveTo(cluster, hosts[place]);
      cluster.calmly(() => {
        hosts.voter.restart(1500);
        cluster.run(6000);
      });
      expect(cluster.status(hosts.other.index)?.interim).toBeUndefined();
    }
  });

  it.each([...seeds, 5])(
    'stops nothing on the other node when the heart of the voter is killed (seed %i)',
    (seed) => {
      const { cluster, voter, other } = pair(seed);
      moveTo(cluster, other);
      cluster.run(7000);
      voter.killHeart(60);
      const ends = cluster.simulation.now + 8000;
      while (cluster.simulation.now < ends) {
        cluster.run(20);
        expect(cluster.ownersOf('db')).toEqual([other.index]);
      }
    },
  );

  it.each(seeds)(
    'starts them on a node that boots alone, and never anything else (seed %i)',
    (seed) => {
      for (const place of ['voter', 'other'] as const) {
        const { cluster, ...hosts } = pair(seed);
        moveTo(cluster, hosts[place]);
        for (const host of [hosts.voter, hosts.other]) host.powerOff();
        cluster.run(2000);
        hosts.other.powerOn();
        cluster.untilActive(['vip', 'web'], BOOT_LIMIT_MS);
        cluster.run(10_000);
        expect(cluster.ownersOf('web')).toEqual([hosts.other.index]);
        expect(cluster.ownersOf('db')).toEqual([]);
        expect(cluster.status(hosts.other.index)?.interim?.resources).toEqual(['vip', 'web']);
        hosts.voter.powerOn();
        cluster.untilWhole(20_000);
        expect(cluster.ownersOf('web')).toHaveLength(1);
        expect(cluster.ownersOf('db')).toHaveLength(1);
      }
    },
  );

  it('starts nothing on a node that clients cannot reach either', () => {
    const { cluster, voter, other } = pair(6);
    moveTo(cluster, voter);
    const cables = [0, 1].map((link) => cluster.faults.cutCable(other.index, link));
    cluster.run(10_000);
    expect(cluster.ownersOf('web')).toEqual([voter.index]);
    for (const plugIn of cables) plugIn();
    cluster.untilWhole(10_000);
  });

  it.each(seeds)('restarts what fails while it is alone (seed %i)', (seed) => {
    const { cluster, voter, other } = pair(seed);
    moveTo(cluster, voter);
    voter.powerOff();
    cluster.run(3000);
    cluster.simulation.world.kill(other.index, instanceId('web'), true);
    expect(cluster.ownersOf('web')).toEqual([]);
    cluster.untilActive(['web'], 2000);
  });
});

describe('the screens of the node that continues alone', () => {
  const screen = { width: 200, paint: plainPaint };

  function why(cluster: Cluster, host: Host, resource: string): string | undefined {
    const answer = cluster.ask(host.index, { kind: 'why', resource: resourceId(resource) });
    return answer?.kind === 'why' ? answer.explanation?.statement : undefined;
  }

  it('say that it runs the services, and what is unknown', () => {
    const { cluster, voter, other } = pair(1);
    moveTo(cluster, voter);
    voter.powerOff();
    cluster.run(3000);
    const status = statusOf(cluster, other);
    const text = statusScreen(status, screen);
    expect(text).toMatch(/^simulated: no quorum, bravo continues alone \(1 of 2 nodes/);
    expect(text).toContain('bravo continues alone and runs vip and web');
    expect(text).toContain('holdfast node replace alpha root@HOST');
    expect(text).not.toContain('has stopped');
    expect(text).toMatch(/^alpha +silent .* unknown for 3 s +-$/m);
    expect(text).toMatch(/^bravo \(here\) .* vip web +-$/m);
    expect(text).toMatch(/^ {2}web +running +bravo /m);
    expect(text).toMatch(/^db +unknown +alpha /m);
    expect(why(cluster, other, 'web')).toBe(
      'bravo continues alone without alpha and web may overlap, so web runs on bravo',
    );
    expect(why(cluster, other, 'db')).toMatch(/^no quorum: .*; it does not run on bravo$/);
    expect(checkedCluster(status).figures.slice(0, 2)).toMatchObject([
      { label: 'nodes', value: 1, warning: '2:' },
      { label: 'resources', value: 2, warning: '3:' },
    ]);
    expect(metricsText(status).match(/^holdfast_(?:resource_place|node_online).*/gm)).toEqual([
      'holdfast_node_online{node="alpha"} 0',
      'holdfast_node_online{node="bravo"} 1',
      'holdfast_resource_place{resource="vip",node="bravo",role="started"} 1',
      'holdfast_resource_place{resource="web",node="bravo",role="started"} 1',
    ]);
    expect(healthAnswer('/health/web', status)?.code).toBe(200);
    expect(healthAnswer('/health/db', status)?.code).toBe(503);
  });

  it('name what it has paused because it must run only once', () => {
    const { cluster, voter, other } = pair(1);
    moveTo(cluster, other);
    voter.powerOff();
    cluster.run(3000);
    const text = statusScreen(statusOf(cluster, other), screen);
    expect(text).toMatch(/! bravo has lost its lease [^!]*It\s+has\s+paused\s+db/);
    expect(text).toMatch(/^bravo \(here\) .* {2}vip web +-$/m);
  });

  it('do not list what its boot has ended, also after a restart of the agent', () => {
    const { cluster, voter, other } = pair(1);
    moveTo(cluster, other);
    for (const host of [voter, other]) host.powerOff();
    other.powerOn();
    cluster.untilActive(['vip', 'web'], BOOT_LIMIT_MS);
    other.killAgent();
    cluster.run(5000);
    const running = statusOf(cluster, other).own?.instances.filter((it) => it.role !== 'stopped');
    expect(running?.map(({ instance }) => instance)).toEqual(['vip', 'web']);
  });

  it('show a death that has happened between two agents', () => {
    const { cluster, voter, other } = pair(1);
    moveTo(cluster, voter);
    voter.powerOff();
    cluster.untilActive(['vip', 'web'], INTERIM_LIMIT_MS);
    // The voter returns behind a blocked port, so the next agent is neither alone nor led.
    grayFaults['port blocked'](cluster.simulation, voter);
    voter.powerOn();
    cluster.run(500);
    other.killAgent();
    expect(cluster.simulation.world.kill(other.index, instanceId('web'), false)).toBe(true);
    cluster.run(1500);
    const answer = cluster.ask(other.index, { kind: 'events', after: 0, limit: 1000 });
    const kinds = answer.unreported
      .filter(({ what }) => what.instance === 'web')
      .map(({ what }) => what.kind);
    expect(kinds.slice(0, 2)).toEqual(['alone-started', 'alone-failed']);
  });

  it('ask for no confirmation about services that may overlap', () => {
    const resources = [frontGroup({ overlap: 'allowed' })];
    const cluster = new Cluster({ nodes: 2, resources }).start();
    const voter = cluster.leader();
    const other = cluster.otherThan(voter);
    const move = { kind: 'move', resource: resourceId('front'), to: other.id, by: 'test' } as const;
    cluster.askAndWait(voter.index, move, 2000);
    cluster.run(3000);
    expect(cluster.ownerOf('web')).toBe(other);
    other.powerOff();
    cluster.run(4500);
    expect(problemsOf(statusOf(cluster, voter))[0]).toMatchObject({
      text: 'bravo is down or cut off, or holdfast does not run there. alpha continues alone and runs vip and web',
      next: 'switch it on if it is off; otherwise on bravo: systemctl status holdfast',
    });
  });
});

describe('a node whose agent restarts while it is alone', () => {
  it.each([0, 150, 250])('keeps nothing twice if the voter is back %i ms later', (laterMs) => {
    const web = primitive('web', { kind: 'ocf', provider: 'heartbeat', type: 'nginx' });
    const resources = [{ ...web, meta: { ...web.meta, overlap: 'allowed' as const } }];
    const cluster = new Cluster({ nodes: 2, resources }).start();
    const voter = cluster.leader();
    const other = cluster.otherThan(voter);
    expect(cluster.ownerOf('web')).toBe(voter);
    // A voter whose heart hangs declares no node lost, so the incarnation continues.
    voter.heart?.stall();
    const isTwice = (): boolean => cluster.ownersOf('web').length === 2;
    expect(cluster.simulation.waitFor(3000, isTwice)).toBe(true);
    cluster.run(100);
    const { incarnation } = cluster.status(other.index)?.lease ?? {};
    other.killAgent();
    cluster.run(laterMs);
    voter.heart?.resume();
    cluster.run(4000);
    expect(cluster.status(other.index)?.lease.incarnation).toBe(incarnation);
    expect(cluster.ownersOf('web')).toHaveLength(1);
    cluster.untilWhole(5000);
  });
});

describe('a node whose time alone ends in the middle of a start', () => {
  it('starts the resource again when it is alone the next time', () => {
    const resources = [frontGroup({ overlap: 'allowed', restarts: 100 })];
    const cluster = new Cluster({ nodes: 2, resources }).start();
    const voter = cluster.leader();
    const other = cluster.otherThan(voter);
    const kill = (): boolean => cluster.simulation.world.kill(other.index, instanceId('web'), true);
    const heal = cluster.faults.isolate(other.index);
    // The orders of the assumed state get numbers that the log uses only much later.
    for (let count = 0; count < 8; count += 1) {
      expect(cluster.simulation.waitFor(60_000, kill, 500)).toBe(true);
    }
    other.quality = { ...goodAgents, slowness: 20 };
    heal();
    cluster.untilWhole(20_000);
    other.healAgents();
    voter.powerOff();
    cluster.untilActive(['vip', 'web'], 2000);
  });
});

describe('a probe that finds what a node has started alone', () => {
  it.each(seeds)('makes it no second owner beside the voter (seed %i)', (seed) => {
    const { cluster, voter, other } = pair(seed);
    const { simulation } = cluster;
    moveTo(cluster, voter);
    const unmute = cluster.faults.mute(voter.index);
    const resource = resourceId('vip');
    void cluster.ask(voter.index, { kind: 'refresh', resource, node: other.id, by: 'test' });
    simulation.waitFor(1000, () => cluster.ownersOf('web').length === 2);
    other.quality = { ...goodAgents, slowness: 10 };
    unmute();
    const isOwnedTwice = (): boolean =>
      statusOf(cluster, voter).facts.instances.some(
        ({ instance, node, assignment }) =>
          instance === instanceId('vip') && node === other.id && assignment !== undefined,
      );
    for (let waitedMs = 0; waitedMs < 4000; waitedMs += 10) {
      runServing(cluster, 10);
      expect(isOwnedTwice()).toBe(false);
    }
    expect(cluster.ownerOf('vip')).toBe(voter);
    expect(statusOf(cluster, voter).facts.orders).toEqual([]);
  });
});

describe('a stop that fails on a node that was alone', () => {
  it('reaches the log, where a cleanup can repeat it', () => {
    const web = primitive('web', { kind: 'ocf', provider: 'heartbeat', type: 'nginx' });
    const resources = [{ ...web, meta: { overlap: 'allowed' as const } }];
    const cluster = new Cluster({ nodes: 2, resources }).start();
    const voter = cluster.leader();
    const other = cluster.otherThan(voter);
    voter.heart?.stall();
    expect(cluster.simulation.waitFor(3000, () => cluster.ownersOf('web').length === 2)).toBe(true);
    cluster.run(200);
    const end = { exitCode: 1, reason: 'device or resource busy' };
    const broken = ({ action }: Operation) => (['stop', 'kill'].includes(action) ? end : undefined);
    other.quality = { ...goodAgents, broken };
    voter.heart?.resume();
    cluster.run(5000);
    expect(cluster.status(other.index)?.interim).toBeUndefined();
    const blocked = cluster.status(voter.index)?.facts.instances.filter((item) => item.blocked);
    expect(blocked).toMatchObject([{ instance: 'web', node: other.id }]);
    other.healAgents();
    cluster.ask(voter.index, { kind: 'cleanup', resource: undefined, node: undefined, by: 'test' });
    cluster.untilWhole(5000);
    expect(cluster.ownersOf('web')).toHaveLength(1);
  });
});

describe('a node whose only voter fails between its join and its first lease', () => {
  it('continues alone like one that has not joined', () => {
    const { cluster, voter, other } = pair(1);
    moveTo(cluster, voter);
    other.powerOff();
    cluster.run(3000);
    const isMember = (): boolean => (cluster.status(other.index)?.lease.incarnation ?? 0) !== 0;
    const isAdmitted = (): boolean =>
      cluster.status(voter.index)?.facts.members.every(({ presence }) => presence === 'joined') ===
      true;
    other.powerOn();
    expect(cluster.simulation.waitFor(5000, isAdmitted, 0.1)).toBe(true);
    voter.heart?.stall();
    expect(cluster.simulation.waitFor(100, isMember, 0.1)).toBe(true);
    voter.powerOff();
    expect(cluster.status(other.index)?.lease.standing).toBe(false);
    cluster.untilActive(['vip', 'web'], BOOT_LIMIT_MS);
    voter.powerOn();
    cluster.untilWhole(10_000);
  });
});

describe('a node that has booted alone and gets the log without a heartbeat', () => {
  it('keeps its resources when it reads that its former incarnation is lost', () => {
    const { cluster, voter, other } = pair(1);
    moveTo(cluster, voter);
    other.powerOff();
    cluster.run(3000);
    const heal = cluster.faults.isolate(other.index);
    other.powerOn();
    cluster.run(BOOT_LIMIT_MS);
    expect(cluster.ownersOf('web')).toContain(other.index);
    voter.heart?.stall();
    heal();
    cluster.run(1500);
    const own = cluster.status(other.index)?.facts.members.find(({ node }) => node === other.id);
    expect(own?.presence).toBe('down');
    expect(cluster.ownersOf('web')).toContain(other.index);
  });
});

describe('a start that fails on a node that is alone', () => {
  it('does not count as running', () => {
    const { cluster, voter, other } = pair(1);
    moveTo(cluster, voter);
    const end = { exitCode: 1, reason: 'no such file' };
    const broken = ({ instance, action }: Operation) =>
      instance === 'web' && action === 'start' ? end : undefined;
    other.quality = { ...goodAgents, broken };
    voter.powerOff();
    const namesWeb = (): boolean =>
      cluster.status(other.index)?.interim?.resources.some((id) => id === 'web') === true;
    expect(cluster.simulation.waitFor(2000, namesWeb, 2)).toBe(false);
    expect(cluster.status(other.index)?.interim).toBeDefined();
  });
});

describe.each(['returns', 'has joined'])('a voter that gets a fault when it %s', (moment) => {
  const faults = { ...grayFaults, ...mildFaults };

  function returnWith(fault: keyof typeof faults, ranOn = 'voter') {
    const { cluster, voter, other } = pair(1);
    const { simulation } = cluster;
    moveTo(cluster, ranOn === 'voter' ? voter : other);
    const known = () =>
      statusOf(cluster, other).facts.members.find(({ node }) => node === voter.id)?.incarnation;
    const before = known();
    voter.powerOff();
    cluster.run(5000);
    voter.powerOn();
    if (moment === 'has joined')
      expect(simulation.waitFor(20_000, () => known() !== before, 1)).toBe(true);
    return { cluster, other, repair: faults[fault](simulation, voter) };
  }

  const lasting = ['disk takes seconds', 'disk hangs', 'write errors', 'agent restarts'] as const;

  it.each(lasting.flatMap((fault) => ['voter', 'other node'].map((ranOn) => ({ fault, ranOn }))))(
    'does not prevent the restart of a dead service that ran on the $ranOn: $fault',
    ({ fault, ranOn }) => {
      const { cluster, other, repair } = returnWith(fault, ranOn);
      for (const afterMs of [4000, 20_000]) {
        cluster.run(afterMs);
        expect(cluster.simulation.world.kill(other.index, instanceId('web'), true)).toBe(true);
        cluster.untilActive(['vip', 'web'], FAULTY_VOTER_LIMIT_MS);
      }
      repair();
      cluster.untilWhole(60_000);
      expect(cluster.ownersOf('web')).toHaveLength(1);
    },
  );

  it.each(lasting)('does not end the service on the other node: %s', (fault) => {
    const { cluster, repair } = returnWith(fault);
    runServing(cluster, 40_000);
    repair();
    cluster.untilWhole(60_000);
    expect(cluster.ownersOf('web')).toHaveLength(1);
  });

  it('leaves one owner behind a blocked port', () => {
    const { cluster } = returnWith('port blocked');
    cluster.run(40_000);
    expect(cluster.ownersOf('web')).toHaveLength(1);
  });
});

describe('a voter that returns with a hanging disk', () => {
  it('does not end a restart that waits for its back-off', () => {
    const { cluster, voter, other } = pair(1);
    const { simulation } = cluster;
    moveTo(cluster, voter);
    voter.powerOff();
    for (let time = 0; time < 2; time += 1) {
      cluster.run(3000);
      expect(simulation.world.kill(other.index, instanceId('web'), true)).toBe(true);
    }
    cluster.run(200);
    voter.powerOn();
    grayFaults['disk hangs'](simulation, voter);
    cluster.untilActive(['vip', 'web'], 2000);
  });
});

describe('a node that loses its lease behind a blocked port', () => {
  it('does not blame its heartbeats', () => {
    const { cluster, other } = pair(1);
    moveTo(cluster, other);
    grayFaults['port blocked'](cluster.simulation, other);
    cluster.run(5000);
    expect(cluster.simulation.world.kill(other.index, instanceId('db'), true)).toBe(true);
    cluster.run(20_000);
    const lost = problemsOf(statusOf(cluster, other)).find(({ code }) => code === 'lease-lost');
    expect(lost?.text).toMatch(/has lost its lease .*, because it is behind\. /);
  });
});

describe('a node that learns from a heartbeat that it is lost, and does not get the log', () => {
  function lostWithoutLog(wasOwner: boolean): ReturnType<typeof pair> {
    const { cluster, voter, other } = pair(1);
    const { simulation } = cluster;
    moveTo(cluster, wasOwner ? other : voter);
    const heal = cluster.faults.isolate(other.index);
    cluster.run(5000);
    voter.agent?.stall();
    heal();
    const hasStopped = (): boolean => simulation.world.running(other.index).length === 0;
    expect(simulation.waitFor(3000, hasStopped, 5)).toBe(true);
    return { cluster, voter, other };
  }

  it.each([true, false])('shows nothing that its heart has stopped (owner: %s)', (wasOwner) => {
    const { cluster, other } = lostWithoutLog(wasOwner);
    cluster.run(1000);
    const status = statusOf(cluster, other);
    expect(nodeViews(status).find(({ self }) => self)?.runs).toEqual([]);
    expect(status.interim?.resources ?? []).toEqual([]);
  });

  it.each([true, false])('continues alone again if the voter fails (owner: %s)', (wasOwner) => {
    const { cluster, voter, other } = lostWithoutLog(wasOwner);
    voter.powerOff();
    cluster.untilActive(['vip', 'web'], BOOT_LIMIT_MS);
    expect(cluster.ownerOf('web')).toBe(other);
  });
});
