import { describe, expect, it } from 'vitest';
import { nodeViews } from '../../../src/api/view/node-view.ts';
import { resourceViews } from '../../../src/api/view/resource-view.ts';
import {
  type CloneConfig,
  defaultMeta,
  defaultNode,
  type PrimitiveConfig,
  type Rule,
} from '../../../src/model/config.ts';
import { eventText } from '../../../src/model/event-text.ts';
import { primitiveOf, resourceId } from '../../../src/model/ids.ts';
import type { Host } from '../host.ts';
import { Observer } from '../observer.ts';
import { goodAgents } from '../operation-script.ts';
import { frontGroup, primitive } from '../sample-cluster.ts';
import { Cluster, type ClusterShape, statusOf } from '../support/cluster.ts';
import type { Activation } from '../world.ts';

const byProcess = primitive('broker', { kind: 'process' });
const byAgent = primitive('broker', { kind: 'ocf', provider: 'heartbeat', type: 'Dummy' });
const db = primitive('db', { kind: 'process' });
const afterDb: Rule = {
  kind: 'order',
  id: 'after-db',
  first: db.id,
  then: resourceId('brokers'),
  strength: 'mandatory',
  symmetrical: true,
};

function brokers(of: PrimitiveConfig, more: Partial<CloneConfig> = {}): CloneConfig {
  const usual = { max: undefined, maxPerNode: 1, interleave: true, meta: defaultMeta };
  return { kind: 'clone', id: resourceId('brokers'), of, ...usual, ...more };
}

/** The hosts on which copies of a resource have really ended. */
class Ends extends Observer {
  readonly hosts: number[] = [];
  readonly #resource: string;

  constructor(resource: string) {
    super();
    this.#resource = resource;
  }

  override onActivation({ host, instance, active }: Activation): void {
    if (!active && primitiveOf(instance) === this.#resource) this.hosts.push(host);
  }
}

interface Trial {
  readonly cluster: Cluster;
  readonly ends: Ends;
  /** Neither the leader nor the node of `db`. */
  readonly host: Host;
}

function trial(shape: ClusterShape, resource = 'broker'): Trial {
  const ends = new Ends(resource);
  const cluster = new Cluster({ seed: 71, nodes: 3, observers: [ends], ...shape }).start();
  const owners = cluster.ownersOf('db').map((index) => cluster.host(index));
  return { cluster, ends, host: cluster.otherThan(cluster.leader(), ...owners) };
}

/** Cuts the host off until it is lost, and waits until it has joined again. Returns whether its copy has ended. */
function endsAfterCut({ cluster, ends, host }: Trial, meanwhile = (): void => {}): boolean {
  const incarnation = (): number | undefined =>
    cluster.status(cluster.leader().index)?.facts.members.find(({ node }) => node === host.id)
      ?.incarnation;
  const before = incarnation();
  const heal = cluster.faults.isolate(host.index);
  cluster.run(5000);
  meanwhile();
  cluster.run(5000);
  heal();
  cluster.untilWhole(30_000);
  cluster.run(5000);
  expect(incarnation()).not.toBe(before);
  return ends.hosts.includes(host.index);
}

function failures(cluster: Cluster): readonly string[] {
  const answer = cluster.ask(cluster.leader().index, { kind: 'events', after: 0, limit: 1000 });
  if (answer?.kind !== 'events') throw new Error('no events');
  return answer.events.filter(({ what }) => what.kind === 'failed').map(eventText);
}

function restart(cluster: Cluster, name: string): void {
  const asked = {
    kind: 'restart',
    resource: resourceId(name),
    together: true,
    by: 'test',
  } as const;
  expect(cluster.askAndWait(cluster.leader().index, asked, 5000)?.kind).toBe('done');
}

describe('a copy that kept running while its node was cut off', () => {
  it.each([
    ['a process', [brokers(byProcess)], 'broker'],
    ['a resource agent', [brokers(byAgent)], 'broker'],
    ['a warm standby', [frontGroup({ overlap: 'allowed' }, true)], 'web'],
  ])('continues, also after a second cut: %s', (_name, resources, resource) => {
    const run = trial({ resources }, resource);
    expect(endsAfterCut(run)).toBe(false);
    expect(endsAfterCut(run)).toBe(false);
    expect(failures(run.cluster)).toEqual([]);
  });

  it('continues with `on-lease-lost: keep` if its node could not be fenced', () => {
    const run = trial({ resources: [brokers(byProcess)], protection: 'keep' });
    run.cluster.simulation.devices.setMode(`power-${run.host.id}`, 'half');
    expect(endsAfterCut(run)).toBe(false);
  });

  it('is watched again, and restarts on request', () => {
    const run = trial({ resources: [brokers(byProcess), db], rules: [afterDb] });
    expect(endsAfterCut(run)).toBe(false);
    restart(run.cluster, 'brokers');
    run.cluster.run(5000);
    expect(run.ends.hosts).toContain(run.host.index);
  });

  it.each(['brokers', 'db'])('restarts if it has missed a restart of %s', (name) => {
    const run = trial({ resources: [brokers(byProcess), db], rules: [afterDb] });
    expect(endsAfterCut(run, () => restart(run.cluster, name))).toBe(true);
  });

  it.each([
    ['a process', [brokers(byProcess)], 'broker'],
    ['a warm standby', [frontGroup({ overlap: 'allowed' }, true)], 'web'],
  ])('stops if its node has become a witness: %s', (_name, resources, resource) => {
    const run = trial({ resources }, resource);
    const witness = { [run.host.id]: { ...defaultNode, role: 'witness' } } as const;
    expect(endsAfterCut(run, () => run.cluster.configure(() => ({ nodes: witness })))).toBe(true);
    expect(run.cluster.simulation.world.running(run.host.index)).toEqual([]);
  });

  it('stops if its clone has become unique, and has no copy with its number', () => {
    const run = trial({ resources: [brokers(byProcess)] });
    const resources = [brokers(byProcess, { unique: true, max: 1 })];
    expect(run.cluster.simulation.world.running(run.host.index)).not.toEqual(['broker:0']);
    expect(endsAfterCut(run, () => run.cluster.configure(() => ({ resources })))).toBe(true);
  });

  it('restarts if its agent may have missed notifications, and the reason is true', () => {
    const run = trial({ resources: [brokers(byAgent, { notify: true })] });
    expect(endsAfterCut(run)).toBe(true);
    expect(failures(run.cluster)).toEqual([
      expect.stringContaining('left from before its node joined'),
    ]);
  });

  it('continues beside the promotion score of another clone', () => {
    const dbs = brokers(
      { ...byAgent, id: db.id },
      { id: resourceId('dbs'), promotable: { max: 1, maxPerNode: 1 } },
    );
    const run = trial({ resources: [brokers(byAgent), dbs] });
    const { id: node, index } = run.host;
    const score = {
      scope: 'incarnation',
      node,
      name: 'promotion-db',
      value: '5',
      by: 'agent',
    } as const;
    run.cluster.ask(index, { kind: 'set-attribute', ...score });
    run.cluster.run(1000);
    expect(endsAfterCut(run)).toBe(false);
  });

  it('restarts if its agent may have set an attribute that ended with the membership', () => {
    const run = trial({ resources: [brokers(byAgent)] });
    const { id: node, index } = run.host;
    const attribute = { scope: 'incarnation', node, name: 'up', value: '1', by: 'agent' } as const;
    run.cluster.ask(index, { kind: 'set-attribute', ...attribute });
    run.cluster.run(1000);
    expect(endsAfterCut(run)).toBe(true);
  });
});

it.each([4, 5])('restarts a warm standby whose stop outlasts the next join (seed %i)', (seed) => {
  const resources = [frontGroup({ overlap: 'allowed' }, true)];
  const cluster = new Cluster({ seed, nodes: 2, resources }).start();
  const { simulation } = cluster;
  const host = cluster.otherThan(cluster.leader());
  const status = () => cluster.status(host.index) ?? expect.fail('no status');
  const heal = cluster.faults.isolate(host.index);
  cluster.run(5000);
  heal();
  expect(simulation.waitFor(2000, () => status().lease.incarnation === 0, 0.05)).toBe(true);
  const healAgain = cluster.faults.isolate(host.index);
  host.quality = { ...goodAgents, slowness: 8 };
  const isStopping = (): boolean =>
    status().own?.orders.some(
      ({ action, instance }) => action === 'stop' && primitiveOf(instance) === 'web',
    ) === true;
  expect(simulation.waitFor(3000, isStopping, 1)).toBe(true);
  host.healAgents();
  healAgain();
  cluster.run(2500);
  expect(simulation.world.running(host.index).map(primitiveOf)).toContain('web');
});

describe('a copy whose stop hangs until after the next join of its node', () => {
  it('is shown there as stopping', () => {
    const slow = { ...byProcess, operations: { ...byProcess.operations, stopTimeoutMs: 60_000 } };
    const { cluster, host } = trial({ resources: [brokers(slow)] });
    host.quality = { ...goodAgents, hang: 1 };
    const standby = { ...defaultNode, standby: true };
    cluster.configure(({ nodes }) => ({ nodes: { ...nodes, [host.id]: standby } }));
    cluster.run(200);
    host.quality = goodAgents;
    const heal = cluster.faults.isolate(host.index);
    cluster.run(5000);
    heal();
    cluster.run(4000);
    const status = statusOf(cluster, host);
    expect(status.facts.orders).toMatchObject([{ action: 'probe', node: host.id }]);
    expect(resourceViews(status).find(({ name }) => name === 'broker')?.state).toBe('stopping');
  });
});

describe('a node that is cut off between its join and its probes, and whose agent restarts', () => {
  it.each([true, false])('shows its copy only if that runs (after a boot: %s)', (hasBooted) => {
    const { cluster, host } = trial({ resources: [brokers(byProcess)] });
    const { simulation, faults } = cluster;
    const heal = faults.isolate(host.index);
    if (hasBooted) host.powerOff();
    cluster.run(5000);
    heal();
    host.powerOn();
    const former = cluster.status(host.index)?.lease.incarnation ?? 0;
    const hasJoined = (): boolean => (cluster.status(host.index)?.lease.incarnation ?? 0) > former;
    expect(simulation.waitFor(10_000, hasJoined, 0.02)).toBe(true);
    // Only the next entry puts the commit of the join on its disk.
    const hasNext = (): boolean =>
      host.agent.machine.raft.entriesAfter(statusOf(cluster, host).lease.incarnation).length > 0;
    expect(simulation.waitFor(100, hasNext, 0.02)).toBe(true);
    faults.isolate(host.index);
    cluster.run(500);
    host.killAgent();
    cluster.run(3000);
    const status = statusOf(cluster, host);
    expect(status.facts.instances.filter(({ node }) => node === host.id)).toEqual([]);
    const runs = hasBooted ? [] : ['broker'];
    expect(simulation.world.running(host.index).map(primitiveOf)).toEqual(runs);
    expect(nodeViews(status).find(({ self }) => self)?.runs).toEqual(runs);
  });
});

describe('a node that has booted alone and started a warm standby', () => {
  it('shows that copy after a crash', () => {
    const resources = [frontGroup({ overlap: 'allowed' }, true)];
    const cluster = new Cluster({ seed: 4, nodes: 2, resources }).start();
    const { simulation, faults } = cluster;
    const host = cluster.otherThan(cluster.leader());
    cluster.run(500);
    faults.isolate(host.index);
    host.powerOff();
    host.powerOn();
    cluster.run(6000);
    host.killHeart(25);
    cluster.run(2000);
    const status = statusOf(cluster, host);
    // The new heart has continued the gate, so the address is still there too.
    const both = ['vip', 'web'];
    expect(simulation.world.running(host.index).map(primitiveOf).toSorted()).toEqual(both);
    expect(nodeViews(status).find(({ self }) => self)?.runs).toEqual(both);
  });
});
