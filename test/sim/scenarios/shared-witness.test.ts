import { afterEach, describe, expect, it } from 'vitest';
import type { ClusterState } from '../../../src/core/store/cluster-state.ts';
import { defaultNode } from '../../../src/model/config.ts';
import { someNeedNoProof } from '../../../src/model/fencing/takeover-needs.ts';
import type { Host } from '../host.ts';
import { hostNames, primitive } from '../sample-cluster.ts';
import { Cluster } from '../support/cluster.ts';
import { SealingMachines } from '../support/sealing-machines.ts';

/** D, S, and 200 ms for commits and starts: no longer than with a third node. */
const TAKEOVER_MS = 1200;
const PASSWORD = 'correct-horse';

let machines: SealingMachines;
let cluster: Cluster;

/** The cluster begins as after an upgrade: its witness has the log in plain text, and then reports what it is. */
function start(seed: number, nodes = 3): readonly [Host, Host, Host] {
  machines = new SealingMachines(hostNames[nodes - 1] ?? '');
  const resources = [primitive('db', { kind: 'process' })];
  cluster = new Cluster({ seed, nodes, witness: true, resources, machines });
  cluster.simulation.powerOnAll();
  cluster.untilActive(['db'], 10_000);
  cluster.run(6000);
  const owner = cluster.ownerOf('db');
  const witness = cluster.host(nodes - 1);
  expect(stateOf(owner)?.member(witness.id)?.isSharedWitness).toBe(true);
  return [owner, cluster.otherThan(owner, witness), witness];
}

afterEach(() => {
  expect(cluster.simulation.failure).toBeUndefined();
  expect(machines.refused).toEqual([]);
  expect(machines.seenByWitness.filter((text) => text.includes(PASSWORD))).toEqual([]);
});

function stateOf(host: Host): ClusterState | undefined {
  return machines.running.get(host.id)?.state;
}

function until(isSo: () => boolean, withinMs = 20_000): void {
  expect(cluster.simulation.waitFor(withinMs, isSo, 20), String(isSo)).toBe(true);
}

/** Each change is one entry with a password. */
function change(by: Host, times: number, padding = ''): void {
  for (let count = 1; count <= times; count += 1) {
    const parameters = { password: `${PASSWORD}-${count}`, padding };
    const templates = { login: { parameters } } as never;
    expect(cluster.configure(() => ({ templates }), by)).toMatchObject({ kind: 'done' });
  }
}

/** Its program may end before the power goes off. */
function shutDown(host: Host): void {
  cluster.askAndWait(host.index, { kind: 'leave', by: 'test' }, 5000);
  until(() => machines.ended.includes(host.id));
  cluster.run(3000);
  host.powerOff();
}

describe('a shared witness with a sealed log', () => {
  it.each([1, 2, 3])('lets the other node take over (seed %i)', (seed) => {
    const [owner, other] = start(seed);
    change(other, 2);
    owner.powerOff();
    cluster.untilActive(['db'], TAKEOVER_MS);
    expect(cluster.ownerOf('db')).toBe(other);
  });

  it.each([
    ['entries', 1, ''],
    ['a snapshot', 45, ''],
    ['a snapshot of several boxes', 25, 'ü€'.repeat(30_000)],
  ])('hands %s to a node that was off while the other one failed', (_what, times, padding) => {
    const [owner, other, witness] = start(4);
    other.powerOff();
    cluster.run(8000);
    change(owner, times, padding);
    cluster.run(3000);
    const { config, configVersion } = stateOf(owner) ?? {};
    owner.powerOff();
    witness.powerOff();
    witness.powerOn();
    other.powerOn();
    cluster.untilActive(['db'], 30_000);
    expect(stateOf(other)).toMatchObject({ config, configVersion });
    expect(cluster.leader()).toBe(other);
  });

  it.each([
    ['entries', 1],
    ['a snapshot', 45],
  ])('hands %s under a new key to a node that was off during a removal', (_what, times) => {
    const [owner, other, witness] = start(4, 4);
    const removed = cluster.otherThan(owner, other, witness);
    shutDown(removed);
    cluster.run(15_000);
    other.powerOff();
    cluster.run(8000);
    const removal = { node: removed.id, newDatagramSecret: undefined, by: 'test' };
    const answer = cluster.askAndWait(owner.index, { kind: 'remove-node', ...removal }, 5000);
    expect(answer).toMatchObject({ kind: 'done' });
    cluster.run(100);
    const seen = machines.seenByWitness.length;
    change(owner, times);
    cluster.run(3000);
    expect(machines.seenByWitness.slice(seen).join()).not.toMatch(/"box":"[^".]*"/);
    const { config, configVersion } = stateOf(owner) ?? {};
    owner.powerOff();
    other.powerOn();
    cluster.untilActive(['db'], 30_000);
    expect(stateOf(other)).toMatchObject({ config, configVersion });
    expect([...machines.keys.keys()]).toEqual([owner.id, other.id]);
  });

  it('catches up from a snapshot, and has neither resources nor passwords in its state', () => {
    const [owner, other, witness] = start(5);
    witness.powerOff();
    change(owner, 45);
    witness.powerOn();
    until(() => stateOf(witness)?.configVersion === stateOf(owner)?.configVersion);
    expect(stateOf(witness)?.snapshot()).not.toMatch(/correct-horse|"db"/);
    cluster.run(15_000);
    owner.powerOff();
    cluster.untilActive(['db'], 10_000);
    expect(cluster.ownerOf('db')).toBe(other);
  });

  it('follows the versions of the configuration, also through changes that change nothing', () => {
    const [owner, , witness] = start(6);
    for (const detectMaxMs of [4000, 4000, 5000]) {
      cluster.configure(({ options }) => ({ options: { ...options, detectMaxMs } }), owner);
      cluster.run(500);
      expect(stateOf(witness)?.configVersion).toBe(stateOf(owner)?.configVersion);
      expect(stateOf(witness)?.config?.options.detectMaxMs).toBe(detectMaxMs);
    }
  });

  it('does not call a node down by its lease if takeovers need fencing', () => {
    const [owner, other, witness] = start(8);
    cluster.configure(({ options }) => ({ options: { ...options, takeover: 'fencing' } }), owner);
    cluster.run(500);
    other.powerOff();
    until(() => stateOf(witness)?.member(other.id)?.presence === 'lost');
    // This is what its loss controller would ask as the leader.
    const config = stateOf(witness)?.config;
    expect(config && someNeedNoProof(config)).toBe(false);
  });

  it('lets a node take over from the one that returned first after both were shut down', () => {
    const [owner, other] = start(7);
    shutDown(other);
    shutDown(owner);
    other.powerOn();
    cluster.untilActive(['db'], 30_000);
    cluster.run(3000);
    other.powerOff();
    owner.powerOn();
    cluster.untilActive(['db'], 30_000);
    expect(cluster.ownerOf('db')).toBe(owner);
  });

  it('is not needed when both nodes return after they were shut down', () => {
    const [owner, other, witness] = start(9);
    shutDown(other);
    shutDown(owner);
    witness.powerOff();
    other.powerOn();
    owner.powerOn();
    cluster.untilActive(['db'], 30_000);
    expect([owner, other]).toContain(cluster.leader());
  });

  it.each([
    ['the witness', [0, 1, 2]],
    ['one of the last two nodes', [0, 1, 3]],
  ])('starts without %s after three nodes were shut down', (_what, returning) => {
    const [, , witness] = start(7, 4);
    for (const index of [0, 1, 2]) shutDown(cluster.host(index));
    witness.powerOff();
    for (const index of returning) cluster.host(index).powerOn();
    cluster.untilActive(['db'], 30_000);
  });

  it('lends a vote to a node with the role learner while no other node is there', () => {
    start(7, 4);
    const first = cluster.host(0);
    const second = cluster.host(1);
    const learner = cluster.host(2);
    const role = { [learner.id]: { ...defaultNode, role: 'learner' as const } };
    cluster.configure(({ nodes }) => ({ nodes: { ...nodes, ...role } }), first);
    const votes = (): boolean => cluster.status(3)?.raft.voters.includes(learner.id) === true;
    until(() => !votes());
    shutDown(first);
    shutDown(second);
    cluster.untilActive(['db'], 30_000);
    const resources = [primitive('web', { kind: 'process' })];
    expect(cluster.configure(() => ({ resources }), learner)).toMatchObject({ kind: 'done' });
    cluster.untilActive(['web'], 10_000);
    first.powerOn();
    second.powerOn();
    until(() => !votes());
  });

  it.each([
    [3, 1],
    [3, 2],
    [4, 2],
  ])('blocks nothing if its role was missing (%i members, seed %i)', (nodes, seed) => {
    machines = new SealingMachines(hostNames[nodes - 1] ?? '');
    const resources = [primitive('db', { kind: 'process' })];
    cluster = new Cluster({ seed, nodes, resources, machines });
    cluster.simulation.powerOnAll();
    cluster.untilActive(['db'], 10_000);
    cluster.run(3000);
    expect([...(stateOf(cluster.host(0))?.orders() ?? [undefined])]).toEqual([]);
  });

  it('brings a new node up to date while it leads, although its log began in plain text', () => {
    machines = new SealingMachines(hostNames[2] ?? '', 50);
    const resources = [primitive('db', { kind: 'process' })];
    cluster = new Cluster({ seed: 1, nodes: 3, witness: true, resources, machines });
    const first = cluster.host(0);
    const newcomer = cluster.host(1);
    const witness = cluster.host(2);
    machines.newcomers.add(newcomer.id);
    machines.isReportHeld = true;
    first.powerOn();
    witness.powerOn();
    cluster.untilActive(['db'], 30_000);
    expect(stateOf(witness)?.snapshot()).toContain('"db"');
    machines.isReportHeld = false;
    cluster.run(6000);
    first.powerOff();
    witness.powerOff();
    witness.powerOn();
    newcomer.powerOn();
    until(() => cluster.ownersOf('db').includes(newcomer.index), 30_000);
  });
});
