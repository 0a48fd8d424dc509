import { existsSync } from 'node:fs';
import { join } from 'node:path';

export const phases = ['changing', 'done', 'staging'] as const;

export type Phase = (typeof phases)[number];

/** The directory of this feature, below that of the node's state. */
export function filesDirectory(stateDirectory: string): string {
  return join(stateDirectory, 'files');
}

export function journalPath(directory: string, phase: Phase): string {
  return join(directory, `push-${phase}.json`);
}

/** Whether an exchange of files was interrupted. */
export function hasJournal(directory: string): boolean {
  return phases.some((phase) => existsSync(journalPath(directory, phase)));
}
