/** Hosts that were hardened with `noexec`, in a cluster that begins with the last release. */
import { afterAll, beforeAll, expect, test } from 'vitest';
import { currentPackage } from '../kernels/current-package.ts';
import { script } from '../kernels/script.ts';
import type { Host } from '../lab/host.ts';
import { canRun } from '../lab/running-processes.ts';
import { config, holdfast, MachineCluster, TestPackages } from './machine-cluster.ts';

/** The last release that wrote the commands for resource agents to /var. */
const formerRelease = '02277421';
const commands = '/var/lib/holdfast/commands';
const soon = { timeout: 90_000, interval: 500 };

const agent = `#!/bin/sh
case $1 in
  start) systemctl start writer && systemd-run --collect -u helper sleep infinity ;;
  stop) systemctl stop writer; systemctl stop helper; exit 0 ;;
  monitor) systemctl is-active -q writer || exit 7 ;;
  meta-data) echo '<resource-agent name="units"><parameters/><actions/></resource-agent>' ;;
esac
`;
const hardened = `cluster: machines
resources:
  units: { agent: "ocf:lab:units" }
  state: { agent: "ocf:heartbeat:Stateful" }
clones:
  states: { of: state, promotable: true }
`;

const packages = new TestPackages();
let cluster: MachineCluster;
let former = '';
let current = '';

beforeAll(async () => {
  [former, current] = [await packages.former(formerRelease), await currentPackage()];
  cluster = await MachineCluster.up('noexec', former, {}, config);
});
afterAll(async () => {
  await cluster?.down();
  packages.remove();
});

async function change(host: Host, deb: string): Promise<void> {
  await host.copyIn(deb, '/srv/holdfast.deb');
  await script(host, 'dpkg --install /srv/holdfast.deb');
  await cluster.settled();
}

/** What a service of an earlier release gets, which has the directory in its PATH and no other variable. */
async function ownName(host: Host): Promise<string> {
  return (await script(host, `env -i PATH=${commands}:/usr/bin:/bin sh -c 'crm_node -n'`)).trim();
}

test('the commands for agents keep their path through an upgrade and on the way back', async () => {
  const alpha = cluster.lab.host('alpha');
  await change(alpha, current);
  expect(await ownName(alpha)).toBe('alpha');
  await alpha.copyIn(former, '/srv/holdfast.deb');
  await script(alpha, 'dpkg --unpack /srv/holdfast.deb');
  await script(alpha, `for name in ${commands}/*; do test -x $name || exit 1; done`);
  await script(alpha, 'dpkg --configure holdfast');
  await cluster.settled();
  expect(await ownName(alpha)).toBe('alpha');
});

test('with noexec, a promotable clone gets a primary', async () => {
  for (const host of cluster.lab.hosts) {
    await change(host, current);
    await host.writeFile('/usr/lib/ocf/resource.d/lab/units', agent);
    await host.writeFile(
      '/etc/systemd/system/writer.service',
      '[Service]\nExecStart=sleep infinity\n',
    );
    await script(
      host,
      `chmod +x /usr/lib/ocf/resource.d/lab/units; systemctl daemon-reload; mount --bind /var /var
      for place in /var /run /tmp; do mount -o remount,bind,noexec $place; done
      cp /bin/true /var/lib/true; if /var/lib/true; then exit 1; fi; systemctl restart holdfast`,
    );
    await cluster.settled();
  }
  await cluster.running.writeFile('/srv/cluster.yaml', hardened);
  await holdfast(cluster.running, 'apply', '-f', '/srv/cluster.yaml', '--yes');
  const promoted = async (): Promise<number> => {
    const { status } = JSON.parse(await holdfast(cluster.running, 'status', '--json'));
    return status.facts.instances.filter(({ role }) => role === 'promoted').length;
  };
  await expect.poll(promoted, soon).toBe(1);
  expect(await ownName(cluster.running)).toBe(cluster.running.name);
});

test('with noexec, the units that an agent has started end with the lease', async () => {
  const { hosts } = cluster.lab;
  const running = async (host: Host): Promise<number> => {
    const root = `/proc/${host.pid}/root`;
    const pids = await script(host, 'systemctl show -P MainPID writer helper');
    return pids.split(/\s+/).filter((pid) => Number(pid) > 0 && canRun(`${root}/proc/${pid}`))
      .length;
  };
  const counts = (): Promise<number[]> => Promise.all(hosts.map(running));
  await expect.poll(async () => (await counts()).toSorted(), soon).toEqual([0, 0, 2]);
  const owner = hosts[(await counts()).indexOf(2)] as Host;
  const others = hosts.filter((host) => host !== owner);
  await cluster.lab.partition([[owner.name], others.map(({ name }) => name)]);
  await expect.poll(() => Promise.all(others.map(running)), soon).toContain(2);
  expect(await running(owner)).toBe(0);
  await cluster.lab.heal();
});

test('status reports a command that cannot be executed', async () => {
  const host = cluster.running;
  await script(
    host,
    'chmod -x /usr/lib/holdfast/bin/stand-ins/systemctl; systemctl restart holdfast',
  );
  await expect
    .poll(async () => (await host.exec(['holdfast', 'status', '--json'])).stdout, soon)
    .toContain('cannot be executed');
});
