/* Moves directories into a volume and out of it. Each is where its last rename has put it, so an interrupted move can be repeated. */

import { linesOf } from '../../../runtime/resources/command.ts';
import type { Layout } from '../model/volume.ts';
import { writeRunFile } from './volume-files.ts';
import { ENDLESS_MS, runScript } from './volume-script.ts';

interface Moves {
  readonly entering: readonly string[];
  readonly departing: readonly string[];
}

/** The first copy, while the service runs. */
export async function copyAhead(
  { id, paths }: Layout,
  wanted: readonly string[],
  signal: AbortSignal,
): Promise<void> {
  // The second pass leaves less for the stop.
  for (const _ of [1, 2]) await copy(id, movesBetween(paths, wanted), signal);
}

/** The start of a volume whose device is primary. `hasPlainData`: the directories outside the volume count on this node. */
export async function mountDirectories(
  { id, paths }: Layout,
  ordered: readonly string[],
  hasPlainData: boolean,
  signal: AbortSignal,
): Promise<void> {
  const isNew = paths.length + ordered.length === 0;
  const names = await runScript(id, ['mount_volume', isNew], { timeoutMs: ENDLESS_MS, signal });
  const moves = movesBetween(linesOf(names).map(decodeURIComponent), ordered);
  const [absent] = moves.entering;
  if (!hasPlainData && absent !== undefined)
    throw new Error(`the volume does not contain ${absent}`);
  if (hasPlainData) {
    await copy(id, moves, signal);
    await each(id, 'enter', moves.entering, signal);
    await each(id, 'depart', moves.departing, signal);
  }
  await each(id, 'bind', ordered, signal);
  writeRunFile(id, 'started', ordered.join(':'));
}

function movesBetween(present: readonly string[], wanted: readonly string[]): Moves {
  return {
    entering: wanted.filter((path) => !present.includes(path)),
    departing: present.filter((path) => !wanted.includes(path)),
  };
}

async function copy(
  id: string,
  { entering, departing }: Moves,
  signal: AbortSignal,
): Promise<void> {
  await each(id, 'copy_in', entering, signal);
  await each(id, 'copy_out', departing, signal);
}

async function each(
  id: string,
  action: string,
  paths: readonly string[],
  signal: AbortSignal,
): Promise<void> {
  for (const path of paths)
    await runScript(id, [action, path, encodeURIComponent(path)], {
      timeoutMs: ENDLESS_MS,
      signal,
    });
}
