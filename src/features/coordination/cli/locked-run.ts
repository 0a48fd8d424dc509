import { UserError } from '../../../cli/user-error.ts';
import { durationText } from '../../../model/text/duration.ts';
import { safeText } from '../../../screen/safe-text.ts';
import type { Held, LockOptions, TreeLock } from '../client/tree-lock.ts';
import { exitCodeOf, GuardedCommand } from './guarded-command.ts';

export interface RunOptions extends LockOptions {
  readonly argv: readonly string[];
  readonly graceMs: number;
  /** The longest wait for the lock; undefined: no limit. */
  readonly timeoutMs: number | undefined;
}

/** Signals that end the wait for the lock, and that the command gets once it runs. */
const passedSignals = ['SIGHUP', 'SIGINT', 'SIGQUIT', 'SIGTERM', 'SIGUSR1', 'SIGUSR2'] as const;
/** A service that has never answered is waited for this long: its server may just restart. */
const FIRST_ANSWER_MS = 5000;
const RETRY_MS = 100;

/** Waits for a lock, and runs a command for as long as the lock is certain. */
export class LockedRun {
  readonly #lock: TreeLock;
  readonly #options: RunOptions;
  /** Aborted by a signal before the command runs, and by the end of the command. */
  readonly #done = new AbortController();
  #command: GuardedCommand | undefined;
  #signal: NodeJS.Signals | undefined;
  #exitedAt: number | undefined;
  #isQueued = false;

  constructor(lock: TreeLock, options: RunOptions) {
    this.#lock = lock;
    this.#options = options;
  }

  /** Resolves with the exit code. */
  async run(): Promise<number> {
    for (const signal of passedSignals) process.on(signal, () => this.#signalled(signal));
    // Ctrl-Z would stop the renewals, but not the command.
    process.on('SIGTSTP', () => {});
    try {
      const held = await this.#acquire();
      return held === undefined ? exitCodeOf(this.#signal ?? 'SIGINT') : await this.#hold(held);
    } finally {
      await this.#release();
    }
  }

  #signalled(signal: NodeJS.Signals): void {
    this.#signal = signal;
    if (this.#command === undefined) this.#done.abort();
    else this.#command.signal(signal);
  }

  /** Undefined: a signal came first. */
  async #acquire(): Promise<Held | undefined> {
    const { name, ttlMs, timeoutMs = Infinity, servers } = this.#options;
    const { signal } = this.#done;
    const began = performance.now();
    let shown: string | undefined;
    for (let attempts = 1; !signal.aborted; attempts += 1) {
      const found = await this.#lock.attempt().catch(asLost);
      const waitedMs = performance.now() - began;
      if (found instanceof Error) {
        const limitMs = this.#isQueued ? timeoutMs : Math.min(timeoutMs, FIRST_ANSWER_MS);
        if (waitedMs >= limitMs && attempts >= servers.length) throw found;
        await this.#lock.rest(RETRY_MS, signal);
        continue;
      }
      this.#isQueued = true;
      if (found.kind === 'held') {
        if (performance.now() < this.#endOf(found) && !signal.aborted) return found;
        continue;
      }
      const text = `the lock ${name} is held by ${found.owner}`;
      if (waitedMs >= timeoutMs) throw new UserError('timeout', safeText(text));
      if (text !== shown && process.stderr.isTTY) say(`${text}; waiting`);
      shown = text;
      await this.#lock.rest(Math.min(ttlMs / 5, timeoutMs - waitedMs), signal);
    }
    return undefined;
  }

  async #hold(held: Held): Promise<number> {
    const { name, argv, graceMs } = this.#options;
    const env = { HOLDFAST_LOCK: name, HOLDFAST_LOCK_TOKEN: String(held.token) };
    const command = await GuardedCommand.start({ argv, env, graceMs, until: this.#endOf(held) });
    this.#command = command;
    if (this.#signal !== undefined) command.signal(this.#signal);
    void command.exited.then(() => {
      this.#exitedAt = performance.now();
      this.#done.abort();
    });
    const loss = await this.#keep(held, command);
    command.end();
    await command.gone;
    if (loss === undefined) return await command.exited;
    const text = `the lock ${name} was lost, so the command was ended: ${loss}`;
    throw new UserError('conflict', text, 'holdfast status');
  }

  /** Renews the lock until the command ends. A text says why the lock was lost before. */
  async #keep(first: Held, command: GuardedCommand): Promise<string | undefined> {
    const { ttlMs } = this.#options;
    const { signal } = this.#done;
    let held = first;
    let restMs = ttlMs / 10;
    // A command that has finished in time has lost nothing, however long the last renewal takes.
    const isLate = (): boolean => (this.#exitedAt ?? performance.now()) >= this.#endOf(held);
    while (!signal.aborted && !isLate()) {
      await this.#lock.rest(restMs, signal);
      if (signal.aborted) break;
      const next = await this.#lock.renew(held).catch((error: Error) => error);
      if (signal.aborted) break;
      if (next === undefined && !isLate()) return 'it was deleted in the coordination service';
      restMs = next instanceof Error ? RETRY_MS : ttlMs / 10;
      if (next === undefined || next instanceof Error || isLate()) continue;
      held = next;
      command.allowUntil(this.#endOf(held));
    }
    return isLate() ? `it could not be renewed in time (--ttl ${durationText(ttlMs)})` : undefined;
  }

  /** When the command gets SIGTERM. After SIGKILL a tenth of the time to live remains for a busy host. */
  #endOf({ until }: Held): number {
    const { ttlMs, graceMs } = this.#options;
    return until - ttlMs / 10 - graceMs;
  }

  async #release(): Promise<void> {
    if (!this.#isQueued) return;
    const { name, servers, ttlMs } = this.#options;
    for (let attempts = 0; attempts <= servers.length; attempts += 1) {
      if (
        await this.#lock.release().then(
          () => true,
          () => false,
        )
      )
        return;
    }
    say(`the lock ${name} could not be released; it passes on after ${durationText(ttlMs)}`);
  }
}

/** Only a failed connection is worth another attempt. */
function asLost(error: Error): Error {
  if (error.name === 'ConnectionError') return error;
  throw error;
}

function say(text: string): void {
  process.stderr.write(`${safeText(text)}\n`);
}
