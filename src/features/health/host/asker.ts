import type { Finding } from '../../../model/health/question.ts';
import { primitiveOf } from '../../../model/ids.ts';
import type { PortAnswer } from '../../../model/port-protocol.ts';
import { ask } from '../../../runtime/checks/ask.ts';
import { isOverloaded } from '../../../runtime/is-overloaded.ts';
import type { Resources } from '../../../runtime/resources/resources.ts';
import { costProtocol } from '../../costs/model.ts';
import { type Asking, type HealthCall, healthProtocol } from '../model/protocol.ts';
import { controlled } from './controls.ts';

interface Running {
  readonly key: string;
  /** The beginning of the last check with this key that has passed. */
  passedAtMs: number;
  readonly stop: AbortController;
  timer?: NodeJS.Timeout | undefined;
}

/** Puts the questions of the machine, and repeats them while they pass. */
export class Asker {
  readonly #feed: (answer: PortAnswer) => void;
  readonly #resources: Pick<Resources, 'restartedAtMs'>;
  readonly #running = new Map<string, Running>();

  constructor(feed: (answer: PortAnswer) => void, resources: Pick<Resources, 'restartedAtMs'>) {
    this.#feed = feed;
    this.#resources = resources;
  }

  perform({ key, asking }: HealthCall): void {
    const before = this.#running.get(key);
    clearTimeout(before?.timer);
    before?.stop.abort();
    this.#running.delete(key);
    if (asking === undefined) return;
    const running: Running = {
      key,
      passedAtMs: before?.passedAtMs ?? 0,
      stop: new AbortController(),
    };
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
    const { id, question, repeat, peer, lateMs, instance } = asking;
    const { signal } = running.stop;
    const began = performance.now();
    const take = (late: Finding): void => {
      const answer = { id, finding: late, agoMs: performance.now() - began, lateFor: running.key };
      if (late.kind === 'passed' && this.#running.has(running.key))
        this.#feed(healthProtocol.answer(answer));
    };
    const finding = await ask(question, signal, lateMs ? { withinMs: lateMs, take } : undefined);
    if (signal.aborted) return;
    if (finding.kind === 'passed') running.passedAtMs = began;
    const now = performance.now();
    if (finding.kind === 'passed' && repeat !== undefined && now - began <= repeat.withinMs) {
      // All checks with the same interval share one wake-up. A timer may fire a moment early.
      const { everyMs } = repeat;
      return this.#askAfter(everyMs - ((now + EARLY_MS) % everyMs) + EARLY_MS, asking, running);
    }
    const result =
      finding.kind === 'failed' ? await controlled(question, finding, peer) : { finding };
    if (signal.aborted) return;
    const restartedAtMs = (instance && this.#resources.restartedAtMs(instance)) ?? 0;
    const endMs = performance.now();
    const restartedAgoMs = restartedAtMs > running.passedAtMs ? endMs - restartedAtMs : undefined;
    this.#feed(healthProtocol.answer({ id, ...result, agoMs: endMs - began, restartedAgoMs }));
    if (instance === undefined || result.finding.kind === 'unasked') return;
    const kind = finding.kind === 'passed' ? 'answers' : 'silent';
    this.#feed(
      costProtocol.answer({ kind, resource: primitiveOf(instance), isOverloaded: isOverloaded() }),
    );
  }
}

const EARLY_MS = 5;
