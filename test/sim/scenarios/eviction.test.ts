import { describe, expect, it } from 'vitest';
import { problemsOf } from '../../../src/api/problems.ts';
import { type ClusterConfig, defaultNode, type Rule } from '../../../src/model/config.ts';
import { happeningText } from '../../../src/model/event-text.ts';
import { instanceId, primitiveOf, resourceId } from '../../../src/model/ids.ts';
import { EVICTION_LEVEL } from '../../../src/model/levels.ts';
import { sparedText } from '../../../src/model/standing/harm.ts';
import { grayFaults, mildFaults, onAll, RECOVERY_MS } from '../gray-faults.ts';
import type { Host } from '../host.ts';
import type { Machines } from '../machines.ts';
import { realMachines } from '../real-machines.ts';
import { frontGroup, hostNames, primitive } from '../sample-cluster.ts';
import { Cluster, type ClusterShape, services, statusOf } from '../support/cluster.ts';

const faults = Object.entries(grayFaults);
/** With these the agent continues to run, and to monitor. */
const quietFaults = faults.filter(([name]) => !['agent restarts', 'write errors'].includes(name));
/** By then a large packet has been sent. */
const SHOW_MS = 1500;
const blockPort = grayFaults['port blocked'];

/** All resources run on the host with this number, and stay where a failover takes them. */
function start(owner: number, shape: ClusterShape): Cluster {
  const { resources = [frontGroup(), primitive('db', { kind: 'process' })] } = shape;
  const rules = resources.map(({ id: resource }): Rule => {
    const node = hostNames[owner] ?? expect.fail();
    return { kind: 'location', id: `place-${resource}`, resource, node, score: 10 };
  });
  const options = { stickiness: 1000, ...shape.options };
  const cluster = new Cluster({ nodes: 3, ...shape, resources, rules, options }).start();
  for (const { id: resource } of resources) {
    const to = cluster.host(owner).id;
    cluster.askAndWait(0, { kind: 'move', resource, to, by: 'test' }, 1000);
  }
  cluster.untilWhole(5000);
  cluster.run(6000);
  return cluster;
}

function lead(cluster: Cluster, host: Host): void {
  cluster.askAndWait(host.index, { kind: 'transfer-leadership', to: host.id, by: 'test' }, 2000);
  cluster.run(3000);
  expect(cluster.leader()).toBe(host);
}

function kill({ simulation: { world } }: Cluster, { index }: Host, resource: string): void {
  const instance = world.running(index).find((id) => primitiveOf(id) === resource);
  expect(world.kill(index, instance ?? instanceId(resource), true)).toBe(true);
}

function historyOf(cluster: Cluster, host: Host): string {
  const answer = cluster.ask(host.index, { kind: 'events', after: 0, limit: 10_000 });
  const events = answer?.kind === 'events' ? answer.events : [];
  return events.map(({ what }) => happeningText(what)).join('\n');
}

function problemsOn(cluster: Cluster, host: Host): string {
  return problemsOf(statusOf(cluster, host))
    .map(({ text }) => text)
    .join('\n');
}

function haveLeft(cluster: Cluster, gray: Host): boolean {
  return services.every((id) => cluster.ownersOf(id).some((index) => index !== gray.index));
}

/** The service dies soon after the fault has begun. It runs elsewhere in time, and nothing moves back after the repair. */
function expectRecovery(cluster: Cluster, gray: Host, fault = blockPort): void {
  const repair = fault(cluster.simulation, gray);
  cluster.run(SHOW_MS);
  kill(cluster, gray, 'db');
  cluster.untilActive(['db'], RECOVERY_MS);
  expect(cluster.simulation.waitFor(RECOVERY_MS, () => haveLeft(cluster, gray))).toBe(true);
  cluster.run(1000);
  expect(historyOf(cluster, cluster.leader())).toMatch(new RegExp(`${gray.id} is lost: .*, and `));
  const owners = services.map((id) => cluster.ownersOf(id));
  cluster.run(15_000);
  repair();
  cluster.untilWhole(30_000);
  expect(services.map((id) => cluster.ownersOf(id))).toEqual(owners);
  expect(historyOf(cluster, gray).split(`${gray.id} is lost:`)).toHaveLength(2);
}

describe('a service that dies on a node that cannot work', () => {
  it.each(faults)('runs elsewhere within the limit: %s', (_name, fault) => {
    const cluster = start(1, { seed: 1061 });
    lead(cluster, cluster.host(0));
    expectRecovery(cluster, cluster.host(1), fault);
  });

  it.each(faults)('does so too if that node leads: %s', (_name, fault) => {
    const cluster = start(1, { seed: 1062 });
    lead(cluster, cluster.host(1));
    expectRecovery(cluster, cluster.host(1), fault);
  });

  it.each<[string, number, ClusterShape]>([
    ['a witness', 1, { witness: true }],
    ['a shared witness', 1, { witness: true, sharedWitness: true }],
    ['no vote', 3, { nodes: 4 }],
    ['takeover: fencing', 1, { protection: 'fencing' }],
    ['on-lease-lost: keep', 1, { protection: 'keep' }],
    ['two nodes, and no vote', 1, { nodes: 2 }],
  ])('does so too with %s', (_name, owner, shape) => {
    const cluster = start(owner, { seed: 1063, ...shape });
    expectRecovery(cluster, cluster.host(owner), grayFaults['disk hangs']);
  });

  it('does so too if only one voter has a heart that knows the rule', () => {
    const machines: Machines = {
      ...realMachines,
      heart(heartStart) {
        const heart = realMachines.heart(heartStart);
        if (heartStart.self === hostNames[2]) return heart;
        return {
          deadline: () => heart.deadline(),
          step(input, now) {
            if (input.kind !== 'agent' || input.message.kind !== 'applied')
              return heart.step(input, now);
            const members = input.message.members.map(({ evicted: _, ...fact }) => fact);
            return heart.step({ ...input, message: { ...input.message, members } }, now);
          },
        };
      },
    };
    const cluster = start(1, { seed: 1064, machines });
    lead(cluster, cluster.host(0));
    expectRecovery(cluster, cluster.host(1));
  });

  it('is explained by status while the fault lasts', () => {
    const cluster = start(1, { seed: 1065 });
    grayFaults['disk hangs'](cluster.simulation, cluster.host(1));
    kill(cluster, cluster.host(1), 'db');
    cluster.run(RECOVERY_MS);
    expect(problemsOn(cluster, cluster.host(0))).toMatch(
      /bravo was lost .* ago \(its disk does not complete writes, and .* (?:has waited too long|in time)\); it joins again by itself/,
    );
  });
});

describe('a node that cannot work', () => {
  it.each(quietFaults)('keeps services that work, until an order waits: %s', (_name, fault) => {
    const cluster = start(1, { seed: 1066 });
    const leader = cluster.host(0);
    const gray = cluster.host(1);
    lead(cluster, leader);
    fault(cluster.simulation, gray);
    cluster.calmly(() => cluster.run(30_000));
    cluster.configure(() => ({ nodes: { [gray.id]: { ...defaultNode, standby: true } } }));
    expect(cluster.simulation.waitFor(RECOVERY_MS, () => haveLeft(cluster, gray))).toBe(true);
    expect(historyOf(cluster, leader)).toContain('an action on it has waited too long');
  });

  it('has its silence in the history if it fails during its eviction', () => {
    const cluster = start(1, { seed: 1066 });
    const leader = cluster.host(0);
    const gray = cluster.host(1);
    lead(cluster, leader);
    blockPort(cluster.simulation, gray);
    kill(cluster, gray, 'db');
    const state = leader.agent?.state ?? expect.fail();
    cluster.simulation.waitFor(20_000, () => state.member(gray.id)?.evicted !== undefined, 1);
    gray.powerOff();
    cluster.run(3000);
    const loss = state.eventsAfter(0, 1000).findLast(({ what }) => what.kind === 'node-lost');
    expect(loss?.what).toMatchObject({
      evicted: { waited: 'report' },
      silentMs: expect.any(Number),
    });
  });

  const standby = { ...defaultNode, standby: true };
  const virtualMachine = { kind: 'ocf', provider: 'heartbeat', type: 'VirtualDomain' } as const;
  it.each<[string, ClusterShape, (config: ClusterConfig) => Partial<ClusterConfig>, string?]>([
    [
      'all other nodes are on standby',
      {},
      () => ({ nodes: { alpha: standby, charlie: standby } }),
      'because alpha is on standby',
    ],
    [
      'no device can fence it',
      {},
      ({ options }) => ({ options: { ...options, takeover: 'fencing' } }),
      'because .*fenc',
    ],
    [
      'its resources are not managed',
      {},
      ({ options }) => ({ options: { ...options, maintenance: true } }),
      'because the cluster is in maintenance',
    ],
    [
      'it runs what the end of its lease cannot stop',
      { resources: [primitive('vm', virtualMachine), primitive('db', { kind: 'process' })] },
      () => ({}),
      'vm could run twice',
    ],
    ['the cluster has not finished its upgrade', { level: EVICTION_LEVEL - 1 }, () => ({})],
  ])('keeps its lease if %s', (_name, shape, change, reason) => {
    const cluster = start(1, { seed: 1067, ...shape });
    lead(cluster, cluster.host(0));
    expect(cluster.configure(change)?.kind).toBe('done');
    const repair = blockPort(cluster.simulation, cluster.host(1));
    kill(cluster, cluster.host(1), 'db');
    cluster.calmly(() => cluster.run(20_000));
    const { spared = [] } = statusOf(cluster, cluster.host(2));
    expect(spared.map(sparedText).join()).toMatch(new RegExp(reason ?? '^$'));
    repair();
    cluster.run(10_000);
    expect(historyOf(cluster, cluster.host(0))).not.toContain('is lost');
  });

  it('keeps its lease while most nodes are behind, although the voters work', () => {
    const learner = { ...defaultNode, role: 'learner' } as const;
    const nodes = Object.fromEntries(hostNames.slice(3, 7).map((node) => [node, learner]));
    const cluster = start(6, { seed: 1068, nodes: 7, change: (config) => ({ ...config, nodes }) });
    cluster.run(30_000);
    expect(statusOf(cluster, cluster.leader()).raft.voters).toHaveLength(3);
    blockPort(cluster.simulation, cluster.host(6));
    cluster.run(6000);
    for (const index of [3, 4, 5]) blockPort(cluster.simulation, cluster.host(index));
    cluster.run(5000);
    kill(cluster, cluster.host(6), 'db');
    cluster.calmly(() => cluster.run(15_000));
  });

  it.each(quietFaults)(
    'keeps it if all nodes have the fault, also after the repair: %s',
    (_name, fault) => {
      const cluster = start(1, { seed: 1069 });
      const repair = onAll(cluster.simulation, fault);
      kill(cluster, cluster.host(1), 'db');
      // Its node may restart it without the log. The report of that waits too.
      cluster.run(1000);
      cluster.calmly(() => cluster.run(20_000));
      repair();
      cluster.untilWhole(20_000);
      expect(historyOf(cluster, cluster.host(0))).not.toContain('is lost');
    },
  );

  it('is not confused with one whose disk takes seconds', () => {
    const cluster = start(1, { seed: 1070 });
    mildFaults['disk takes seconds'](cluster.simulation, cluster.host(1));
    cluster.calmly(() => cluster.run(20_000));
    kill(cluster, cluster.host(1), 'db');
    cluster.untilActive(['db'], RECOVERY_MS);
    cluster.run(10_000);
    expect(historyOf(cluster, cluster.host(0))).not.toContain('is lost');
  });
});

describe('a pair with one voter and a warm standby', () => {
  const shape = { nodes: 2, resources: [frontGroup({ overlap: 'allowed' }, true)] };
  const isServed = ({ simulation: { world } }: Cluster): boolean => {
    const [host, ...others] = world.activeOn(instanceId('vip'));
    return (
      host !== undefined &&
      others.length === 0 &&
      world.running(host).map(primitiveOf).includes(resourceId('web'))
    );
  };
  const cases = [0, 1].flatMap((gray) =>
    [0, 1].flatMap((owner) => faults.map(([name, fault]) => ({ name, fault, gray, owner }))),
  );

  it.each(cases)(
    'serves again: $name on host $gray, address on host $owner',
    ({ fault, gray, owner }) => {
      const cluster = start(owner, { seed: 1071, ...shape });
      expect(cluster.leader().index).toBe(0);
      const repair = fault(cluster.simulation, cluster.host(gray));
      kill(cluster, cluster.host(owner), 'web');
      expect(cluster.simulation.waitFor(RECOVERY_MS, () => isServed(cluster))).toBe(true);
      cluster.run(RECOVERY_MS); // Agents that restart lose their resources, also if those work.
      expect(cluster.simulation.waitFor(20_000, () => !isServed(cluster))).toBe(false);
      repair();
      // The failure reaches the log now, and may move the address once more.
      let downMs = 0;
      for (let ms = 0; ms < 20_000; ms += 10) {
        cluster.run(10);
        if (!isServed(cluster)) downMs += 10;
      }
      expect(downMs).toBeLessThan(500);
      cluster.untilWhole(20_000);
    },
  );

  it.each(faults)('stops nothing while both nodes have the fault: %s', (_name, fault) => {
    const cluster = start(0, { seed: 1072, ...shape });
    cluster.calmly(() => {
      const repair = onAll(cluster.simulation, fault);
      cluster.run(20_000);
      repair();
      cluster.run(15_000);
    });
  });

  it('does not spin when the last resource that may overlap goes just after another change', () => {
    const cluster = start(0, { seed: 1073, ...shape });
    cluster.configure(({ options }) => ({ options: { ...options, stickiness: 500 } }));
    expect(cluster.configure(() => ({ resources: [], rules: [] }))?.kind).toBe('done');
    cluster.run(5000);
  });

  it('keeps a resource that may not overlap on a voter that cannot write', () => {
    const resources = [...shape.resources, primitive('db', { kind: 'process' })];
    const cluster = start(0, { seed: 1073, ...shape, resources });
    grayFaults['disk hangs'](cluster.simulation, cluster.host(0));
    // A monitor finds it, so the node does not restart it by itself.
    expect(cluster.simulation.world.kill(0, instanceId('web:0'), false)).toBe(true);
    cluster.calmly(() => cluster.run(20_000));
  });
});

describe('a pair with fence devices', () => {
  const shape = { nodes: 2, protection: 'pair' } as const;
  const cases = [0, 1].flatMap((gray) => faults.map(([name, fault]) => ({ name, fault, gray })));

  it.each(cases)(
    'fences the node whose service has died: $name on host $gray',
    ({ fault, gray }) => {
      const cluster = start(gray, { seed: 1074, ...shape });
      const repair = fault(cluster.simulation, cluster.host(gray));
      cluster.run(SHOW_MS);
      kill(cluster, cluster.host(gray), 'db');
      cluster.untilActive(['db'], RECOVERY_MS);
      const hasLeft = (): boolean => haveLeft(cluster, cluster.host(gray));
      expect(cluster.simulation.waitFor(RECOVERY_MS, hasLeft)).toBe(true);
      expect(historyOf(cluster, cluster.host(1 - gray))).toMatch(/is lost: .*, and /);
      cluster.run(15_000);
      repair();
      cluster.untilWhole(40_000);
    },
  );

  it('fences a node whose disk hangs when a service dies on the other one', () => {
    const cluster = start(0, { seed: 1075, ...shape });
    grayFaults['disk hangs'](cluster.simulation, cluster.host(1));
    cluster.calmly(() => cluster.run(15_000));
    kill(cluster, cluster.host(0), 'db');
    cluster.untilActive(['db'], RECOVERY_MS);
    expect(cluster.ownerOf('db').index).toBe(0);
  });

  it.each(faults)('fences no node while both have the fault: %s', (_name, fault) => {
    const cluster = start(0, { seed: 1076, ...shape });
    cluster.calmly(() => {
      const repair = onAll(cluster.simulation, fault);
      cluster.run(25_000);
      repair();
      cluster.run(15_000);
    });
  });
});
