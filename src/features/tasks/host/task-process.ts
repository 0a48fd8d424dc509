import { existsSync, statSync } from 'node:fs';
import { userInfo } from 'node:os';
import { ShellLine, shellOf } from '../../../model/shell-line.ts';
import { asUser, lookUpUser, userVariables } from '../../../runtime/resources/service-command.ts';
import { HOME_DIRECTORY, type TaskConfig, unitOfTask } from '../model.ts';
import { unitScript } from './unit-script.ts';

/** How the command of a task is started on this host. */
export interface TaskProcess {
  readonly argv: readonly string[];
  readonly directory: string;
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
  const ofHome = isDirectory(home) ? home : '/';
  const directory = config.directory === HOME_DIRECTORY ? ofHome : config.directory;
  if (!isDirectory(directory)) return `there is no directory ${directory}`;
  const shell = shellOf(config.environment);
  if (!existsSync(shell)) return `there is no shell ${shell}`;
  const unit = unitOfTask(config);
  const line = new ShellLine(config.run, shell);
  const command = line.worksInBackground ? line.waiting : config.run;
  const words = unit === undefined ? [command] : [unitScript, 'sh', unit];
  return { argv: asUser(runAs, [shell, '-c', ...words]), directory, environment };
}

function ownUser(): { readonly name: string; readonly home: string } {
  const { username, homedir } = userInfo();
  return { name: username, home: homedir };
}

function isDirectory(path: string): boolean {
  return statSync(path, { throwIfNoEntry: false })?.isDirectory() === true;
}
