import { setTimeout as pause } from 'node:timers/promises';
import type { TestCluster } from '../e2e/cluster.ts';
import type { Host } from '../lab/host.ts';
import { conditions, pairCluster, untilSteady } from './bench-cluster.ts';
import { measurement } from './measurement.ts';
import { memoryAloneKb, processesOf, tickMs, unitProcessesOf } from './node-processes.ts';
import { type BenchOptions, eachAge, type WebAgent } from './options.ts';

const settleSeconds = 30;

interface Cost {
  readonly percent: number;
  readonly mebibytes: number;
}

/** What `health` adds on the idle node with the address. Two pairs run side by side, so that age and load are the same. */
export async function healthCost(options: BenchOptions): Promise<void> {
  for (const agent of options.agents) {
    const pairs: TestCluster[] = [];
    try {
      for (const health of ['http', 'off']) pairs.push(await pairCluster('default', agent, health));
      await Promise.all(pairs.map((pair) => untilSteady(pair)));
      const hosts = await Promise.all(pairs.map((pair) => pair.activeHost('ip')));
      await eachAge(options, settleSeconds, async (age) => {
        const [checked, plain] = await Promise.all(
          hosts.map((host) => costOf(host, agent, options.seconds)),
        );
        if (checked === undefined || plain === undefined) throw new Error('a pair is missing');
        const report = (
          metric: string,
          unit: string,
          key: keyof Cost,
          medianMost: number,
        ): void => {
          options.progress(
            `${metric}: ${checked[key].toFixed(2)} with health, ${plain[key].toFixed(2)} ${unit} without`,
          );
          const title = {
            name: 'health-cost',
            metric: `more ${metric} (${conditions('default', agent)}, ${age})`,
            unit,
          };
          options.report(measurement(title, [checked[key] - plain[key]], { medianMost }));
        };
        report('processor time', '% of a core', 'percent', 0.5);
        report('memory', 'MiB', 'mebibytes', 3);
      });
    } finally {
      await Promise.all(pairs.map((pair) => pair.down()));
    }
  }
}

async function costOf(host: Host, agent: WebAgent, seconds: number): Promise<Cost> {
  const isBooted = agent !== 'process';
  const look = () => (isBooted ? unitProcessesOf(host, 'holdfast') : processesOf(host));
  const total = (figures: readonly number[]): number => figures.reduce((a, b) => a + b, 0);
  const before = await look();
  const began = performance.now();
  await pause(seconds * 1000);
  const after = await look();
  const ticks = total(after.map((it) => it.ticks)) - total(before.map((it) => it.ticks));
  const percent = (100 * ticks * tickMs) / (performance.now() - began);
  const kilobytes = isBooted
    ? await memoryAloneKb(host, after)
    : total(after.map(({ pssKb }) => pssKb));
  return { percent, mebibytes: kilobytes / 1024 };
}
