import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { runOrThrow } from './command.ts';
import { projectRoot } from './project.ts';

/** The directory with the programs of a package of conda-forge, for what Debian lacks. The first use needs `micromamba`. */
export async function condaPrograms(name: string, version: string): Promise<string> {
  // Hosts see the project, but not always the home directory.
  const prefix = join(projectRoot, '.cache/conda', `${name}-${version}`);
  const done = join(prefix, 'installed');
  if (!existsSync(done)) {
    const channel = ['--override-channels', '-c', 'conda-forge'];
    const argv = ['micromamba', 'create', '-y', '-p', prefix, ...channel, `${name}=${version}`];
    await runOrThrow(argv, { timeoutMs: 600_000 });
    writeFileSync(done, '');
  }
  return join(prefix, 'bin');
}
