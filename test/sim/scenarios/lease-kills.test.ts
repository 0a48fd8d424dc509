/** Whatever the cluster itself has stopped while it was told to leave it alone must serve again without a person. */

import { describe, expect, it } from 'vitest';
import { problemsOf } from '../../../src/api/problems.ts';
import { defaultNode } from '../../../src/model/config.ts';
import { instanceId } from '../../../src/model/ids.ts';
import { configOf } from '../../cli/support/status-fixture.ts';
import type { Host } from '../host.ts';
import { goodAgents } from '../operation-script.ts';
import { statusOf } from '../support/cluster.ts';
import { Disarmable } from '../support/disarmed.ts';

const address = 'vip: { agent: address, with: { ip: 10.0.0.100/24 } }';
const server = 'web: { agent: "ocf:heartbeat:nginx" }';
const layouts = {
  group: `resources: { ${address}, ${server} }\ngroups: { front: { members: [web, vip] } }`,
  'group that may overlap': `resources: { ${address}, ${server} }\ngroups: { front: { members: [web, vip], overlap: allowed } }`,
  'warm standby': `resources: { ${address}, ${server} }\ngroups: { front: { members: [vip, web], overlap: allowed, warm-standby: true } }`,
  primary: `resources: { ${address}, pg: { agent: "ocf:pacemaker:Stateful" } }
clones: { pgs: { of: pg, promotable: true } }
rules:
  - together: { dependent: vip, with: promoted pgs }
  - order: { first: promote pgs, then: start vip }`,
};

const faults: Record<string, (cluster: Disarmable, owner: Host) => readonly (() => void)[]> = {
  'a cut of its node': ({ faults }, { index }) => [faults.isolate(index)],
  'the loss of all links': ({ faults }) => [0, 1].map((link) => faults.cutLink(link)),
  'a crash of holdfast': (_, owner) => {
    owner.killHeart(15_000);
    return [];
  },
};

/** The hosts whose address leads to a server. */
function serving(cluster: Disarmable): readonly number[] {
  const { world } = cluster.simulation;
  const isPrimary = (host: number) =>
    world
      .kernel(host)
      .things.values()
      .some((it) => it.isPromoted);
  return cluster
    .ownersOf('vip')
    .filter((it) => world.running(it).some((id) => /^(web|box)/.test(id)) || isPrimary(it));
}

function leftAlone(layout: string, scope: string, pauseMaxMs = 3000): Disarmable {
  const { resources, rules } = configOf(`cluster: demo\n${layout}`);
  const level = scope === 'cluster before its upgrade ends' ? 27 : undefined;
  const cluster = new Disarmable({ resources: [], seed: 3, level }).start();
  const node = { ...defaultNode, attributes: { 'promotion-pg': '10' } };
  const all = Object.fromEntries(cluster.simulation.hosts.map(({ id }) => [id, node]));
  cluster.configure(({ options }) => ({
    resources,
    rules,
    nodes: all,
    options: { ...options, pauseMaxMs },
  }));
  cluster.until(() => serving(cluster).length === 1);
  cluster.run(1000);
  const { id } = cluster.ownerOf('vip');
  cluster.configure(({ options }) => {
    if (scope === 'node') return { nodes: { ...all, [id]: { ...node, maintenance: true } } };
    if (scope.startsWith('cluster')) return { options: { ...options, maintenance: true } };
    return { resources: resources.map((it) => ({ ...it, meta: { ...it.meta, managed: false } })) };
  });
  cluster.run(2500);
  return cluster;
}

describe.each(Object.entries(layouts))('a %s', (_, layout) => {
  describe.each(['cluster before its upgrade ends', 'node', 'unmanaged'])(
    'left alone (%s)',
    (scope) => {
      it.each(Object.entries(faults))('serves again after %s, twice', (_, fault) => {
        const cluster = leftAlone(layout, scope);
        const count = cluster.places().length;
        for (const round of [1, 2]) {
          const heals = fault(cluster, cluster.ownerOf('vip'));
          cluster.run(15_000);
          for (const heal of heals) heal();
          cluster.run(5000);
          const { facts, actions } = statusOf(cluster, cluster.leader());
          expect(serving(cluster), `round ${round}`).toHaveLength(1);
          expect([facts.interrupted ?? [], actions]).toEqual([[], []]);
          if (layout === layouts.primary && scope !== 'node')
            expect(cluster.places()).toHaveLength(count);
        }
      });
    },
  );
});

describe.each(Object.entries(faults))('after %s, a member is not restored', (_, fault) => {
  function afterFault(meanwhile: (cluster: Disarmable, owner: Host) => void): Disarmable {
    const cluster = leftAlone(layouts.group, 'unmanaged');
    const owner = cluster.ownerOf('vip');
    const heals = fault(cluster, owner);
    cluster.run(12_000);
    meanwhile(cluster, owner);
    cluster.run(3000);
    for (const heal of heals) heal();
    cluster.run(5000);
    return cluster;
  }

  it('if a person has moved the one before it', () => {
    const cluster = afterFault((it, owner) => it.startByHand(it.otherThan(owner), ['web']));
    expect(cluster.ownersOf('vip')).toEqual([]);
  });

  it('if the one before it fails to start', () => {
    const broken = ({ instance, action }) =>
      instance === 'web' && action === 'start' ? { exitCode: 1, reason: 'no disk' } : undefined;
    const cluster = afterFault((_, owner) => {
      owner.quality = { ...goodAgents, broken };
    });
    expect(cluster.ownersOf('vip')).toEqual([]);
  });
});

describe.each(['node', 'unmanaged'])('a server that a person stops in a pause (%s)', (scope) => {
  it.each([
    ['that the node rides out', 120_000],
    ['that ends with a kill', 3000],
  ])('stays down after a pause %s', (_, pauseMaxMs) => {
    const cluster = leftAlone(layouts.group.replace('web, vip', 'vip, web'), scope, pauseMaxMs);
    const owner = cluster.ownerOf('vip');
    const instance = instanceId('web');
    const heals = [0, 1].map((link) => cluster.faults.cutLink(link));
    cluster.run(1500);
    expect(cluster.simulation.world.kernel(owner.index).things.get(instance)?.isPaused).toBe(true);
    cluster.simulation.world.kill(owner.index, instance, false);
    owner.agent.deliver({ kind: 'ended', instance, detail: '', certain: true, isByHand: true });
    cluster.run(10_000);
    for (const heal of heals) heal();
    cluster.run(10_000);
    expect(cluster.ownersOf('vip')).toEqual([owner.index]);
    expect(cluster.simulation.world.running(owner.index)).not.toContain(instance);
  });
});

it('restores a server below an address that has only paused', () => {
  const layout = layouts.group.replace('nginx"', 'nginx", on-lease-lost: stop');
  const cluster = leftAlone(layout, 'unmanaged', 120_000);
  const heals = [0, 1].map((link) => cluster.faults.cutLink(link));
  cluster.run(5000);
  for (const heal of heals) heal();
  cluster.until(() => serving(cluster).length === 1);
});

it('keeps the address with the primary if its node in maintenance returns right after its loss', () => {
  const cluster = leftAlone(layouts.primary, 'node');
  const owner = cluster.ownerOf('vip');
  const other = cluster.otherThan(owner);
  const heal = cluster.faults.isolate(owner.index);
  const isLost = () => statusOf(cluster, other).facts.members[owner.index]?.presence === 'lost';
  expect(cluster.simulation.waitFor(10_000, isLost, 20)).toBe(true);
  heal();
  cluster.run(5000);
  expect(serving(cluster)).toHaveLength(1);
});

it('promotes a primary whose node is cut off again between its start and its promotion', () => {
  const cluster = leftAlone(layouts.primary, 'unmanaged');
  const owner = cluster.ownerOf('vip');
  const other = cluster.otherThan(owner);
  const isPromoting = () =>
    statusOf(cluster, other).facts.orders.some((it) => it.action === 'promote');
  for (const round of [1, 2]) {
    const heal = cluster.faults.isolate(owner.index);
    cluster.run(15_000);
    heal();
    expect(cluster.simulation.waitFor(5000, isPromoting, 1), `round ${round}`).toBe(true);
  }
  cluster.until(() => serving(cluster).length === 1);
});

it('does not promote a former primary that has missed the writes of its successor', () => {
  const cluster = leftAlone(layouts.primary, 'node');
  const former = cluster.ownerOf('vip');
  const heal = cluster.faults.isolate(former.index);
  cluster.until(() => serving(cluster).some((it) => it !== former.index));
  cluster.configure(({ options }) => ({ options: { ...options, maintenance: true } }));
  const successor = cluster.ownerOf('vip');
  successor.powerOff();
  successor.powerOn();
  cluster.run(15_000);
  heal();
  cluster.run(20_000);
  expect(cluster.changes.inWorld.findLast((it) => it.endsWith('promoted'))).not.toContain(
    `on ${former.index}`,
  );
});

describe('a switchover by hand', () => {
  const setManaged = (cluster, managed) =>
    cluster.configure(({ resources }) => ({
      resources: resources.map((it) => ({ ...it, meta: { ...it.meta, managed } })),
    }));
  const setNodes = (cluster, maintenance) =>
    cluster.configure(({ nodes }) => ({
      nodes: Object.fromEntries(
        Object.entries(nodes).map(([id, it]) => [id, { ...it, maintenance }]),
      ),
    }));
  const isPrimary = (cluster, { index }) =>
    cluster.simulation.world.kernel(index).things.get(`pg:${index}`)?.isPromoted === true;

  it.each([
    ['unmanaged', 'demoted'],
    ['unmanaged', 'stopped'],
    ['node', 'demoted'],
    ['node', 'stopped'],
  ])('keeps the new primary running after the end (%s, the old one is %s)', (scope, how) => {
    const cluster = leftAlone(layouts.primary, scope);
    if (scope === 'node') setNodes(cluster, true);
    const { world } = cluster.simulation;
    const former = cluster.ownerOf('vip');
    const next = cluster.otherThan(former);
    if (how === 'stopped') cluster.stopByHand(former, [`pg:${former.index}`]);
    else world.setPromoted(former.index, `pg:${former.index}`, false);
    world.setPromoted(next.index, `pg:${next.index}`, true);
    cluster.run(15_000);
    cluster.changes.clear();
    if (scope === 'node') setNodes(cluster, false);
    else setManaged(cluster, true);
    cluster.run(15_000);
    expect(cluster.changes.inWorld.filter((it) => it.includes('pg:'))).toEqual(
      how === 'stopped' ? [`pg:${former.index} on ${former.index}: start`] : [],
    );
    expect([isPrimary(cluster, next), serving(cluster)]).toEqual([true, [next.index]]);
  });

  it('does not displace a primary that the cluster manages', () => {
    const cluster = leftAlone(layouts.primary, 'node');
    setNodes(cluster, false);
    const primary = cluster.ownerOf('vip');
    const { id, index } = cluster.otherThan(primary);
    cluster.configure(({ nodes }) => ({
      nodes: { ...nodes, [id]: { ...nodes[id], maintenance: true } },
    }));
    cluster.simulation.world.setPromoted(index, `pg:${index}`, true);
    cluster.run(15_000);
    setNodes(cluster, false);
    cluster.run(15_000);
    expect([isPrimary(cluster, primary), isPrimary(cluster, { index })]).toEqual([true, false]);
  });
});

describe('the status of a warm standby in maintenance', () => {
  it('does not advise to stop the server that has outlived a crash', () => {
    const cluster = leftAlone(layouts['warm standby'], 'unmanaged');
    const owner = cluster.ownerOf('vip');
    owner.killHeart(5000);
    cluster.run(10_000);
    const found = problemsOf(statusOf(cluster, owner)).find(
      ({ code }) => code === 'resource-started-outside',
    );
    expect(found).toMatchObject({
      text: expect.stringContaining('will be restarted'),
      next: 'holdfast why web',
    });
  });

  it('names an address without a server', () => {
    const cluster = leftAlone(layouts['warm standby'], 'cluster');
    const owner = cluster.ownerOf('vip');
    owner.killHeart(5000);
    cluster.run(10_000);
    cluster.stopByHand(owner, [`web:${owner.index}`]);
    cluster.run(1000);
    cluster.request({ kind: 'refresh', resource: 'web' });
    cluster.run(3000);
    expect(problemsOf(statusOf(cluster, owner))[0]).toMatchObject({
      severity: 'critical',
      text: `vip is on ${owner.id}, where its server web is stopped`,
    });
  });
});

it.each(['[box, vip]', '[vip, box]'])(
  'recovers a container in maintenance, and leaves its address alone: %s',
  (members) => {
    const box = 'box: { agent: container, with: { image: "example.org/box:1" } }';
    const cluster = leftAlone(
      `resources: { ${address}, ${box} }\ngroups: { front: { members: ${members} } }`,
      'cluster',
    );
    const owner = cluster.ownerOf('vip');
    for (const fault of Object.values(faults)) {
      cluster.changes.clear();
      const heals = fault(cluster, owner);
      cluster.run(15_000);
      for (const heal of heals) heal();
      cluster.run(8000);
      expect(cluster.changes.inWorld.at(-1)).toBe(`box on ${owner.index}: start`);
      expect(cluster.changes.inWorld.join()).not.toContain('vip');
    }
  },
);
