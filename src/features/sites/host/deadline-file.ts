import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { replaceFile } from '../../../runtime/replace-file.ts';
import type { StopDeadline } from '../model/protocol.ts';

/** The deadlines are instants of this boot, and the directory ends with it. */
function pathIn(runDirectory: string): string {
  return join(runDirectory, 'ticket-deadlines.json');
}

export function readDeadlines(runDirectory: string): readonly StopDeadline[] {
  try {
    return JSON.parse(readFileSync(pathIn(runDirectory), 'utf8')) as readonly StopDeadline[];
  } catch {
    return [];
  }
}

export function writeDeadlines(runDirectory: string, deadlines: readonly StopDeadline[]): void {
  replaceFile(pathIn(runDirectory), JSON.stringify(deadlines));
}
