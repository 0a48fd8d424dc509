/** A loop device needs memory to write its file, and the kernel frees memory by writing. `HOLDFAST_VOLUME_MINUTES` is the duration. */

import { setTimeout as pause } from 'node:timers/promises';
import { afterAll, expect, it } from 'vitest';
import type { Host } from '../../lab/host.ts';
import { script } from '../script.ts';
import { recordsDirectory } from './services.ts';
import { Site } from './site.ts';

const minutes = Number(process.env.HOLDFAST_VOLUME_MINUTES ?? 10);

/** Keeps all memory but some MiB, and takes most of those in bursts. The kernel kills it first. */
const hog = `sub read_figure { open my $f, '<', $_[0]; local $/; <$f> =~ /^$_[1] +(\\d+)/m; $1 }
sub available { read_figure('/proc/meminfo', 'MemAvailable:') / 1024 - read_figure('/sys/fs/cgroup/system.slice/memory.stat', 'file') / 2 ** 20 }
my @kept;
sub take { my $text = ''; vec($text, 2 ** 20 - 1, 8) = 1; \\$text }
while (1) {
  push @kept, take() while available() > 30;
  if (!fork) { my @burst = map { take() } 1 .. 24; exit }
  wait; select undef, undef, undef, 0.5;
}
`;
/** Writes through the page cache, much more than the free memory, to the volume where it is mounted and to the disk below it. */
const writer = `while :; do
  dd if=/dev/zero of=/var/tmp/ballast bs=1M count=8 status=none
  if mountpoint -q ${recordsDirectory}; then dd if=/dev/zero of=${recordsDirectory}/ballast bs=1M count=128 conv=fsync status=none; else sleep 2; fi
done
`;

let site: Site;
afterAll(() => site?.down());

/** The programs of the system stay in memory, because the emulator needs minutes to translate them again. */
async function press(host: Host): Promise<void> {
  await host.writeFile('/srv/hog.pl', hog);
  await host.writeFile('/srv/writer.sh', writer);
  const run = 'systemd-run -q --slice load -p Restart=always -p StartLimitIntervalSec=0';
  await script(
    host,
    `systemctl set-property --runtime system.slice MemoryMin=infinity
    ${run} -u hog -p OOMScoreAdjust=1000 perl /srv/hog.pl; ${run} -u writer sh /srv/writer.sh`,
  );
}

/** How often a process had to free memory itself, and how much DRBD has written to its file. */
async function countsOf(host: Host): Promise<{ stalls: number; writtenMb: number }> {
  const text = await script(host, 'grep allocstall /proc/vmstat; cat /proc/drbd');
  const stalls = [...text.matchAll(/allocstall\S* (\d+)/g)].reduce(
    (sum, [, n]) => sum + Number(n),
    0,
  );
  return { stalls, writtenMb: Math.round(Number(/ dw:(\d+)/.exec(text)?.[1]) / 1024) };
}

it(
  'keeps writing to a file while both hosts are short of memory',
  async () => {
    site = await Site.up({ kernels: { memoryMb: 512 } });
    try {
      await site.open();
      await site.type(
        `resource set site replicate.paths=${recordsDirectory} replicate.size=256MB --wait=20min`,
      );
      await Promise.all(site.pair.map(press));
      const endsAtMs = Date.now() + minutes * 60_000;
      while (Date.now() < endsAtMs) {
        const gapMs = await site.gapMs(() => pause(60_000));
        const counts = await Promise.all(site.pair.map(countsOf));
        console.error(`longest gap ${gapMs} ms; ${JSON.stringify(counts)}`);
      }
      for (const host of site.pair) {
        expect((await countsOf(host)).stalls).toBeGreaterThan(100);
        expect(await script(host, 'systemctl stop hog writer; dmesg')).not.toContain('blocked for');
        expect(host.kernel.resets()).toEqual([]);
      }
      await site.whole();
    } catch (error) {
      console.error(await site.account());
      throw error;
    }
  },
  (minutes + 60) * 60_000,
);
