import { type ChildProcess, spawn } from 'node:child_process';
import { constants, existsSync, openSync, rmSync, writeSync } from 'node:fs';
import type { Socket } from 'node:net';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import type { Instant } from '../../base/instant.ts';
import type { HeartMemory } from '../../core/membership/heart-machine.ts';
import { withLease } from '../../core/membership/memory-lease.ts';
import { resetVariable } from '../../model/fencing/reset-note.ts';
import type { NodeDirectories } from '../../model/nodes/node-directories.ts';
import { quoted } from '../../model/text/shell-words.ts';
import { findUnifiedMount } from '../../runtime/gate/control-group.ts';
import type { ControlGroupGate } from '../../runtime/gate/control-group-gate.ts';
import { recordGuard, runningGuards } from '../../runtime/gate/guard-record.ts';
import { guardScript } from '../../runtime/gate/guard-script.ts';
import { localWaits, sharedWaits } from '../../runtime/gate/harmless.ts';
import { readText } from '../../runtime/gate/proc.ts';
import { saferKilled } from '../../runtime/gate/put-down-process.ts';
import { journal } from '../../runtime/journal.ts';
import { replaceFile } from '../../runtime/replace-file.ts';
import { bootName, resetNoteDirectory } from '../../runtime/reset-notes.ts';
import { programPath } from '../../runtime/run-program.ts';
import type { DeferredWrites } from '../deferred-writes.ts';
import { memoryPath, memorySignature } from '../heart-memory.ts';
import { kernelLogVariable } from '../kernel-log.ts';
import { inRealTime } from '../real-time.ts';
import { isShortage } from '../start-problem.ts';
import { unattendedEnd } from '../unattended-stops.ts';
import { guardPlan, guardTimes } from './guard-plan.ts';
import { enterScope } from './guard-scope.ts';

const LIFE_MS = 20;
const AGAIN_MS = 250;
const AGAIN_MAX_MS = 60_000;

export interface GuardOptions {
  readonly directories: NodeDirectories;
  readonly gates: ControlGroupGate;
  readonly writes: DeferredWrites;
  readonly now: () => Instant;
  /** This heart was stuck, and the guard has shut its gates. It must exit now: the next heart finds the lease ended. */
  readonly onOvertaken: () => void;
}

/**
 * The heart's side of the guard: a shell that stops the exclusive resources if the lease ends while no heart works (R10). Each heart
 * starts its own, which acts only as long as the saved memory is that of its heart (docs/dev/adr/0132).
 */
export class Guard {
  readonly #options: GuardOptions;
  #shell: ChildProcess | undefined;
  #memory: HeartMemory | undefined;
  #plan: string | undefined;
  #timesFile: number | undefined;
  #hasEndedFormer = false;
  #passes = 0;
  #aliveAt = 0;
  #lifeTimer: NodeJS.Timeout | undefined;
  /** The earliest time in the file of the guard. */
  #dueAt: number = Number.POSITIVE_INFINITY;

  constructor(options: GuardOptions) {
    this.#options = options;
  }

  /** To be called immediately before the first step of the heart, which takes the duty from the former guard. */
  start(): void {
    const { directories, writes } = this.#options;
    // The script is in the environment, so that lists of processes stay readable.
    const [program = '', ...args] = inRealTime(['/bin/sh', '-c', 'eval "$script"', 'lease-guard']);
    const shell = spawn(program, args, {
      env: this.#environment(),
      cwd: '/',
      detached: true,
      stdio: ['pipe', 'ignore', 'inherit'],
    });
    const over = (): void => {
      if (this.#shell !== shell) return;
      this.#shell = undefined;
      endGroup(shell.pid);
      journal('warning', 'heart: the guard of the lease has ended; starting it again');
      setTimeout(() => this.start(), AGAIN_MS).unref();
    };
    shell.on('error', over).on('exit', over).unref();
    (shell.stdin as Socket | undefined)?.unref();
    this.#shell = shell;
    const { pid } = shell;
    if (pid === undefined) return;
    writes.write('guard', () => recordGuard(directories.run, pid));
    setImmediate(() => void this.#leaveService(pid));
  }

  /** Before the same memory is saved for the next heart. */
  remember(memory: HeartMemory): void {
    const { gates, writes, now } = this.#options;
    this.#memory = memory;
    this.#writeTimes();
    const plan = guardPlan(memory, gates, now());
    if (plan === this.#plan) return;
    this.#plan = plan;
    writes.write('plan for the guard', () => replaceFile(this.#path('plan'), plan));
  }

  /** Before the same lease is saved for the next heart, so that the guard never has an earlier end. */
  rememberLease(incarnation: number, until: Instant): void {
    this.#memory = withLease(this.#memory, incarnation, until);
    this.#writeTimes();
  }

  /** Call it before each pass of a stop or pause. */
  beforePass(): void {
    this.#endFormer();
    this.#showLife();
  }

  /** A heart that freezes a hundred units is slow, and not stuck. */
  duringPass(): void {
    if (this.#options.now() - this.#aliveAt >= LIFE_MS) this.#showLife();
  }

  /** The passes over a quiet gate can be further apart than the guard waits, so this repeats until the stop is over. */
  #showLife(): void {
    this.#passes += 1;
    this.#aliveAt = this.#options.now();
    this.#writeTimes();
    clearTimeout(this.#lifeTimer);
    if (this.#options.now() >= this.#dueAt)
      this.#lifeTimer = setTimeout(() => this.#showLife(), LIFE_MS).unref();
  }

  /** Also before this heart stops anything: no late step of a former guard may hit a gate that opens again. */
  #endFormer(): void {
    if (this.#hasEndedFormer) return;
    this.#hasEndedFormer = true;
    for (const pid of runningGuards(this.#options.directories.run)) {
      if (pid !== this.#shell?.pid) endGroup(pid);
    }
    if (!existsSync(this.#path('acted'))) return;
    rmSync(this.#path('acted'), { force: true });
    journal(
      'warning',
      'heart: the lease ended while no heart was running, so the guard stopped the exclusive resources',
    );
  }

  get #scope(): string | undefined {
    return this.#options.gates.containerScope?.replace(/containers(?=\.scope$)/, 'guard');
  }

  /** The former guard holds the scope until this one is in it. */
  async #leaveService(pid: number): Promise<void> {
    const scope = this.#scope;
    for (let tries = 0; this.#shell?.pid === pid; tries += 1) {
      const trouble = scope === undefined ? undefined : await enterScope(scope, pid);
      this.#endFormer();
      if (trouble === undefined) return;
      // The first try may meet a scope that is just ending.
      if (tries === 1) journal('warning', `heart: the guard of the lease has no scope: ${trouble}`);
      await pause(Math.min(AGAIN_MS * 2 ** tries, AGAIN_MAX_MS), undefined, { ref: false });
    }
  }

  /** In place, which needs no room after the first time. */
  #writeTimes(): void {
    const memory = this.#memory;
    if (memory === undefined) return;
    try {
      this.#timesFile ??= openSync(
        this.#path('times'),
        constants.O_WRONLY | constants.O_CREAT,
        0o600,
      );
      writeSync(this.#timesFile, guardTimes(memory, this.#options.now(), this.#passes), 0);
    } catch (error) {
      if (!isShortage(error)) throw error;
    }
    // The guard writes its mark and then reads the times. Here the order is the reverse, so one of the two sees the other.
    const now = this.#options.now();
    if (now >= this.#dueAt && readText(this.#path('overtook'))?.trim() === memorySignature) {
      journal('error', 'heart: restarting, because it was stuck when the lease ended');
      this.#options.onOvertaken();
    }
    this.#dueAt = Math.min(unattendedEnd(memory, false, now), unattendedEnd(memory, true, now));
  }

  #environment(): NodeJS.ProcessEnv {
    const { run, state } = this.#options.directories;
    const reset = process.env[resetVariable] ?? '';
    return Object.fromEntries([
      ['PATH', `${process.env.PATH ?? programPath}:${programPath}`],
      ['script', guardScript],
      ['memory', memoryPath(run)],
      ['signature', memorySignature],
      // That one stays while the run directory is full.
      ['former_signature', /^.*(?=\n)/.exec(readText(memoryPath(run)) ?? '')?.[0]],
      ...['plan', 'times', 'acted', 'overtook'].map((name) => [name, this.#path(name)]),
      ['scope', this.#scope],
      ['mount', findUnifiedMount()],
      ['safer_killed', [...saferKilled].join('\n')],
      ['local_waits', localWaits],
      ['shared_waits', sharedWaits],
      ['note', join(resetNoteDirectory(state), bootName())],
      ['kernel_log', process.env[kernelLogVariable]],
      reset.startsWith('[') ? ['reset_command', commandLine(reset)] : ['reset_file', reset],
    ]);
  }

  #path(name: string): string {
    return join(this.#options.directories.run, `guard-${name}`);
  }
}

/** Kills a guard together with its children. */
function endGroup(pid: number | undefined): void {
  try {
    if (pid !== undefined) process.kill(-pid, 'SIGKILL');
  } catch {
    // They have just ended.
  }
}

/** A setting that is no list of words fails when it is needed, as in the heart. */
function commandLine(json: string): string {
  try {
    return (JSON.parse(json) as string[]).map(quoted).join(' ');
  } catch {
    return 'false';
  }
}
