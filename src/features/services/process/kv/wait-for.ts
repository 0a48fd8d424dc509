import type { TreeClient } from '../../../coordination/client/tree-client.ts';
import { ConnectionError } from '../../../coordination/client/tree-error.ts';
import { root } from '../../model/key-path.ts';
import { indexIn, waitIn } from '../consul/blocking-reads.ts';
import { isConsistent } from '../consul/query-flags.ts';
import type { HttpCall } from '../http/call.ts';
import type { Found } from './key-reads.ts';
import type { KeyService } from './key-service.ts';
import type { KeyRange } from './key-waiters.ts';

export type Reader<T> = (tree: TreeClient) => Promise<Found<T>>;

export interface Wanted {
  /** Reads of one kind in one range have the same result. */
  readonly kind: string;
  /** The client has this index and waits for a higher one; 0: it wants the present result. */
  readonly after: number;
  readonly waitMs: number;
  /** An old result will do. */
  readonly isStale: boolean;
  /** Also the result of a blocking query must be confirmed by a majority. */
  readonly isConsistent: boolean;
  readonly signal: AbortSignal;
}

export function wantedBy({ query, signal }: HttpCall, kind: string): Wanted {
  const isStale = query.has('stale');
  const modes = { isStale, isConsistent: isConsistent(query) };
  return { kind, after: indexIn(query), waitMs: waitIn(query), ...modes, signal };
}

/** Reads, and for a blocking query again after each change until there is news. Undefined: the client has gone. */
export async function waitFor<T>(
  service: KeyService,
  range: KeyRange,
  wanted: Wanted,
  read: Reader<T>,
): Promise<Found<T> | undefined> {
  const { kind, after, waitMs, isStale, signal } = wanted;
  const readCurrent: Reader<T> = async (tree) => {
    // Also what another node has just confirmed to its client.
    await tree.sync(root);
    return await read(tree);
  };
  if (after === 0) return await readAgain(service, isStale ? read : readCurrent);
  // Clients that began together do not come back together.
  const deadlineMs = performance.now() + waitMs + (Math.random() * waitMs) / 16;
  const found = await service.waiters.until(range, deadlineMs, signal, {
    kind,
    look: () => readAgain(service, read),
    isNews: ({ index }) => index > after,
  });
  return found !== undefined && wanted.isConsistent ? await readAgain(service, readCurrent) : found;
}

/** A read changes nothing, so it is repeated on the next connection. */
async function readAgain<T>(service: KeyService, read: Reader<T>): Promise<Found<T>> {
  try {
    return await read(await service.link.client());
  } catch (error) {
    if (!(error instanceof ConnectionError)) throw error;
    return await read(await service.link.client());
  }
}
