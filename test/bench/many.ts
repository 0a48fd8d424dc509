import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Lab } from '../lab/lab.ts';
import { LabError, LabUsageError } from '../lab/lab-error.ts';
import { startClient } from './many/client.ts';
import { clusterManager, installCluster } from './many/cluster.ts';
import { type Figure, growthTarget, type SetUp, setUps, targetOf, units } from './many/figures.ts';
import { floorManager } from './many/floor.ts';
import { installServices, SERVICES_MAX, servicesOf } from './many/services.ts';
import { type Result, Trials } from './many/trials.ts';
import { measurement, type Target } from './measurement.ts';
import { type BenchOptions, chosen } from './options.ts';
import { figure } from './table.ts';

/** Those that leave the services evenly spread come first: that saves applies. */
const events: Readonly<Record<string, (trials: Trials, options: BenchOptions) => Promise<Result>>> =
  {
    apply: (trials) => trials.apply(),
    idle: (trials, { after, seconds }) => trials.idle(after[0] ?? 5, seconds),
    hiccup: (trials) => trials.hiccup(),
    standby: (trials) => trials.standby(),
    'power-off': (trials) => trials.powerOff(),
    boot: (trials) => trials.boot(),
  };
const onlyOfHoldfast: readonly Figure[] = [
  'elections',
  'failures',
  'lines printed',
  'memory of the largest node',
];

/** The samples of each metric. */
type Series = Map<
  string,
  { readonly unit: string; readonly target: Target | undefined; readonly samples: number[] }
>;

/** Many small services on three booted machines, with holdfast and with the least that `ip` and `systemctl` need. */
export async function many(asked: BenchOptions): Promise<void> {
  const options = {
    ...asked,
    setUps: chosen(asked.setUps, setUps),
    events: chosen(asked.events, Object.keys(events)),
  };
  if (!options.counts.every((it) => Number.isInteger(it) && it >= 1 && it <= SERVICES_MAX))
    throw new LabUsageError(`--count: want numbers from 1 to ${SERVICES_MAX}`);
  const name = `many${process.pid % 1_000_000}`;
  const lab = await Lab.up({ name, machines: true, owned: true, say: options.progress });
  const series: Series = new Map();
  try {
    await measureAll(lab, series, options);
  } finally {
    reportAll(series, options);
    await lab.down();
  }
}

async function measureAll(lab: Lab, series: Series, options: BenchOptions): Promise<void> {
  const limitMs = options.minutes * 60_000;
  const client = startClient(lab);
  await installServices(lab, servicesOf(Math.max(...options.counts)));
  // The start of the client must be no part of a time.
  await client({ services: [], limitMs });
  const wanted = setUps.filter((it) => options.setUps.includes(it));
  let trials: Trials | undefined;
  for (const setUp of wanted) {
    await trials?.clear();
    // The floor comes first, on hosts without holdfast.
    if (setUp === wanted.find((it) => it !== 'floor')) await installCluster(lab);
    for (const count of options.counts) {
      await trials?.clear();
      const services = servicesOf(count);
      const manager =
        setUp === 'floor'
          ? floorManager(lab, services)
          : clusterManager(lab, services, { hasHealth: setUp === 'health', limitMs });
      trials = new Trials({ lab, client, manager, services, limitMs });
      await measure({ trials, setUp, count }, series, options);
    }
  }
}

async function measure(
  {
    trials,
    setUp,
    count,
  }: { readonly trials: Trials; readonly setUp: SetUp; readonly count: number },
  series: Series,
  options: BenchOptions,
): Promise<void> {
  const { runs, progress, journals } = options;
  const wanted = Object.entries(events).filter(([event]) => options.events.includes(event));
  const names = (Object.keys(units) as Figure[]).filter(
    (it) => setUp !== 'floor' || !onlyOfHoldfast.includes(it),
  );
  for (let run = 1; run <= runs; run += 1) {
    for (const [event, trial] of wanted) {
      const { figures, journal } = await trial(trials, options);
      const title = `${setUp} ${count}, ${event}`;
      const texts = names.flatMap((name) => {
        const value = figures[name];
        if (value === undefined) return [];
        const metric = `${title}: ${name}`;
        const samples = [...(series.get(metric)?.samples ?? []), value];
        series.set(metric, {
          unit: units[name],
          target: targetOf(setUp, count, event, name),
          samples,
        });
        return `${name} ${figure(value)} ${units[name]}`.trimEnd();
      });
      progress(`${title} ${run}/${runs}: ${texts.join(', ')}`);
      keep(journals, `${setUp}-${count}-${event}-${run}.log`, journal);
      if (figures['without an answer']) throw new LabError(`${title}: not all services answer`);
    }
  }
}

function keep(directory: string | undefined, file: string, journal: readonly string[]): void {
  if (directory === undefined || journal.length === 0) return;
  mkdirSync(directory, { recursive: true });
  writeFileSync(join(directory, file), `${journal.join('\n')}\n`);
}

function reportAll(series: Series, { report }: BenchOptions): void {
  const all = [...series].map(([metric, { unit, samples, target }]) =>
    measurement({ name: 'many', metric, unit }, samples, target),
  );
  for (const found of all) report(found);
  for (const { metric, median } of all.filter((it) => / 300,.*processor time$/.test(it.metric))) {
    const base = all.find((it) => it.metric === metric.replace('300', '100'));
    if (base === undefined) continue;
    const title = { name: 'many', metric: `${metric} against 100`, unit: 'times' };
    report(
      measurement(
        title,
        [median / base.median],
        metric.startsWith('floor') ? undefined : growthTarget,
      ),
    );
  }
}
