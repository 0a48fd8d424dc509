import type { ProgressReport } from '../../../api/progress-report.ts';
import { type Instant, msBetween } from '../../../base/instant.ts';
import type { NodeId } from '../../../model/ids.ts';
import { AGE_LIMIT_MS, type Progress, type Testimony } from '../../../model/progress.ts';
import type { HeartToAgent } from '../../membership/heart-protocol.ts';
import type { NodeContext } from '../context.ts';
import type { NodePart } from '../node-part.ts';

/** Number of testimonies of one node that are kept while this node has not applied their indexes. */
const KEPT_MAX = 4;

/** The statements of all nodes, as far as they hold for the applied state of this one. */
export class PeerStatements implements NodePart {
  /** Oldest first. Only the first one of each node may have an index that was applied at the last view. */
  readonly #testimonies = new Map<NodeId, readonly Testimony[]>();

  fromHeart({ kind }: HeartToAgent, context: NodeContext): void {
    if (kind !== 'view') return;
    for (const { node, progress } of statementsIn(context)) {
      if (progress.testimony !== undefined) this.#keep(node, progress.testimony, context);
    }
  }

  /** One for each member that states its progress, including this node. */
  reports(context: NodeContext): readonly ProgressReport[] {
    const { now, state } = context;
    const agoMs = (at: Instant | undefined): number | undefined =>
      at === undefined ? undefined : Math.max(0, Math.ceil(msBetween(at, now)));
    return statementsIn(context).map(({ node, progress, ageLimitMs = AGE_LIMIT_MS }) => ({
      node,
      appliedIndex: node === context.self ? state.index : progress.applied,
      ageMs: agoMs(
        this.#testimonies.get(node)?.findLast(({ index }) => index <= state.index)?.until,
      ),
      ageLimitMs,
      ableAgoMs: agoMs(progress.ableAt),
      behind: progress.behind,
      waitingMs: agoMs(progress.waitingSince),
    }));
  }

  #keep(node: NodeId, newest: Testimony, { state }: NodeContext): void {
    const all = [...(this.#testimonies.get(node) ?? []), newest];
    const usable = all.findLastIndex(({ index }) => index <= state.index);
    const kept = all.slice(Math.max(0, usable));
    this.#testimonies.set(node, kept.length > KEPT_MAX ? kept.toSpliced(-2, 1) : kept);
  }
}

interface Statement {
  readonly node: NodeId;
  readonly progress: Progress;
  readonly ageLimitMs?: number | undefined;
}

function statementsIn({ view, self }: NodeContext): readonly Statement[] {
  const all = [{ node: self, progress: view?.progress }, ...(view?.peers ?? [])];
  return all.filter((item): item is typeof item & Statement => item.progress !== undefined);
}
