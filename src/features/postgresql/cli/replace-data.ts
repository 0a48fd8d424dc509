import { existsSync, realpathSync, renameSync, rmSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { endText, type ProgramEnd } from '../../../base/program-end.ts';
import { UserError } from '../../../cli/user-error.ts';
import { runProgram } from '../../../programs/run-program.ts';
import type { PgsqlCopy } from '../model/pgsql-agent.ts';

/**
 * Replaces the data of a locked PostgreSQL by a copy of its primary, and removes the lock. The lock keeps the cluster from
 * starting it meanwhile. Nothing changes before the copy is complete.
 * @returns the directory with the former data
 */
export async function replaceData(copy: PgsqlCopy, wallMs: number): Promise<string> {
  const data = existsSync(copy.dataDirectory)
    ? realpathSync(copy.dataDirectory)
    : copy.dataDirectory;
  if (!existsSync(data) || statSync(data).dev !== statSync(dirname(data)).dev) {
    const message = `${data} is missing or a mount point, so it cannot be exchanged`;
    const hint = `save its contents, fill it with pg_basebackup, and only then remove ${copy.lockFile}`;
    throw new UserError('unsafe', message, hint);
  }
  await checkStopped(copy);
  const time = new Date(wallMs).toISOString().replaceAll(/[-:]|\.\d+/g, '');
  const [fresh, former] = [`${data}.new-${time}`, `${data}.before-${time}`];
  try {
    await copyPrimary(copy, fresh);
    // The cluster removes the lock by itself if the primary has all the data.
    await checkStopped(copy);
    if (!existsSync(copy.lockFile)) {
      throw new UserError('conflict', 'the copy was unlocked in the meantime', 'holdfast status');
    }
  } catch (error) {
    rmSync(fresh, { recursive: true, force: true });
    throw error;
  }
  renameSync(data, former);
  renameSync(fresh, data);
  // After a power cut the lock must not be gone while the former data is back.
  await runProgram(['sync', dirname(data)]);
  rmSync(copy.lockFile);
  return former;
}

/** A running primary has the lock too. */
async function checkStopped(copy: PgsqlCopy): Promise<void> {
  const { exitCode } = await asOwner(copy, 'pg_ctl', '-D', copy.dataDirectory, 'status');
  if (exitCode !== 0) return;
  const message = `PostgreSQL is running in ${copy.dataDirectory} on this node`;
  throw new UserError('unsafe', message, 'run this on the node that `holdfast status` names');
}

async function copyPrimary(copy: PgsqlCopy, directory: string): Promise<void> {
  // The owner may have no right to create a directory there.
  const made = await runProgram(['install', '-d', '-m', '700', '-o', copy.owner, directory]);
  const options = ['--wal-method=stream', '--checkpoint=fast', '--no-password'];
  const end =
    made.exitCode === 0
      ? await asOwner(copy, 'pg_basebackup', '-d', copy.connection, '-D', directory, ...options)
      : made;
  if (end.exitCode === 0) return;
  const message = `the primary at ${copy.primaryHost} was not copied, and nothing was changed: ${end.stderr.trim() || endText(end)}`;
  throw new UserError('unsatisfied', message, 'holdfast status');
}

function asOwner(
  copy: PgsqlCopy,
  program: string,
  ...args: readonly string[]
): Promise<ProgramEnd> {
  const asUser = [
    '/bin/sh',
    '-c',
    'cd / && exec "$@"',
    'sh',
    '/sbin/runuser',
    '-u',
    copy.owner,
    '--',
  ];
  const argv = [...asUser, join(copy.programDirectory, program), ...args];
  return runProgram(argv, { env: copy.environment });
}
