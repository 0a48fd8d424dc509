import type { InstanceId, NodeId } from '../model/ids.ts';
import type { Plan, PlannedAction } from '../model/plan.ts';
import type { Reason } from '../model/reason.ts';
import type { DownProof } from './down-proof.ts';

export interface ForecastStep {
  /** The number counts from 1. */
  readonly number: number;
  /** Steps of one round wait for nothing but steps of earlier rounds. */
  readonly round: number;
  /** `node-down`: a lost node is proven down, and what it ran may start elsewhere. */
  readonly action: PlannedAction['action'] | 'node-down';
  readonly node: NodeId;
  readonly instance: InstanceId | undefined;
  /** Numbers of the steps that it waited for, without those that these waited for. */
  readonly after: readonly number[];
  /** The step was ordered before the time of the question. */
  readonly underWay: boolean;
  /** For `node-down`: its lease has ended, or a fence device says that it is off. */
  readonly proof: DownProof | undefined;
  readonly reason: Reason;
}

type NewStep = Pick<ForecastStep, 'action' | 'node' | 'instance' | 'underWay' | 'proof' | 'reason'>;

/** Records the steps, and for which steps each of them had to wait. */
export class StepLog {
  readonly #steps: ForecastStep[] = [];
  /** By action: the actions for which it had to wait, according to any plan so far. */
  readonly #waits = new Map<string, Set<string>>();
  /** By action: the number of its newest step. */
  readonly #numbers = new Map<string, number>();

  /** Records the dependencies in a plan. The next plan no longer contains finished steps. */
  planned(plan: Plan): void {
    for (const { id, after, blockedBy } of plan.actions) {
      const lost = blockedBy?.rule === 'waits-for-lost-node' ? [downKey(blockedBy.node)] : [];
      if (after.length === 0 && lost.length === 0) continue;
      let waits = this.#waits.get(id);
      if (waits === undefined) {
        waits = new Set();
        this.#waits.set(id, waits);
      }
      for (const key of [...after, ...lost]) waits.add(key);
    }
  }

  done(step: NewStep, round: number): void {
    const key =
      step.instance === undefined
        ? downKey(step.node)
        : `${step.action} ${step.instance} on ${step.node}`;
    const after = [...(this.#waits.get(key) ?? [])].flatMap((id) => this.#numbers.get(id) ?? []);
    const number = this.#steps.length + 1;
    this.#waits.delete(key);
    this.#numbers.set(key, number);
    this.#steps.push({ number, round, ...step, after: after.toSorted((a, b) => a - b) });
  }

  steps(): readonly ForecastStep[] {
    return this.#steps.map((step) => {
      const implied = new Set(step.after.flatMap((number) => this.#steps[number - 1]?.after ?? []));
      return { ...step, after: step.after.filter((number) => !implied.has(number)) };
    });
  }
}

function downKey(node: NodeId): string {
  return `down ${node}`;
}
