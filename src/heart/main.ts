import { mkdirSync } from 'node:fs';
import { setTimeout as pause } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { resetVariable } from '../model/fencing/reset-note.ts';
import { watchdogVariable } from '../model/fencing/watchdog.ts';
import type { NodeDirectories } from '../model/nodes/node-directories.ts';
import { nodeDirectories } from '../model/nodes/node-directories.ts';
import { loadNodeFile } from '../runtime/identity/node-file.ts';
import { journal, keepJournal } from '../runtime/journal.ts';
import { nameProcess } from '../runtime/process-name.ts';
import { UnitNotices } from '../runtime/service/unit-notices.ts';
import { DiskLink } from './disk-link.ts';
import { exitConfig } from './exit-config.ts';
import { HeartMemoryFile } from './heart-memory.ts';
import { HeartProcess } from './heart-process.ts';
import { HostReset } from './host-reset.ts';
import { kernelLogVariable, logInKernel } from './kernel-log.ts';
import { Leftovers } from './leftovers.ts';
import { NodeWatchdog } from './node-watchdog.ts';
import { becomeRealTime, inOrdinaryTime } from './real-time.ts';
import { ResetNoteFile } from './reset-note-file.ts';
import { ResetRecord } from './reset-record.ts';
import { nextRun } from './run-number.ts';
import { checkSandbox } from './sandbox.ts';
import { holdAlone } from './sole-heart.ts';
import { isShortage, startProblem } from './start-problem.ts';
import { WatchdogMeasure } from './watchdog-measure.ts';

/** A full disk is looked at again this often, and the watchdog is fed: the shortest timeout is 1 s. */
const roomPollMs = 500;
/** The heart beats without an agent too: who waits for the unit waits this long for an agent that shows no progress. */
const agentPatienceMs = 10_000;
/** The same with progress, from the start of this process. systemd allows a start 90 s. */
const startMaxMs = 60_000;
/** Delay after a crash, so that a heart that crashes repeatedly does not block a processor with real-time priority. */
const crashPauseMs = 1000;
/** Those of this process, with a larger young generation: with 1 MB a large plan takes a fifth longer. `CalmCollector` needs `gc`. */
const agentFlags = [...process.execArgv, '--max-semi-space-size=2', '--expose-gc'];

/** The unit's main process. */
async function main(): Promise<void> {
  nameProcess('heart');
  const directories = nodeDirectories(process.env);
  mkdirSync(directories.run, { recursive: true, mode: 0o755 });
  keepJournal(directories.run, 'heart');
  checkSandbox(); // The guard of the previous heart still ends the lease.
  await holdAlone(directories.run);
  await becomeRealTime(); // All is loaded, and no watchdog is armed yet.
  const resets = new ResetRecord(new ResetNoteFile(directories.state), (line) =>
    logInKernel(process.env[kernelLogVariable], line),
  );
  const hostReset = new HostReset(process.env[resetVariable], resets);
  const resetHost = (reason: string): void => hostReset.reset(reason);
  const leftovers = new Leftovers(directories.run, resetHost, resets);
  const disk = new DiskLink({ directories, resetHost, resets });
  const measure = new WatchdogMeasure(directories);
  await measure.resume(process.env);
  await disk.resume();
  const watchdog = new NodeWatchdog(directories.run, disk, resets);
  try {
    await begin(directories, hostReset, resets, leftovers, watchdog, measure, disk);
  } catch (error) {
    const isLast = exitCodeOf(error) === exitConfig;
    await leftovers.end(isLast);
    if (isLast) {
      watchdog.disarm();
      watchdog.end(resetHost);
      measure.release();
    }
    throw error;
  }
}

async function begin(
  directories: NodeDirectories,
  hostReset: HostReset,
  resets: ResetRecord,
  leftovers: Leftovers,
  watchdog: NodeWatchdog,
  measure: WatchdogMeasure,
  disk: DiskLink,
): Promise<void> {
  const manager = new UnitNotices(process.env);
  const node = loadNodeFile(directories);
  const setting = process.env[watchdogVariable];
  if (new HeartMemoryFile(directories.run).load()?.isDisarmed) watchdog.beginPaused(setting);
  else watchdog.arm(setting, leftovers.areOverdue);
  const resetHost = (reason: string): void => hostReset.reset(reason);
  let patience: NodeJS.Timeout | undefined;
  const heart = new HeartProcess({
    directories,
    node,
    run: await nextRunWithRoom(directories, leftovers, watchdog, manager),
    agentCommand: inOrdinaryTime([process.execPath, ...agentFlags, agentProgram()]),
    onServing: () => manager.ready(),
    onLoading: () => {
      if (performance.now() + agentPatienceMs < startMaxMs) patience?.refresh();
    },
    onUseless: () => {
      watchdog.disarm();
      watchdog.end(resetHost);
      process.exit(exitConfig);
    },
    onStopped: () => {
      watchdog.end(resetHost);
      measure.release();
      manager.end();
    },
    resetHost,
    resets,
    watchdog,
    measure,
    disk,
  });
  for (const signal of ['SIGTERM', 'SIGINT'] as const) process.once(signal, () => heart.stop());
  await heart.start();
  patience = setTimeout(() => manager.ready(), agentPatienceMs).unref();
}

/** Without a number of its own no run may send anything (R1): a disk without room is waited for, but the boot continues. */
async function nextRunWithRoom(
  directories: NodeDirectories,
  leftovers: Leftovers,
  watchdog: NodeWatchdog,
  manager: UnitNotices,
): Promise<number> {
  let isShown = false;
  for (let isFirst = true; ; isFirst = false) {
    try {
      const { run, crashedBeganMsAgo = crashPauseMs } = nextRun(directories);
      if (crashedBeganMsAgo < crashPauseMs) await pause(crashPauseMs);
      if (isShown) manager.ready('');
      return run;
    } catch (error) {
      if (!isShortage(error)) throw error;
      if (isFirst) journal('error', `heart: waits: ${startProblem(error)}`);
      if (!isShown && performance.now() > agentPatienceMs) {
        isShown = true;
        manager.ready(`waits: ${startProblem(error)}`);
      }
    }
    await leftovers.end(false);
    watchdog.feed(); // The lease still stands, or nothing exclusive is left.
    await pause(leftovers.leaseLeftMs(roomPollMs));
  }
}

/** Beside this file in a checkout and in the bundle alike. */
function agentProgram(): string {
  const isBundle = !import.meta.url.endsWith('.ts');
  return fileURLToPath(new URL(isBundle ? './agent.js' : '../daemon/main.ts', import.meta.url));
}

/** EX_SOFTWARE of sysexits: it is tried again. */
function exitCodeOf(error: unknown): number {
  return startProblem(error) === undefined || isShortage(error) ? 70 : exitConfig;
}

main().catch((error: unknown) => {
  const text = startProblem(error) ?? (error instanceof Error ? error.stack : error);
  journal('error', `heart: ${text}`);
  process.exit(exitCodeOf(error));
});
