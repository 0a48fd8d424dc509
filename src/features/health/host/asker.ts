import type { Finding } from '../../../model/health/question.ts';
import { ask } from '../../../runtime/checks/ask.ts';
import type { Asking, HealthAnswer, HealthCall } from '../model/protocol.ts';
import { controlled } from './controls.ts';

interface Running {
  readonly stop: AbortController;
  timer?: NodeJS.Timeout | undefined;
}

/** Puts the questions of the machine, and repeats them while they pass. */
export class Asker {
  readonly #answer: (answer: HealthAnswer) => void;
  readonly #running = new Map<string, Running>();

  constructor(answer: (answer: HealthAnswer) => void) {
    this.#answer = answer;
  }

  perform({ key, asking }: HealthCall): void {
    const before = this.#running.get(key);
    clearTimeout(before?.timer);
    before?.stop.abort();
    this.#running.delete(key);
    if (asking === undefined) return;
    const running: Running = { stop: new AbortController() };
    this.#running.set(key, running);
    this.#askAfter(asking.delayMs, asking, running);
  }

  close(): void {
    for (const key of [...this.#running.keys()]) this.perform({ key, asking: undefined });
  }

  #askAfter(delayMs: number, asking: Asking, running: Running): void {
    running.timer = setTimeout(() => void this.#ask(asking, running), delayMs);
  }

  async #ask(asking: Asking, running: Running): Promise<void> {
    const { id, question, repeat, peer } = asking;
    const { signal } = running.stop;
    const began = performance.now();
    const finding: Finding = await ask(question, signal);
    if (signal.aborted) return;
    const now = performance.now();
    if (finding.kind === 'passed' && repeat !== undefined && now - began <= repeat.withinMs) {
      // All checks with the same interval share one wake-up. A timer may fire a moment early.
      const { everyMs } = repeat;
      return this.#askAfter(everyMs - ((now + EARLY_MS) % everyMs) + EARLY_MS, asking, running);
    }
    const result =
      finding.kind === 'failed' ? await controlled(question, finding, peer) : { finding };
    if (!signal.aborted) this.#answer({ id, ...result, agoMs: performance.now() - began });
  }
}

const EARLY_MS = 5;
