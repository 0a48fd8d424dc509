import type { Instant } from '../../../base/instant.ts';
import { isBound } from '../../../model/clone-shape.ts';
import type { Command } from '../../../model/command.ts';
import { type InstanceId, isExclusive } from '../../../model/ids.ts';
import type { Operation } from '../../../model/operation.ts';
import { probeOperation } from '../../executor/operations.ts';
import { later, type NodeContext } from '../context.ts';
import type { NodeStart } from '../node-io.ts';
import type { OwnRuns } from '../observe/own-runs.ts';
import { workOf } from './duties.ts';

/** Most nodes have joined again by then, and the cluster has ordered its own probes. */
const FIRST_MS = 500;
const PAUSE_MS = 2000;
/** Ids of operations differ from those of both executors. */
const FIRST_ID = 2 ** 41;

/**
 * The applied log orders no monitors for two kinds of instances that may be running: copies of plain clones while their node is
 * no member or has lost its leader before their probes, and those that a former agent may have started: alone, or by entries
 * that this one cannot apply yet. So that the screens of the node stay true, it probes them itself, one after the other. Nothing
 * else depends on the results.
 */
export class OutsideProbes {
  readonly #runs: Pick<OwnRuns, 'isStopped'>;
  #nextId: number;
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

  constructor({ firstOperation, disk }: NodeStart, runs: Pick<OwnRuns, 'isStopped'>) {
    this.#startedAlone = (disk.unreported ?? []).flatMap(({ what }) =>
      what.kind === 'alone-started' && !isExclusive(what.instance) ? [what.instance] : [],
    );
    this.#nextId = FIRST_ID + firstOperation;
    this.#runs = runs;
  }

  deadline(): Instant | undefined {
    return this.#roundAt;
  }

  /** The instances that a former agent may have started, and the applied log does not show that. */
  get inherited(): readonly InstanceId[] {
    return [...this.#unapplied, ...this.#startedAlone];
  }

  ended(operation: number): void {
    if (operation === this.#running) this.#running = undefined;
  }

  /** The probe to begin now, if any. `isWatched`: another part monitors that instance. */
  next(isWatched: (instance: InstanceId) => boolean, context: NodeContext): Operation | undefined {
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
      this.#left = [...new Set([...plain, ...this.inherited])].filter(
        (id) => !isWatched(id) && !this.#runs.isStopped(id) && hasMonitors(id, context),
      );
    }
    if (!this.#isNeeded || this.#running !== undefined || this.#roundAt !== undefined)
      return undefined;
    const instance = this.#left.pop();
    const work = instance && workOf(state, instance, self);
    if (instance === undefined || work === undefined) {
      this.#roundAt = later(context, PAUSE_MS);
      return undefined;
    }
    this.#running = this.#nextId++;
    return probeOperation(this.#running, { instance, incarnation }, work);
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
  const isOrdered = (id: InstanceId): boolean =>
    [...state.orders()].some(({ instance, node }) => instance === id && node === self);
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
