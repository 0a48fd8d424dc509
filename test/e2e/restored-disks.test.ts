import { execFileSync } from 'node:child_process';
import { rmSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { problemsOf } from '../../src/api/problems.ts';
import { servingNodes } from '../../src/features/coordination/problems.ts';
import type { Host } from '../lab/host.ts';
import { Lab } from '../lab/lab.ts';
import { agentUnit, holdfast, TestCluster } from './cluster.ts';
import { startCoordination } from './coordination-unit.ts';
import { serviceUnit } from './service-unit.ts';
import { addWitness, startWitness } from './witnessed-pair.ts';

const inTime = { timeout: 30_000, interval: 300 };
const config = `cluster: shop
resources:
  job: { agent: process, with: { command: sleep 777002 } }
`;
const data = ['/var/lib/holdfast', '/var/lib/holdfast-coordination'];

let cluster: TestCluster;

/** The host must be off. */
function takeSnapshot(host: Host, paths: readonly string[]): void {
  for (const path of paths.map((it) => host.diskPath(it)))
    execFileSync('cp', ['-a', path, `${path}.snapshot`]);
}

function restore(host: Host, paths: readonly string[]): void {
  for (const path of paths.map((it) => host.diskPath(it))) {
    rmSync(path, { recursive: true });
    execFileSync('cp', ['-a', `${path}.snapshot`, path]);
  }
}

async function remedies(host: Host): Promise<readonly (string | undefined)[]> {
  const status = await cluster.status(host);
  return status === undefined ? ['no answer'] : problemsOf(status).map(({ next }) => next);
}

/** What `systemctl restart holdfast` does. */
async function restartAgent(host: Host): Promise<void> {
  await host.writeFile('/run/holdfast/restart', '');
  await host.stopUnit('holdfast');
  await host.startUnit(await agentUnit());
}

async function untilMember(host: Host): Promise<void> {
  await cluster.until(
    `${host.name} is a member with a whole log`,
    ({ logTroubles, lease, raft }) => logTroubles === undefined && lease.standing && raft.quorate,
    { host, timeoutMs: inTime.timeout },
  );
}

function tree(host: Host, ...args: readonly string[]): Promise<string> {
  return holdfast(host, ['tree', ...args]).catch(String);
}

describe('three nodes with restored disks', { timeout: 240_000 }, () => {
  let [alpha, beta, gamma] = [] as unknown as [Host, Host, Host];

  async function untilServing(count: number): Promise<void> {
    await cluster.until(
      `${count} servers`,
      (status) => servingNodes(status).filter(({ votes }) => votes).length === count,
      {
        host: beta,
        timeoutMs: 60_000,
      },
    );
  }

  beforeAll(async () => {
    cluster = await TestCluster.up({ name: 'raft-three', config: `${config}coordination: {}\n` });
    [alpha, beta, gamma] = cluster.hosts as [Host, Host, Host];
    const agent = await agentUnit();
    await Promise.all(cluster.hosts.map((host) => startCoordination(host, [agent])));
    await untilServing(3);
    await holdfast(alpha, ['tree', 'create', '/key', 'first']);
    await Promise.all(cluster.hosts.map((host) => host.powerOff()));
    for (const host of cluster.hosts) takeSnapshot(host, data);
    await Promise.all(cluster.hosts.map((host) => host.powerOn()));
    await Promise.all(cluster.hosts.map(untilMember));
  }, 400_000);
  afterAll(() => cluster?.down());

  it('notice one machine that returns from a snapshot, and repair it', async () => {
    await expect.poll(() => tree(gamma, 'get', '/key'), inTime).toBe('first');
    await holdfast(gamma, ['tree', 'set', '/key', 'second']);
    await holdfast(gamma, ['resource', 'stop', 'job', '--wait']);
    await gamma.powerOff();
    restore(gamma, data);
    await gamma.powerOn();
    for (const unit of ['holdfast', 'holdfast-coordination']) {
      await expect
        .poll(() => gamma.unitLog(unit), inTime)
        .toMatch(/is in an older state.*the log is repaired/s);
    }
    await untilMember(gamma);
    await expect.poll(() => tree(gamma, 'get', '/key'), inTime).toBe('second');
  });

  it('stop the node that a restored majority contradicts, until a restart', async () => {
    await Promise.all(cluster.hosts.map((host) => host.powerOff()));
    for (const host of [beta, gamma]) restore(host, data);
    await Promise.all([beta.powerOn(), gamma.powerOn()]);
    await untilMember(beta);
    await expect.poll(() => tree(beta, 'get', '/key'), inTime).toBe('first');
    await holdfast(beta, ['tree', 'set', '/key', 'other']);
    await alpha.powerOn();
    for (const host of [alpha, beta]) {
      await expect
        .poll(() => remedies(host), inTime)
        .toContain('on alpha: systemctl restart holdfast');
    }
    expect(alpha.unitLog('holdfast')).toContain('another history than the majority');
    await restartAgent(alpha);
    await untilMember(alpha);
    await expect
      .poll(() => remedies(beta), inTime)
      .toContain('on alpha: systemctl restart holdfast-coordination');
    expect(await tree(alpha, 'get', '/key')).not.toBe('second');
    await alpha.stopUnit('holdfast-coordination');
    await alpha.startUnit(await serviceUnit('coordination'));
    await untilServing(3);
    await expect.poll(() => tree(alpha, 'get', '/key'), inTime).toBe('other');
    await holdfast(beta, ['resource', 'move', 'job', 'alpha', '--wait']);
  });
});

describe('two nodes', { timeout: 240_000 }, () => {
  const state = ['/var/lib/holdfast'];
  let [alpha, beta, witness] = [] as unknown as [Host, Host, Host];
  let lab: Lab;

  beforeAll(async () => {
    lab = await Lab.up({ name: 'raft-pair', hosts: ['alpha', 'beta', 'witness'], owned: true });
    [alpha, beta, witness] = lab.hosts as [Host, Host, Host];
    cluster = await TestCluster.among(lab, ['alpha', 'beta'], config);
  }, 300_000);
  afterAll(() => lab?.down());

  it('name the command that helps if their only voter has lost its log', async () => {
    await alpha.powerOff();
    rmSync(alpha.diskPath('/var/lib/holdfast/log'), { recursive: true });
    await alpha.powerOn();
    const recover = 'holdfast quorum recover --damaged alpha';
    await expect
      .poll(() => remedies(beta), inTime)
      .toContainEqual(expect.stringContaining(recover));
    const screen = await holdfast(alpha, ['status']);
    expect(screen).toMatch(
      /^alpha takes no part in its cluster.*the cluster log of alpha is damaged/s,
    );
    expect(screen).not.toContain('no resources yet');
    expect(await holdfast(beta, ['quorum', 'status']).catch(String)).toMatch(
      /alpha +voter +log needs a repair/,
    );
    await beta.stopUnit('holdfast');
    await holdfast(beta, [...recover.split(' ').slice(1), '--yes']);
    await beta.startUnit(await agentUnit());
    await untilMember(alpha);
  });

  it('stop a shared witness that has the history from before both were restored', async () => {
    await startWitness(witness);
    // The new voter first has to fetch the CA key.
    await expect.poll(() => addWitness(beta, witness).catch(String), inTime).toBeUndefined();
    const list = (): Promise<string> =>
      holdfast(witness, ['witness', 'list', '--json']).catch(String);
    await cluster.until('three voters', ({ raft }) => raft.voters.length === 3, {
      timeoutMs: 60_000,
    });
    const both = [alpha, beta];
    await Promise.all(both.map((host) => host.powerOff()));
    for (const host of both) takeSnapshot(host, state);
    await Promise.all(both.map((host) => host.powerOn()));
    await Promise.all(both.map(untilMember));
    // A snapshot of the leader would replace a log that is shorter than its own.
    for (const verb of ['stop', 'start', 'stop', 'start', 'stop']) {
      await holdfast(alpha, ['resource', verb, 'job', '--wait']);
    }
    await witness.stopUnit('holdfast-witness');
    await Promise.all(both.map((host) => host.powerOff()));
    for (const host of both) restore(host, state);
    await Promise.all(both.map((host) => host.powerOn()));
    await Promise.all(both.map(untilMember));
    await startWitness(witness);
    await expect
      .poll(() => remedies(alpha), inTime)
      .toContain('on witness: systemctl restart holdfast-witness');
    expect(await list()).toContain('another history');
    await witness.stopUnit('holdfast-witness');
    await startWitness(witness);
    await expect.poll(list, inTime).toContain('"isVoting": true');
  });
});
