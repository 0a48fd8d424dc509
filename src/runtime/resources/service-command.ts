import { existsSync } from 'node:fs';
import type { InstanceId } from '../../model/ids.ts';
import { runProgram } from '../run-program.ts';

/** PATH of everything that is started here. */
export const servicePath = '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';

const journalSocket = '/run/systemd/journal/stdout';
const journalProgram = '/usr/bin/systemd-cat';

/** A directory service may be slow, and a late answer must not count as a missing user. */
const lookUpMs = 60_000;

/** A user, with the ids that setpriv(1) takes. */
export interface RunAs {
  readonly name: string;
  readonly home: string;
  readonly user: string;
  readonly group: string;
}

/**
 * The ids that a service of this user runs with (none if they are those of this process), or why it
 * cannot.
 */
export async function lookUpUser(name: string): Promise<RunAs | undefined | string> {
  const { exitCode, stdout } = await runProgram(['getent', 'passwd', '--', name], {
    timeoutMs: lookUpMs,
    isPatient: true,
  });
  const [login = name, , user, group, , home = '/'] = exitCode === 0 ? stdout.split(':') : [];
  if (user === undefined || group === undefined) return `there is no user ${name}`;
  const own = String(process.geteuid?.());
  if (user === own) return undefined;
  return own === '0' ? { name: login, home, user, group } : `only root can run it as user ${name}`;
}

/** The variables that cron and systemd set for a user; none without one. */
export function userVariables(
  user: Pick<RunAs, 'name' | 'home'> | undefined,
): Readonly<Record<string, string>> {
  return user === undefined ? {} : { HOME: user.home, LOGNAME: user.name, USER: user.name };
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

const changeDirectory = 'cd -P -- "$0" && unset OLDPWD && exec "$@"';

/** The command in a working directory. The new process changes to it itself, because it may be on a mount that hangs. */
export function inDirectory(directory: string, argv: readonly string[]): readonly string[] {
  return directory === '/' ? argv : ['/bin/sh', '-c', changeDirectory, directory, ...argv];
}

/** Whether a command line is one of those that `inDirectory` and `serviceCommand` put before the program `argv`. */
export function isPreparing(line: readonly string[], argv: readonly string[]): boolean {
  // Amid an exec the line is empty, and on a slow host that lasts.
  if (line.length === 0 || line[2] === changeDirectory) return true;
  const isWrapper = [journalProgram, 'prlimit', 'setpriv'].includes(line[0] ?? '');
  return isWrapper && line.at(-argv.length - 1) === '--' && line.at(-argv.length) === argv[0];
}

/** Under which the journal has the output of a service; undefined: this host has no journal. */
export function journalName(instance: InstanceId): string | undefined {
  return existsSync(journalSocket) && existsSync(journalProgram)
    ? `holdfast/${instance}`
    : undefined;
}

/** The command with the identity of a user; undefined: that of this process. */
export function asUser(
  runAs: Pick<RunAs, 'user' | 'group'> | undefined,
  argv: readonly string[],
): readonly string[] {
  if (runAs === undefined) return argv;
  const identity = [`--reuid=${runAs.user}`, `--regid=${runAs.group}`, '--init-groups'];
  return ['setpriv', ...identity, '--', ...argv];
}
