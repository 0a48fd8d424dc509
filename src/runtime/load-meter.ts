import { readFile } from 'node:fs/promises';
import type { NodeLoad } from '../model/nodes/load.ts';
import { UserPaths } from './user-paths/user-paths.ts';

/** The averages of the kernel are made for this time as well (`avg60`). */
const INTERVAL_MS = 60_000;

export interface LoadMeterOptions {
  /** Directories whose file systems count; those that this host lacks are left out. */
  readonly disks: () => readonly string[];
  readonly onLoad: (load: NodeLoad) => void;
  /** Another place of /proc, for tests. */
  readonly proc?: string;
}

/** Ticks of all processors since the boot. */
interface Ticks {
  readonly all: number;
  readonly idle: number;
  /** Idle while a program waited for a disk. */
  readonly waiting: number;
}

/** Measures once a minute how busy this host is. That costs four small reads, less than a millisecond. */
export class LoadMeter {
  readonly #options: LoadMeterOptions;
  #measuredAt = Number.NEGATIVE_INFINITY;
  #disks = '';
  /** Zero at first, so the first measurement is the average since the boot. */
  #ticks: Ticks = { all: 0, idle: 0, waiting: 0 };
  #isMeasuring = false;

  constructor(options: LoadMeterOptions) {
    this.#options = options;
  }

  /** Measures if a minute is over, or if other disks count now. */
  look(): void {
    const disks = this.#options.disks();
    const isDue = performance.now() - this.#measuredAt >= INTERVAL_MS;
    if (this.#isMeasuring || (!isDue && disks.join() === this.#disks)) return;
    this.#measuredAt = performance.now();
    this.#disks = disks.join();
    void this.measure(disks);
  }

  async measure(disks: readonly string[]): Promise<void> {
    this.#isMeasuring = true;
    const { proc = '/proc', onLoad } = this.#options;
    const [stat, memory, pressure] = await Promise.all(
      ['stat', 'meminfo', 'pressure/io'].map((name) => readText(`${proc}/${name}`)),
    );
    const disk = await fullestDisk(disks);
    const before = this.#ticks;
    const ticks = ticksIn(stat ?? '') ?? before;
    this.#ticks = ticks;
    const share = (part: 'idle' | 'waiting'): number =>
      percent(ticks[part] - before[part], ticks.all - before.all);
    this.#isMeasuring = false;
    onLoad({
      cpu: ticks.all === before.all ? 0 : 100 - share('idle') - share('waiting'),
      memory: usedMemory(memory ?? ''),
      disk,
      io: stalledShare(pressure ?? '') ?? share('waiting'),
    });
  }
}

/** The first line of /proc/stat: user, nice, system, idle, iowait, irq, softirq, steal; guests are in user and nice. */
function ticksIn(stat: string): Ticks | undefined {
  const numbers = /^cpu +([\d ]+)$/m.exec(stat)?.[1]?.split(' ').slice(0, 8).map(Number);
  if (numbers === undefined) return undefined;
  const [, , , idle = 0, waiting = 0] = numbers;
  return { all: numbers.reduce((sum, number) => sum + number, 0), idle, waiting };
}

/** MemAvailable also counts the caches that the kernel gives back. */
function usedMemory(text: string): number {
  const kb = (key: string): number => Number(new RegExp(`^${key}: +(\\d+)`, 'm').exec(text)?.[1]);
  const available = kb('MemAvailable');
  return Number.isNaN(available) ? 0 : 100 - percent(available, kb('MemTotal'));
}

/** Undefined: this kernel has no pressure stall information, or it is switched off. */
function stalledShare(text: string): number | undefined {
  const share = /^some .*avg60=([\d.]+)/m.exec(text)?.[1];
  return share === undefined ? undefined : Number(share);
}

/** The share as df(1) counts: space that is reserved for root is neither used nor free. */
async function fullestDisk(directories: readonly string[]): Promise<number> {
  let fullest = 0;
  for (const directory of new Set(directories)) {
    const found = await new UserPaths().space(directory).catch(() => undefined);
    if (found === undefined) continue;
    const used = found.blocks - found.bfree;
    fullest = Math.max(fullest, percent(used, used + found.bavail));
  }
  return fullest;
}

/** Counters of a processor that is taken away may go back. */
function percent(part: number, all: number): number {
  return all <= 0 ? 0 : Math.min(100, Math.max(0, (100 * part) / all));
}

async function readText(path: string): Promise<string | undefined> {
  return await readFile(path, 'utf8').catch(() => undefined); // This kernel has no such file.
}
