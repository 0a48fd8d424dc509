import { addMs, earliest, type Instant } from '../../../base/instant.ts';
import type { Command } from '../../../model/command.ts';
import type { NodeContext } from '../context.ts';
import { featureNodes } from '../feature-node.ts';
import type { PendingProposals } from '../log/pending-proposals.ts';
import type { ReplaceableReports } from '../log/replaceable-reports.ts';

/** What has happened on this node and is not in the log yet. Each instant is that of the oldest one; undefined: none. */
export interface Waiting {
  /** Results and failures: the leader needs them for its next step. */
  readonly resultsSince: Instant | undefined;
  /** These, and all else that says what runs on this node. */
  readonly since: Instant | undefined;
}

export class WaitingReports {
  readonly #proposals: Pick<PendingProposals, 'waiting'>;
  readonly #reports: Pick<ReplaceableReports, 'waitMs'>;
  readonly #isOnItsOwn: (context: NodeContext) => boolean;
  /** Since when the log has not shown what this node does. */
  #ownSince: Instant | undefined;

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

  /** Whether the node does things that no report will show, as of the last `look`. */
  get isAheadOfLog(): boolean {
    return this.#ownSince !== undefined;
  }

  look(context: NodeContext): Waiting {
    const { now } = context;
    const differs = this.#isOnItsOwn(context) || hasUnappliedWork(context);
    this.#ownSince = differs ? (this.#ownSince ?? now) : undefined;
    const replaceableMs = this.#reports.waitMs(now);
    let resultsSince: Instant | undefined;
    let since = earliest(
      this.#ownSince,
      replaceableMs > 0 ? addMs(now, -replaceableMs) : undefined,
    );
    for (const { command, forMs } of this.#proposals.waiting(now)) {
      const at = addMs(now, -forMs);
      if (['section', 'seen', 'degraded'].includes(command.kind)) since = earliest(since, at);
      if (command.kind === 'result' || command.kind === 'failure') {
        resultsSince = earliest(resultsSince, at);
      }
    }
    return { resultsSince, since: earliest(since, resultsSince) };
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
