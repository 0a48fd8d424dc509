/* Random faults under MariaDB and two writers with fsync. */

import { ok } from 'node:assert';
import { setTimeout as pause } from 'node:timers/promises';
import { Prng } from '../../../src/base/prng.ts';
import type { Host } from '../../lab/host.ts';
import { script } from '../script.ts';
import { Outsider } from './outsider.ts';
import { recordsDirectory } from './services.ts';
import { type Confirmed, type Roles, Site } from './site.ts';

export interface FaultOptions {
  readonly minutes: number;
  /** The names of faults. Default: all. */
  readonly only?: readonly string[] | undefined;
  readonly deb?: string;
}

/** A layer of the device mapper, whose table a fault replaces. */
const storage = '/dev/mapper/lab';
const table = (target: string): string =>
  `0 $(blockdev --getsz /dev/disk/by-id/virtio-own) ${target}`;
const linear = table('linear /dev/disk/by-id/virtio-own 0');

interface Round extends Roles {
  readonly site: Site;
  /** One of the two. */
  readonly victim: Host;
  /** Waits for a random time of the guests. */
  readonly wait: (minMs: number, maxMs: number) => Promise<unknown>;
}

const setTable = (host: Host, text: string): Promise<string> =>
  script(host, `dmsetup load lab --table "${text}"; dmsetup resume --nolockfs lab`);

const faults: Readonly<Record<string, (round: Round) => Promise<unknown>>> = {
  'power-cut': ({ site, victim }) => victim.powerOff().then(() => site.serving()),
  'power-cut-of-both': ({ site }) => Promise.all(site.pair.map((host) => host.powerOff())),
  async 'old-copy-returns-first'({ site, primary, secondary, wait }) {
    await secondary.powerOff();
    await site.serving();
    await primary.powerOff();
    await secondary.powerOn();
    await wait(5000, 15_000);
  },
  partition: ({ site, victim, wait }) => site.isolate(victim).then(() => wait(1000, 25_000)),
  async hiccup({ site: { cluster }, wait }) {
    await cluster.lab.partition(cluster.nodes.map(({ name }) => [name]));
    await wait(500, 9000);
  },
  async 'cut-between-copies'({ site, wait }) {
    await site.cluster.lab.partition(site.pair.map(({ name }) => [name]));
    await wait(1000, 12_000);
  },
  async 'disk-error'({ site, victim, wait }) {
    await setTable(victim, table('error'));
    await wait(2000, 15_000);
    await site.serving();
    await setTable(victim, linear);
  },
  async 'during-resync'({ site, primary, secondary, victim, wait }) {
    await site.isolate(secondary);
    await script(primary, 'dd if=/dev/urandom of=/srv/records/ballast bs=1M count=48 conv=fsync');
    await site.cluster.lab.partition([]);
    await site.cluster.until('the link is open', async () => (await site.volume()).link === 'open');
    await wait(500, 2500);
    await victim.powerOff();
  },
  move: ({ site, secondary }) => site.type(`resource move site ${secondary.name} --wait=10min`),
};

/** A write that one node has confirmed between two writes of another one, which were sent before it and after it. */
function overlap(confirmed: readonly Confirmed[]): Confirmed | undefined {
  return confirmed.find((it, at) => {
    const before = confirmed[at - 1];
    const after = confirmed[at + 1];
    return (
      before?.node !== it.node &&
      before?.node === after?.node &&
      before?.pid === after?.pid &&
      before !== undefined &&
      before.pid !== '0'
    );
  });
}

/** Throws if a confirmed write is lost, or a round does not end with two copies. `HOLDFAST_SEED` chooses the run. */
export async function runFaults({ minutes, only, deb }: FaultOptions): Promise<void> {
  const unknown = only?.find((name) => faults[name] === undefined);
  ok(unknown === undefined, `${unknown}: want ${Object.keys(faults).join(', ')}`);
  const disks = [{ name: 'own', sizeMb: 320 }];
  const site = await Site.up({ hasMariadb: true, kernels: { disks, deb } });
  try {
    await Promise.all(site.pair.map(installStorage));
    await site.open();
    await site.type(
      `resource set site replicate.paths=${recordsDirectory},/var/lib/mysql replicate.storage=${storage} --wait=30min`,
    );
    await playRounds(site, Date.now() + minutes * 60_000, only ?? Object.keys(faults));
  } catch (error) {
    console.error(await site.account());
    throw error;
  } finally {
    await site.down();
  }
}

async function installStorage(host: Host): Promise<void> {
  const unit = `[Unit]\nBefore=holdfast.service\nWants=systemd-udev-settle.service\nAfter=systemd-udev-settle.service\n[Service]\nType=oneshot\nExecStart=sh -c 'dmsetup create lab --table "${linear.replace('$', '$$$$')}"'\n[Install]\nWantedBy=multi-user.target\n`;
  await host.writeFile('/etc/systemd/system/lab-disk.service', unit);
  await script(host, 'systemctl enable -q --now lab-disk; sync');
}

async function playRounds(site: Site, endsAtMs: number, deck: readonly string[]): Promise<void> {
  const { lab } = site.cluster;
  const random = new Prng(Number(process.env.HOLDFAST_SEED ?? 1));
  const wait = (minMs: number, maxMs: number) => pause(random.integer(minMs, maxMs) * lab.slow);
  let roles = await site.whole();
  let outside = 0;
  let names: string[] = [];
  for (let round = 1; Date.now() < endsAtMs; round += 1) {
    if (names.length === 0) names = random.shuffle([...deck]);
    const name = names.pop() ?? '';
    const victim = random.chance(0.5) ? roles.primary : roles.secondary;
    const outsider = await Outsider.start(roles.primary, round);
    await wait(500, 1500);
    console.error(
      `${new Date().toISOString()} round ${round}: ${name}; primary ${roles.primary.name}, victim ${victim.name}`,
    );
    await faults[name]?.({ ...roles, site, victim, wait });
    await lab.heal();
    await Promise.all(
      site.pair.map((host) => (host.state === 'off' ? host.powerOn() : host.whenUsable())),
    );
    roles = await site.whole();
    outside += await outsider.check(roles.primary);
  }
  const between = overlap(site.records);
  ok(between === undefined, `two servers have confirmed writes: ${JSON.stringify(between)}`);
  const resets = site.pair.flatMap((host) => host.kernel.resets()).length;
  console.error(
    `${site.records.length} records, ${site.rows?.length} rows, ${outside} other writes, ${resets} resets`,
  );
}
