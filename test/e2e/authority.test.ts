import { X509Certificate } from 'node:crypto';
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { servingNodes } from '../../src/features/coordination/problems.ts';
import type { Host } from '../lab/host.ts';
import { Lab } from '../lab/lab.ts';
import { installWeb } from '../lab/web.ts';
import { follow } from '../remedies/follow.ts';
import { agentUnit, floatingIp, holdfast, linkFlags, TestCluster, webConfig } from './cluster.ts';
import { startCoordination } from './coordination-unit.ts';
import { addWitness, startWitness } from './witnessed-pair.ts';

const soon = { timeout: 60_000, interval: 200 };

let lab: Lab;
let cluster: TestCluster;
let [alpha, beta, gamma, witness] = [] as unknown as [Host, Host, Host, Host];

beforeAll(async () => {
  lab = await Lab.up({ name: 'new-ca', hosts: ['alpha', 'beta', 'gamma', 'witness'], owned: true });
  [alpha, beta, gamma, witness] = lab.hosts as [Host, Host, Host, Host];
  const config = `${webConfig('default')}coordination: {}\n`;
  cluster = await TestCluster.among(lab, ['alpha', 'beta'], config);
}, 300_000);
afterAll(() => lab?.down());

function file(host: Host, name: string): string | undefined {
  const path = host.diskPath(`/etc/holdfast/${name}`);
  return existsSync(path) ? readFileSync(path, 'utf8') : undefined;
}

/** What a lost lease or a restart of the site would change. */
async function lives(): Promise<unknown> {
  const of = async (host: Host) => [
    (await cluster.status(host))?.lease.incarnation,
    (await host.exec(['pgrep', 'nginx'])).stdout,
  ];
  return await Promise.all([alpha, beta].map(of));
}

async function expectPresentAuthority(host: Host): Promise<void> {
  const present = file(alpha, 'authority.pem') ?? '';
  await expect.poll(() => file(host, 'authority.pem'), soon).toBe(present);
  const { publicKey } = new X509Certificate(present);
  const isSigned = () =>
    new X509Certificate(file(host, 'coordination.pem') ?? '').verify(publicKey);
  await expect.poll(isSigned, soon).toBe(true);
}

describe('the CA of a pair', { timeout: 300_000 }, () => {
  it('has its key on both nodes', async () => {
    await cluster.until('two copies', ({ authority }) => authority?.holders.length === 2);
    expect(file(beta, 'authority.key')).toContain('PRIVATE KEY');
  });

  it('is replaced when the key is lost, and while a node is off, without a failed request', async () => {
    await startWitness(witness);
    await addWitness(beta, witness);
    await cluster.until('three voters', ({ raft }) => raft.voters.length === 3);
    for (const host of [alpha, beta]) await startCoordination(host, [await agentUnit()]);
    const input = await holdfast(alpha, ['cluster', 'token']);
    const before = await lives();
    const client = await lab.observe({ address: floatingIp });
    await client.waitForAnswer();

    const keyFile = '/etc/holdfast/authority.key';
    // Both in one moment, or one node would repair the other.
    for (const { pid } of [alpha, beta]) rmSync(`/proc/${pid}/root${keyFile}`);
    await follow(beta, {
      code: 'ca-key',
      proposes: 'holdfast cluster replace-ca',
      first: async () => {
        await expect(holdfast(beta, ['cluster', 'token'])).rejects.toThrow('replace-ca');
        const plan = await holdfast(beta, ['cluster', 'replace-ca', '--dry-run']);
        expect(plan).toContain('would get a new CA, with its key on alpha and beta');
        expect(file(beta, 'authority.key')).toBeUndefined();
      },
    });
    expect(await holdfast(alpha, ['audit', '--json'])).toContain('replace the CA');
    const join = ['cluster', 'join', '-', ...linkFlags(gamma)];
    await expect(holdfast(gamma, join, { input })).rejects.toThrow('new CA');

    await installWeb(gamma);
    await cluster.join(gamma, alpha);
    // By default only voters run the service.
    await cluster.configure(
      `${webConfig('default')}coordination: { nodes: [alpha, beta, gamma] }\n`,
    );
    await startCoordination(gamma, [await agentUnit()]);
    // A heartbeat needs a key that only a stream between the two gives.
    const untilHeard = () =>
      cluster.until('gamma hears all', ({ peers }) => peers.filter((it) => it.heard).length === 3, {
        host: gamma,
      });
    await untilHeard();
    await cluster.until('all servers serve', (status) => servingNodes(status).length === 3);
    const logKey = (host: Host) => file(host, 'log.key')?.split(' ')[1];
    await expect.poll(() => logKey(gamma), soon).toBe(logKey(alpha) ?? 'none');

    await gamma.powerOff();
    for (const host of [alpha, beta]) {
      const former = file(alpha, 'authority.key');
      const report = JSON.parse(await holdfast(host, ['cluster', 'replace-ca', '--json']));
      expect(report.holders).toEqual(['alpha', 'beta']);
      expect(file(alpha, 'authority.key')).not.toBe(former);
    }
    await gamma.powerOn();
    await untilHeard();
    for (const host of [alpha, beta, gamma]) await expectPresentAuthority(host);

    expect((await client.stop()).failures).toEqual({});
    expect(await lives()).toEqual(before);
  });

  it('leaves files with which a node boots', async () => {
    await beta.powerOff();
    await beta.powerOn();
    await cluster.until(
      'beta works',
      ({ lease, trouble, authority }) =>
        lease.standing && trouble.length === 0 && (authority?.holders.length ?? 0) >= 2,
      { host: beta },
    );
  });

  it('loses its key on a node that was removed while it was off, when that node returns', async () => {
    const { authority } = await cluster.until(
      'a copy on beta',
      (it) => it.authority?.holders.some((node) => node === 'beta') === true,
      { host: alpha },
    );
    expect(authority?.holders).toContain('alpha');
    await beta.powerOff();
    const remove = ['node', 'remove', 'beta', '--yes'];
    await expect.poll(() => holdfast(alpha, remove), soon).toContain('beta is removed');
    expect(file(beta, 'authority.key')).toContain('PRIVATE KEY');
    await beta.powerOn();
    await expect.poll(() => file(beta, 'authority.key'), soon).toBeUndefined();
  });
});
