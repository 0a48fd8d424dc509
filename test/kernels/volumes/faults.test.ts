/** Random faults under MariaDB and a writer with fsync. `HOLDFAST_VOLUME_MINUTES` and `HOLDFAST_SEED` choose the run. */

import { setTimeout as pause } from 'node:timers/promises';
import { afterAll, expect, it } from 'vitest';
import { Prng } from '../../../src/base/prng.ts';
import type { Host } from '../../lab/host.ts';
import { script } from '../script.ts';
import { recordsDirectory } from './services.ts';
import { type Confirmed, type Roles, Site } from './site.ts';

const minutes = Number(process.env.HOLDFAST_VOLUME_MINUTES ?? 10);
const seed = Number(process.env.HOLDFAST_SEED ?? 1);
/** A layer of the device mapper, whose table a fault replaces. */
const storage = '/dev/mapper/lab';
const table = (target: string): string =>
  `0 $(blockdev --getsz /dev/disk/by-id/virtio-own) ${target}`;
const linear = table('linear /dev/disk/by-id/virtio-own 0');

let site: Site;
afterAll(() => site?.down());

interface Round extends Roles {
  /** One of the two. */
  readonly victim: Host;
  /** Waits for a random time of the guests. */
  readonly wait: (minMs: number, maxMs: number) => Promise<unknown>;
}

const setTable = (host: Host, text: string): Promise<string> =>
  script(host, `dmsetup load lab --table "${text}"; dmsetup resume --nolockfs lab`);

const isolate = (host: Host): Promise<void> =>
  site.cluster.lab.partition([
    [host.name],
    site.cluster.nodes.filter((it) => it !== host).map(({ name }) => name),
  ]);

const faults: Readonly<Record<string, (round: Round) => Promise<unknown>>> = {
  'power cut': ({ victim }) => victim.powerOff().then(() => site.serving()),
  'power cut of both': () => Promise.all(site.pair.map((host) => host.powerOff())),
  partition: ({ victim, wait }) => isolate(victim).then(() => wait(1000, 25_000)),
  async hiccup({ wait }) {
    await site.cluster.lab.partition(site.cluster.nodes.map(({ name }) => [name]));
    await wait(500, 9000);
  },
  async 'cut between the copies'({ wait }) {
    await site.cluster.lab.partition(site.pair.map(({ name }) => [name]));
    await wait(1000, 12_000);
  },
  async 'disk error'({ victim, wait }) {
    await setTable(victim, table('error'));
    await wait(2000, 15_000);
    await site.serving();
    await setTable(victim, linear);
  },
  async 'fault during a resync'({ primary, secondary, victim, wait }) {
    await isolate(secondary);
    await script(primary, 'dd if=/dev/urandom of=/srv/records/ballast bs=1M count=48 conv=fsync');
    await site.cluster.lab.partition([]);
    await site.cluster.until('the link is open', async () => (await site.volume()).link === 'open');
    await wait(500, 2500);
    await victim.powerOff();
  },
  move: ({ secondary }) => site.type(`resource move site ${secondary.name} --wait=10min`),
};

/** A write that one node has confirmed between two writes of another one, which were sent before it and after it. */
function overlap(confirmed: readonly Confirmed[]): Confirmed | undefined {
  return confirmed.find((it, at) => {
    const [before, after] = [confirmed[at - 1], confirmed[at + 1]];
    return (
      before?.node !== it.node &&
      before?.node === after?.node &&
      before?.pid === after?.pid &&
      before !== undefined &&
      before.pid !== '0'
    );
  });
}

it(
  'loses no confirmed write, and returns to two copies without a command',
  async () => {
    site = await Site.up({ hasMariadb: true, kernels: { disks: [{ name: 'own', sizeMb: 320 }] } });
    const unit = `[Unit]\nBefore=holdfast.service\nWants=systemd-udev-settle.service\nAfter=systemd-udev-settle.service\n[Service]\nType=oneshot\nExecStart=sh -c 'dmsetup create lab --table "${linear.replace('$', '$$$$')}"'\n[Install]\nWantedBy=multi-user.target\n`;
    for (const host of site.pair) {
      await host.writeFile('/etc/systemd/system/lab-disk.service', unit);
      await script(host, 'systemctl enable -q --now lab-disk; sync');
    }
    const random = new Prng(seed);
    try {
      await site.open();
      await site.type(
        `resource set site replicate.paths=${recordsDirectory},/var/lib/mysql replicate.storage=${storage} --wait=30min`,
      );
      const endsAtMs = Date.now() + minutes * 60_000;
      let names: string[] = [];
      for (let round = 1; Date.now() < endsAtMs; round += 1) {
        const roles = await site.whole();
        if (names.length === 0) names = random.shuffle(Object.keys(faults));
        const [name = '', victim] = [
          names.pop(),
          random.chance(0.5) ? roles.primary : roles.secondary,
        ];
        const wait = (minMs: number, maxMs: number) =>
          pause(random.integer(minMs, maxMs) * site.cluster.lab.slow);
        console.error(
          `${new Date().toISOString()} round ${round}: ${name}; primary ${roles.primary.name}, victim ${victim.name}`,
        );
        await faults[name]?.({ ...roles, victim, wait });
        await site.cluster.lab.heal();
        await Promise.all(
          site.pair.map((host) => (host.state === 'off' ? host.powerOn() : host.whenUsable())),
        );
      }
      await site.whole();
      expect(overlap(site.records)).toBeUndefined();
      const resets = site.pair.flatMap((host) => host.kernel.resets()).length;
      console.error(`${site.records.length} records, ${site.rows?.length} rows, ${resets} resets`);
    } catch (error) {
      console.error(await site.account());
      throw error;
    }
  },
  (minutes + 60) * 60_000,
);
