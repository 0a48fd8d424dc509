/* The files that a node keeps about its volumes. None of them is inside a volume. */

import { existsSync, mkdirSync, readdirSync } from 'node:fs';
import { canonicalJson } from '../../../base/canonical-json.ts';
import { readText } from '../../../runtime/gate/proc.ts';
import { replaceFile, replaceFileAsync } from '../../../runtime/replace-file.ts';
import { volumeDirectory } from '../model/storage.ts';
import { type Found, type Layout, layoutOf } from '../model/volume.ts';
import { runDirectory, shellOutput } from './volume-script.ts';

/** Volume note 1. It exists from the moment that the storage is complete until the node has retired it. */
export interface Note extends Layout {
  readonly format: 1;
  /** The size that the storage on this host has. */
  readonly storageMb: number;
}

export function readNote(id: string): Note | undefined {
  const text = readText(`${volumeDirectory}/${id}.json`);
  const note: Note | undefined = text === undefined ? undefined : JSON.parse(text);
  if (note !== undefined && note.format !== 1)
    throw new Error(`${volumeDirectory}/${id}.json is of a newer release`);
  return note;
}

export function foundVolumes(): readonly Found[] {
  const names = existsSync(volumeDirectory) ? readdirSync(volumeDirectory) : [];
  return names
    .flatMap((name) => (name.endsWith('.json') && readNote(name.slice(0, -'.json'.length))) || [])
    .map((note) => ({ ...layoutOf(note), ...(startedPaths(note.id) && { isMounted: true }) }));
}

export async function writeNote(note: Note): Promise<void> {
  await replaceFileAsync(`${volumeDirectory}/${note.id}.json`, canonicalJson(note));
  await shellOutput(['-c', `sync ${volumeDirectory}`]);
}

export function makeDirectories(): void {
  for (const path of [volumeDirectory, runDirectory])
    mkdirSync(path, { recursive: true, mode: 0o700 });
}

export function writeRunFile(id: string, ending: 'sh' | 'conf' | 'started', text: string): void {
  replaceFile(`${runDirectory}/${id}.${ending}`, text);
}

/** The parameter `paths` of the last start, if that has succeeded and no stop has followed. */
export function startedPaths(id: string): readonly string[] | undefined {
  const text = readText(`${runDirectory}/${id}.started`);
  return text === undefined ? undefined : pathsIn(text);
}

export function pathsIn(parameter: string = ''): readonly string[] {
  return parameter.split(':').filter((it) => it !== '');
}
