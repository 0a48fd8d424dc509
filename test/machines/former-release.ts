import {
  copyFileSync,
  existsSync,
  mkdirSync,
  readFileSync,
  renameSync,
  symlinkSync,
} from 'node:fs';
import { join } from 'node:path';
import { runOrThrow } from '../lab/command.ts';
import { cacheDirectory } from '../lab/machine-image.ts';
import { projectRoot } from '../lab/project.ts';

export const firstRelease = 'cb7a3c4';
/** `.ci/run` upgrades a cluster of this one. */
export const lastRelease = '4a063df5';

/**
 * What nodes run before an upgrade: the commits or tags in `HOLDFAST_UPGRADE_FROM`, with commas, or else the oldest and the
 * last release. test/core/store/recorded.test.ts replays the logs of those in between.
 */
export function formerReleases(): readonly string[] {
  return process.env.HOLDFAST_UPGRADE_FROM?.split(',') ?? [firstRelease, lastRelease];
}

/** The feature level of a commit or tag. */
export async function levelOf(ref: string): Promise<number> {
  const source = await git('show', `${ref}:src/model/version.ts`);
  return Number(/FEATURE_LEVEL = (\d+)/.exec(source)?.[1]);
}

/** The Debian package of a commit or tag. It is built once, from its own sources, below a directory. */
export async function packageOf(ref: string, directory: string): Promise<string> {
  const commit = (await git('rev-parse', `${ref}^{commit}`)).trim();
  const deb = join(cacheDirectory(), `release-${commit}.deb`);
  if (existsSync(deb)) return deb;
  const built = await build(commit, directory);
  mkdirSync(cacheDirectory(), { recursive: true });
  copyFileSync(built, `${deb}.${process.pid}`);
  renameSync(`${deb}.${process.pid}`, deb);
  return deb;
}

async function build(commit: string, directory: string): Promise<string> {
  const sources = join(directory, 'sources');
  mkdirSync(sources, { recursive: true });
  const archive = join(directory, 'sources.tar');
  await git('archive', `--output=${archive}`, commit);
  await runOrThrow(['tar', '-xf', archive, '-C', sources]);
  if (dependencies(sources) === dependencies(projectRoot)) {
    symlinkSync(join(projectRoot, 'node_modules'), join(sources, 'node_modules'));
  } else await runOrThrow(['npm', 'ci', '--silent', '--ignore-scripts', '--prefix', sources]);
  const outdir = join(directory, 'packages');
  const script = join(sources, 'build/package.ts');
  // Most of a build is compression. The first releases have no flags to save it.
  const flags = readFileSync(script, 'utf8').includes('--fast') ? ['--fast', '--format=deb'] : [];
  await runOrThrow([process.execPath, script, ...flags, '--outdir', outdir]);
  return (await runOrThrow(['sh', '-c', 'ls "$1"/*.deb', 'sh', outdir])).trim();
}

/** The lock file without the project itself, whose version differs in each release. */
function dependencies(root: string): string {
  const { packages } = JSON.parse(readFileSync(join(root, 'package-lock.json'), 'utf8'));
  return JSON.stringify({ ...packages, '': undefined });
}

function git(...argv: readonly string[]): Promise<string> {
  return runOrThrow(['git', '-C', projectRoot, ...argv]);
}
