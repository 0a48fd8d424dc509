import { closeSync, constants, fsyncSync, openSync, writeFileSync, writeSync } from 'node:fs';
import {
  AREA_BYTES,
  BLOCK_BYTES,
  blockText,
  headerTrouble,
  readHeader,
} from '../runtime/fence/disk-blocks.ts';
import { DiskWorker } from '../runtime/fence/disk-worker.ts';
import { runProgram } from '../runtime/run-program.ts';

const blkidMs = 10_000;

export type DiskContent =
  | { readonly kind: 'ready' | 'empty' }
  /** `data`: it may be overwritten on request. `unusable`: not even then. */
  | { readonly kind: 'data' | 'unusable'; readonly reason: string };

/** What a disk contains, for the decision whether it may become a fence disk of the cluster. Writes nothing. */
export async function inspectDisk(path: string, cluster: string): Promise<DiskContent> {
  const worker = new DiskWorker(path, (argv) => argv);
  const bytes = await worker.read(1, AREA_BYTES / BLOCK_BYTES - 1).finally(() => worker.close());
  if (typeof bytes === 'string') return { kind: 'unusable', reason: bytes };
  const header = readHeader(bytes.subarray(0, BLOCK_BYTES));
  const trouble = headerTrouble(header, cluster);
  if (trouble === undefined) return { kind: 'ready' };
  try {
    closeSync(openAlone(path));
  } catch (error) {
    return { kind: 'unusable', reason: openTrouble(error) };
  }
  if (header.kind !== 'empty' && header.kind !== 'other') return { kind: 'data', reason: trouble };
  // Some signatures are at the end of a disk.
  const argv = ['blkid', '--probe', '--output', 'export', path];
  const { stdout } = await runProgram(argv, { timeoutMs: blkidMs });
  const type = /^(?:PT)?TYPE=([\w.-]+)$/m.exec(stdout)?.[1];
  if (type !== undefined) return { kind: 'data', reason: `it contains ${type}` };
  const isEmpty = bytes.equals(Buffer.alloc(AREA_BYTES));
  return isEmpty ? { kind: 'empty' } : { kind: 'data', reason: 'it contains other data' };
}

/** Empties the slots, then writes the header: an interrupted call leaves an empty disk. Returns why that failed. */
export function initDisk(path: string, cluster: string): string | undefined {
  let file: number | undefined;
  try {
    file = openAlone(path);
    writeFileSync(file, Buffer.alloc(AREA_BYTES));
    fsyncSync(file);
    writeSync(file, `${blockText('header', { cluster })}\n`, 0);
    fsyncSync(file);
    return undefined;
  } catch (error) {
    return openTrouble(error);
  } finally {
    if (file !== undefined) closeSync(file);
  }
}

/** Linux refuses `O_EXCL` for a block device that is mounted, or part of a volume, an array or a multipath device. */
function openAlone(path: string): number {
  return openSync(path, constants.O_WRONLY | constants.O_EXCL);
}

function openTrouble(error: unknown): string {
  const code = error instanceof Error && 'code' in error ? String(error.code) : String(error);
  return code === 'EBUSY' ? 'it is in use on this host' : `it cannot be written (${code})`;
}
