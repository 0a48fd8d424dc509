import { script } from '../../kernels/script.ts';
import { recordsDirectory } from '../../kernels/volumes/services.ts';
import type { Site } from '../../kernels/volumes/site.ts';
import type { Host } from '../../lab/host.ts';
import { handDisk } from './baselines.ts';
import { makeByHand } from './by-hand.ts';

export interface Samples {
  readonly storage: 'device' | 'file';
  readonly own: number[];
  readonly byHand: number[];
}

/** Adds three stacks on the primary, and returns it. The group `site` has a volume on a device. */
export async function addStacks(site: Site): Promise<Host> {
  const { primary, secondary } = await site.whole();
  const pair = [primary, secondary];
  const size = `${handDisk.sizeMb}M`;
  const loop = `mkdir /srv/file; fallocate -l ${size} /var/tmp/r1.img; losetup --direct-io=on /dev/loop7 /var/tmp/r1.img`;
  for (const host of pair) await script(host, loop);
  await makeByHand(pair, 0, `/dev/disk/by-id/virtio-${handDisk.name}`);
  await makeByHand(pair, 1, '/dev/loop7');
  await script(primary, 'for n in 0 1; do mkdir /srv/r$n; mount /dev/drbd$n /srv/r$n; done');
  const { cluster } = site;
  const idle = ['resource', 'create', 'idle', 'process', 'command=sleep infinity'];
  await cluster.holdfast(primary, ...idle, '--wait=10min');
  await site.type(
    `resource set idle replicate.paths=/srv/file replicate.size=${size}B --wait=20min`,
  );
  await site.type(`resource move idle ${primary.name} --wait=10min`);
  // The client's writes would count against holdfast alone.
  await site.type('resource stop records --yes --wait=10min');
  return primary;
}

/** The four stacks take turns. `program` gets the name of a new file, and prints one number. */
export async function compareStacks(
  host: Host,
  program: string,
  runs: number,
): Promise<readonly Samples[]> {
  const sample = async (directory: string): Promise<number> =>
    Number(await script(host, `perl -e '${program}' ${directory}/bench`));
  const device: Samples = { storage: 'device', own: [], byHand: [] };
  const file: Samples = { storage: 'file', own: [], byHand: [] };
  while (device.own.length < runs) {
    device.own.push(await sample(recordsDirectory));
    device.byHand.push(await sample('/srv/r0'));
    file.own.push(await sample('/srv/file'));
    file.byHand.push(await sample('/srv/r1'));
  }
  return [device, file];
}
