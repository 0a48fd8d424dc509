import { ClusterError } from './cluster-error.ts';

/** A process runs one command, so this holds for all its clients and connections, wherever they are made. */
let isOn = false;

export function setDryRun(on: boolean): void {
  isOn = on;
}

export function isDryRun(): boolean {
  return isOn;
}

/** Every way in which a command changes something calls this first. `what` is in the imperative. */
export function refuseInDryRun(what: string): void {
  if (!isOn) return;
  const message = `--dry-run has stopped this command before it could ${what}: nothing was changed`;
  throw new ClusterError('internal', message, 'this is a bug in holdfast: please report it');
}
