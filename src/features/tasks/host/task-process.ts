import { userInfo } from 'node:os';
import { ShellLine, shellOf } from '../../../model/text/shell-line.ts';
import {
  asUser,
  inDirectory,
  lookUpUser,
  userVariables,
} from '../../../runtime/resources/service-command.ts';
import { isDirectory, UserPaths, unlessHanging } from '../../../runtime/user-paths/user-paths.ts';
import { HOME_DIRECTORY, type TaskConfig, unitOfTask } from '../model.ts';
import { unitScript } from './unit-script.ts';

/** An automounter may need this long. */
const PATHS_MS = 30_000;

/** How the command of a task is started on this host. */
export interface TaskProcess {
  readonly argv: readonly string[];
  /** The variables of its user, and those of the configuration. */
  readonly environment: Readonly<Record<string, string>>;
}

/** Starts the command as cron would: with its shell, and the variables of its user. A text says why it cannot start. */
export async function taskProcess(config: TaskConfig): Promise<TaskProcess | string> {
  const runAs = config.user === undefined ? undefined : await lookUpUser(config.user);
  if (typeof runAs === 'string') return runAs;
  const environment = { ...userVariables(runAs ?? ownUser()), ...config.environment };
  const { HOME: home = '/' } = environment;
  // Many system users have no home directory, and cron runs their jobs too.
  const isAtHome = config.directory === HOME_DIRECTORY;
  const wanted = isAtHome ? home : config.directory;
  const paths = new UserPaths(Math.min(config.timeoutMs ?? PATHS_MS, PATHS_MS));
  const exists = isDirectory(await paths.stat(wanted));
  if (!exists && !isAtHome) return `there is no directory ${wanted}`;
  const shell = shellOf(config.environment);
  if ((await paths.stat(shell).catch(unlessHanging)) === undefined)
    return `there is no shell ${shell}`;
  const unit = unitOfTask(config);
  const line = new ShellLine(config.run, shell);
  const command = line.worksInBackground ? line.waiting : config.run;
  const words = unit === undefined ? [command] : [unitScript, 'sh', unit];
  return {
    argv: inDirectory(exists ? wanted : '/', asUser(runAs, [shell, '-c', ...words])),
    environment,
  };
}

function ownUser(): { readonly name: string; readonly home: string } {
  const { username, homedir } = userInfo();
  return { name: username, home: homedir };
}
