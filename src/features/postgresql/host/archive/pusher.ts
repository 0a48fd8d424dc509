import { journal } from '../../../../runtime/journal.ts';
import type { Failure, Push, Task } from '../../model/archive/protocol.ts';
import type { Server } from '../server/server.ts';
import { setMarks } from './marks.ts';
import { pushFile } from './push-file.ts';
import { Outdated } from './stock-taking.ts';

/** The pause after a failure doubles up to the second time. */
const PAUSE_FIRST_MS = 250;
const PAUSE_MAX_MS = 15_000;

/** Archives files one after the other, beside all other work on the server. */
export class Pusher {
  readonly #server: Server;
  readonly #ending = new AbortController();
  readonly #pushed = new Set<string>();
  /** The oldest attempt is first. */
  readonly #failures = new Map<string, Failure>();
  #queue: Pick<Task, 'backup' | 'isAway'> & { readonly pushes: Push[]; readonly mark: unknown } = {
    pushes: [],
    mark: undefined,
  };
  #isWorking = false;
  #retry = { atMs: 0, pauseMs: PAUSE_FIRST_MS };

  constructor(server: Server) {
    this.#server = server;
  }

  /** The results for the files that still matter. It forgets the others, because the name of a file can repeat. */
  results(matters: (name: string) => boolean): {
    readonly pushed: readonly string[];
    readonly failures: readonly Failure[];
  } {
    for (const known of [this.#pushed, this.#failures])
      for (const name of known.keys()) if (!matters(name)) known.delete(name);
    return { pushed: [...this.#pushed], failures: [...this.#failures.values()] };
  }

  /** `mark`: the `dataMark` of the survey that has led to the task. */
  take({ pushes, backup, isAway }: Task, mark: unknown): void {
    if (isAway)
      for (const [name, it] of this.#failures) this.#failures.set(name, { ...it, isAway });
    this.#queue = { pushes: [...pushes], backup, isAway, mark };
    if (pushes.length === 0) this.#retry = { atMs: 0, pauseMs: PAUSE_FIRST_MS };
    if (this.#isWorking) return;
    this.#isWorking = true;
    void this.#work().finally(() => {
      this.#isWorking = false;
    });
  }

  close(): void {
    this.#ending.abort();
  }

  /** After a failure, the next task continues the work. */
  async #work(): Promise<void> {
    const { signal } = this.#ending;
    while (!signal.aborted && performance.now() >= this.#retry.atMs) {
      const { pushes, backup, isAway, mark } = this.#queue;
      const push = pushes.shift();
      if (push === undefined) return;
      if (this.#pushed.has(push.name)) continue;
      await pushFile(this.#server, push, mark, signal)
        .then(() => this.#succeeded(push))
        .catch((error: Error) => {
          if (error instanceof Outdated || signal.aborted) return;
          this.#failed(push, { name: push.name, error: error.message, backup, isAway });
        });
    }
  }

  async #succeeded({ name, isCheck }: Push): Promise<void> {
    if (isCheck) await setMarks(this.#server, [[name, 'done']]);
    else this.#pushed.add(name);
    this.#failures.delete(name);
    this.#retry = { atMs: 0, pauseMs: PAUSE_FIRST_MS };
    this.#note(isCheck ? `the archive has ${name} already` : `archived ${name}`);
  }

  #failed({ name, isCheck }: Push, failure: Failure): void {
    if (!isCheck && this.#failures.get(name)?.error !== failure.error)
      this.#note(`cannot archive ${name}: ${failure.error}`);
    this.#failures.delete(name);
    this.#failures.set(name, failure);
    const { pauseMs } = this.#retry;
    this.#retry = {
      atMs: performance.now() + pauseMs,
      pauseMs: Math.min(PAUSE_MAX_MS, 2 * pauseMs),
    };
  }

  #note(text: string): void {
    journal('info', `agent: ${this.#server.around.resource}: ${text}`);
  }
}
