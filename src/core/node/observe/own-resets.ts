import { addMs, type Instant, msBetween } from '../../../base/instant.ts';
import type { LocalReport } from '../../../model/command.ts';
import type { FormerBoot } from '../../../model/fencing/reset-note.ts';
import { type LastReset, selfResetOf } from '../../../model/fencing/self-reset.ts';
import { RESET_LEVEL } from '../../../model/levels.ts';
import type { ClusterState } from '../../store/cluster-state.ts';
import { hasReport } from '../../store/event-log.ts';
import type { NodeContext } from '../context.ts';
import type { PendingProposals } from '../log/pending-proposals.ts';

const PROPOSAL = 'resets';

/**
 * The resets of this host that the log does not have (docs/dev/adr/0116). Their notes stay on the disk until it has, so
 * they are not among the stored events, which an older version may read.
 */
export class OwnResets {
  readonly #proposals: PendingProposals;
  #boots: readonly (FormerBoot & { readonly at: Instant })[];

  constructor(boots: readonly FormerBoot[], now: Instant, proposals: PendingProposals) {
    this.#boots = boots.map((boot) => ({ ...boot, at: addMs(now, -boot.agoMs) }));
    this.#proposals = proposals;
  }

  /** Oldest first. */
  reports({ state, self: node, now }: NodeContext): readonly LocalReport[] {
    return this.#boots.map((boot) => ({
      report: boot.report,
      agoMs: Math.round(msBetween(boot.at, now)),
      follows: 0,
      what: { ...selfResetOf(node, boot, state.eventsAfter(0, Number.MAX_SAFE_INTEGER)), node },
    }));
  }

  /** The last one that was a fault. */
  last(context: NodeContext): LastReset | undefined {
    return this.reports(context)
      .flatMap(({ what, agoMs }) =>
        what.kind === 'node-reset' && what.cause === 'fault'
          ? [{ atMs: context.wallMs - agoMs, reason: what.reason }]
          : [],
      )
      .at(-1);
  }

  /** Call it as a member with a lease: then the state has all that the cluster did about the former boots. */
  propose(context: NodeContext): void {
    const { state, self, now, wallMs: atMs } = context;
    if (this.#boots.length === 0 || state.level < RESET_LEVEL) return;
    const isIn = (known: ClusterState, report: number): boolean =>
      hasReport(known.eventsAfter(0, Number.MAX_SAFE_INTEGER), self, report);
    const logged = this.#boots.filter(({ report }) => isIn(state, report));
    this.#boots = this.#boots.filter((boot) => !logged.includes(boot));
    for (const { report } of logged)
      context.emit({ kind: 'note', note: { kind: 'reset-logged', report } });
    const reports = this.reports(context);
    const [first] = reports;
    if (first === undefined) return;
    const command = { kind: 'local-events', reports, atMs } as const;
    this.#proposals.add(PROPOSAL, command, (known) => isIn(known, first.report), now);
  }
}
