import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { VERSION } from '../src/model/version.ts';
import { runProgram } from '../src/runtime/for-commands/run-program.ts';

const projectRoot: string = join(import.meta.dirname, '..');

/**
 * The version of a build. Its last part is the number of commits, so no commit has to write it down.
 * @param lowest the version in the sources: that of a copy without the history, or of a shallow clone
 */
export async function buildVersion(
  root: string = projectRoot,
  lowest: string = VERSION,
): Promise<string> {
  const counted = await commits(root);
  return lowest.replace(/\d+$/, (number) => String(Math.max(Number(number), counted)));
}

/** The source text of src/model/version.ts with another version. */
export function withVersion(source: string, version: string): string {
  return source.replace(/(?<=^export const VERSION = ')[^']+/m, version);
}

/** 0 without a history. */
async function commits(root: string): Promise<number> {
  // Otherwise git would count those of a repository that contains the copy.
  if (!existsSync(join(root, '.git'))) return 0;
  const { exitCode, stdout } = await runProgram(['git', '-C', root, 'rev-list', '--count', 'HEAD']);
  return exitCode === 0 ? Number(stdout) : 0;
}
