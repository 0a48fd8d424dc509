import {
  chmodSync,
  copyFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { gzipSync } from 'node:zlib';
import { outputOf } from '../src/base/program-end.ts';
import { runProgram } from '../src/runtime/for-commands/run-program.ts';
import { prepare, repositoryPackages } from './prepare.ts';

/*
 * `npm run repository`: a signed repository for apt (deb/), dnf and zypper (rpm/), with its public key (holdfast.asc). It
 * consists of plain files, for any web server.
 */

export interface RepositoryOptions {
  /** A secret key of gpg(1): fingerprint, id or address. */
  readonly key: string;
  /** The repository. Versions that it has already stay, because new nodes get the version of their cluster. */
  readonly out: string;
  /** The directory with the packages to add. */
  readonly packages: string;
  /** The directory of gpg(1). Default: that of the user. */
  readonly gpgHome?: string;
}

/** A mistake of the caller; the repository is unchanged. */
export class RepositoryError extends Error {
  override readonly name = 'RepositoryError';
}

type Run = (...argv: readonly string[]) => Promise<string>;

/** Adds the packages, and signs the indexes again. Returns the names of those that were new. */
export async function makeRepository(options: RepositoryOptions): Promise<readonly string[]> {
  const { out, packages, gpgHome } = options;
  const env = gpgHome === undefined ? {} : { GNUPGHOME: gpgHome };
  const run: Run = async (...argv) => outputOf(await runProgram(argv, { env }));
  const names = existsSync(packages) ? readdirSync(packages).filter(isPackage) : [];
  if (names.length === 0) {
    throw new RepositoryError(`${packages} has no deb or rpm; first: npm run package -- --all`);
  }
  const key = await signingKey(options, run);
  const added = names.filter((name) => !existsSync(join(out, formatOf(name), name)));
  for (const format of ['deb', 'rpm']) mkdirSync(join(out, format), { recursive: true });
  // Clients may be reading: each file appears complete, and the packages before the indexes that name them.
  const work = mkdtempSync(join(out, '.new-'));
  const publish = (name: string, directory: string): void => {
    chmodSync(join(work, name), 0o644);
    renameSync(join(work, name), join(out, directory, name));
  };
  const sign = (how: string, from: string, to: string): Promise<string> =>
    run('gpg', '--yes', '--armor', '--digest-algo=SHA256', '-u', key, '-o', to, how, from);
  try {
    for (const name of added) {
      copyFileSync(join(packages, name), join(work, name));
      if (formatOf(name) === 'rpm') await signRpm(join(work, name), key, run);
    }
    writeFileSync(join(work, 'holdfast.asc'), await run('gpg', '--armor', '--export', key));
    publish('holdfast.asc', '.');
    for (const name of added) publish(name, formatOf(name));

    const scan = 'cd "$0" && apt-ftparchive packages .';
    const index = await run('/bin/sh', '-c', scan, join(out, 'deb'));
    writeFileSync(join(work, 'Packages'), index);
    writeFileSync(join(work, 'Packages.gz'), gzipSync(index));
    const fields = ['Origin', 'Label'].map((it) => `-oAPT::FTPArchive::Release::${it}=holdfast`);
    writeFileSync(join(work, 'Release'), await run('apt-ftparchive', ...fields, 'release', work));
    await sign('--clearsign', join(work, 'Release'), join(work, 'InRelease'));
    for (const name of ['Packages', 'Packages.gz', 'InRelease']) publish(name, 'deb');

    const compression = '--general-compress-type=gz';
    await run('createrepo_c', '--no-database', compression, '-o', work, join(out, 'rpm'));
    const data = join(work, 'repodata');
    await sign('--detach-sign', join(data, 'repomd.xml'), join(data, 'repomd.xml.asc'));
    const published = join(out, 'rpm/repodata');
    if (existsSync(published)) renameSync(published, join(work, 'former'));
    renameSync(data, published);
  } finally {
    rmSync(work, { recursive: true, force: true });
  }
  return added;
}

function isPackage(name: string): boolean {
  return /^holdfast[_-]\d.*\.(?:deb|rpm)$/.test(name);
}

function formatOf(name: string): string {
  return name.slice(-3);
}

/** The fingerprint of the key. */
async function signingKey({ key, out }: RepositoryOptions, run: Run): Promise<string> {
  const list = async (...argv: readonly string[]): Promise<readonly string[]> => {
    const text = await run('gpg', '--with-colons', ...argv).catch(() => '');
    return [...text.matchAll(/^(?:sec|pub):.*\nfpr:+(\w+):/gm)].map(([, found = '']) => found);
  };
  const [found, ...others] = await list('--list-secret-keys', '--', key);
  if (found === undefined || others.length > 0) {
    const count = found === undefined ? 'no secret key' : 'several secret keys';
    throw new RepositoryError(`gpg has ${count} for '${key}'; see: gpg --list-secret-keys`);
  }
  const [former = found] = await list('--show-keys', join(out, 'holdfast.asc'));
  if (former === found) return found;
  throw new RepositoryError(
    `${out} is signed by ${former}, and its hosts trust no other key; use that key, or another directory`,
  );
}

async function signRpm(file: string, key: string, run: Run): Promise<void> {
  // Debian's rpm looks for gpg2, which only a transitional package has.
  const gpg = (await run('/bin/sh', '-c', 'command -v gpg')).trim();
  const macros = [`__gpg ${gpg}`, `_gpg_name ${key}`, '_gpg_digest_algo sha256'];
  await run('rpmsign', ...macros.flatMap((macro) => ['--define', macro]), '--addsign', file);
}

function readArguments(): RepositoryOptions {
  const text = { type: 'string' } as const;
  const options = { key: text, out: text, packages: text };
  const dist = join(dirname(import.meta.dirname), 'dist');
  try {
    const { key, out, packages = dist } = parseArgs({ options }).values;
    if (!key || !out) throw new Error('--key and --out are required');
    return { key, out: resolve(out), packages: resolve(packages) };
  } catch (error) {
    const usage = 'npm run repository -- --key ID --out DIR [--packages DIR]';
    throw new RepositoryError(`${error instanceof Error ? error.message : error}\nusage: ${usage}`);
  }
}

if (import.meta.main) {
  try {
    const options = readArguments();
    if ((await prepare({ packages: repositoryPackages })).length > 0) process.exit(1);
    const added = await makeRepository(options);
    for (const name of added) console.log(`added ${name}`);
    if (added.length === 0) console.log('no new package: a published file is never replaced');
    console.log(`
Copy ${options.out} to a web server. Then, with its URL:

  holdfast cluster create -f cluster.yaml --repository URL --repository-key ${join(options.out, 'holdfast.asc')}`);
  } catch (error) {
    console.error(`repository: ${error instanceof Error ? error.message : error}`);
    process.exit(error instanceof RepositoryError ? 64 : 1);
  }
}
