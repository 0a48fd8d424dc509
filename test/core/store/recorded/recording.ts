import { hash } from 'node:crypto';
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { brotliCompressSync, brotliDecompressSync } from 'node:zlib';
import type { Entry } from '../../../../src/core/raft/entry.ts';

/** A hash for each top-level key of a snapshot, so that a failure can say which parts differ. */
export type StateHashes = Readonly<Record<string, string>>;

/** A few consecutive entries, and the state that the release had after them. */
export interface Step {
  readonly entries: readonly Entry[];
  readonly state: StateHashes;
}

export interface Recording {
  readonly commit: string;
  readonly level: number;
  /** The options of the release's simulator that reproduce the logs. */
  readonly args: readonly string[];
  readonly logs: readonly (readonly Step[])[];
}

const directory = join(import.meta.dirname, 'logs');

export function hashOf(value: unknown): string {
  return hash('sha256', JSON.stringify(value)).slice(0, 12);
}

export function hashesOf(snapshot: string): StateHashes {
  const parts = Object.entries(JSON.parse(snapshot));
  return Object.fromEntries(parts.map(([key, part]) => [key, hashOf(part)]));
}

/** Returns the path. Recordings of one release with different options get different files. */
export function writeRecording(recording: Recording): string {
  const { level, commit, args } = recording;
  const name = [String(level).padStart(2, '0'), commit, hashOf(args).slice(0, 4)].join('-');
  const path = join(directory, `${name}.json.br`);
  mkdirSync(directory, { recursive: true });
  writeFileSync(path, brotliCompressSync(JSON.stringify(recording)));
  return path;
}

/** Each name begins with the level and the commit. */
export function recordingNames(): readonly string[] {
  return readdirSync(directory).toSorted();
}

export function readRecording(name: string): Recording {
  return JSON.parse(brotliDecompressSync(readFileSync(join(directory, name))).toString());
}
