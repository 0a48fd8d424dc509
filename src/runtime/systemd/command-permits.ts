/**
 * A unit under the lease has an empty `EnvironmentFile=`, its command permit. systemd reads that file before each command of the
 * unit, and runs none without it (execute.c, `exec_spawn`). So no reload runs in a pause, and no cleanup after a takeover.
 *
 * The name of the file says what the lease has done to the present run: `UNIT`, `UNIT.paused` or `UNIT.ended`. The heart only renames
 * the file, which is atomic and works in a full directory.
 */

import { existsSync, renameSync, rmSync, writeFileSync } from 'node:fs';

const endings = ['', '.paused', '.ended'];

/** Call it before a run begins. */
export function allowCommands(permit: string): void {
  if (!rename(`${permit}.ended`, permit)) writeFileSync(permit, '');
}

export function mayRunCommands(permit: string): boolean {
  return existsSync(permit);
}

/** Returns whether commands could run until now. */
export function pauseCommands(permit: string): boolean {
  return rename(permit, `${permit}.paused`);
}

export function resumeCommands(permit: string): void {
  rename(`${permit}.paused`, permit);
}

/** Returns whether commands could run until now. */
export function endCommands(permit: string): boolean {
  rename(`${permit}.paused`, `${permit}.ended`);
  return rename(permit, `${permit}.ended`);
}

/** Whether the end of a lease has ended the last run, even if systemd still calls the unit active. */
export function hasEndedWithLease(permit: string): boolean {
  return existsSync(`${permit}.ended`);
}

export function hasCommandPermit(permit: string): boolean {
  return endings.some((end) => existsSync(`${permit}${end}`));
}

export function removeCommandPermit(permit: string): void {
  for (const end of endings) rmSync(`${permit}${end}`, { force: true });
}

function rename(from: string, to: string): boolean {
  if (!existsSync(from)) return false;
  try {
    renameSync(from, to);
    return true;
  } catch {
    return false; // The heart and the agent have both tried it.
  }
}
