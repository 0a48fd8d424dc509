import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { runOrThrow } from './command.ts';
import { cacheDirectory } from './machine-image.ts';

/** The directory with the programs of a package of conda-forge, for what Debian lacks. The first use needs `micromamba`. */
export async function condaPrograms(name: string, version: string): Promise<string> {
  const prefix = join(cacheDirectory(), `conda-${name}-${version}`);
  const done = join(prefix, 'installed');
  if (!existsSync(done)) {
    mkdirSync(cacheDirectory(), { recursive: true });
    const channel = ['--override-channels', '-c', 'conda-forge'];
    const argv = ['micromamba', 'create', '-y', '-p', prefix, ...channel, `${name}=${version}`];
    await runOrThrow(argv, { timeoutMs: 600_000 });
    writeFileSync(done, '');
  }
  return join(prefix, 'bin');
}
