import { afterEach, describe, expect, it } from 'vitest';
import type { ClusterState } from '../../../src/core/store/cluster-state.ts';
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
function start(seed: number): readonly [Host, Host, Host] {
  machines = new SealingMachines(hostNames[2] ?? '');
  const resources = [primitive('db', { kind: 'process' })];
  cluster = new Cluster({ seed, nodes: 3, witness: true, resources, machines });
  cluster.simulation.powerOnAll();
  cluster.untilActive(['db'], 10_000);
  cluster.run(6000);
  const owner = cluster.ownerOf('db');
  const witness = cluster.host(2);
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

  it('gives a vote to the first node that returns after both were shut down', () => {
    const [owner, other, witness] = start(7);
    const voters = (): unknown => cluster.status(witness.index)?.raft.voters.join();
    for (const host of [other, owner]) {
      cluster.askAndWait(host.index, { kind: 'leave', by: 'test' }, 5000);
      until(() => stateOf(witness)?.member(host.id)?.presence === 'left');
      if (host === owner) until(() => voters() === witness.id);
      cluster.run(1000);
      host.powerOff();
    }
    other.powerOn();
    cluster.untilActive(['db'], 30_000);
    expect(cluster.leader()).toBe(other);
  });
});
