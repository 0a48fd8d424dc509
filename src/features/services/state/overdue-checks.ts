import { addMs, earliest, type Instant } from '../../../base/instant.ts';
import type { NodeId } from '../../../model/ids.ts';
import type { LeaderAround, SectionEffect, SectionLeader } from '../../../sections/section.ts';
import type { RegisteredCheck } from '../model/registration.ts';
import type { OverdueInstance, ServicesCommand } from './apply-services.ts';
import type { ServicesState } from './services-state.ts';

/** Instances that one log entry removes. */
const REMOVED_MAX = 500;

interface Due extends OverdueInstance {
  readonly dueAt: Instant;
}

/**
 * Removes instances whose check was critical for too long (`removeAfterMs`). The leader does it, because the node of an
 * instance may be off. It counts on its own clock, so after a change of the leader the time begins again.
 */
export class OverdueChecks implements SectionLeader<ServicesState, ServicesCommand> {
  #due: ReadonlyMap<string, Due> = new Map();
  #first: Instant | undefined;
  /** The state that was looked at last. */
  #seen: readonly unknown[] = [];

  deadline(): Instant | undefined {
    return this.#first;
  }

  advance(state: ServicesState, around: LeaderAround): readonly SectionEffect<ServicesCommand>[] {
    const { now, lastEvent } = around;
    // A node that is lost or joins again makes an event.
    const present = [state, state.changes, lastEvent];
    if (present.some((item, i) => item !== this.#seen[i])) {
      this.#seen = present;
      this.#look(state, around);
    }
    if (this.#first === undefined || now < this.#first) return [];
    const instances = [...this.#due.values()]
      .filter(({ dueAt }) => dueAt <= now)
      .slice(0, REMOVED_MAX)
      .map(({ dueAt: _, ...instance }) => instance);
    return [{ kind: 'append', command: { kind: 'remove-overdue', instances } }];
  }

  /** Checks that were critical before keep their time. */
  #look({ registrations }: ServicesState, { now, members }: LeaderAround): void {
    const incarnations = new Map(
      members()
        .filter(({ presence }) => presence === 'joined')
        .map(({ node, incarnation }) => [node, incarnation]),
    );
    const due = new Map<string, Due>();
    this.#first = undefined;
    for (const [key, { registration }] of registrations) {
      const { node, id, checks } = registration;
      for (const check of checks) {
        const { removeAfterMs: criticalMs } = check;
        if (criticalMs === undefined || !isCritical(check, node, incarnations)) continue;
        const name = `${key} ${check.id}`;
        const before = this.#due.get(name);
        const dueAt = before?.criticalMs === criticalMs ? before.dueAt : addMs(now, criticalMs);
        due.set(name, { node, id, check: check.id, criticalMs, dueAt });
        this.#first = earliest(this.#first, dueAt);
      }
    }
    this.#due = due;
  }
}

function isCritical(
  { status, incarnation }: RegisteredCheck,
  node: NodeId,
  incarnations: ReadonlyMap<NodeId, number>,
): boolean {
  return status === 'critical' || incarnations.get(node) !== incarnation;
}
