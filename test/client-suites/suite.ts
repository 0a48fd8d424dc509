import { join } from 'node:path';
import { endText } from '../../src/base/program-end.ts';
import { runProgram } from '../../src/runtime/for-commands/run-program.ts';

export const serverScript: string = join(import.meta.dirname, 'server.sh');

/** The tests that the authors of a client have written for it. */
export interface Suite {
  readonly name: string;
  /** Debian's source package. */
  readonly source: string;
  /** Builds the tests in the unpacked source. Returns the commands that run them there. */
  readonly build: (directory: string) => Promise<readonly (readonly string[])[]>;
  /** The tests in the output of a command, and whether each has passed. */
  readonly results: (output: string) => readonly (readonly [test: string, passed: boolean])[];
  /** Tests that must fail, each with the reason. Differences from ZooKeeper are in docs/applications/coordination.md. */
  readonly differences: Readonly<Record<string, string>>;
}

/** Returns the output. Throws if the program fails. */
export async function runIn(directory: string, ...argv: readonly string[]): Promise<string> {
  const end = await runProgram(['env', '-C', directory, ...argv]);
  if (end.exitCode !== 0) throw new Error(`${argv.join(' ')}: ${endText(end)}\n${end.stderr}`);
  return end.stdout;
}
