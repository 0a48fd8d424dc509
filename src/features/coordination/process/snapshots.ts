import type { ServerResponse } from 'node:http';
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { SnapshotFile } from '../../../core/raft/entry.ts';
import type { RecordLog } from '../../../runtime/disk/record-log.ts';
import { journal } from '../../../runtime/journal.ts';
import type { CoordinationInput } from '../core/contract.ts';

/** Writes the state of this server to a file, while it serves clients. */
export async function writeSnapshot(
  log: RecordLog,
  pieces: IterableIterator<Uint8Array>,
): Promise<SnapshotFile | undefined> {
  const writer = await log.createSnapshot().catch(failed);
  if (writer === undefined) return undefined;
  try {
    for (const piece of pieces) {
      await writer.write(piece);
      await nextTurn();
    }
    return await writer.finish();
  } catch (error) {
    pieces.return?.();
    await writer.abandon();
    return failed(error);
  }
}

/** Reads a snapshot for the machine, piece by piece. Rejects if the file is damaged. */
export async function readSnapshot(
  log: RecordLog,
  file: SnapshotFile,
  feed: (input: CoordinationInput) => void,
): Promise<void> {
  for await (const bytes of log.readSnapshot(file)) {
    feed({ kind: 'snapshot-read', file: file.name, bytes, isLast: false });
    await nextTurn();
  }
  feed({ kind: 'snapshot-read', file: file.name, bytes: Buffer.alloc(0), isLast: true });
}

/** The log goes on without it; a later one may succeed. */
function failed(error: unknown): undefined {
  journal('error', `cannot write a snapshot: ${error instanceof Error ? error.message : error}`);
  return undefined;
}

/** The state for a backup: the bytes of a snapshot that was just written. */
export async function sendSnapshot(
  log: RecordLog,
  file: SnapshotFile | undefined,
  to: ServerResponse,
): Promise<void> {
  if (file === undefined) {
    to.writeHead(503).end('the snapshot could not be written; see the journal\n');
    return;
  }
  to.writeHead(200, { 'content-type': 'application/octet-stream' });
  await pipeline(Readable.from(log.readSnapshot(file)), to).catch(({ message }: Error) =>
    journal('notice', `a backup was not sent to its end: ${message}`),
  );
}
