import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { CommandResult } from '../lab/command.ts';
import type { Host } from '../lab/host.ts';
import { holdfast, TestCluster } from './cluster.ts';
import { launcher, makeUsrPrivate } from './private-usr.ts';

const config = `cluster: lab
resources:
  db: { agent: ocf:heartbeat:Dummy, with: { password: s3cret } }
`;
const accounts = `set -e
groupadd --force holdfast-view
useradd --no-create-home --groups holdfast-view vera
useradd --no-create-home ha1adm
echo 'ha1adm ALL=(ALL) NOPASSWD: /usr/sbin/crm_attribute -n hana_ha1_site_srHook_*' > /etc/sudoers.d/hana
# Those of Pacemaker, if the machine has them.
cd /usr/sbin && rm -f attrd_updater cibadmin crm_attribute crm_mon crm_node`;
const attribute = '/usr/sbin/crm_attribute -n hana_ha1_site_srHook_ROT';

let cluster: TestCluster;
let alpha: Host;

beforeAll(async () => {
  cluster = await TestCluster.up({
    name: `crm-${process.pid % 100_000}`,
    config,
    prepare: async (host) => {
      await makeUsrPrivate(host);
      await host.execOrThrow(['sh', '-c', accounts]);
      await host.execOrThrow([launcher, 'resource', 'commands', '--install']);
    },
  });
  alpha = cluster.host('alpha');
});
afterAll(() => cluster?.down());

function runAs(user: string, line: string, host: Host = alpha): Promise<CommandResult> {
  return host.exec(['runuser', '-u', user, '--', 'sh', '-c', line]);
}

/** What the replication hook of SAP HANA runs. */
function hook(state: string): Promise<CommandResult> {
  return runAs('ha1adm', `sudo ${attribute} -v ${state} -t crm_config -s SAPHanaSR`);
}

describe('the commands of Pacemaker in /usr/sbin', () => {
  it('let a hook set an attribute through sudo, which the audit records', async () => {
    expect(await hook('SOK')).toMatchObject({ exitCode: 0, stdout: '' });
    const read = () => runAs('root', `${attribute} -G -q`, cluster.host('beta'));
    await expect.poll(read).toMatchObject({ exitCode: 0, stdout: 'SOK\n' });
    await expect
      .poll(() => holdfast(alpha, ['audit']))
      .toMatch(/ha1adm.* as root.*set attribute hana_ha1_site_srHook_ROT/);
  });

  it('let the role view read, without secrets, and change nothing', async () => {
    expect((await runAs('vera', '/usr/sbin/crm_node -p')).stdout).toBe('alpha beta gamma \n');
    expect((await runAs('vera', '/usr/sbin/crm_mon -1')).stdout).toContain('db\tStarted');
    expect((await runAs('root', '/usr/sbin/cibadmin -Ql')).stdout).toContain('s3cret');
    const { stdout } = await runAs('vera', '/usr/sbin/cibadmin -Ql');
    expect(stdout).toContain('name="hana_ha1_site_srHook_ROT" value="SOK"');
    expect(stdout).not.toContain('s3cret');
    for (const line of [`${attribute} -v SFAIL`, '/usr/sbin/attrd_updater -n a -U 1']) {
      const { exitCode, stderr } = await runAs('vera', line);
      expect([exitCode, stderr]).toEqual([4, expect.stringContaining('needs the role configure')]);
    }
  });

  it('refuse a user without a role', async () => {
    expect(await runAs('ha1adm', `${attribute} -G`)).toMatchObject({ exitCode: 4, stdout: '' });
    const removal = await runAs('vera', `${launcher} resource commands --remove`);
    expect([removal.exitCode, removal.stderr]).toEqual([77, expect.stringContaining('sudo')]);
  });

  it('report no success for an attribute that only this node knows', async () => {
    await Promise.all(['beta', 'gamma'].map((name) => cluster.host(name).powerOff()));
    const { exitCode, stderr } = await hook('SFAIL');
    expect([exitCode, stderr]).toEqual([124, expect.stringContaining('has not confirmed')]);
  });

  it('end as in Pacemaker when the cluster does not run, and can be removed', async () => {
    await alpha.stopUnit('holdfast');
    await expect
      .poll(() => runAs('root', '/usr/sbin/cibadmin -Q'))
      .toMatchObject({ exitCode: 102 });
    await alpha.execOrThrow([launcher, 'resource', 'commands', '--remove']);
    expect((await runAs('root', '/usr/sbin/cibadmin -Q')).exitCode).toBe(127);
  });
});
