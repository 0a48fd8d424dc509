import { assert } from '../../../base/assert.ts';
import type { Instant } from '../../../base/instant.ts';
import { type InstanceId, primitiveOf } from '../../../model/ids.ts';
import { sightingOf } from '../../../model/lease/outside.ts';
import type { AgentAction, Operation, OperationResult } from '../../../model/operation.ts';
import { primitiveById } from '../../../model/resources/resources.ts';
import { isConfigured } from '../../../model/runs/configured-instance.ts';
import { type Failure, type InstanceRole, NOT_RUNNING, type Order } from '../../../model/status.ts';
import { isStopped } from '../../executor/forced-stop.ts';
import { isActive, isHealthy } from '../../executor/role-check.ts';
import type { HeartToAgent } from '../../membership/heart-protocol.ts';
import { FIRST_OUTSIDE } from '../alone/interim-state.ts';
import type { NodeContext } from '../context.ts';
import type { Stopped } from '../members/gate-watch.ts';
import type { Applied, NodePart } from '../node-part.ts';
import { isPausedNow, roleAfter } from './instance-work.ts';

/** One instance on this node, as this agent has last seen it. */
export interface OwnRun {
  readonly role: InstanceRole;
  /** When an action or the heart gave it that role; undefined: it was found so. */
  readonly since?: Instant | undefined;
  /** The last moment at which it was known to work; undefined: this agent has never seen it work. */
  readonly confirmedAt?: Instant | undefined;
  /** The heart has stopped or demoted it, and it has not worked since. */
  readonly isSwept?: true | undefined;
  readonly isStoppedByHand?: true | undefined;
  readonly failure?: Pick<Failure, 'action' | 'exitCode' | 'reason' | 'atMs'> | undefined;
}

/** The role that each action leaves if it succeeds. */
const rolesAfter = {
  start: 'started',
  'migrate-from': 'started',
  demote: 'started',
  promote: 'promoted',
  stop: 'stopped',
  'migrate-to': 'stopped',
} as const satisfies Partial<Record<AgentAction, InstanceRole>>;

/**
 * The table of what runs on this node. The results of all operations, the ends of processes and the gate messages of the heart
 * write it. The log does not, so the table is also right without a quorum.
 *
 * Invariants:
 *  - No row is a guess. An instance without one is unknown if it may be running, and is probed (`RunGaps`).
 *  - What the heart has ended or demoted is neither promoted nor failed, and has the time of that.
 *  - An instance has at most one operation under way, whichever part has asked for it. So results arrive in the order of the changes (`Executor`).
 */
export class OwnRuns implements NodePart {
  readonly #runs = new Map<InstanceId, OwnRun>();
  readonly #underWay = new Map<number, Pick<Operation, 'instance' | 'action'>>();
  #shutAt: Instant | undefined;
  #unlisted: Stopped = 'nothing';
  #configVersion: number | undefined;

  get all(): ReadonlyMap<InstanceId, OwnRun> {
    return this.#runs;
  }

  /** What the heart has ended of the instances that are not in the table. */
  get unlisted(): Stopped {
    return this.#unlisted;
  }

  /** For tests and the simulator. */
  assertInvariants(): void {
    for (const { isSwept, role, failure, since } of this.#runs.values()) {
      const isEnded = role !== 'promoted' && failure === undefined && since !== undefined;
      assert(!isSwept || isEnded, 'node: a row contradicts the heart');
    }
  }

  /** With each configuration it forgets the rows that are obsolete. */
  advance(context: NodeContext): void {
    const { config, configVersion } = context.state;
    if (config === undefined || configVersion === this.#configVersion) return;
    this.#configVersion = configVersion;
    for (const [instance, run] of this.#runs)
      if (isObsolete(instance, run, context)) this.#runs.delete(instance);
  }

  /** No stop follows the end of what a person has moved in maintenance, so its failure would be shown until the next start. */
  applied({ done }: Applied, { state, self }: NodeContext): void {
    const command = done?.command;
    if (command?.kind !== 'seen' && command?.kind !== 'failure') return;
    const { instance } = command.kind === 'seen' ? command.sighting : command;
    const { failure, ...run } = this.#runs.get(instance) ?? { role: 'stopped' };
    const isOver = run.role === 'stopped' && state.instance(instance, self)?.role === 'stopped';
    if (failure && isOver && state.hasOutside) this.#runs.set(instance, run);
  }

  fromHeart(message: HeartToAgent, context: NodeContext): void {
    if (message.kind === 'hello' && message.shut !== undefined) {
      if (message.shut.pause === 'begins') this.#shutAt = message.shut.at;
      else this.#unlisted = 'gate';
    }
    // A node that continues alone without a membership has nothing in its normal gate.
    if (message.kind === 'hello' && message.alone !== undefined && this.#unlisted === 'nothing')
      this.#unlisted = 'gate';
    if (message.kind === 'gate' && !message.open && message.pause !== 'ends')
      this.#shutAt = message.at ?? context.now;
    if (message.kind === 'gate' && message.open) this.#shutAt = undefined;
    if (message.kind === 'paused') this.#paused(this.#shutAt ?? context.now, context);
    if (message.kind !== 'all-down') return;
    if (message.isPaused)
      return this.#sweep('incarnation', context.now, context, (id) => !isPausedNow(id, context));
    const isOver = message.incarnation <= message.retired || message.incarnation >= FIRST_OUTSIDE;
    this.#sweep(isOver ? 'incarnation' : 'gate', this.#shutAt ?? context.now, context);
    this.#shutAt = undefined;
    if (message.isUnused) this.#unlisted = 'everything';
    else if (this.#unlisted === 'nothing') this.#unlisted = 'gate';
  }

  /** H7: after a join, the heart has also killed what the log has not given back. */
  #paused(at: Instant, context: NodeContext): void {
    this.#sweep('unpaused', at, context);
    this.#sweep('gate', at, context, (id) => !context.state.instance(id, context.self));
  }

  operationBegan({ id, instance, action }: Operation, { now }: NodeContext): void {
    this.#underWay.set(id, { instance, action });
    if (action === 'start') this.#runs.set(instance, { role: 'started', since: now });
  }

  operationEnded(id: number, result: OperationResult, context: NodeContext): void {
    const operation = this.#underWay.get(id);
    this.#underWay.delete(id);
    if (operation === undefined || result.status === 'cancelled') return;
    const { instance, action } = operation;
    const { status, exitCode, reason } = result;
    const { now } = context;
    // An address that is missing in a pause has not ended, and an operation that fails is repeated.
    if (exitCode !== 0 && isPausedNow(instance, context)) return;
    if (action === 'monitor') {
      // A probe can outlast the configuration for which it began.
      if (!isConfigured(context.state.config, instance)) this.#configVersion = undefined;
      return this.#monitored(instance, result, context);
    }
    if (!(action in rolesAfter)) return;
    const change = action as keyof typeof rolesAfter;
    const role = rolesAfter[change];
    if (action === 'stop' ? isStopped(result) : status === 'done' && exitCode === 0) {
      this.#runs.set(instance, { role, since: now, confirmedAt: now });
    } else if (status === 'refused' || status === 'not-installed') {
      if (action === 'start') this.ended(instance);
    } else if (action !== 'stop') {
      this.failed({ instance, action: change, exitCode, reason }, context);
    }
  }

  /** A stop that fails is repeated by force, so only the answer to its order says how it has ended. */
  carriedOut({ instance, action }: Order, result: OperationResult, context: NodeContext): void {
    const { failure, ...run } = this.#runs.get(instance) ?? { role: 'stopped' };
    // No stop follows a probe that has found nothing, so the failure would be shown until the next start.
    if (action === 'probe' && failure && run.role === 'stopped') this.#runs.set(instance, run);
    if (action !== 'stop' || result.status === 'cancelled') return;
    const { exitCode, reason } = result;
    if (isStopped(result)) this.#runs.set(instance, { role: 'stopped', since: context.now });
    else this.failed({ instance, action, exitCode, reason }, context);
  }

  /** Its process has ended, or a monitor has not found it. */
  ended(instance: InstanceId): void {
    this.#runs.set(instance, { ...this.#runs.get(instance), role: 'stopped' });
  }

  /** An action has failed, or an executor takes the instance to have failed. What the heart has ended is no failure of its own. */
  failed(
    { instance, action, exitCode, reason }: Omit<Failure, 'node' | 'atMs'>,
    { wallMs: atMs }: NodeContext,
  ): void {
    const run = this.#runs.get(instance) ?? { role: 'started' };
    if (run.isSwept) return;
    this.#runs.set(instance, { ...run, failure: { action, exitCode, reason, atMs } });
  }

  #monitored(instance: InstanceId, result: OperationResult, context: NodeContext): void {
    if (result.status === 'done' && result.exitCode === NOT_RUNNING) return this.ended(instance);
    if (!isActive(result)) return this.#unclear(instance, result, context);
    const role = isHealthy('promoted', result) ? 'promoted' : 'started';
    const run = this.#runs.get(instance);
    if (run?.role === role && run.isSwept) return;
    const since = run?.role === role ? run.since : undefined;
    const { isStoppedByHand } = result;
    this.#runs.set(instance, {
      role,
      since,
      confirmedAt: context.now,
      failure: run?.failure,
      isStoppedByHand,
    });
  }

  /** The executor judges a bad result for a known instance. An unknown one gets the row that the log would give it. */
  #unclear(instance: InstanceId, result: OperationResult, context: NodeContext): void {
    const { status, exitCode, reason } = result;
    if (this.#runs.has(instance) || status === 'refused') return;
    if (sightingOf(instance, result).role === 'stopped') this.ended(instance);
    else this.failed({ instance, action: 'monitor', exitCode, reason }, context);
  }

  /** An operation that began before may still succeed, although nothing remains of it. */
  #sweep(
    stopped: Stopped,
    at: Instant,
    context: NodeContext,
    isMeant: (instance: InstanceId) => boolean = () => true,
  ): void {
    for (const [id, { instance, action }] of this.#underWay) {
      if (!isMeant(instance) || roleAfter(stopped, instance, 'promoted', context) === 'promoted')
        continue;
      if (action !== 'stop' && action !== 'demote') this.#underWay.delete(id);
    }
    for (const [instance, run] of this.#runs) {
      // It may have been found dead while the gate was closing.
      const former = run.failure !== undefined && run.role === 'stopped' ? 'started' : run.role;
      const role = roleAfter(stopped, instance, former, context);
      if (role !== former && isMeant(instance))
        this.#runs.set(instance, { role, since: at, confirmedAt: at, isSwept: true });
    }
  }
}

/**
 * Whether neither the configuration nor the log has an instance any more, and it is stopped or was only found. The log forgets what
 * the cluster has only watched, and the same service may now have a row under another name.
 */
function isObsolete(instance: InstanceId, run: OwnRun, { state, self }: NodeContext): boolean {
  if (state.instance(instance, self) !== undefined) return false;
  const id = primitiveOf(instance);
  if (run.role === 'stopped') return primitiveById(state.config, id) === undefined;
  return (
    run.since === undefined &&
    !isConfigured(state.config, instance) &&
    state.ordersFor(instance, self).length === 0 &&
    !state.runsOf(id).some((it) => it.instance === instance && it.node === self)
  );
}
