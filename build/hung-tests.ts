import { mkdirSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { join, relative } from 'node:path';

/** Names the directory in which each process of vitest keeps a note, with its process id as the file name. */
export const NOTES_VARIABLE = 'HOLDFAST_TEST_NOTES';

/** What a process of vitest is running (`test/progress-note.ts`). */
export interface ProgressNote {
  readonly file: string;
  /** When the file began, on the monotonic clock of the machine. */
  readonly beganMs: number;
  /** Undefined before the first test. */
  readonly test: string | undefined;
}

const lookEveryMs = 1000;

/**
 * Ends test files that take too long. The time limits of vitest are not enough: they cannot interrupt a test that blocks
 * its process, and a file in which each test waits for its own limit takes an hour.
 */
export class HungTests {
  /** A line for each file that was ended. */
  readonly ended: string[] = [];
  /** For the processes of vitest. */
  readonly env: Readonly<Record<string, string>>;
  readonly #directory: string;
  readonly #limitMs: number;

  constructor(directory: string, limitMs: number) {
    this.env = { [NOTES_VARIABLE]: directory };
    this.#directory = directory;
    this.#limitMs = limitMs;
  }

  /** Watches until the returned function is called. */
  watch(say: (line: string) => void): () => void {
    const remove = (): void => rmSync(this.#directory, { recursive: true, force: true });
    remove();
    mkdirSync(this.#directory, { recursive: true });
    const timer = setInterval(() => {
      for (const pid of readdirSync(this.#directory)) this.#look(pid, say);
    }, lookEveryMs);
    return () => {
      clearInterval(timer);
      remove();
    };
  }

  #look(pid: string, say: (line: string) => void): void {
    const path = join(this.#directory, pid);
    const note = readNote(path);
    const nowMs = Number(process.hrtime.bigint() / 1_000_000n);
    if (note === undefined || nowMs - note.beganMs < this.#limitMs) return;
    rmSync(path, { force: true });
    // A process that crashed leaves its note, and another one may have its id by now.
    if (!this.#isWorker(pid)) return;
    process.kill(Number(pid), 'SIGKILL');
    const where = note.test === undefined ? 'before its first test' : `in "${note.test}"`;
    const line = `--- ${relative('.', note.file)} hangs ${where}: ended after ${this.#limitMs / 1000} s`;
    this.ended.push(line);
    say(`${line}\n`);
  }

  #isWorker(pid: string): boolean {
    try {
      const variables = readFileSync(`/proc/${pid}/environ`, 'utf8').split('\0');
      return variables.includes(`${NOTES_VARIABLE}=${this.#directory}`);
    } catch {
      return false;
    }
  }
}

/** Undefined while it is being written, and when its file has just finished. */
function readNote(path: string): ProgressNote | undefined {
  try {
    return JSON.parse(readFileSync(path, 'utf8'));
  } catch {
    return undefined;
  }
}
