import { addMs, type Instant, msBetween } from '../../../base/instant.ts';
import type { NodeId } from '../../../model/ids.ts';
import type { PeerView } from '../../membership/heart-protocol.ts';
import { inAges } from '../../membership/own-progress.ts';
import type { StatedProgress } from '../../membership/packet.ts';
import type { NodeContext } from '../context.ts';

/** A summary is sent to each worker every 2 s, so it names few of them. */
const EXCEPTIONS_MAX = 32;

/** What a voter passes on to a worker about the other workers, with which that one has no contact. */
export interface WorkerSummary {
  /** Holds for all workers that had joined by `joinedBy`, but for the exceptions. Undefined: there are too many of those. */
  readonly testimony: { readonly index: number; readonly agoMs: number } | undefined;
  /** The index that the voter had applied. */
  readonly joinedBy: number;
  /** The greatest age of a testimony on the voter while all works. */
  readonly ageLimitMs: number;
  /** Workers that are behind, silent or late. Without `progress`: of an older version. */
  readonly exceptions: readonly {
    readonly node: NodeId;
    readonly progress?: StatedProgress | undefined;
  }[];
}

interface Sorted {
  readonly joinedBy: number;
  readonly index: number;
  readonly until: Instant;
  readonly ageLimitMs: number;
  readonly exceptions: readonly PeerView[];
}

const sortedByView = new WeakMap<object, Sorted>();

export function workerSummary(context: NodeContext): WorkerSummary | undefined {
  const { view, now } = context;
  if (view === undefined) return undefined;
  const sorted = sortedByView.get(view) ?? sort(view.peers, context);
  sortedByView.set(view, sorted);
  const { index, until, joinedBy, ageLimitMs, exceptions } = sorted;
  const agoMs = Math.ceil(msBetween(until, now));
  return {
    testimony: exceptions.length > EXCEPTIONS_MAX ? undefined : { index, agoMs },
    joinedBy,
    ageLimitMs,
    exceptions: exceptions.slice(0, EXCEPTIONS_MAX).map(({ node, heard, progress }) => ({
      node,
      progress: progress && inAges(heard ? progress : { ...progress, behind: undefined }, now),
    })),
  };
}

function sort(peers: readonly PeerView[], { raft, state, now }: NodeContext): Sorted {
  const { voters } = raft.configurationStatus().configuration;
  const exceptions: PeerView[] = [];
  let index = 0;
  let until = now;
  let limitMs = 0;
  for (const peer of peers) {
    const { node, heard, progress, ageLimitMs = 0 } = peer;
    if (voters.includes(node)) continue;
    const isAble = heard && progress?.behind === undefined;
    if (state.member(node)?.presence !== 'joined') {
      if (heard && !isAble) exceptions.push(peer);
      continue;
    }
    const testimony = isAble ? progress?.testimony : undefined;
    if (testimony === undefined || addMs(testimony.until, ageLimitMs) < now) {
      exceptions.push(peer);
      continue;
    }
    index = Math.max(index, testimony.index);
    if (testimony.until < until) until = testimony.until;
    limitMs = Math.max(limitMs, ageLimitMs);
  }
  return { index, until, joinedBy: state.index, ageLimitMs: limitMs, exceptions };
}
