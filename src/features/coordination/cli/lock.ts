import { hostname } from 'node:os';
import { string } from '@oclif/core/args';
import type { ArgInput, FlagInput } from '@oclif/core/interfaces';
import { durationFlag } from '../../../cli/flags.ts';
import { readInput } from '../../../cli/input/config-input.ts';
import { UserError } from '../../../cli/user-error.ts';
import { LockedRun } from './locked-run.ts';
import { commandError, TreeCommand } from './tree-command.ts';

const TTL_MS = 15_000;
const TTL_MIN_MS = 2000;
const TTL_MAX_MS = 3_600_000;
const namePattern = /^\w[\w.:@-]{0,199}$/;

type LockFlags = Record<'timeout' | 'ttl' | 'grace', number | undefined>;

export default class Lock extends TreeCommand {
  static override summary = 'Run a command while no other node or script has the same lock.';
  static override description =
    'Waits for the lock in the coordination service. The command gets a fencing token in HOLDFAST_LOCK_TOKEN. If the lock cannot be renewed, or this process is killed, the command is ended before the lock passes on. The exit code is that of the command; 124: the lock was not free in time; 75: it was lost.';
  static override examples: string[] = [
    'lock backup -- /usr/local/bin/backup --full',
    'lock backup --timeout 0s -- /usr/local/bin/backup',
  ];
  static override usage = 'lock NAME [--timeout DURATION] -- COMMAND…';
  static override strict = false;
  static override args: ArgInput<{ name: string }> = {
    name: string({ description: 'name of the lock', required: true, ignoreStdin: true }),
  };
  static override flags: FlagInput<LockFlags> = {
    timeout: durationFlag('timeout', 'longest wait for the lock; 0s: do not wait'),
    ttl: durationFlag('ttl', 'time after which the lock of a failed holder passes on (15s)'),
    grace: durationFlag('grace', 'time between SIGTERM and SIGKILL (a fifth of --ttl)'),
  };

  async run(): Promise<{ readonly name: string; readonly exitCode: number }> {
    const { args, argv: words, flags } = await this.parse(Lock);
    const { name } = args;
    const argv = this.argv.includes('--') ? this.argv.slice(this.argv.indexOf('--') + 1) : [];
    if (argv.length === 0 || words.length !== argv.length + 1) {
      const text = 'holdfast lock needs one name, then -- and the command';
      throw new UserError('bad-request', text, 'holdfast lock NAME -- COMMAND');
    }
    const { ttl: ttlMs = TTL_MS, grace: graceMs = ttlMs / 5, timeout: timeoutMs } = flags;
    check(name, ttlMs, graceMs);
    const file = flags['auth-file'];
    const options = {
      name,
      argv,
      ttlMs: Math.round(ttlMs),
      graceMs,
      timeoutMs,
      user: file === undefined ? undefined : readInput(file).text.trimEnd(),
      servers: await this.servers(flags),
      owner: `process ${process.pid} on ${hostname()}`,
    };
    const { TreeLock } = await import('../client/tree-lock.ts');
    try {
      const exitCode = await new LockedRun(new TreeLock(options), options).run();
      process.exitCode = exitCode;
      return { name, exitCode };
    } catch (error) {
      throw await commandError(error);
    }
  }
}

function check(name: string, ttlMs: number, graceMs: number): void {
  if (!namePattern.test(name)) {
    const hint = 'up to 200 letters, digits and . _ : @ -, such as nightly-backup';
    throw new UserError('bad-request', `'${name}' is not a name for a lock`, hint);
  }
  if (ttlMs < TTL_MIN_MS || ttlMs > TTL_MAX_MS) {
    throw new UserError('bad-request', '--ttl must be between 2s and 1h', '--ttl=15s');
  }
  if (graceMs > ttlMs / 2) {
    const text = '--grace may be at most half of --ttl: the command must end before the lock does';
    throw new UserError('bad-request', text, `--ttl=${Math.ceil(graceMs / 500)}s`);
  }
}
