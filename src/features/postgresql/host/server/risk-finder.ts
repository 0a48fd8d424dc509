import { escapeLiteral } from 'pg';
import type { Risk } from '../../model/risks.ts';
import type { Facts, Live } from './queries.ts';
import type { Session } from './session.ts';

const INVALID_VALUE = '22023';
/** Each failed test of a locale is a line in the log of the server. */
const RETEST_MS = 20_000;

/** Finds what weakens a running server. */
export class RiskFinder {
  readonly #session: Session;
  #locales = { startedAt: '', atMs: 0, isKnown: new Map<string, boolean>() };

  constructor(session: Session) {
    this.#session = session;
  }

  async find({ startedAt, timeline, namesakes }: Live, facts: Facts): Promise<readonly Risk[]> {
    const atMs = performance.now();
    const isDue =
      atMs - this.#locales.atMs > RETEST_MS && [...this.#locales.isKnown.values()].includes(false);
    // A process remembers that it has not found a locale.
    if (isDue) this.#session.close();
    if (isDue || this.#locales.startedAt !== startedAt)
      this.#locales = { startedAt, atMs, isKnown: new Map() };
    const { isKnown } = this.#locales;
    for (const name of facts.locales)
      if (!isKnown.has(name)) isKnown.set(name, await this.#has(name));
    const all: readonly Risk[] = [
      { kind: 'typo', names: facts.typos },
      { kind: 'setting', names: facts.unsafe },
      { kind: 'locale', names: facts.locales.filter((name) => !isKnown.get(name)) },
      { kind: 'unwaited', names: timeline === null ? [] : facts.unwaited },
      { kind: 'namesake', names: timeline === null ? [] : namesakes },
    ];
    return all.filter(({ names }) => names.length > 0);
  }

  #has(locale: string): Promise<boolean> {
    return this.#session
      .ask(`select to_json(set_config('lc_monetary', ${escapeLiteral(locale)}, true))`)
      .then(
        () => true,
        (error: Error) => {
          if (Object(error).code === INVALID_VALUE || error.message.includes('lc_monetary'))
            return false;
          throw error;
        },
      );
  }
}
