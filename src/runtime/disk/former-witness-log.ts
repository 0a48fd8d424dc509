import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { crc32 } from 'node:zlib';
import { replaceFileAsync } from '../replace-file.ts';
import { diskError, explained, newerFormat, refuseForeign } from './disk-error.ts';
import {
  type FormerLog,
  LOG_FORMAT,
  type LogIdentity,
  type LogWrite,
  type StoredState,
} from './log-contract.ts';
import { storedState } from './log-records.ts';
import { emptyCheckpoint, RecordReplay } from './record-log-replay.ts';
import { syncDirectory } from './sync-directory.ts';

interface FileHead extends LogIdentity {
  readonly format: number;
}

/**
 * Reads `log.jsonl`, in which a shared witness had the log of a cluster in format 1. Each line is a checksum and JSON: the
 * head, then the writes of one sync each.
 */
export async function openFormerWitnessLog(
  directory: string,
  identity: LogIdentity,
): Promise<FormerLog | 'marker' | 'missing'> {
  const path = pathIn(directory);
  const data = await readFile(path).catch((error: NodeJS.ErrnoException) => {
    if (error.code !== 'ENOENT') throw diskError(error, path);
  });
  if (data === undefined) return 'missing';
  const [head, ...lines] = valuesOf(data, path) as [FileHead, ...(readonly LogWrite[])[]];
  if (head.format > LOG_FORMAT) throw newerFormat(path, head.format, LOG_FORMAT);
  refuseForeign(path, head, identity);
  if (head.format === LOG_FORMAT) return 'marker';
  const retire = (): Promise<void> => writeWitnessMarker(directory, identity);
  return { path, state: stateAfter(lines.flat(), path), retire, close: () => undefined };
}

/** The marker is a head with a format that former versions do not know. */
export async function writeWitnessMarker(
  directory: string,
  { clusterUuid, node }: LogIdentity,
): Promise<void> {
  const path = pathIn(directory);
  const text = JSON.stringify({ format: LOG_FORMAT, clusterUuid, node } satisfies FileHead);
  await replaceFileAsync(path, `${checksum(text)} ${text}\n`);
  await syncDirectory(directory);
}

function pathIn(directory: string): string {
  return join(directory, 'log.jsonl');
}

function checksum(text: string): string {
  return crc32(text).toString(16).padStart(8, '0');
}

/** Only the last line can be incomplete, because the next one was written after its sync. */
function valuesOf(data: Buffer, path: string): readonly unknown[] {
  const values: unknown[] = [];
  let bytes = 0;
  for (let end = data.indexOf('\n'); end >= 0; end = data.indexOf('\n', bytes)) {
    const line = data.toString('utf8', bytes, end);
    const text = line.slice(9);
    if (line.slice(0, 8) !== checksum(text)) break;
    values.push(JSON.parse(text));
    bytes = end + 1;
  }
  const next = data.indexOf('\n', bytes);
  if (bytes === 0 || (next >= 0 && next + 1 < data.length)) {
    throw explained('corrupt', path, `damaged after ${bytes} bytes`);
  }
  return values;
}

function stateAfter(writes: readonly LogWrite[], path: string): StoredState {
  const replay = new RecordReplay<string>(emptyCheckpoint);
  const isWhole = writes.every(({ raft = replay.checkpoint.hardState, ...facts }) =>
    replay.apply({ ...raft, facts }),
  );
  const stored = isWhole ? replay.stored() : undefined;
  if (stored === undefined) {
    const detail = `entries are missing after ${replay.checkpoint.end.lastIndex}`;
    throw explained('corrupt', path, detail);
  }
  return storedState(stored, stored.snapshot, stored.entries);
}
