import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { Host } from '../lab/host.ts';
import { floatingIp, holdfast, MachineCluster, TestPackages } from './machine-cluster.ts';

/** The first example of README. The address returns to beta, which has no vote. */
const config = `cluster: machines
nodes:
  beta: { role: learner }
resources:
  ip: { agent: address, with: { ip: ${floatingIp}/24 } }
  web: { agent: "systemd:nginx", health: http }
groups:
  site: { members: [ip, web], overlap: allowed, warm-standby: true }
rules:
  - prefer: { resource: ip, node: beta, score: 10000 }
`;
const typo = '/etc/nginx/conf.d/typo.conf';
const soon = { timeout: 90_000, interval: 500 };

describe('systemctl restart of a warm standby', () => {
  const packages = new TestPackages();
  let cluster: MachineCluster;
  let beta: Host;

  const status = async () => (await beta.exec(['holdfast', 'status'])).stdout.replace(/\s+/g, ' ');
  const restart = () => beta.exec(['systemctl', 'restart', 'nginx']);
  const mainPid = () => beta.execOrThrow(['systemctl', 'show', '-P', 'MainPID', 'nginx']);

  /** Ends with a correct file, while the cluster waits for its next try. */
  async function mistype() {
    await expect.poll(status, soon).toMatch(/ site running beta /);
    await beta.writeFile(typo, 'lisen 80;\n');
    await restart();
    await expect.poll(status, soon).toMatch(/web failed [4-9] times on beta .*lisen.* next try/);
    await beta.execOrThrow(['rm', typo]);
  }

  async function repair() {
    expect(await restart()).toMatchObject({ exitCode: 0, stderr: '' });
    const pid = await mainPid();
    await expect.poll(status, { ...soon, timeout: 10_000 }).toMatch(/ site running beta /);
    expect(await holdfast(beta, 'status', 'web')).not.toMatch(/^failure /m);
    expect(await mainPid()).toBe(pid);
  }

  beforeAll(async () => {
    const { deb } = await packages.current();
    cluster = await MachineCluster.up('manual-start', deb, { hosts: 2 }, config);
    beta = cluster.lab.host('beta');
  });
  afterAll(async () => {
    await cluster?.down();
    packages.remove();
  });

  test('ends the wait after failed starts, and the address returns; a ban skips it', async () => {
    await mistype();
    expect(await status()).toContain(`${floatingIp} is on alpha; beta could not take over`);
    await repair();
    await mistype();
    await holdfast(beta, 'resource', 'ban', 'site', 'beta');
    expect([(await restart()).exitCode, (await mainPid()).trim()]).toEqual([0, '0']);
    await holdfast(beta, 'resource', 'clear', 'site');
    await holdfast(beta, 'resource', 'cleanup', 'web');
  });

  test('does the same on a node that has booted alone', async () => {
    await Promise.all(cluster.lab.hosts.map((host) => host.powerOff()));
    await beta.powerOn();
    await expect.poll(status, soon).toContain('beta continues alone');
    await mistype();
    await repair();
  });
});
