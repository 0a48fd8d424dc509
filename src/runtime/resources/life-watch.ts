import { type FSWatcher, readlinkSync, watch } from 'node:fs';
import type { InstanceId } from '../../model/ids.ts';
import type { Cell } from '../gate/gate.ts';
import {
  ageMs,
  describeProcess,
  hasEnded,
  isAlive,
  type ProcessStat,
  processStat,
  readText,
} from '../gate/proc.ts';
import { whenExited } from '../kernel/process-calls.ts';

/** The meaning of the end of a process for its instance. */
export type LifeEvent =
  /** All its processes have ended. `isByHand`: a person has stopped its unit, and that stop does not hold. */
  | {
      readonly kind: 'exited';
      readonly instance: InstanceId;
      readonly detail: string;
      readonly isByHand?: true;
    }
  /**
   * The instance's main process has ended and others remain. This is a certain failure if all of them were started by that
   * process and none has taken its place. Otherwise a monitor decides.
   */
  | {
      readonly kind: 'main-exited';
      readonly instance: InstanceId;
      readonly certain: boolean;
      readonly detail: string;
    };

interface Watched {
  readonly cells: readonly Cell[];
  readonly main: ProcessStat;
  /** Whether all processes came from the main one. */
  readonly onlyRoot: boolean;
  readonly watchers: readonly FSWatcher[];
  readonly description: string;
  /** The end of the main process is not reported. */
  isPolled: boolean;
  endWait?: (() => void) | undefined;
}

const pollMs = 50;

/**
 * Reports within milliseconds that the processes of an instance have ended. The kernel reports an empty control group, and
 * the end of a process that this agent has started. Other main processes may leave others behind: those that a resource agent
 * has started, or an earlier process of this agent. Those are polled every 50 ms if the kernel gives no pidfd for them.
 */
export class LifeWatch {
  readonly #on: (event: LifeEvent, ageMs: number) => void;
  readonly #watched = new Map<InstanceId, Watched>();
  #timer: NodeJS.Timeout | undefined;

  /** @param on gets the age of the main process, too */
  constructor(on: (event: LifeEvent, ageMs: number) => void) {
    this.#on = on;
  }

  /**
   * Watches the processes in these cells, instead of those watched before. Reports their end once.
   * @param mainPid the main process, if it is known: the instance has failed when it ends
   * @param mainEnded resolves when it ends, if it is a child of this agent
   * @returns false if nothing runs
   */
  watch(
    instance: InstanceId,
    cells: readonly Cell[],
    mainPid?: number,
    mainEnded?: Promise<unknown>,
  ): boolean {
    this.unwatch(instance);
    const stats = cells
      .flatMap((cell) => cell.processes())
      .map(processStat)
      .filter((stat) => stat !== undefined)
      .filter((stat) => !hasEnded(stat));
    const roots = rootsOf(stats);
    const main = stats.find((stat) => stat.pid === mainPid) ?? roots[0];
    if (main === undefined) return false;
    const onlyRoot = main.pid === mainPid || roots.length === 1;
    const populated = cells.filter((cell) => cell.processes().length > 0);
    const watchers = populated.flatMap((cell) =>
      cell.eventsFile === undefined ? [] : this.#watchFile(instance, cell.eventsFile),
    );
    const description = describeProcess(main.pid);
    const isPolled = mainEnded === undefined || main.pid !== mainPid;
    const watched = { cells: populated, main, onlyRoot, watchers, description, isPolled };
    this.#watched.set(instance, watched);
    if (isPolled) this.#followExit(instance, watched);
    void mainEnded?.then(() => {
      if (this.#watched.get(instance) !== watched) return;
      // If it has not ended, the thread that waits for it has.
      watched.isPolled = true;
      this.#look(instance);
      this.#setTimer();
    });
    this.#setTimer();
    return true;
  }

  unwatch(instance: InstanceId): void {
    const watched = this.#watched.get(instance);
    for (const watcher of watched?.watchers ?? []) watcher.close();
    watched?.endWait?.();
    this.#watched.delete(instance);
    this.#setTimer();
  }

  #followExit(instance: InstanceId, watched: Watched): void {
    const { pid, startTime } = watched.main;
    watched.endWait = whenExited(pid, () => {
      watched.isPolled = true;
      this.#look(instance);
      this.#setTimer();
    });
    // The process id may be that of another process already.
    watched.isPolled = watched.endWait === undefined || !isAlive(pid, startTime);
  }

  #setTimer(): void {
    if ([...this.#watched.values()].some(({ isPolled }) => isPolled)) {
      this.#timer ??= setInterval(() => this.#poll(), pollMs).unref();
    } else {
      clearInterval(this.#timer);
      this.#timer = undefined;
    }
  }

  isWatched(instance: InstanceId): boolean {
    return this.#watched.has(instance);
  }

  close(): void {
    for (const instance of [...this.#watched.keys()]) this.unwatch(instance);
  }

  #watchFile(instance: InstanceId, file: string): FSWatcher[] {
    try {
      const watcher = watch(file, { persistent: false }, () => this.#look(instance));
      watcher.on('error', () => this.#look(instance)); // The control group is gone.
      return [watcher];
    } catch {
      return []; // Gone before it could be watched: the poll notices that.
    }
  }

  #poll(): void {
    for (const [instance, { main, isPolled }] of [...this.#watched]) {
      if (isPolled && !hasProgram(main.pid)) this.#look(instance);
    }
  }

  #look(instance: InstanceId): void {
    const watched = this.#watched.get(instance);
    if (watched === undefined) return;
    const { cells, main, onlyRoot, description } = watched;
    const living = cells
      .filter((cell) => !isKnownEmpty(cell))
      .flatMap((cell) => cell.processes())
      .map(processStat)
      .filter((stat) => stat !== undefined)
      .filter((stat) => !hasEnded(stat));
    if (living.length === 0) {
      this.unwatch(instance);
      this.#on({ kind: 'exited', instance, detail: `${description} ended` }, ageMs(main));
    } else if (!isAlive(main.pid, main.startTime)) {
      this.unwatch(instance);
      const others = living.slice(0, 3).map(({ pid }) => describeProcess(pid));
      const successor = living.some(({ pid }) => living.some(({ parent }) => parent === pid));
      const certain = onlyRoot && !successor;
      const detail = `${description} ended; left: ${others.join(', ')}`;
      this.#on({ kind: 'main-exited', instance, certain, detail }, ageMs(main));
    }
  }
}

function isKnownEmpty(cell: Cell): boolean {
  if (cell.eventsFile === undefined) return false;
  const events = readText(cell.eventsFile);
  return events === undefined || events.includes('populated 0');
}

/**
 * One system call: a process that has ended has no program any more, also as a zombie, which `kill(pid, 0)` does not
 * distinguish from a running process. The next monitor detects a process id that was reused.
 */
function hasProgram(pid: number): boolean {
  try {
    readlinkSync(`/proc/${pid}/exe`);
    return true;
  } catch {
    return false; // Or it may not be read: then the closer look decides.
  }
}

/** The processes whose parent is not among them, the oldest first. */
function rootsOf(stats: readonly ProcessStat[]): readonly ProcessStat[] {
  const ids = new Set(stats.map(({ pid }) => pid));
  return stats
    .filter(({ parent }) => !ids.has(parent))
    .toSorted((a, b) => a.startTime - b.startTime || a.pid - b.pid);
}
