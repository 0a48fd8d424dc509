/* The power-off of a primary without holdfast. */

import { KernelCluster } from '../../kernels/kernel-cluster.ts';
import { script } from '../../kernels/script.ts';
import { installRecords, recordsDirectory } from '../../kernels/volumes/services.ts';
import { Site, siteAddress, volumeRelease } from '../../kernels/volumes/site.ts';
import type { Host } from '../../lab/host.ts';
import { Lab } from '../../lab/lab.ts';
import { corosyncConfig, enable } from '../../machines/former-managers.ts';
import type { BenchOptions } from '../options.ts';
import { makeByHand } from './by-hand.ts';

export const handDisk = { name: 'hand', sizeMb: 160 } as const;

export interface Baselines {
  readonly stepsMs: number[];
  readonly pacemakerMs: number[];
}

const mount = `mount /dev/drbd0 ${recordsDirectory}`;
const serve = `ip address add ${siteAddress}/24 dev net0; systemctl start records`;

const pairs = (id: string, tag: string, values: Readonly<Record<string, string>>): string =>
  `<${tag} id="${id}-${tag}">${Object.entries(values)
    .map(([name, value]) => `<nvpair id="${id}-${name}" name="${name}" value="${value}"/>`)
    .join('')}</${tag}>`;
const ocf = (id: string, provider: string, type: string, values: Record<string, string>): string =>
  `<primitive id="${id}" class="ocf" provider="${provider}" type="${type}">${pairs(id, 'instance_attributes', values)}`;

/** Without fencing, which is unsafe with DRBD. A fence device would add its own time. */
const configuration = `<configuration><crm_config>
  ${pairs('options', 'cluster_property_set', { 'stonith-enabled': 'false' })}</crm_config><nodes/><resources>
  <clone id="disk">${pairs('disk', 'meta_attributes', { promotable: 'true', notify: 'true', 'clone-max': '2' })}
    ${ocf('r0', 'linbit', 'drbd', { drbd_resource: 'r0' })}<operations>
      <op id="r0-p" name="monitor" interval="29s" role="Promoted"/><op id="r0-u" name="monitor" interval="31s" role="Unpromoted"/>
    </operations></primitive></clone>
  <group id="site">${pairs('site', 'meta_attributes', { 'resource-stickiness': '100' })}
    ${ocf('files', 'heartbeat', 'Filesystem', { device: '/dev/drbd0', directory: recordsDirectory, fstype: 'ext4' })}</primitive>
    ${ocf('ip', 'heartbeat', 'IPaddr2', { ip: siteAddress, cidr_netmask: '24' })}</primitive>
    <primitive id="records" class="systemd" type="records"/></group></resources><constraints>
  <rsc_location id="not-gamma" rsc-pattern=".*" node="gamma" score="-INFINITY" resource-discovery="never"/>
  <rsc_colocation id="with" rsc="site" with-rsc="disk" with-rsc-role="Promoted" score="INFINITY"/>
  <rsc_order id="after" first="disk" first-action="promote" then="site" then-action="start"/></constraints></configuration>`;

export async function baselines({ runs, progress }: BenchOptions): Promise<Baselines> {
  const lab = await Lab.up({
    name: `hand-${process.pid % 100_000}`,
    hosts: ['alpha', 'bravo', 'gamma'],
    release: volumeRelease,
    packages: ['pacemaker', 'pacemaker-cli-utils', 'corosync'],
    kernels: { disks: [handDisk], slow: Number(process.env.HOLDFAST_LAB_SLOW ?? 4) },
    owned: true,
    say: progress,
  });
  const site = new Site(new KernelCluster(lab), false);
  try {
    await Promise.all(site.pair.map(installRecords));
    await makeByHand(site.pair, 0, `/dev/disk/by-id/virtio-${handDisk.name}`);
    await script(lab.host('alpha'), `${mount}; echo 0 >${recordsDirectory}/last; ${serve}`);
    site.startClients();
    const result: Baselines = { stepsMs: [], pacemakerMs: [] };
    while (result.stepsMs.length < runs) result.stepsMs.push(await failOverByHand(site));
    await startPacemaker(site);
    while (result.pacemakerMs.length < runs) result.pacemakerMs.push(await failOver(site));
    return result;
  } finally {
    await site.down();
  }
}

async function primaryInSync(site: Site): Promise<Host> {
  const primary = await site.serving();
  await site.cluster.until(
    'both copies are current',
    async () => /cs:Connected .*UpToDate\/UpToDate/.test(await script(primary, 'cat /proc/drbd')),
    600_000,
  );
  return primary;
}

/** The time of the commands alone, without any wait for the failure to be noticed. */
async function failOverByHand(site: Site): Promise<number> {
  const primary = await primaryInSync(site);
  const [other = primary] = site.pair.filter((it) => it !== primary);
  await primary.powerOff();
  const steps = `drbdadm -- --force disconnect r0; drbdadm primary r0; ${mount}; ${serve}`;
  const tookMs = await script(
    other,
    `from=$(date +%s%3N); ${steps}; echo $(($(date +%s%3N) - from)); drbdadm connect r0`,
  );
  await primary.powerOn();
  await script(primary, 'udevadm settle; drbdadm up r0');
  return Number(tookMs);
}

async function startPacemaker(site: Site): Promise<void> {
  const { lab } = site.cluster;
  const stop = `systemctl stop records; ip address del ${siteAddress}/24 dev net0; umount ${recordsDirectory}; drbdadm secondary r0`;
  await script(await primaryInSync(site), stop);
  for (const host of site.pair) await script(host, 'drbdadm down r0');
  for (const host of lab.hosts) {
    await host.writeFile('/etc/corosync/corosync.conf', corosyncConfig(lab));
    await script(host, `${enable.join(' ')} corosync pacemaker; sync`);
  }
  const asked = lab.host('gamma');
  await untilOnline(site);
  await asked.execOrThrow(['cibadmin', '--replace', '--xml-text', configuration]);
}

function untilOnline({ cluster }: Site): Promise<void> {
  return cluster.until('all nodes of Pacemaker are online', async () =>
    /Online: \[( \w+){3} \]/.test(await script(cluster.lab.host('gamma'), 'sleep 2; crm_mon -1')),
  );
}

async function failOver(site: Site): Promise<number> {
  await untilOnline(site);
  await primaryInSync(site);
  await script(site.cluster.lab.host('gamma'), 'crm_resource --wait');
  const primary = await primaryInSync(site);
  const gapMs = await site.gapMs(() => primary.powerOff());
  await primary.powerOn();
  return gapMs;
}
