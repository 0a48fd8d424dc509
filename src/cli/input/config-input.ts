import { closeSync, openSync, readSync } from 'node:fs';
import { ClusterError } from '../../client/cluster-error.ts';
import type { ClusterConfig } from '../../model/config.ts';
import type { ConfigProblem } from '../../model/config-file/config-problem.ts';
import { UserError } from '../user-error.ts';
import { decodeText } from './decode-text.ts';
import { unreadable } from './unreadable.ts';

/** The longest configuration fits, in each encoding. */
const INPUT_BYTES_MAX = 4_000_000;
const PIECE_BYTES = 65_536;

/** A text and what it is called. */
export interface InputText {
  readonly name: string;
  readonly text: string;
}

export interface ValidFile {
  readonly text: string;
  readonly config: ClusterConfig;
}

/**
 * Reads a configuration file; `-` is standard input. Throws with every problem in it. What depends on the cluster is for
 * `refuseLateProblems`.
 */
export function readConfigFile(file: string): Promise<ValidFile> {
  return validFile(readInput(file));
}

/** The file of a part stands for a cluster that has only this part. */
export async function validFile({ name, text }: InputText): Promise<ValidFile> {
  const { readConfig } = await import('../../model/config-file/read-config.ts');
  const read = readConfig(text, name);
  if (read.kind === 'invalid') throw invalidConfig(name, read.problems);
  const { config, part } = read;
  if (part === undefined) return { text, config };
  const { withPart } = await import('../../model/config-file/named-parts/edit-named-parts.ts');
  const empty = `cluster: ${JSON.stringify(config.name)}\n`;
  return validFile({ name, text: withPart(empty, { part, text }) });
}

export function invalidConfig(
  name: string,
  problems: readonly ConfigProblem[],
  hint?: string,
): ClusterError {
  const message = `${name} has ${problems.length === 1 ? 'a problem' : `${problems.length} problems`}`;
  return new ClusterError('invalid-config', message, hint, { problems });
}

/** `-` is standard input. */
export function readInput(file: string, bytesMax?: number): InputText {
  const { name, bytes } = readBytes(file, bytesMax);
  return { name, text: decodeText(bytes, name) };
}

/** Refuses a larger file without reading the rest: it may be a dump, or a device without end. */
export function readBytes(
  file: string,
  bytesMax: number = INPUT_BYTES_MAX,
): { readonly name: string; readonly bytes: Buffer } {
  const name = file === '-' ? 'standard input' : file;
  let bytes: Buffer;
  try {
    bytes = beginningOf(file, bytesMax + 1);
  } catch (cause) {
    throw unreadable(name, cause);
  }
  if (bytes.length > bytesMax) throw tooLarge(name, bytesMax);
  return { name, bytes };
}

export function tooLarge(name: string, bytesMax: number): UserError {
  const message = `${name} is larger than ${bytesMax / 1e6} MB`;
  return new UserError('invalid-config', message, 'check that it is the right file');
}

/** At least this number of bytes, if the file has them. */
function beginningOf(file: string, bytesMin: number): Buffer {
  const descriptor = file === '-' ? 0 : openSync(file, 'r');
  try {
    const pieces = [] as Buffer[];
    const buffer = Buffer.alloc(PIECE_BYTES);
    for (let size = 0; size < bytesMin; ) {
      const length = readSync(descriptor, buffer);
      if (length === 0) break;
      pieces.push(Buffer.from(buffer.subarray(0, length)));
      size += length;
    }
    return Buffer.concat(pieces);
  } finally {
    if (file !== '-') closeSync(descriptor);
  }
}
