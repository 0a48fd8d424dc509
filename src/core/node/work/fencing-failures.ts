import { addMs, type Instant } from '../../../base/instant.ts';
import type { InstanceId } from '../../../model/ids.ts';
import { FAILURE_FENCES_LEVEL } from '../../../model/levels.ts';
import type { Operation, OperationResult } from '../../../model/operation.ts';
import { monitorsOf } from '../../../model/resources/monitors.ts';
import { onFailOf, onFailOfMonitor } from '../../../model/resources/on-fail.ts';
import type { ExecutorEffect } from '../../executor/executor-io.ts';
import { isActive } from '../../executor/role-check.ts';
import type { NodeContext } from '../context.ts';
import { workOf } from './instance-work.ts';

/** An agent that was stalled may learn of the end of a process before it reads that the heart has ended it. */
const HEART_MS = 100;

export type Finding = Extract<ExecutorEffect, { readonly kind: 'answer' | 'failure' }>;

interface Held {
  readonly finding: Finding;
  readonly instance: InstanceId;
  readonly until: Instant;
}

/**
 * Finds the failures for which this node asks to be fenced (`on-fail: fence`; docs/dev/adr/0075).
 *
 * The end of a lease kills resources and their operations, and that looks like any other failure. So a failure counts only
 * if the gate has been open without a break since the instance was started or last seen to work.
 */
export class FencingFailures {
  #isOpen = false;
  /** Operations in progress that began after the gate had opened. */
  readonly #begun = new Map<number, Operation>();
  /** The instances that the end of a lease cannot have harmed, with their last operation. */
  readonly #sound = new Map<InstanceId, Operation>();
  #held: readonly Held[] = [];

  gate(isOpen: boolean): void {
    this.#isOpen = isOpen;
    if (isOpen) return;
    this.#begun.clear();
    this.#sound.clear();
  }

  began(operation: Operation): void {
    if (this.#isOpen) this.#begun.set(operation.id, operation);
  }

  ended(id: number, result: OperationResult): void {
    const operation = this.#begun.get(id);
    if (operation === undefined) return;
    this.#begun.delete(id);
    const { instance, action } = operation;
    const isNew = action === 'start' || action === 'migrate-from';
    if (isNew || isActive(result) || this.#sound.has(instance))
      this.#sound.set(instance, operation);
  }

  /** Returns whether it may lead to fencing. Then it is not reported yet, but comes back from `due`. */
  holds(finding: Finding, context: NodeContext): boolean {
    const { instance } = finding.kind === 'answer' ? finding.order : finding;
    const last = this.#sound.get(instance);
    if (last === undefined || context.state.level < FAILURE_FENCES_LEVEL) return false;
    if (!saysFence(finding, last, context)) return false;
    const dated = finding.kind === 'failure' ? { workedAt: context.now, ...finding } : finding;
    this.#held = [...this.#held, { finding: dated, instance, until: addMs(context.now, HEART_MS) }];
    return true;
  }

  deadline(): Instant | undefined {
    return this.#held[0]?.until;
  }

  due(now: Instant): readonly { readonly finding: Finding; readonly fences: boolean }[] {
    const due = this.#held.filter(({ until }) => until <= now);
    this.#held = this.#held.slice(due.length);
    return due.map(({ finding, instance }) => ({ finding, fences: this.#sound.has(instance) }));
  }
}

/** A failed stop has a rule of its own, and what a probe finds may be the remains of a lost lease. */
function saysFence(finding: Finding, last: Operation, { state, self }: NodeContext): boolean {
  const { config } = state;
  if (config === undefined) return false;
  if (finding.kind === 'answer') {
    const { instance, action } = finding.order;
    const { status, exitCode } = finding.result;
    const hasFailed = status === 'timed-out' || (status === 'done' && exitCode !== 0);
    if (!hasFailed || action === 'stop' || action === 'probe' || action === 'reload') return false;
    return onFailOf(config, { instance, action }) === 'fence';
  }
  const { instance, action, byLease } = finding;
  const work = workOf(state, instance, self);
  const role = state.instance(instance, self)?.role;
  if (byLease === true || work === undefined || role === undefined) return false;
  // Each monitor would have seen a death.
  return monitorsOf(work.primitive, work.shape, role)
    .filter(({ intervalMs }) => action === 'exit' || last.meta.interval === `${intervalMs}`)
    .some((monitor) => onFailOfMonitor(config, work.primitive, monitor) === 'fence');
}
