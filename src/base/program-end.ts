/** How a program ended that was run to its end. Every function that runs one returns this. */
export interface ProgramEnd {
  readonly argv: readonly string[];
  readonly kind: keyof typeof sentences;
  /** Undefined unless `kind` is `exited`. */
  readonly exitCode: number | undefined;
  /** The signal, the time limit or the system's error, as a message names it; empty for other kinds. */
  readonly detail: string;
  readonly stdout: string;
  readonly stderr: string;
}

/** How each kind of end reads behind the name of the program. */
const sentences = {
  exited: 'ended with exit code',
  signalled: 'was ended by',
  'timed-out': 'did not end within',
  cancelled: 'was cancelled',
  'output-limit': 'printed too much',
  missing: 'is not installed',
  'not-started': 'could not be started:',
} as const;

/** What the system reports of a process: an exit code, a signal, or why there was no process. */
export interface ProcessFacts {
  /** Set where this process ended it. */
  readonly stopped?: 'timed-out' | 'cancelled' | 'output-limit' | undefined;
  readonly timeoutMs?: number | undefined;
  readonly exitCode?: number | null | undefined;
  readonly signal?: string | null | undefined;
  readonly error?: { readonly code?: string | undefined; readonly message: string } | undefined;
}

export function programEnd(
  argv: readonly string[],
  { stdout, stderr }: Pick<ProgramEnd, 'stdout' | 'stderr'>,
  { stopped, timeoutMs = 0, exitCode, signal, error }: ProcessFacts,
): ProgramEnd {
  const end = (kind: ProgramEnd['kind'], detail = '', code?: number): ProgramEnd => {
    return { argv, kind, exitCode: code, detail, stdout, stderr };
  };
  if (stopped !== undefined) {
    return end(stopped, stopped === 'timed-out' ? `${timeoutMs / 1000} s` : '');
  }
  if (typeof exitCode === 'number') return end('exited', '', exitCode);
  if (typeof signal === 'string') return end('signalled', signal);
  return error?.code === 'ENOENT' ? end('missing') : end('not-started', error?.message);
}

/** The program, how it ended, and the last lines that it printed: some end with a line that explains nothing. */
export function endText(end: ProgramEnd): string {
  const lines = (end.stderr.trim() || end.stdout.trim()).split('\n').slice(-linesMax);
  const said = lines.map((line) => line.trim()).join('; ');
  return `${end.argv[0]} ${howEnded(end)}${said ? `: ${said}` : ''}`;
}

/** Such as `ended with exit code 2`. */
export function howEnded({ kind, exitCode, detail }: ProgramEnd): string {
  return `${sentences[kind]} ${exitCode ?? detail}`.trim();
}

const linesMax = 3;

/** A program was needed, and failed. */
export class ProgramError extends Error {
  override readonly name = 'ProgramError';
  readonly end: ProgramEnd;

  constructor(end: ProgramEnd) {
    super(endText(end));
    this.end = end;
  }
}

/** The standard output of a program that must succeed. Throws a `ProgramError`. */
export function outputOf(end: ProgramEnd): string {
  if (end.exitCode !== 0) throw new ProgramError(end);
  return end.stdout;
}
