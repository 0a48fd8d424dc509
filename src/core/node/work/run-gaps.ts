import { msBetween } from '../../../base/instant.ts';
import type { Command } from '../../../model/command.ts';
import { type InstanceId, isExclusive } from '../../../model/ids.ts';
import type { Order } from '../../../model/status.ts';
import type { InterimWork } from '../alone/interim-work.ts';
import type { NodeContext } from '../context.ts';
import type { PendingProposals } from '../log/pending-proposals.ts';
import type { GateWatch } from '../members/gate-watch.ts';
import type { OwnMembership } from '../members/own-membership.ts';
import type { NodeStart } from '../node-io.ts';
import { isLogDelayed } from '../overload.ts';
import { isPausedNow, roleAfter, workOf } from './instance-work.ts';
import type { OwnRuns } from './own-runs.ts';

/** With the prober's two surveys a second, no row gets much older than `AGE_LIMIT_MS`. */
const STALE_MS = 1500;

interface GapSources {
  readonly runs: Pick<OwnRuns, 'all' | 'unlisted'>;
  readonly gates: Pick<GateWatch, 'stopped' | 'isFirstOfBoot'>;
  readonly membership: Pick<OwnMembership, 'incarnation' | 'isPuttingDown'>;
  readonly interim: Pick<InterimWork, 'takes'>;
  readonly proposals: Pick<PendingProposals, 'has'>;
}

/** The instances that may be running on this node, and for which its table has no row, or one that no monitor keeps current. */
export class RunGaps {
  readonly #sources: GapSources;
  /** What a previous agent has started alone. The log learns of it only by the probes after the next join. */
  readonly #startedAlone: readonly InstanceId[];
  /** The end of the log at the start of this agent. The commit index on the disk may be lower than what the previous one has applied. */
  readonly #inheritedUpTo: number;

  constructor({ disk }: NodeStart, sources: GapSources) {
    this.#sources = sources;
    this.#inheritedUpTo = disk.entries.at(-1)?.index ?? 0;
    this.#startedAlone = (disk.unreported ?? []).flatMap(({ what }) =>
      what.kind === 'alone-started' ? what.instance : [],
    );
  }

  /** Those without a row: the log or a previous agent may have started them, and the heart has not ended them since. */
  unknown(context: NodeContext): readonly InstanceId[] {
    const { state, self } = context;
    const { runs, gates } = this.#sources;
    const logged = state.instancesOn(self).filter(({ role }) => role !== 'stopped');
    // A copy may outlive a membership. Until its next probe, only the record of its run says so.
    const unprobed = (gates.isFirstOfBoot ? [] : state.runs).filter(
      ({ instance, node }) =>
        node === self && !isExclusive(instance) && !state.instance(instance, self),
    );
    const unapplied = state.index < this.#inheritedUpTo ? unappliedStarts(context) : [];
    const ids = [...logged, ...unprobed, ...unapplied].map(({ instance }) => instance);
    return [...new Set([...ids, ...this.#startedAlone].filter((id) => !runs.all.has(id)))].filter(
      (id) => workOf(state, id, self) !== undefined && this.has(id, context),
    );
  }

  /** The gaps that need a probe now. While the log is only late, more probes would add to the load. */
  due(context: NodeContext): readonly InstanceId[] {
    const due = [...this.unknown(context)];
    if (isLogDelayed(context)) return due;
    for (const [id, { role, confirmedAt }] of this.#sources.runs.all) {
      if (role === 'stopped' || msBetween(confirmedAt ?? context.now, context.now) < STALE_MS)
        continue;
      if (this.has(id, context) && hasMonitors(id, context)) due.push(id);
    }
    return due;
  }

  /** Whether only a probe can show how an instance is. */
  has(instance: InstanceId, context: NodeContext): boolean {
    const { runs, interim, proposals } = this.#sources;
    const { state, self, incarnation } = context;
    const run = runs.all.get(instance);
    if (isPausedNow(instance, context)) return false;
    if (run === undefined) return !this.isEnded(instance, context);
    if (run.role === 'stopped' || run.failure !== undefined || interim.takes(instance))
      return false;
    if (incarnation === 0) return true;
    const { role = 'stopped', assignment } = state.instance(instance, self) ?? {};
    // After a local restart, monitors begin only when the log has the failure.
    if (role !== 'stopped') return proposals.has(`failure ${instance} ${assignment}`);
    return state.ordersFor(instance, self).every(({ id }) => proposals.has(`answer ${id}`));
  }

  /** Whether the heart has ended an instance that has no row. */
  isEnded(instance: InstanceId, context: NodeContext): boolean {
    const { runs, gates, membership } = this.#sources;
    const stopped = gates.stopped(membership);
    const ended = stopped === 'nothing' || runs.unlisted === 'everything' ? runs.unlisted : stopped;
    return roleAfter(ended, instance, 'started', context) === 'stopped';
  }
}

function unappliedStarts({ state, self, raft }: NodeContext): readonly Pick<Order, 'instance'>[] {
  return raft
    .entriesAfter(state.index)
    .flatMap((entry) => (entry.kind === 'command' ? [entry.command as Command] : []))
    .flatMap((command) => (command.kind === 'order' ? command.orders : []))
    .filter(({ node, action }) => node === self && action === 'start');
}

function hasMonitors(instance: InstanceId, { state, self }: NodeContext): boolean {
  return (workOf(state, instance, self)?.primitive.operations.monitors.length ?? 0) > 0;
}
