import { setTimeout as pause } from 'node:timers/promises';
import type { Host } from '../lab/host.ts';
import { floatingIp, until } from '../machines/machine-cluster.ts';
import { startSilenceMs } from './bench-cluster.ts';
import { measurement, type Target } from './measurement.ts';
import { memoryAloneKb, tickMs, unitProcessesOf } from './node-processes.ts';
import { type BenchOptions, chosen } from './options.ts';
import { postgresql } from './postgresql.ts';
import { gapMs, mark } from './power-off-gap.ts';
import { type Manager, managers } from './side-by-side/managers.ts';

/** The trials of an event are spread over this time, so that they meet each phase of a manager's monitors. */
const MONITOR_MS = 10_000;
const PATIENCE_MS = 90_000;

type Fault = (active: Host, other: Host, manager: Manager) => Promise<unknown>;

const faults: Readonly<Record<string, Fault>> = {
  move: (active, other, manager) => manager.move(active, other),
  kill: (active) => active.execOrThrow(['pkill', '-KILL', 'nginx']),
  'power-off': (active) => active.powerOff(),
};

const targets: Readonly<Record<string, Target>> = {
  'pair, nginx: power-off': { medianMost: 500 },
  'holdfast, nginx: power-off': { medianMost: 1100 },
  'holdfast, nginx: kill': { medianMost: 100 },
  'holdfast, nginx: move': { medianMost: 250 },
  'holdfast, nginx: memory': { medianMost: 110 },
  'holdfast, nginx: CPU': { medianMost: 1 },
};

/** The same faults with each cluster manager, one after the other. */
export async function sideBySide(options: BenchOptions): Promise<void> {
  for (const product of chosen(options.setUps, [...Object.keys(managers), 'PostgreSQL'])) {
    if (product === 'PostgreSQL')
      await postgresql({ ...options, setUps: [], events: ['power-off'] });
    else await measureManager(product, options);
  }
}

async function measureManager(product: string, options: BenchOptions): Promise<void> {
  const manager = await managers[product]();
  const report = (what: string, unit: string, samples: readonly number[]): void => {
    const metric = `${product}, nginx: ${what}`;
    options.report(measurement({ name: 'side-by-side', metric, unit }, samples, targets[metric]));
  };
  try {
    await untilSteady(manager);
    await pause(options.seconds * 1000);
    const idle = await Promise.all(manager.lab.hosts.map((it) => idleUse(it, manager, options)));
    report(
      'memory',
      'MiB',
      idle.map(({ memoryMib }) => memoryMib),
    );
    report(
      'CPU',
      '%',
      idle.map(({ percent }) => percent),
    );
    for (const [name, fault] of Object.entries(faults)) {
      const samples: number[] = [];
      for (let run = 0; run < options.runs; run += 1) {
        samples.push(await gapOf(fault, manager, ((run + 0.5) / options.runs) * MONITOR_MS));
        options.progress(`${product} · ${name} · ${run + 1}/${options.runs}: ${samples.at(-1)} ms`);
      }
      report(name, 'ms', samples);
    }
  } finally {
    await manager.lab.down();
  }
}

/** Returns the host behind the address. */
async function untilSteady(manager: Manager): Promise<Host> {
  const { lab } = manager;
  const off = lab.hosts.filter(({ state }) => state === 'off');
  for (const host of off) await host.powerOn();
  await manager.whole();
  if (off.length > 0) await pause(startSilenceMs);
  let name = '';
  await until('the site answers', async () => {
    name = (
      await lab.execOutside(['curl', '-s', '-m', '1', `http://${floatingIp}/`])
    ).stdout.trim();
    return name !== '';
  });
  return lab.host(name);
}

async function gapOf(fault: Fault, manager: Manager, afterMs: number): Promise<number> {
  const active = await untilSteady(manager);
  const [other] = manager.lab.hosts.filter((host) => host !== active);
  await pause(afterMs);
  const observer = await manager.lab.observe({ address: floatingIp, gapFloorMs: 1 });
  await observer.waitForAnswer({ from: active.name });
  await observer.mark(mark);
  await fault(active, other, manager);
  const elsewhere = fault === faults.kill ? {} : { notFrom: active.name };
  await observer.waitForAnswer({ ...elsewhere, timeoutMs: PATIENCE_MS });
  await pause(1000);
  await observer.waitForAnswer({ timeoutMs: PATIENCE_MS });
  return gapMs(await observer.stop());
}

async function idleUse(
  host: Host,
  { units }: Manager,
  { seconds }: BenchOptions,
): Promise<{ readonly memoryMib: number; readonly percent: number }> {
  const look = async () => (await Promise.all(units.map((it) => unitProcessesOf(host, it)))).flat();
  const before = await look();
  await pause(seconds * 1000);
  const after = await look();
  const [first, last] = [before, after].map((all) => all.reduce((sum, it) => sum + it.ticks, 0));
  return {
    memoryMib: (await memoryAloneKb(host, after)) / 1024,
    percent: ((last - first) * tickMs) / (seconds * 10),
  };
}
