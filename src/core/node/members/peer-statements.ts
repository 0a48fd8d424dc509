import type { ProgressReport } from '../../../api/progress-report.ts';
import { addMs, type Instant, msBetween } from '../../../base/instant.ts';
import type { NodeId } from '../../../model/ids.ts';
import { AGE_LIMIT_MS, type Progress, type Testimony } from '../../../model/nodes/progress.ts';
import type { HeartToAgent } from '../../membership/heart-protocol.ts';
import { inInstants } from '../../membership/peer-progress.ts';
import { isWorker, type NodeContext, peerView } from '../context.ts';
import type { NodePart } from '../node-part.ts';
import type { WorkerSummary } from './worker-summary.ts';

/** Number of testimonies of one node, or of summaries, that are kept while this node has not applied their indexes. */
const KEPT_MAX = 4;
/** A worker gets a summary within this time after the last one. */
const SUMMARY_EVERY_MS = 3000;

interface Statement {
  readonly node: NodeId;
  readonly progress: Progress;
  readonly ageLimitMs?: number | undefined;
}

interface Summary {
  readonly testimony: Testimony | undefined;
  readonly joinedBy: number;
  readonly ageLimitMs: number;
  readonly exceptions: ReadonlyMap<NodeId, Progress | undefined>;
  readonly at: Instant;
}

/** The statements of all nodes, as far as they hold for the applied state of this one. */
export class PeerStatements implements NodePart {
  /** Oldest first. Only the first one of each node may have an index that was applied at the last view. */
  readonly #testimonies = new Map<NodeId, readonly Testimony[]>();
  /** On a worker; oldest first. */
  #summaries: readonly Summary[] = [];

  fromHeart({ kind }: HeartToAgent, context: NodeContext): void {
    if (kind !== 'view') return;
    for (const { node, progress } of statementsIn(context)) {
      if (progress.testimony !== undefined) this.#keep(node, progress.testimony, context);
    }
  }

  /** A voter has reported on the other workers. A shared witness is not trusted with more than its vote. */
  passedOn(from: NodeId, summary: WorkerSummary | undefined, { state, now }: NodeContext): void {
    if (summary === undefined || state.member(from)?.isSharedWitness === true) return;
    const { testimony, joinedBy, ageLimitMs, exceptions } = summary;
    const newest: Summary = {
      testimony: testimony && { index: testimony.index, until: addMs(now, -testimony.agoMs) },
      joinedBy,
      ageLimitMs: ageLimitMs + SUMMARY_EVERY_MS,
      exceptions: new Map(
        exceptions.map(({ node, progress }) => [node, progress && inInstants(progress, now)]),
      ),
      at: now,
    };
    this.#summaries = [...this.#summaries, newest].slice(-KEPT_MAX);
  }

  /** One for each member that states its progress, including this node, whose testimony is `own`. */
  reports(own: Testimony | undefined, context: NodeContext): readonly ProgressReport[] {
    const { state, self } = context;
    const heard = statementsIn(context).map(({ node, progress, ageLimitMs = AGE_LIMIT_MS }) => {
      if (node !== self)
        return reportOf(node, progress, this.#testimonies.get(node) ?? [], ageLimitMs, context);
      const present = { ...progress, applied: state.index };
      return reportOf(node, present, own === undefined ? [] : [own], ageLimitMs, context);
    });
    return isWorker(context) ? [...heard, ...this.#otherWorkers(context)] : heard;
  }

  #otherWorkers(context: NodeContext): readonly ProgressReport[] {
    const newest = this.#summaries.at(-1);
    if (newest === undefined) return [];
    const { exceptions, ageLimitMs, at } = newest;
    const isRecent = msBetween(at, context.now) <= ageLimitMs;
    return context.state.members().flatMap(({ node, incarnation, presence }) => {
      const isJoined = presence === 'joined';
      if (node === context.self || peerView(context, node) !== undefined) return [];
      const progress = exceptions.get(node);
      if (progress === undefined && exceptions.has(node)) return [];
      const testimonies = this.#summaries.flatMap(({ exceptions: named, testimony, joinedBy }) => {
        if (named.has(node)) return named.get(node)?.testimony ?? [];
        return testimony !== undefined && isJoined && incarnation <= joinedBy ? testimony : [];
      });
      return [reportOf(node, isRecent ? progress : undefined, testimonies, ageLimitMs, context)];
    });
  }

  #keep(node: NodeId, newest: Testimony, { state }: NodeContext): void {
    const all = [...(this.#testimonies.get(node) ?? []), newest];
    const usable = all.findLastIndex(({ index }) => index <= state.index);
    const kept = all.slice(Math.max(0, usable));
    this.#testimonies.set(node, kept.length > KEPT_MAX ? kept.toSpliced(-2, 1) : kept);
  }
}

function statementsIn({ view, self }: NodeContext): readonly Statement[] {
  const all = [{ node: self, progress: view?.progress }, ...(view?.peers ?? [])];
  return all.filter((item): item is typeof item & Statement => item.progress !== undefined);
}

function reportOf(
  node: NodeId,
  progress: Progress | undefined,
  testimonies: readonly Testimony[],
  ageLimitMs: number,
  { state, now }: NodeContext,
): ProgressReport {
  const agoMs = (at: Instant | undefined): number | undefined =>
    at === undefined ? undefined : Math.max(0, Math.ceil(msBetween(at, now)));
  return {
    node,
    appliedIndex: progress?.applied,
    ageMs: agoMs(testimonies.findLast(({ index }) => index <= state.index)?.until),
    ageLimitMs,
    ableAgoMs: agoMs(progress?.ableAt),
    behind: progress?.behind,
    waitingMs: agoMs(progress?.waitingSince),
    ...(progress?.hasSlowDisk && { hasSlowDisk: true }),
  };
}
