/* `replicate` beside DRBD by hand and Pacemaker, on hosts with kernels. All times are those of the guests' clocks. */

import { recordsDirectory } from '../kernels/volumes/services.ts';
import { Site } from '../kernels/volumes/site.ts';
import { measurement, type Target } from './measurement.ts';
import { type BenchOptions, chosen } from './options.ts';
import { baselines, handDisk } from './volumes/baselines.ts';
import { outages, PATIENCE_MS, takeOver } from './volumes/outages.ts';
import { addStacks, compareStacks } from './volumes/stacks.ts';
import { commitWriter, uploaders } from './volumes/writers.ts';

const events: readonly string[] = [
  'takeover',
  'commits',
  'uploads',
  'power-off',
  'secondary',
  'hiccup',
];

export async function volumes(options: BenchOptions): Promise<void> {
  const wanted = chosen(options.events, events);
  const report = (metric: string, unit: string, samples: readonly number[], target?: Target) => {
    const figure = measurement({ name: 'volumes', metric, unit }, samples, target);
    options.report(figure);
    return figure.median;
  };
  const targets: Record<string, Target> = { secondary: { medianMost: 2500 } };
  if (wanted.includes('power-off')) {
    const { stepsMs, pacemakerMs } = await baselines(options);
    const limitMs = PATIENCE_MS + 1.5 * report('power-off: the steps by hand', 'ms', stepsMs);
    const medianMost = Math.min(limitMs, report('power-off: Pacemaker', 'ms', pacemakerMs));
    targets['power-off'] = { medianMost };
  }
  const isLarge = wanted.includes('takeover');
  const disks = [handDisk, { name: 'volume', sizeMb: isLarge ? 1280 : handDisk.sizeMb }];
  const site = await Site.up({ kernels: { disks } });
  try {
    await site.open({
      head: `options: { loss-limit: 0, agent-grace: 20s }\nnodes: { gamma: { role: witness } }\ndefaults: { resources: { patience: ${PATIENCE_MS}ms } }`,
    });
    const words = `resource set site replicate.paths=${recordsDirectory} replicate.storage=/dev/disk/by-id/virtio-volume --wait=60min`;
    if (isLarge) {
      const { restartMs, takeoverMs } = await takeOver(site, words);
      report('takeover of 1 GB', 'ms', [takeoverMs], {
        maxMost: 10_000 + report('a restart', 'ms', [restartMs]),
      });
    } else await site.type(words);
    for (const [name, outage] of Object.entries(outages).filter(([it]) => wanted.includes(it))) {
      const gaps: number[] = [];
      while (gaps.length < options.runs) gaps.push(await outage(site));
      report(`${name}: holdfast`, 'ms', gaps, targets[name]);
    }
    if (!wanted.includes('commits') && !wanted.includes('uploads')) return;
    const host = await addStacks(site);
    const compared = (event: string, program: string) =>
      wanted.includes(event) ? compareStacks(host, program, options.runs) : [];
    for (const [what, program] of Object.entries(uploaders)) {
      for (const { storage, own, byHand } of await compared('uploads', program)) {
        report(`${what} on a ${storage}: holdfast`, 'ms', own);
        report(`${what} on a ${storage}: by hand`, 'ms', byHand);
      }
    }
    for (const { storage, own, byHand } of await compared('commits', commitWriter)) {
      const ratio =
        report(`commits on a ${storage}: holdfast`, '1/s', own) /
        report(`commits on a ${storage}: by hand`, '1/s', byHand);
      report(`commits on a ${storage}: ratio`, '', [ratio], { least: 0.95 });
    }
  } finally {
    await site.down();
  }
}
