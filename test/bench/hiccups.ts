import { currentPackage } from '../kernels/current-package.ts';
import { type Case, choose, takeoverTarget, WORSE_MAX_MS } from './hiccups/cases.ts';
import type { Service } from './hiccups/services.ts';
import { type Outcome, outcomeText, trial } from './hiccups/trial.ts';
import { TwinCluster } from './hiccups/twin-cluster.ts';
import { type Measurement, measurement, type Target } from './measurement.ts';
import type { BenchOptions } from './options.ts';

const AFTER_MAX_MS = 1500;

/** Short faults of networks, hosts and servers: each service beside its twin, the same program under systemd alone. */
export async function hiccups(options: BenchOptions): Promise<void> {
  for (const { name, setUp, cases } of choose(options.setUps, options.events)) {
    let cluster: TwinCluster | undefined;
    try {
      for (const chosen of cases) {
        const title = `${name} ${chosen.name}`;
        const all: Outcome[] = [];
        for (let run = 0; run < options.runs; run += 1) {
          cluster ??= await TwinCluster.up(setUp, await currentPackage());
          const outcomes = await trial(cluster, chosen);
          const due = chosen.expected === 'takeover' ? ', takeover due' : '';
          for (const it of outcomes) options.progress(`${title} · ${outcomeText(it)}${due}`);
          all.push(...outcomes);
          if (outcomes.every(({ hasRecovered }) => hasRecovered)) continue;
          await cluster.lab.down();
          cluster = undefined;
        }
        for (const [service, outcomes] of Map.groupBy(all, (it) => it.service)) {
          for (const found of measurements(title, chosen, service, outcomes)) options.report(found);
        }
      }
    } finally {
      await cluster?.lab.down();
    }
  }
}

function measurements(
  title: string,
  chosen: Case,
  service: Service,
  outcomes: readonly Outcome[],
): readonly Measurement[] {
  const figure = (
    metric: string,
    unit: string,
    sample: (outcome: Outcome) => number | boolean | undefined,
    target: Target | false = false,
  ): readonly Measurement[] => {
    const samples = outcomes.flatMap((it) => sample(it) ?? []).map(Number);
    const words = { name: 'hiccups', metric: `${title}, ${service.name}: ${metric}`, unit };
    return samples.length === 0 ? [] : [measurement(words, samples, target || undefined)];
  };
  const continues = chosen.expected === 'continues';
  const isDue = chosen.expected === 'takeover';
  const always = { least: 1 };
  const none = { maxMost: 0 };
  const medianMost = takeoverTarget(chosen, service);
  const worseMs = ({ silence, twinMs }: Outcome) =>
    twinMs === undefined ? undefined : silence.totalMs - twinMs;
  return [
    figure(
      'no answer',
      'ms',
      (it) => it.silence.totalMs,
      medianMost !== undefined && { medianMost },
    ),
    figure('no answer of the twin', 'ms', (it) => it.twinMs),
    figure('worse than the twin', 'ms', worseMs, !isDue && { maxMost: WORSE_MAX_MS }),
    figure(
      'answer after the end',
      'ms',
      (it) => it.silence.afterMs,
      continues && { maxMost: AFTER_MAX_MS },
    ),
    figure('recovered', '0/1', (it) => it.hasRecovered, always),
    figure('same process', '0/1', (it) => it.isSameProcess, continues && always),
    figure('connection unbroken', '0/1', (it) => it.isUnbroken, continues && always),
    figure('lost', 'writes', (it) => it.lostWrites, none),
    figure('reset', 'hosts', (it) => it.resets, none),
    figure('takeover due', '0/1', () => isDue),
  ].flat();
}
