import { existsSync } from 'node:fs';
import type { InstanceId } from '../../model/ids.ts';
import { runProgram } from '../run-program.ts';

/** PATH of everything that is started here. */
export const servicePath = '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';

const journalSocket = '/run/systemd/journal/stdout';
const journalProgram = '/usr/bin/systemd-cat';

/** A directory service may be slow, and a late answer must not count as a missing user. */
const lookUpMs = 60_000;

/** Ids of a user, as setpriv(1) takes them. */
export interface RunAs {
  readonly user: string;
  readonly group: string;
}

/**
 * The ids that a service of this user runs with (none if they are those of this process), or why it
 * cannot.
 */
export async function lookUpUser(name: string): Promise<RunAs | undefined | string> {
  const ids = await Promise.all(['-u', '-g'].map((option) => idOf(option, name)));
  const [user, group] = ids;
  if (user === undefined || group === undefined) return `there is no user ${name}`;
  const own = String(process.geteuid?.());
  if (user === own) return undefined;
  return own === '0' ? { user, group } : `only root can run it as user ${name}`;
}

async function idOf(option: string, name: string): Promise<string | undefined> {
  const { exitCode, stdout } = await runProgram(['id', option, '--', name], {
    timeoutMs: lookUpMs,
  });
  return exitCode === 0 ? stdout.trim() : undefined;
}

/**
 * The command that becomes a service: its output goes to the journal under the instance's name
 * where there is one (by systemd-cat, which becomes the program itself), and it runs as its user
 * from the start. No process stays in between.
 */
export function serviceCommand(
  instance: InstanceId,
  argv: readonly string[],
  runAs: RunAs | undefined,
  limits: readonly string[] = [],
): readonly string[] {
  const name = journalName(instance);
  const journal = name === undefined ? [] : [journalProgram, '-t', name, '--'];
  // Before the identity changes: only root may raise a limit.
  const limited = limits.length === 0 ? [] : ['prlimit', ...limits, '--'];
  return [...journal, ...limited, ...asUser(runAs, argv)];
}

/** Under which the journal has the output of a service; undefined: this host has no journal. */
export function journalName(instance: InstanceId): string | undefined {
  return existsSync(journalSocket) && existsSync(journalProgram)
    ? `holdfast/${instance}`
    : undefined;
}

/** The command with the identity of a user; undefined: that of this process. */
export function asUser(runAs: RunAs | undefined, argv: readonly string[]): readonly string[] {
  if (runAs === undefined) return argv;
  const identity = [`--reuid=${runAs.user}`, `--regid=${runAs.group}`, '--init-groups'];
  return ['setpriv', ...identity, '--', ...argv];
}
