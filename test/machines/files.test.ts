import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { sitePath, siteText } from '../e2e/files-cluster.ts';
import type { Host } from '../lab/host.ts';
import { patientClient } from '../lab/observer-handle.ts';
import { follow } from '../remedies/follow.ts';
import { floatingIp, holdfast, MachineCluster, TestPackages } from './machine-cluster.ts';

/** The first example of README. */
const config = `cluster: machines
resources:
  ip: { agent: address, with: { ip: ${floatingIp}/24 } }
  web: { agent: "systemd:nginx", health: http }
groups:
  site: { members: [ip, web], overlap: allowed, warm-standby: true }
`;
const soon = { timeout: 60_000, interval: 1000 };

describe('the files of a unit on two machines', () => {
  const packages = new TestPackages();
  let cluster: MachineCluster;
  let active: Host;
  let standby: Host;

  const mainPid = (host: Host): Promise<string> =>
    host.execOrThrow(['systemctl', 'show', '-P', 'MainPID', 'nginx']);
  const push = async (): Promise<string> => {
    const { exitCode, stdout, stderr } = await active.exec(['holdfast', 'files', 'push', 'web']);
    return `${exitCode}\n${stdout}${stderr}`;
  };

  beforeAll(async () => {
    const { deb } = await packages.current();
    cluster = await MachineCluster.up('files-unit', deb, { hosts: 2 }, config);
    active = await cluster.activeHost();
    standby = cluster.lab.hosts.find((host) => host !== active) ?? expect.fail('no other host');
  });
  afterAll(async () => {
    await cluster?.down();
    packages.remove();
  });

  test('are pushed and reloaded without a restart or a failed request; broken ones stay where they are', async () => {
    const before = await Promise.all([active, standby].map(mainPid));
    // The lab gives each machine a site with its own name.
    for (const host of [active, standby]) await host.writeFile(sitePath, siteText('first'));
    await holdfast(
      active,
      'resource',
      'set',
      'web',
      'files={paths: [/etc/nginx], test: nginx -t}',
      '--wait',
    );
    const hasBase = async (host: Host): Promise<boolean> =>
      (await host.exec(['test', '-e', '/var/lib/holdfast/files/web/base.json'])).exitCode === 0;
    await expect
      .poll(() => Promise.all([active, standby].map(hasBase)), soon)
      .toEqual([true, true]);
    const observer = await cluster.lab.observe({ address: floatingIp, ...patientClient });
    await observer.waitForAnswer({ from: active.name });
    await active.writeFile(sitePath, siteText('second'));
    expect(await push()).toMatch(
      new RegExp(
        `^0\n.*\n${standby.name}: 1 change, reloaded\n${active.name}: no change, reloaded\n$`,
      ),
    );
    await active.writeFile(sitePath, 'server { lisen 80; }\n');
    expect(await push()).toMatch(/^107\n.*unknown directive "lisen"/);
    const { failures, answers } = await observer.stop();
    expect([failures, Object.keys(answers)]).toEqual([{}, [active.name]]);
    expect(await standby.readFile(sitePath)).toBe(siteText('second'));
    expect(await Promise.all([active, standby].map(mainPid))).toEqual(before);
    await active.writeFile(sitePath, siteText('second'));
  });

  test('come with the version of its package', async () => {
    const older = '/^Package: nginx$/,/^$/s/^Version: .*/Version: 1.0-1/';
    await standby.execOrThrow(['sed', '-i', older, '/var/lib/dpkg/status']);
    await follow(active, {
      code: 'package-differs',
      proposes: 'holdfast files diff web',
      exitCode: 1,
      shows: /packages: nginx 1\.0-1, nginx-common /,
    });
  });
});
