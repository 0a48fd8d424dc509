import type { NodeContext } from '../../../core/node/context.ts';
import { type HealthCheck, questionKey, questionOf } from '../../../model/health/health-checks.ts';
import type { PortAnswer } from '../../../model/port-protocol.ts';
import { healthProtocol } from '../../health/model/protocol.ts';

interface Waiting {
  readonly check: HealthCheck;
  /** The id of the open question; undefined: the server has answered. */
  id: number | undefined;
}

/** Asks each server of an anycast address from its start until its first answer. The log has only the checks that fail. */
export class FirstAnswers {
  readonly #runs = new Map<string, Waiting>();
  #wanted = new Set<string>();
  /** Negative, so that the answers are not taken for those to the questions of `health:`. */
  #lastId = 0;

  /** Whether the server has answered under this assignment. Otherwise it is asked from now on. */
  has(check: HealthCheck, assignment: number | undefined, context: NodeContext): boolean {
    const key = `bgp ${check.subject} ${assignment} ${questionKey(check)}`;
    this.#wanted.add(key);
    const known = this.#runs.get(key);
    if (known !== undefined) return known.id === undefined;
    this.#ask(key, check, 0, context);
    return false;
  }

  /** Ends the questions about all runs that `has` was not called for since the last time. */
  sweep(context: NodeContext): void {
    for (const key of this.#runs.keys()) {
      if (this.#wanted.has(key)) continue;
      this.#runs.delete(key);
      context.emit(healthProtocol.call({ key, asking: undefined }));
    }
    this.#wanted = new Set();
  }

  /** Returns whether a server has just answered. */
  answered(input: PortAnswer, context: NodeContext): boolean {
    const answer = this.#runs.size === 0 ? undefined : healthProtocol.answerIn(input);
    if (answer === undefined) return false;
    const [key, run] = [...this.#runs].find(([, { id }]) => id === answer.id) ?? [];
    if (key === undefined || run === undefined) return false;
    if (answer.finding.kind === 'passed') run.id = undefined;
    else this.#ask(key, run.check, run.check.everyMs, context);
    return answer.finding.kind === 'passed';
  }

  #ask(key: string, check: HealthCheck, delayMs: number, context: NodeContext): void {
    this.#lastId -= 1;
    const id = this.#lastId;
    this.#runs.set(key, { check, id });
    const question = questionOf(check, check.ownAddress);
    context.emit(healthProtocol.call({ key, asking: { id, question, delayMs } }));
  }
}
