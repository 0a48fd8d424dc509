import { SILENT_MS } from '../../../api/seen-status.ts';
import { addMs, type Instant, msBetween } from '../../../base/instant.ts';
import type { Command } from '../../../model/command.ts';
import type { NodeContext } from '../context.ts';
import { featureNodes } from '../feature-node.ts';
import type { PendingProposals } from '../log/pending-proposals.ts';
import type { ReplaceableReports } from '../log/replaceable-reports.ts';
import type { NodePart } from '../node-part.ts';

/** The commands that say what runs on this node. */
const newsKinds: readonly Command['kind'][] = ['result', 'failure', 'section'];

/**
 * Notifies the heart while reports of this node wait too long for the log, for example behind lost packets of a stream. The
 * heartbeats pass that on, so that other nodes do not show the log as the present.
 */
export class LateReports implements NodePart {
  readonly #proposals: Pick<PendingProposals, 'waiting'>;
  readonly #reports: Pick<ReplaceableReports, 'waitMs'>;
  readonly #isOnItsOwn: (context: NodeContext) => boolean;
  /** Since when the log has not shown what this node does. */
  #ownSince: Instant | undefined;
  #areLate = false;
  #lastPing = 0;

  /** `isOnItsOwn`: the node starts or stops resources without the log. That counts as a report that waits. */
  constructor(
    proposals: Pick<PendingProposals, 'waiting'>,
    reports: Pick<ReplaceableReports, 'waitMs'>,
    isOnItsOwn: (context: NodeContext) => boolean,
  ) {
    this.#proposals = proposals;
    this.#reports = reports;
    this.#isOnItsOwn = isOnItsOwn;
  }

  pinged(ping: number, context: NodeContext): void {
    this.#lastPing = ping;
    this.#pong(context);
  }

  deadline({ now }: NodeContext): Instant | undefined {
    const waitMs = this.#waitMs(now);
    return this.#areLate || waitMs === undefined ? undefined : addMs(now, SILENT_MS - waitMs);
  }

  advance(context: NodeContext): void {
    const differs = this.#isOnItsOwn(context) || hasUnappliedWork(context);
    this.#ownSince = differs ? (this.#ownSince ?? context.now) : undefined;
    // Less one millisecond, because the deadline is rounded.
    const areLate = (this.#waitMs(context.now) ?? 0) > SILENT_MS - 1;
    if (areLate === this.#areLate) return;
    this.#areLate = areLate;
    this.#pong(context);
  }

  /** How long the oldest report has waited; undefined: none waits. */
  #waitMs(now: Instant): number | undefined {
    let longestMs = this.#reports.waitMs(now) || undefined;
    if (this.#ownSince !== undefined)
      longestMs = Math.max(longestMs ?? 0, msBetween(this.#ownSince, now));
    for (const { command, forMs } of this.#proposals.waiting(now)) {
      if (newsKinds.includes(command.kind)) longestMs = Math.max(longestMs ?? 0, forMs);
    }
    return longestMs;
  }

  #pong(context: NodeContext): void {
    const late = this.#areLate ? { reportsLate: true as const } : {};
    context.toHeart({ kind: 'pong', ping: this.#lastPing, ...late });
  }
}

/** A node applies an entry only when it is on its own disk. The other nodes may show that work as running long before. */
function hasUnappliedWork({ raft, state, self }: NodeContext): boolean {
  return raft
    .entriesAfter(state.index)
    .some(
      (entry) =>
        entry.kind === 'command' &&
        featureNodes.some((feature) => feature.givesWork?.(entry.command as Command, self)),
    );
}
