import {
  closeSync,
  existsSync,
  fstatSync,
  mkdirSync,
  openSync,
  readdirSync,
  readFileSync,
  readSync,
  rmSync,
  statSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';

/** Characters at the beginning and at the end of an output that are kept. */
export interface OutputLimits {
  readonly head: number;
  readonly tail: number;
}

export const runLimits: OutputLimits = { head: 16_000, tail: 48_000 };
/** A task may have thousands of parts. */
export const partLimits: OutputLimits = { head: 4000, tail: 12_000 };
/** Output is in memory until the run ends (`/run`), so a longer one loses its middle. */
const GROWN_BYTES = 1_000_000;

/**
 * The files of one run, or of one part: that it has begun, its exit code and its output. They are in `/run`, where the next agent process
 * finds them, and where a reboot clears them together with the processes.
 */
export class RunFiles {
  readonly #path: string;
  readonly #limits: OutputLimits;

  /** `name`: the number of the run, and for a part what identifies it after a dot. */
  constructor(directory: string, name: string, limits: OutputLimits = runLimits) {
    mkdirSync(directory, { recursive: true, mode: 0o700 });
    this.#path = join(directory, name);
    this.#limits = limits;
  }

  /** Notes that the run begins at this time of the host's clock. False: it had begun before. */
  begin(atMs: number): boolean {
    try {
      writeFileSync(`${this.#path}.begun`, String(Math.round(atMs)), { flag: 'wx', mode: 0o600 });
      return true;
    } catch (error) {
      if (error instanceof Error && 'code' in error && error.code === 'EEXIST') return false;
      throw error;
    }
  }

  get begunMs(): number | undefined {
    return existsSync(`${this.#path}.begun`) ? numberIn(`${this.#path}.begun`) : undefined;
  }

  /** Where the shell above the command writes its exit code. */
  get endPath(): string {
    return `${this.#path}.end`;
  }

  get exitCode(): number | undefined {
    return existsSync(this.endPath) ? numberIn(this.endPath) : undefined;
  }

  /** To be closed by the caller. */
  openOutput(): number {
    return openSync(`${this.#path}.out`, 'a', 0o600);
  }

  /** Keeps the beginning and the end of an output that has grown too long. */
  bound(): void {
    const size = statSync(`${this.#path}.out`, { throwIfNoEntry: false })?.size ?? 0;
    if (size >= GROWN_BYTES) this.shorten();
  }

  /** Leaves no more than the output that is kept of a run. */
  shorten(): void {
    const path = `${this.#path}.out`;
    if (!existsSync(path)) return;
    const text = this.output;
    truncateSync(path);
    writeFileSync(`${this.#path}.kept`, text, { mode: 0o600 });
  }

  /** The output so far, without its middle if it was too long. */
  get output(): string {
    const before = existsSync(`${this.#path}.kept`)
      ? readFileSync(`${this.#path}.kept`, 'utf8')
      : '';
    const now = ends(`${this.#path}.out`, this.#limits);
    return shortened(before === '' ? now : `${before}${now}`, this.#limits);
  }

  remove(): void {
    for (const ending of ['begun', 'end', 'end.new', 'out', 'kept']) {
      rmSync(`${this.#path}.${ending}`, { force: true });
    }
  }
}

/** Removes all files of runs that may be forgotten: `select` gets those that are in a directory. */
export function forgetRuns(
  directory: string,
  select: (runs: readonly number[]) => readonly number[],
): void {
  const names = existsSync(directory) ? readdirSync(directory) : [];
  const byRun = Map.groupBy(names, (name) => Number(name.split('.')[0]));
  for (const run of select([...byRun.keys()].filter(Number.isInteger))) {
    for (const name of byRun.get(run) ?? []) rmSync(join(directory, name), { force: true });
  }
}

/** A text without its middle, if it is too long. */
function shortened(text: string, { head, tail }: OutputLimits): string {
  const dropped = text.length - head - tail;
  if (dropped <= 0) return text;
  return `${text.slice(0, head)}\n[… output left out …]\n${text.slice(-tail)}`;
}

/** The beginning and the end of a file that may be large. */
function ends(path: string, { head, tail }: OutputLimits): string {
  if (!existsSync(path)) return '';
  const file = openSync(path, 'r');
  try {
    const { size } = fstatSync(file);
    const read = (from: number, length: number): string => {
      const buffer = Buffer.alloc(length);
      return buffer.toString('utf8', 0, readSync(file, buffer, 0, length, from));
    };
    if (size <= head + tail) return read(0, size);
    return `${read(0, head)}\n[… output left out …]\n${read(size - tail, tail)}`;
  } finally {
    closeSync(file);
  }
}

function numberIn(path: string): number {
  return Number(readFileSync(path, 'utf8'));
}
