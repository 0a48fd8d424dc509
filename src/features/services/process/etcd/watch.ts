import type { ServerResponse } from 'node:http';
import type { Call } from './call.ts';
import { EtcdError } from './etcd-error.ts';
import { type Change, entryAnswer, isInRange, type KeyRange } from './keyspace.ts';
import { answerText, type Message, toBase64 } from './message.ts';

/** A client that has not read this much is closed at the next change. */
const UNREAD_BYTES_MAX = 1 << 20;

interface Watch extends KeyRange {
  /** The first revision; 0: the next one. */
  readonly from: number;
  readonly filters: readonly ('NOPUT' | 'NODELETE')[];
  readonly wantsBefore: boolean;
  readonly id: bigint;
}

/**
 * Sends each change of some keys as a line, in the order of the revisions and without a gap. The answer ends when that cannot be
 * promised any more; the client then reads the keys again. Rejects with an `EtcdError` only before the first line.
 */
export async function answerWatch(call: Call, response: ServerResponse): Promise<void> {
  const { request, store, header } = call;
  const watch = readWatch(request);
  const { replica, lost } = await store.repeatable(async (found) => {
    const { lost: signal } = store;
    await found.refresh();
    return { replica: found, lost: signal };
  });
  if (response.destroyed) return;
  const { revision: now, changes } = replica.keys;
  const from = watch.from > 0 ? watch.from : now + 1;
  const send = (revision: number, fields: object): void => {
    const result = { header: header(revision), watch_id: watch.id, ...fields };
    response.write(`${answerText({ result })}\n`);
  };
  response.writeHead(200, { 'content-type': 'application/json' });
  send(now, { created: true });
  // The revision 1 is the empty store.
  const oldest = changes[0]?.revision ?? now + 1;
  if (Math.max(from, 2) < oldest) {
    send(0, { canceled: true, compact_revision: oldest });
    response.end();
    return;
  }
  const follow = (change: Change): void => {
    const events = change.revision < from ? [] : eventsOf(change, watch);
    if (events.length === 0 || response.destroyed) return;
    if (response.writableLength > UNREAD_BYTES_MAX) response.destroy();
    else send(change.revision, { events });
  };
  const end = (): void => {
    replica.followers.delete(follow);
    lost.removeEventListener('abort', end);
    response.end();
  };
  replica.followers.add(follow);
  lost.addEventListener('abort', end);
  response.once('close', end);
  for (const change of changes) follow(change);
  if (lost.aborted) end();
}

function readWatch(request: Message): Watch {
  const create = request.message('create_request');
  if (create === undefined) throw new EtcdError('invalid', 'a watch needs create_request');
  return {
    key: create.bytes('key') || '\0',
    end: create.bytes('range_end'),
    from: Number(create.integer('start_revision')),
    filters: create.words('filters', ['NOPUT', 'NODELETE']),
    wantsBefore: create.flag('prev_kv'),
    id: create.integer('watch_id'),
  };
}

function eventsOf({ revision, events }: Change, watch: Watch): readonly object[] {
  return events
    .filter(({ key }) => isInRange(key, watch))
    .filter(({ entry }) => !watch.filters.includes(entry === undefined ? 'NODELETE' : 'NOPUT'))
    .map(({ key, entry, before }) => ({
      ...(entry === undefined
        ? { type: 'DELETE', kv: { key: toBase64(key), mod_revision: revision } }
        : { kv: entryAnswer(entry) }),
      prev_kv: watch.wantsBefore && before !== undefined && entryAnswer(before),
    }));
}
