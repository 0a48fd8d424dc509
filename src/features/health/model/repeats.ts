import type { Question } from '../../../model/health/question.ts';
import { type Account, checkCosts, IdleBudget } from './idle-budget.ts';
import type { HealthCall } from './protocol.ts';

/** When a port repeats the questions that pass, by the keys of their calls. */
export class Repeats {
  readonly #accounts = new Map<Account, IdleBudget<string>>();
  readonly #budgets = new Map<string, IdleBudget<string>>();
  readonly #slowed = new Set<string>();

  follow({ key, asking }: HealthCall): void {
    this.#budgets.get(key)?.delete(key);
    this.#budgets.delete(key);
    if (asking === undefined) this.#slowed.delete(key);
    if (asking?.repeat === undefined) return;
    const { account = 'exempt', repeat, question } = asking;
    const budget = this.#accounts.get(account) ?? new IdleBudget(account);
    budget.add(key, { everyMs: repeat.everyMs, cost: costOf(question) });
    this.#accounts.set(account, budget);
    this.#budgets.set(key, budget);
  }

  /** The time of the next check, after one that has passed. */
  next(key: string, afterMs: number): number {
    const budget = this.#budgets.get(key);
    if (budget?.isSlowed(key)) this.#slowed.add(key);
    return budget?.turnAfter(key, afterMs) ?? afterMs;
  }

  /** Whether the budget has left checks out since the last call. */
  takeGap(key: string): boolean {
    return this.#slowed.delete(key);
  }
}

function costOf(question: Question): number {
  if (question.kind === 'command') return checkCosts.program;
  return question.kind === 'http' && question.tls ? checkCosts.tls : checkCosts.plain;
}
