import { open, stat } from 'node:fs/promises';
import { resolve } from 'node:path';

/** Exit codes of a shell, and of setpriv(1) and prlimit(1), for a program that could not be executed. */
export const notExecutedCodes: readonly number[] = [126, 127];

/** The kernel reads no more of the line that names an interpreter (BINPRM_BUF_SIZE). */
const firstLineBytes = 256;

/** Where a program is looked for. */
export interface ProgramSearch {
  /** The directories, as in the variable `PATH`. */
  readonly path: string | undefined;
  /** The working directory. */
  readonly directory?: string | undefined;
}

/**
 * Why a program cannot be executed; undefined: no reason is known. The messages of the shell name the script that enters
 * the control group, and say "not found" of a script whose interpreter is missing.
 */
export async function programTrouble(
  program: string,
  { path = '', directory = '/' }: ProgramSearch,
): Promise<string | undefined> {
  const places = program.includes('/') ? [''] : path.split(':');
  let trouble = `the program ${program} does not exist`;
  for (const place of places) {
    const file = resolve(directory, place, program);
    const found = await stat(file).catch(() => undefined);
    if (found === undefined) continue;
    if (found.isFile() && (found.mode & 0o111) !== 0) return await interpreterTrouble(file);
    trouble = `the program ${file} is not executable`;
  }
  return trouble;
}

async function interpreterTrouble(file: string): Promise<string | undefined> {
  const interpreter = /^#![ \t]*([^ \t\n]+)/.exec(await beginningOf(file))?.[1];
  if (interpreter === undefined) return undefined;
  if (interpreter.endsWith('\r')) return `the program ${file} has the line ends of Windows`;
  const found = await stat(interpreter).catch(() => undefined);
  return found === undefined
    ? `the interpreter ${interpreter} of ${file} does not exist`
    : undefined;
}

async function beginningOf(file: string): Promise<string> {
  // A program need not be readable.
  const handle = await open(file).catch(() => undefined);
  const read = await handle?.read(Buffer.alloc(firstLineBytes)).catch(() => undefined);
  await handle?.close();
  return read?.buffer.toString('latin1', 0, read.bytesRead) ?? '';
}
