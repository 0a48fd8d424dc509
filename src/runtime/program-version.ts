import { statSync } from 'node:fs';
import { join } from 'node:path';
import { servicePath } from './resources/service-command.ts';
import { runProgram } from './run-program.ts';

const known = new Map<
  string,
  { readonly changedMs: number; readonly version: string | undefined }
>();

/** The first version that a program of the system prints with this flag. It is asked again after an update. Undefined: none. */
export async function programVersion(program: string, flag: string): Promise<string | undefined> {
  for (const directory of servicePath.split(':')) {
    const file = join(directory, program);
    const changedMs = statSync(file, { throwIfNoEntry: false })?.ctimeMs;
    if (changedMs === undefined) continue;
    if (known.get(file)?.changedMs === changedMs) return known.get(file)?.version;
    const { stdout, stderr } = await runProgram([file, flag]);
    const version = /\bversion v?(\d+(?:\.\d+)+)/.exec(stdout + stderr)?.[1];
    if (stdout + stderr !== '') known.set(file, { changedMs, version });
    return version;
  }
  return undefined;
}
