import { join } from 'node:path';
import { processStat } from './gate/proc.ts';
import { bootId } from './time/boot-id.ts';

/** Has one `ResetNote` for each boot that the cluster has not been informed of yet. */
export function resetNoteDirectory(stateDirectory: string): string {
  return join(stateDirectory, 'resets');
}

/** Names this boot. A container may have the boot id of its machine, so the start of its first process counts too. */
export function bootName(): string {
  return `${bootId()}.${processStat(1)?.startTime ?? 0}`;
}
