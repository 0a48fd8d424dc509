import { script } from '../../kernels/script.ts';
import { recordsDirectory } from '../../kernels/volumes/services.ts';
import type { Site } from '../../kernels/volumes/site.ts';
import { handDisk } from './baselines.ts';
import { makeByHand } from './by-hand.ts';

export interface Rates {
  readonly storage: 'device' | 'file';
  readonly own: number[];
  readonly byHand: number[];
}

/** Appends 4 KiB and syncs, for three seconds, and prints how often it did that in a second. */
const writer = `use IO::Handle; sub now { open my $f, "<", "/proc/uptime"; <$f> + 0 }
open my $file, ">", $ARGV[0] or die $!; my ($n, $start) = (0, now());
while (now() - $start < 3) { for (1 .. 10) { syswrite($file, "x" x 4096) && $file->sync or die $! } $n += 10 }
print $n / (now() - $start); unlink $ARGV[0]`;

/** The four stacks take turns on one host. The group `site` has a volume on a device. */
export async function commitRates(site: Site, runs: number): Promise<readonly Rates[]> {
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
  const rate = async (directory: string): Promise<number> =>
    Number(await script(primary, `perl -e '${writer}' ${directory}/commits`));
  const device: Rates = { storage: 'device', own: [], byHand: [] };
  const file: Rates = { storage: 'file', own: [], byHand: [] };
  while (device.own.length < runs) {
    device.own.push(await rate(recordsDirectory));
    device.byHand.push(await rate('/srv/r0'));
    file.own.push(await rate('/srv/file'));
    file.byHand.push(await rate('/srv/r1'));
  }
  return [device, file];
}
