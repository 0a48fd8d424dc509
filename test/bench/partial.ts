import { setTimeout as pause } from 'node:timers/promises';
import type { Host } from '../lab/host.ts';
import { measurement, type Target } from './measurement.ts';
import { type BenchOptions, isWanted } from './options.ts';
import { catalogue, type PartialFault, type Service, type Undo } from './partial/catalogue.ts';
import { chasesOf, controls } from './partial/controls.ts';
import {
  type HoldfastPair,
  holdfastPair,
  isGreen,
  keepalivedPair,
  type ManagedPair,
} from './partial/managers.ts';
import { outageMs, watchedMs } from './partial/outage.ts';
import { saturate } from './saturation.ts';

const services: readonly Service[] = ['http', 'https', 'container'];
const reportMostMs = 3000;
const answerMostMs = 5000;
const pollMs = 100;
/** Takes long, so it runs only if `--only` names it. */
const saturated = 'saturated';

/**
 * Faults in which the host lives and clients get nothing, with holdfast and with keepalived. `--only` takes the name of a
 * fault, or `with holdfast`, or `with keepalived`.
 */
export async function partial(options: BenchOptions): Promise<void> {
  for (const service of services) await withHoldfast(service, options);
  for (const service of services) await withKeepalived(service, options);
}

function faultsOf(service: Service, manager: string, options: BenchOptions): PartialFault[] {
  return catalogue.filter(
    (fault) => fault.service === service && isWanted(`${fault.name} with ${manager}`, options),
  );
}

function say(
  options: BenchOptions,
  metric: string,
  unit: string,
  samples: readonly number[],
  target?: Target,
): void {
  options.progress(`${metric}: ${samples.join(', ')} ${unit}`.trimEnd());
  options.report(measurement({ name: 'partial', metric, unit }, samples, target));
}

async function withHoldfast(service: Service, options: BenchOptions): Promise<void> {
  const faults = faultsOf(service, 'holdfast', options);
  const wanted = Object.entries(service === 'http' ? controls : {}).filter(([name]) =>
    isWanted(`${name} with holdfast`, options),
  );
  const isSaturated = service === 'http' && options.only.includes(saturated);
  if (faults.length + wanted.length === 0 && !isSaturated) return;
  const pair = await holdfastPair(service);
  try {
    for (const fault of faults) await repeat(pair, fault, options);
    for (const [name, control] of wanted) {
      const { moves, restarts } = await chasesOf(pair, control);
      say(options, `${name}: moves`, '', [moves], { maxMost: 1 });
      say(options, `${name}: restarts`, '', [restarts]);
    }
    if (!isSaturated) return;
    await pair.steady();
    await saturate(pair.cluster, 'health', options);
  } finally {
    await pair.lab.down();
  }
}

async function repeat(
  pair: HoldfastPair,
  fault: PartialFault,
  options: BenchOptions,
): Promise<void> {
  const reports: Promise<number>[] = [];
  const outages: number[] = [];
  const watch = (active: Host): Promise<number> => {
    const report = reportMs(pair, active);
    reports.push(report);
    return report;
  };
  for (let run = 0; run < options.runs; run += 1) outages.push(await once(pair, fault, watch));
  const reported = await Promise.all(reports);
  say(options, `${fault.name}: reported`, 'ms', reported, { medianMost: reportMostMs });
  const medianMost = fault.answerMostMs ?? answerMostMs;
  say(options, `${fault.name}: no answer`, 'ms', outages, { medianMost });
}

/** From now until the status on the other node has a warning. */
async function reportMs({ cluster }: HoldfastPair, active: Host): Promise<number> {
  const beganMs = performance.now();
  const other = cluster.hosts.find((host) => host !== active) ?? active;
  while (performance.now() - beganMs < watchedMs) {
    if (!(await isGreen(cluster, other))) return Math.round(performance.now() - beganMs);
    await pause(pollMs);
  }
  return watchedMs;
}

/** Its times follow from its settings, so each fault runs once. */
async function withKeepalived(service: Service, options: BenchOptions): Promise<void> {
  const faults = faultsOf(service, 'keepalived', options);
  if (faults.length === 0) return;
  const pair = await keepalivedPair(service);
  try {
    for (const fault of faults) {
      say(options, `${fault.name}: no answer (keepalived)`, 'ms', [await once(pair, fault)]);
    }
  } finally {
    await pair.lab.down();
  }
}

/** The outage of one fault. `watch` begins with the fault, which lasts until that has ended. */
async function once(
  pair: ManagedPair,
  { service, make }: PartialFault,
  watch?: (active: Host) => Promise<unknown>,
): Promise<number> {
  const active = await pair.steady();
  let undo: Undo | undefined;
  let watching: Promise<unknown> | undefined;
  try {
    return await outageMs(pair.lab, service, active, async () => {
      watching = watch?.(active);
      undo = await make(active);
    });
  } finally {
    await watching;
    await undo?.();
  }
}
