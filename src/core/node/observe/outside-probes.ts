import type { Instant } from '../../../base/instant.ts';
import type { Command } from '../../../model/command.ts';
import { type InstanceId, isExclusive } from '../../../model/ids.ts';
import { AGE_LIMIT_MS } from '../../../model/nodes/progress.ts';
import { isBound } from '../../../model/resources/clone-shape.ts';
import { probeOperation } from '../../executor/operations.ts';
import type { InterimWork } from '../alone/interim-work.ts';
import { later, type NodeContext } from '../context.ts';
import type { PendingProposals } from '../log/pending-proposals.ts';
import type { NodeStart } from '../node-io.ts';
import type { NodePart } from '../node-part.ts';
import type { Errands } from '../work/errands.ts';
import { workOf } from '../work/instance-work.ts';
import type { OwnRuns } from '../work/own-runs.ts';

/** Most nodes have joined again by then, and the cluster has ordered its own probes. */
const FIRST_MS = 500;

/**
 * The applied log orders no monitors for two kinds of instances that may be running: copies of plain clones while their node is
 * no member or has lost its leader before their probes, and those that a former agent may have started: alone, or by entries
 * that this one cannot apply yet. So that the screens of the node stay true, it probes them itself, one after the other. Nothing
 * else depends on the results.
 */
export class OutsideProbes implements NodePart {
  readonly #interim: Pick<InterimWork, 'takes'>;
  readonly #runs: Pick<OwnRuns, 'isStopped'>;
  readonly #errands: Errands;
  #left: InstanceId[] = [];
  #running: number | undefined;
  /** When the next round begins; undefined: none is needed, or one is under way. */
  #roundAt: Instant | undefined;
  #isNeeded = false;
  /** The end of the log at the start of this agent. The commit index on the disk may be lower than what the former one has applied. */
  #inheritedUpTo: number | undefined;
  #unapplied: readonly InstanceId[] = [];
  /** Copies that a former agent has started alone. The log learns of them only by the probes after the next join. */
  #startedAlone: readonly InstanceId[];

  constructor(
    { disk }: NodeStart,
    errands: Errands,
    runs: Pick<OwnRuns, 'isStopped'>,
    interim: Pick<InterimWork, 'takes'>,
  ) {
    this.#interim = interim;
    this.#startedAlone = (disk.unreported ?? []).flatMap(({ what }) =>
      what.kind === 'alone-started' && !isExclusive(what.instance) ? [what.instance] : [],
    );
    this.#errands = errands;
    this.#runs = runs;
  }

  deadline(): Instant | undefined {
    return this.#roundAt;
  }

  operationEnded(operation: number): void {
    if (operation === this.#running) this.#running = undefined;
  }

  /** The instance may have ended. While the result of its start waits for the log, no monitor would find out. */
  doubt(
    instance: InstanceId,
    proposals: Pick<PendingProposals, 'has'>,
    context: NodeContext,
  ): void {
    const { state, self, incarnation, isPaused } = context;
    const [order] = state.ordersFor(instance, self);
    const isUnlogged = order?.action === 'start' && proposals.has(`answer ${order.id}`);
    if (!isUnlogged || isPaused || this.#errands.isBusy(instance)) return;
    const work = workOf(state, instance, self);
    if (work !== undefined)
      this.#errands.begin(
        instance,
        (id) => probeOperation(id, { instance, incarnation }, work),
        context,
      );
  }

  advance(context: NodeContext): void {
    const { state, self, incarnation, now, raft } = context;
    this.#inheritedUpTo ??= raft.configurationStatus().lastIndex;
    const isBehind = state.index < this.#inheritedUpTo;
    if (!isBehind) this.#unapplied = [];
    if (incarnation !== 0)
      this.#startedAlone = this.#startedAlone.filter((id) => !state.instance(id, self));
    const copies = unorderedCopies(context);
    if ((incarnation === 0 || isBehind || copies.length > 0) !== this.#isNeeded) {
      this.#isNeeded = !this.#isNeeded;
      this.#roundAt = this.#isNeeded ? later(context, FIRST_MS) : undefined;
      this.#left = [];
    }
    if (this.#roundAt !== undefined && now >= this.#roundAt) {
      this.#roundAt = undefined;
      if (isBehind) this.#unapplied = unappliedStarts(context);
      const plain = incarnation === 0 ? plainCopies(context) : copies;
      this.#left = [...new Set([...plain, ...this.#unapplied, ...this.#startedAlone])].filter(
        (id) => !this.#interim.takes(id) && !this.#runs.isStopped(id) && hasMonitors(id, context),
      );
    }
    if (!this.#isNeeded || this.#running !== undefined || this.#roundAt !== undefined) return;
    // The result of any other operation reaches the table too.
    this.#left = this.#left.filter((id) => !this.#errands.isBusy(id));
    const instance = this.#left.pop();
    const work = instance && workOf(state, instance, self);
    if (instance === undefined || work === undefined) {
      this.#roundAt = later(context, AGE_LIMIT_MS);
      return;
    }
    this.#running = this.#errands.begin(
      instance,
      (id) => probeOperation(id, { instance, incarnation }, work),
      context,
    );
  }
}

/** Those that may be running without a membership. */
function plainCopies(context: NodeContext): readonly InstanceId[] {
  const started = context.state.instancesOn(context.self).filter(({ role }) => role !== 'stopped');
  return [...started.map(({ instance }) => instance), ...unprobedCopies(context)].filter((id) =>
    isPlain(id, context),
  );
}

/** Those of a member without a leader, whose probes the log does not order. */
function unorderedCopies(context: NodeContext): readonly InstanceId[] {
  const { state, self, incarnation, raft } = context;
  if (incarnation === 0 || raft.leader !== undefined) return [];
  const isOrdered = (id: InstanceId): boolean => state.ordersFor(id, self).length > 0;
  return unprobedCopies(context).filter((id) => isPlain(id, context) && !isOrdered(id));
}

function unprobedCopies({ state, self }: NodeContext): readonly InstanceId[] {
  return state.unprobedCopies().flatMap(({ instance, node }) => (node === self ? [instance] : []));
}

function isPlain(instance: InstanceId, { state, self }: NodeContext): boolean {
  const work = workOf(state, instance, self);
  return work !== undefined && !isBound(instance, work.shape);
}

function unappliedStarts({ state, self, raft }: NodeContext): readonly InstanceId[] {
  return raft
    .entriesAfter(state.index)
    .flatMap((entry) => (entry.kind === 'command' ? [entry.command as Command] : []))
    .flatMap((command) => (command.kind === 'order' ? command.orders : []))
    .filter(({ node, action }) => node === self && action === 'start')
    .map(({ instance }) => instance);
}

function hasMonitors(instance: InstanceId, { state, self }: NodeContext): boolean {
  return (workOf(state, instance, self)?.primitive.operations.monitors.length ?? 0) > 0;
}
