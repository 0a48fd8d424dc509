import { existsSync, type FSWatcher, mkdirSync, readdirSync, watch } from 'node:fs';
import { basename, join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import type { ApiResponse } from '../../../api/requests.ts';
import type { PortAround } from '../../../daemon/port.ts';
import { claimProtocol } from '../../../model/lease/released.ts';
import { journal } from '../../../runtime/journal.ts';
import { replaceFile } from '../../../runtime/replace-file.ts';
import { type StartAnswer, startAnswer } from './start-answer.ts';

/** How long a start waits for a permit that may come. packaging/ask-start waits twice as long for the answer. */
const WAIT_MS = 5000;
const AGAIN_MS = 250;

/** Answers packaging/ask-start, which writes `UNIT.question`, and removes it when it has `UNIT.answer` or the permit. */
export class StartQuestions {
  readonly #around: PortAround;
  readonly #directory: string;
  readonly #open = new Set<string>();
  #watcher: FSWatcher | undefined;
  #status: Promise<ApiResponse> | undefined;

  constructor(around: PortAround) {
    this.#around = around;
    this.#directory = join(around.directories.run, 'units-asked');
  }

  look(): void {
    try {
      mkdirSync(this.#directory, { recursive: true });
      for (const name of readdirSync(this.#directory).filter((it) => it.endsWith('.question')))
        void this.#answer(basename(name, '.question'));
      this.#watcher ??= watch(this.#directory, { persistent: false }, () => this.look()).on(
        'error',
        () => this.close(),
      );
    } catch {
      // Without inotify the regular look answers. Without an answer the start fails.
    }
  }

  close(): void {
    this.#watcher?.close();
    this.#watcher = undefined;
  }

  #isAsked(unit: string): boolean {
    const path = join(this.#directory, unit);
    return existsSync(`${path}.question`) && !existsSync(`${path}.answer`);
  }

  async #answer(unit: string): Promise<void> {
    if (this.#open.has(unit) || !this.#isAsked(unit)) return;
    this.#open.add(unit);
    try {
      const answer = await this.#decide(unit);
      if (answer !== undefined)
        replaceFile(join(this.#directory, `${unit}.answer`), `${answer.verdict} ${answer.text}\n`);
    } catch (error) {
      journal('warning', `agent: cannot answer the start of ${unit}: ${error}`);
      await pause(WAIT_MS, undefined, { ref: false });
    }
    this.#open.delete(unit);
  }

  /** A status costs a plan, and one command can start dozens of units that all wait. */
  #sharedStatus(): Promise<ApiResponse> {
    this.#status ??= this.#around.ask({ kind: 'status' }).finally(() => {
      setTimeout(() => {
        this.#status = undefined;
      }, AGAIN_MS).unref();
    });
    return this.#status;
  }

  /** Undefined: the question is gone. */
  async #decide(unit: string): Promise<StartAnswer | undefined> {
    const { ask, state, self: node } = this.#around;
    const untilMs = performance.now() + WAIT_MS;
    for (
      let isCleared = false;
      this.#isAsked(unit);
      await pause(AGAIN_MS, undefined, { ref: false })
    ) {
      const response = await this.#sharedStatus();
      const { config } = state();
      if (response.kind !== 'status' || config === undefined) continue;
      const answer = startAnswer(response.status, config, unit);
      if (answer.claimed !== undefined) this.#around.feed(claimProtocol.answer(answer.claimed));
      if (answer.repaired !== undefined && !isCleared) {
        isCleared = true;
        await ask({
          kind: 'cleanup',
          resource: answer.repaired,
          node,
          by: `a start by hand on ${node}`,
        });
      } else if (!(answer.mayChange || isCleared) || performance.now() > untilMs) return answer;
    }
    return undefined;
  }
}
