import { setTimeout as pause } from 'node:timers/promises';
import { agentUnit, TestCluster } from '../e2e/cluster.ts';
import { serviceUnit } from '../e2e/service-unit.ts';
import { growthOf } from './ageing/growth.ts';
import { type Sample, samplesOf, withProbe } from './ageing/samples.ts';
import { activities, configOf, roundMs } from './ageing/workload.ts';
import { measurement } from './measurement.ts';
import type { BenchOptions } from './options.ts';

const minuteMs = 60_000;
const minutesPerDay = 1440;
/** Longer runs take a sample in each third round. */
const shortRunMinutes = 20;

interface Outcome {
  readonly name: string;
  readonly isDone: boolean;
}

/** Whether memory, descriptors and files stop growing under constant changes. Each sample is a line of progress. */
export async function ageing(options: BenchOptions): Promise<void> {
  const cluster = await TestCluster.up({
    name: `ageing-${process.pid % 100_000}`,
    config: configOf(0),
    unit: async () => withProbe(await agentUnit()),
    prepare: async (host) => {
      await host.startUnit(withProbe(await serviceUnit('coordination')));
      await host.startUnit(withProbe(await serviceUnit('discovery')));
    },
  });
  const samples: Sample[] = [];
  const outcomes: Outcome[] = [];
  const beganMs = performance.now();
  const minute = (): number => Number(((performance.now() - beganMs) / minuteMs).toFixed(2));
  try {
    for (let round = 1; minute() < options.minutes; round++) {
      const endsMs = performance.now() + roundMs;
      outcomes.push(...(await playRound(cluster, round, options)));
      await pause(Math.max(0, endsMs - performance.now()));
      if (options.minutes > shortRunMinutes && round % 3 !== 0) continue;
      for (const host of cluster.hosts) {
        const taken = await samplesOf(host, minute());
        options.progress(taken.map((sample) => JSON.stringify(sample)).join('\n'));
        samples.push(...taken);
      }
    }
    reportRates(outcomes, minute(), options);
    for (const growth of growthOf(samples, options.minutes)) options.report(growth);
  } finally {
    await cluster.down();
  }
}

async function playRound(
  cluster: TestCluster,
  round: number,
  { progress }: BenchOptions,
): Promise<readonly Outcome[]> {
  const host = cluster.host(cluster.hosts[round % cluster.hosts.length]?.name ?? '');
  const outcomes: Outcome[] = [];
  for (const { name, everyRounds, run } of activities) {
    if ((round - 1) % everyRounds !== 0) continue;
    try {
      await run(cluster, host, round);
      outcomes.push({ name, isDone: true });
    } catch (error) {
      progress(JSON.stringify({ round, failed: name, error: String(error) }));
      outcomes.push({ name, isDone: false });
    }
  }
  return outcomes;
}

function reportRates(
  outcomes: readonly Outcome[],
  minutes: number,
  { report }: BenchOptions,
): void {
  for (const { name, usualPerDay } of activities) {
    const own = outcomes.filter((outcome) => outcome.name === name);
    const done = own.filter(({ isDone }) => isDone).length;
    const title = (what: string, unit = '') => ({
      name: 'ageing',
      metric: `${name}: ${what}`,
      unit,
    });
    const factor = (done * minutesPerDay) / minutes / usualPerDay;
    report(measurement(title('done'), [done]));
    report(measurement(title('failed'), [own.length - done]));
    report(measurement(title('rate', 'times the usual'), [factor], { least: 100 }));
  }
}
