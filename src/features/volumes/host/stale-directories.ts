import { fileURLToPath } from 'node:url';
import { howEnded } from '../../../base/program-end.ts';
import { journal } from '../../../runtime/journal.ts';
import { linesOf } from '../../../runtime/resources/command.ts';
import { runProgram } from '../../../runtime/run-program.ts';
import { threadProgram } from '../../../runtime/thread-program.ts';
import { UserPaths } from '../../../runtime/user-paths/user-paths.ts';
import { ENDLESS_MS } from './volume-script.ts';

const RETRY_MS = 60_000;

/**
 * Makes a backup of replicated directories fail on a node that does not have them mounted, by refusing to list what lies in their
 * place. A process of its own answers the kernel, because the agent lists directories too, and would wait for itself.
 */
export class StaleDirectories {
  #guarded = '';
  #ending = new AbortController();
  #calls = 0;

  /** Call it regularly, because a package may create one of the directories later. */
  async guard(paths: readonly string[]): Promise<void> {
    const call = ++this.#calls;
    const found = await Promise.all(
      paths.map((path) => new UserPaths().stat(path).catch(() => undefined)),
    );
    const present = paths.filter((_, at) => found[at] !== undefined);
    const guarded = found.flatMap((it, at) => (it ? [paths[at], it.ino, it.mtimeMs] : [])).join();
    if (guarded === this.#guarded || call !== this.#calls) return;
    this.#guarded = guarded;
    this.#ending.abort();
    this.#ending = new AbortController();
    if (present.length > 0) void this.#run(present, this.#ending.signal);
  }

  close(): void {
    this.#calls++;
    this.#ending.abort();
  }

  async #run(paths: readonly string[], signal: AbortSignal): Promise<void> {
    const program = fileURLToPath(threadProgram('./stale-worker.ts', import.meta.url));
    const end = await runProgram([process.execPath, program, ...paths], {
      timeoutMs: ENDLESS_MS,
      endsWithParent: true,
      signal,
      onOutput: (piece) => {
        for (const line of linesOf(piece)) journal('notice', `agent: ${line}`);
      },
    });
    if (signal.aborted) return;
    journal('warning', `agent: the guard of ${paths.join(', ')} ${howEnded(end)}`);
    setTimeout(() => {
      if (!signal.aborted) this.#guarded = '';
    }, RETRY_MS).unref();
  }
}
