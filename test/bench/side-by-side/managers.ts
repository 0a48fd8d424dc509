import type { Host } from '../../lab/host.ts';
import { Lab } from '../../lab/lab.ts';
import { corosyncConfig, enable } from '../../machines/former-managers.ts';
import {
  floatingIp,
  holdfast,
  MachineCluster,
  nameSite,
  TestPackages,
  until,
} from '../../machines/machine-cluster.ts';
import { KeepalivedPair } from '../keepalived-pair.ts';

/** A cluster manager with Debian's nginx behind a floating address, on booted machines. */
export interface Manager {
  readonly lab: Lab;
  /** The systemd units of its own processes. */
  readonly units: readonly string[];
  /** Waits until all nodes work and no failure is remembered. All hosts are on. */
  whole(): Promise<void>;
  move(from: Host, to: Host): Promise<unknown>;
}

/** `pair` is README's pair, and runs nginx on both hosts as keepalived does. The other two run one nginx on three hosts. */
export const managers: Readonly<Record<string, () => Promise<Manager>>> = {
  pair: () => startHoldfast(2, ', health: http', ', overlap: allowed, warm-standby: true'),
  keepalived: () => onMachines(2, startKeepalived),
  holdfast: () => startHoldfast(3),
  Pacemaker: () => onMachines(3, startPacemaker),
};

const labName = (): string => `side${process.pid % 1_000_000}`;

/** The limit of losses is off, because the bench switches the same few hosts off again and again. */
async function startHoldfast(hosts: number, web = '', site = ''): Promise<Manager> {
  const config = `cluster: bench
options: { loss-limit: 0 }
resources:
  ip: { agent: address, with: { ip: ${floatingIp}/24 } }
  web: { agent: "systemd:nginx"${web} }
groups: { site: { members: [ip, web]${site} } }
`;
  const { deb } = await new TestPackages().current();
  const cluster = await MachineCluster.up(labName(), deb, { hosts }, config);
  return {
    lab: cluster.lab,
    units: ['holdfast'],
    async whole() {
      await until('holdfast takes commands', async () => {
        await holdfast(cluster.running, 'resource', 'cleanup', 'site');
        return true;
      });
      await cluster.settled();
    },
    move: (from, to) => holdfast(from, 'resource', 'move', 'site', to.name),
  };
}

async function onMachines(hosts: number, start: (lab: Lab) => Promise<Manager>): Promise<Manager> {
  const packages = ['keepalived', 'pacemaker', 'pacemaker-cli-utils', 'corosync'];
  const lab = await Lab.up({ name: labName(), hosts, machines: true, owned: true, packages });
  try {
    await Promise.all(lab.hosts.map(nameSite));
    return await start(lab);
  } catch (error) {
    await lab.down();
    throw error;
  }
}

/** Pacemaker has no default for monitors. Ten seconds is the interval that IPaddr2 recommends. */
const resources = `<resources><group id="site">
  <meta_attributes id="meta"><nvpair id="stays" name="resource-stickiness" value="100"/></meta_attributes>
  <primitive id="ip" class="ocf" provider="heartbeat" type="IPaddr2">
    <instance_attributes id="with">
      <nvpair id="address" name="ip" value="${floatingIp}"/><nvpair id="mask" name="cidr_netmask" value="24"/>
    </instance_attributes>
    <operations><op id="ip-monitor" name="monitor" interval="10s"/></operations>
  </primitive>
  <primitive id="web" class="systemd" type="nginx">
    <operations><op id="web-monitor" name="monitor" interval="10s"/></operations>
  </primitive>
</group></resources>`;

/** Without fencing, as holdfast runs here. A fence device would add its own time. */
async function startPacemaker(lab: Lab): Promise<Manager> {
  for (const host of lab.hosts) {
    await host.writeFile('/etc/corosync/corosync.conf', corosyncConfig(lab));
    await host.execOrThrow([...enable, 'corosync', 'pacemaker']);
  }
  const [first] = lab.hosts;
  const untilOnline = (): Promise<void> =>
    until('all nodes of Pacemaker are online', async () =>
      /Online: \[( \w+){3} \]/.test(await first.execOrThrow(['crm_mon', '-1'])),
    );
  await until('Pacemaker has a DC', async () => {
    return (await first.exec(['crmadmin', '--dc_lookup', '--timeout=2s'])).exitCode === 0;
  });
  await first.execOrThrow(['crm_attribute', '--name', 'stonith-enabled', '--update', 'false']);
  await first.execOrThrow(['cibadmin', '--replace', '--scope=resources', '--xml-text', resources]);
  return {
    lab,
    units: ['corosync', 'pacemaker'],
    async whole() {
      await untilOnline();
      for (const words of ['--clear --resource site', '--cleanup', '--wait'])
        await first.execOrThrow(['crm_resource', ...words.split(' ')], { timeoutMs: 120_000 });
    },
    move: (from, to) =>
      from.execOrThrow(['crm_resource', '--move', '--resource', 'site', '--node', to.name]),
  };
}

/** nginx runs on all hosts, as is usual with keepalived, and a restart of keepalived gives the address away. */
async function startKeepalived(lab: Lab): Promise<Manager> {
  const cluster = new KeepalivedPair(lab);
  await cluster.start('1', '/usr/bin/pgrep -x nginx');
  return {
    lab,
    units: ['keepalived'],
    async whole() {
      await Promise.all(lab.hosts.map((it) => it.execOrThrow([...enable, 'nginx', 'keepalived'])));
      await cluster.untilSteady();
    },
    move: (from) => from.execOrThrow(['systemctl', 'restart', 'keepalived']),
  };
}
