import { spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { signalQuietly } from './processes.ts';

/** Processes that do nothing but use up processor time. */
export interface Burners {
  stop(): void;
}

/**
 * Saturates the machine with `count` processes (default: one per core), outside all hosts and at normal priority.
 * They end by themselves after `seconds`, or with this process.
 */
export function startBurners(options: {
  readonly seconds: number;
  readonly count?: number;
}): Burners {
  const { seconds, count = availableParallelism() } = options;
  const loop = `while kill -0 ${process.pid}; do :; done`;
  const burn = ['--kill-after=1', String(seconds), '/bin/sh', '-c', loop];
  // Each is the leader of a process group of its own: `timeout` ends the whole group.
  const burners = Array.from({ length: count }, () =>
    spawn('timeout', burn, { stdio: 'ignore', detached: true }),
  );
  for (const burner of burners) {
    burner.on('error', () => {});
    burner.unref();
  }
  const stop = (): void => {
    for (const { pid } of burners) {
      if (pid !== undefined) signalQuietly(-pid, 'SIGKILL');
    }
  };
  return { stop };
}

const adjustEveryMs = 1000;

/**
 * Keeps the load average of the machine near `load`, together with all that runs there: it adds processes that use up
 * processor time, and ends them when others need it. They end by themselves after `seconds`.
 */
export function holdLoad(load: number, seconds: number): Burners {
  const burners: Burners[] = [];
  let others = runnable();
  const adjust = (): void => {
    others += (runnable() - burners.length - others) / 10;
    const missing = load - others - burners.length;
    if (missing >= 1) burners.push(...started(Math.floor(missing), seconds));
    if (missing <= -1) for (const burner of burners.splice(Math.ceil(missing))) burner.stop();
  };
  adjust();
  const timer = setInterval(adjust, adjustEveryMs);
  const stop = (): void => {
    clearInterval(timer);
    for (const burner of burners) burner.stop();
  };
  return { stop };
}

/** Processes that run or wait for a processor now: proc_loadavg(5). */
function runnable(): number {
  const [, count] = /(\d+)\//.exec(readFileSync('/proc/loadavg', 'latin1')) ?? [];
  return Number(count);
}

/** Each can be stopped alone. */
function started(count: number, seconds: number): readonly Burners[] {
  return Array.from({ length: count }, () => startBurners({ seconds, count: 1 }));
}
