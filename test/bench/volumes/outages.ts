/* The time without a confirmed write, in events that hit a volume of holdfast. */

import { ok } from 'node:assert';
import { setTimeout as pause } from 'node:timers/promises';
import { script } from '../../kernels/script.ts';
import { recordsDirectory } from '../../kernels/volumes/services.ts';
import type { Site } from '../../kernels/volumes/site.ts';

/** That of a database. */
export const PATIENCE_MS = 5000;

/** Throws if the event has restarted the server. */
async function stallMs(site: Site, event: () => Promise<unknown>): Promise<number> {
  const before = site.records.at(-1);
  const gapMs = await site.gapMs(event);
  ok(site.records.at(-1)?.pid === before?.pid, 'the server was restarted');
  return gapMs;
}

export const outages: Readonly<Record<string, (site: Site) => Promise<number>>> = {
  async 'power-off'(site) {
    const { primary } = await site.whole();
    const gapMs = await site.gapMs(() => primary.powerOff());
    await primary.powerOn();
    return gapMs;
  },
  async secondary(site) {
    const { secondary } = await site.whole();
    const gapMs = await stallMs(site, () => secondary.powerOff());
    await secondary.powerOn();
    return gapMs;
  },
  async hiccup(site) {
    const { lab, nodes } = site.cluster;
    await site.whole();
    return await stallMs(site, async () => {
      await lab.partition(nodes.map(({ name }) => [name]));
      await pause(8000 * lab.slow);
      await lab.partition([]);
    });
  },
};

/** Fills the directory with 750 files of 1 MB and one of 250 MB that keeps changing, and types the command that replicates it. */
export async function takeOver(
  site: Site,
  words: string,
): Promise<{ readonly restartMs: number; readonly takeoverMs: number }> {
  const fill = `read STDIN, $data, 1e6;
    for (1 .. 1000) { open my $file, ">>", $_ > 750 ? "table" : "part-$_"; print $file $data; close $file or die $! }`;
  const change = `open my $file, "+<", "${recordsDirectory}/table" or die $!;
    while (sleep 1) { sysseek $file, int rand 2e8, 0; syswrite $file, rand }`;
  await script(
    await site.serving(),
    `cd ${recordsDirectory}; perl -e '${fill}' </dev/urandom; sync
    echo '${change}' >/srv/change.pl`,
  );
  await site.serving();
  const restartMs = await site.gapMs(() => site.type('resource restart records --wait=10min'));
  await script(
    await site.serving(),
    'systemd-run -q -p PartOf=records.service perl /srv/change.pl',
  );
  return { restartMs, takeoverMs: await site.gapMs(() => site.type(words)) };
}
