import { existsSync, globSync, readdirSync, rmSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { problemsOf } from '../../src/api/problems.ts';
import type { StatusReport } from '../../src/api/requests.ts';
import { servingNodes } from '../../src/features/coordination/problems.ts';
import type { Host } from '../lab/host.ts';
import { Lab } from '../lab/lab.ts';
import { flipBit, recordBytes } from '../runtime/disk/damage.ts';
import { agentUnit, holdfast, TestCluster } from './cluster.ts';
import { startCoordination } from './coordination-unit.ts';
import { serviceUnit } from './service-unit.ts';
import { addWitness, startWitness } from './witnessed-pair.ts';

const REPAIR_MS = 30_000;
const inTime = { timeout: REPAIR_MS, interval: 200 };
const nodeLog = '/var/lib/holdfast/log/segments';
const config = `cluster: shop
resources:
  job: { agent: process, with: { command: sleep 777001 } }
`;

let cluster: TestCluster;

/** The path of the newest segment in a directory, from outside the host. */
function newestIn(host: Host, directory: string): string {
  const found = globSync(`${host.diskPath('/var/lib')}${directory.slice(8)}/log-*`);
  return found.sort().at(-1) ?? expect.fail(`${host.name} has no log in ${directory}`);
}

function flipLastBit(host: Host, directory: string): void {
  const path = newestIn(host, directory);
  flipBit(path, recordBytes(path) - 1);
}

async function runsJob(): Promise<boolean> {
  const found = cluster.running.map((host) => host.exec(['pgrep', '-f', '^sleep 777001']));
  return (await Promise.all(found)).some(({ exitCode }) => exitCode === 0);
}

function untilSays(host: Host, trouble: RegExp): Promise<StatusReport> {
  const says = (status: StatusReport): boolean => trouble.test(status.trouble.join());
  return cluster.until(`${host.name} says ${trouble}`, says, { host });
}

async function untilRepaired(host: Host): Promise<void> {
  const isWhole = ({ trouble, lease, raft }: StatusReport): boolean =>
    trouble.length === 0 && lease.standing && raft.quorate;
  await cluster.until(`${host.name} is whole`, isWhole, { host, timeoutMs: REPAIR_MS });
}

/** The stop was confirmed before the damage. */
async function expectJobIsStopped(hosts: readonly Host[]): Promise<void> {
  for (const host of hosts) {
    const says = (): Promise<string> => holdfast(host, ['why', 'job']).catch(String);
    await expect.poll(says, inTime).toContain('set to stopped');
  }
  expect(await runsJob()).toBe(false);
}

describe('three nodes', { timeout: 180_000 }, () => {
  let [alpha, beta, gamma] = [] as unknown as [Host, Host, Host];

  beforeAll(async () => {
    cluster = await TestCluster.up({ name: 'disk-three', config: `${config}coordination: {}\n` });
    [alpha, beta, gamma] = cluster.hosts as [Host, Host, Host];
    const agent = await agentUnit();
    await Promise.all(cluster.hosts.map((host) => startCoordination(host, [agent])));
  }, 300_000);
  afterAll(() => cluster?.down());

  function untilAllServe(): Promise<StatusReport> {
    const allServe = (status: StatusReport): boolean =>
      servingNodes(status).filter(({ votes }) => votes).length === 3;
    return cluster.until('all serve', allServe, { timeoutMs: REPAIR_MS });
  }

  async function expectTreeOn(host: Host): Promise<void> {
    const read = (): Promise<string> => holdfast(host, ['tree', 'get', '/keep']).catch(String);
    await expect.poll(read, inTime).toBe('me');
  }

  it('repair a flipped bit in the last record of a coordination server', async () => {
    await untilAllServe();
    await holdfast(alpha, ['tree', 'create', '/keep', 'me']);
    const unit = await serviceUnit('coordination');
    await beta.stopUnit(unit.name);
    flipLastBit(beta, '/var/lib/holdfast-coordination/log');
    await beta.startUnit(unit);
    await expect.poll(() => beta.unitLog(unit.name), inTime).toMatch(/log-\d+: only.*repaired/s);
    await expectTreeOn(beta);
  });

  it('repair the first node, which has lost all its directories, without a new join', async () => {
    await alpha.powerOff();
    for (const name of ['holdfast', 'holdfast-coordination/log']) {
      rmSync(alpha.diskPath(`/var/lib/${name}`), { recursive: true });
    }
    await alpha.powerOn();
    await untilRepaired(alpha);
    expect(alpha.unitLog('holdfast')).toContain('/var/lib/holdfast/log: there is no log');
    await expectTreeOn(alpha);
    expect((await cluster.untilCalm()).raft.voters).toContain('alpha');
  });

  it('keep a confirmed change if a damaged node meets one that has missed it', async () => {
    await gamma.powerOff();
    await cluster.until('gamma is down', ({ facts }) =>
      facts.members.some(({ node, presence }) => node === 'gamma' && presence === 'down'),
    );
    await holdfast(alpha, ['resource', 'stop', 'job', '--wait']);
    await Promise.all([alpha.powerOff(), beta.powerOff()]);
    flipBit(newestIn(beta, nodeLog), 0);
    await Promise.all([beta.powerOn(), gamma.powerOn()]);
    await untilSays(beta, /log-\d+: its first bytes are damaged.*kept in .*log\.damaged-/);
    const isQuorate = ({ raft }: StatusReport): boolean => raft.quorate;
    await expect(cluster.until('a quorum', isQuorate, { timeoutMs: 8000 })).rejects.toThrow();
    await alpha.powerOn();
    await untilRepaired(beta);
    await expectJobIsStopped(cluster.hosts);
    expect(readdirSync(beta.diskPath('/var/lib/holdfast')).join()).toContain('log.damaged-');
  });
});

describe('two nodes', { timeout: 180_000 }, () => {
  let [alpha, beta, witness] = [] as unknown as [Host, Host, Host];
  let lab: Lab;

  beforeAll(async () => {
    lab = await Lab.up({ name: 'disk-pair', hosts: ['alpha', 'beta', 'witness'], owned: true });
    [alpha, beta, witness] = lab.hosts as [Host, Host, Host];
    cluster = await TestCluster.among(lab, ['alpha', 'beta'], config);
  }, 300_000);
  afterAll(() => lab?.down());

  it('wait if the only voter is damaged, and continue with the log of the other one', async () => {
    await holdfast(beta, ['resource', 'stop', 'job', '--wait']);
    await Promise.all([alpha.powerOff(), beta.powerOff()]);
    flipLastBit(alpha, nodeLog);
    await Promise.all([alpha.powerOn(), beta.powerOn()]);
    await untilSays(alpha, /log-\d+: only \d+ of its \d+ bytes/);
    expect(await runsJob()).toBe(false);
    const names = (status: StatusReport): boolean =>
      problemsOf(status).some(({ next }) => next?.includes('quorum recover --damaged alpha'));
    await cluster.until('beta names the remedy', names, { host: beta });
    await beta.stopUnit('holdfast');
    await holdfast(beta, ['quorum', 'recover', '--damaged', 'alpha', '--yes']);
    await beta.startUnit(await agentUnit());
    await untilRepaired(alpha);
    await expectJobIsStopped([alpha, beta]);
  });

  it('repair their shared witness', async () => {
    const keyFile = '/etc/holdfast/authority.key';
    await expect.poll(() => existsSync(beta.diskPath(keyFile)), inTime).toBe(true);
    await startWitness(witness);
    await addWitness(beta, witness);
    const list = (): Promise<string> =>
      holdfast(witness, ['witness', 'list', '--json']).catch(String);
    await cluster.until('three voters', ({ raft }) => raft.voters.length === 3);
    await holdfast(beta, ['resource', 'start', 'job']);
    await cluster.untilCalm();
    await witness.stopUnit('holdfast-witness');
    flipLastBit(witness, '/var/lib/holdfast-witness/*/state/log/segments');
    await startWitness(witness);
    const journal = (): string => witness.unitLog('holdfast-witness');
    await expect.poll(journal, inTime).toMatch(/log-\d+: only.*repaired/s);
    await expect.poll(list, inTime).toContain('"isVoting": true');
    await beta.powerOff();
    await cluster.until('alpha continues with the witness', ({ facts }) =>
      facts.members.some(({ node, presence }) => node === 'beta' && presence === 'down'),
    );
  });
});
