import { readFileSync } from 'node:fs';
import { exitCodeOf } from '../exit-code.ts';
import { journal } from '../journal.ts';
import { nameProcess } from '../process-name.ts';
import { UnitNotices } from './unit-notices.ts';

/** EX_USAGE. */
const EXIT_USAGE = 64;
/** EX_TEMPFAIL: systemd starts it again. */
const EXIT_AGAIN = 75;
/** EX_CONFIG: a restart does not help. */
const EXIT_CONFIG = 78;
const LOOK_EVERY_MS = 1000;

/** A service whose settings the agent writes into a file. It runs for as long as the file exists. */
export interface FileProgram<File extends object> {
  /** The name for messages: `coordination`. */
  readonly name: string;
  /** A text is the reason why this is impossible. */
  readonly read: (text: string) => File | string;
  readonly start: (file: File, around: Around) => Promise<Running<File>>;
}

export interface Around {
  /** The service's start is over. `status`: for `systemctl status`; a later call replaces it. */
  readonly onReady: (status?: string) => void;
  /** The service cannot work any more: the process ends with this code. */
  readonly onBroken: (exitCode: number) => void;
}

export interface Running<File> {
  /**
   * Called every second with the present settings, also because floating addresses come and go. False: the process must
   * start again to use them.
   */
  follow(file: File): boolean;
  end(): Promise<void>;
}

/** The whole of `holdfast-NAME FILE`. */
export function runFileProgram<File extends object>(program: FileProgram<File>): void {
  nameProcess(program.name);
  main(program, process.argv[2]).catch((error: unknown) => {
    const code = exitCodeOf(error);
    const text = error instanceof Error ? (code === 70 ? error.stack : error.message) : error;
    journal('error', `${program.name}: ${text}`);
    process.exit(code);
  });
}

async function main<File extends object>(
  program: FileProgram<File>,
  path: string | undefined,
): Promise<void> {
  if (path === undefined) {
    process.stderr.write(`usage: holdfast-${program.name} FILE\n`);
    process.exit(EXIT_USAGE);
  }
  const file = readFile(path, program.read);
  if (file === undefined) return;
  if (typeof file === 'string') {
    journal('error', `cannot use ${path}: ${file}`);
    process.exit(EXIT_CONFIG);
  }
  const notices = new UnitNotices(process.env);
  const running = await program.start(file, {
    onReady: (status) => notices.ready(status),
    onBroken: (code) => process.exit(code),
  });
  const end = (code: number): void => {
    clearInterval(timer);
    void running.end().then(() => process.exit(code));
  };
  const timer = setInterval(() => {
    const present = readFile(path, program.read);
    if (present === undefined) end(0);
    else if (typeof present === 'string') journal('error', `cannot use ${path}: ${present}`);
    else if (!running.follow(present)) end(EXIT_AGAIN);
  }, LOOK_EVERY_MS);
  for (const signal of ['SIGTERM', 'SIGINT'] as const) process.once(signal, () => end(0));
}

/** What is in the file now: undefined if there is none, which asks this process to end. */
function readFile<File>(
  path: string,
  read: (text: string) => File | string,
): File | string | undefined {
  let text: string;
  try {
    text = readFileSync(path, 'utf8');
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    return code === 'ENOENT' ? undefined : message;
  }
  return read(text);
}
