import { resolve } from 'node:path';
import { isProgram, UserPaths, unlessHanging } from '../user-paths/user-paths.ts';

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
 * the control group, and say "not found" of a script whose interpreter is missing. Throws `HangingPathError`.
 */
export async function programTrouble(
  program: string,
  { path = '', directory = '/' }: ProgramSearch,
  paths: UserPaths = new UserPaths(),
): Promise<string | undefined> {
  const places = program.includes('/') ? [''] : path.split(':');
  let trouble = `the program ${program} does not exist`;
  for (const place of places) {
    const file = resolve(directory, place, program);
    const found = await paths.stat(file).catch(unlessHanging);
    if (found === undefined) continue;
    if (isProgram(found)) return await interpreterTrouble(file, paths);
    trouble = `the program ${file} is not executable`;
  }
  return trouble;
}

async function interpreterTrouble(file: string, paths: UserPaths): Promise<string | undefined> {
  // A program need not be readable.
  const beginning = await paths.beginning(file, firstLineBytes).catch(unlessHanging);
  const interpreter = /^#![ \t]*([^ \t\n]+)/.exec(beginning?.toString('latin1') ?? '')?.[1];
  if (interpreter === undefined) return undefined;
  if (interpreter.endsWith('\r')) return `the program ${file} has the line ends of Windows`;
  const found = await paths.stat(interpreter).catch(unlessHanging);
  return found === undefined
    ? `the interpreter ${interpreter} of ${file} does not exist`
    : undefined;
}
