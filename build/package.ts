import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, relative, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { quotedWord } from '../src/import/quoted-word.ts';
import { runProgram } from '../src/programs/run-program.ts';
import { makeDeb, makeTarball } from './package/archives.ts';
import { makeTree } from './package/tree.ts';
import { packagePackages, prepare } from './prepare.ts';
import { buildVersion } from './version.ts';

/*
 * `npm run package`: the Debian package and the tarball of the same tree, for the kind of machine on which it is made.
 */
const root: string = join(import.meta.dirname, '..');
const maintainer = 'The holdfast authors <holdfast@localhost.localdomain>';
const megabyte = 1024 * 1024;
/** A release that grows beyond this is a mistake. */
const sizeMaxMb = 45;

/** Debian's words for those of Node.js. */
const architectures: Readonly<Record<string, string>> = { x64: 'amd64', arm64: 'arm64' };

export interface PackageOptions {
  /** Where the files shall lie. Default: `dist/` of the project. */
  readonly outdir?: string;
  /** Number of this packaging of the same version. Default: 1. */
  readonly revision?: number;
}

export interface PackageFiles {
  readonly deb: string;
  readonly tarball: string;
}

/** Makes both files. Throws where a tool is missing or a file is larger than a release may be. */
export async function makePackage(options: PackageOptions = {}): Promise<PackageFiles> {
  const { outdir = join(root, 'dist'), revision = 1 } = options;
  const architecture = architectures[process.arch];
  if (architecture === undefined) throw new Error(`no package for ${process.arch}`);
  const upstream = await buildVersion();
  const debian = `${upstream}-${revision}`;
  const deb = join(outdir, `holdfast_${debian}_${architecture}.deb`);
  const tarball = join(outdir, `holdfast-${upstream}-linux-${architecture}.tar.gz`);
  const directory = mkdtempSync(join(tmpdir(), 'holdfast-package-'));
  try {
    const tree = join(directory, 'tree');
    mkdirSync(tree, { mode: 0o755 });
    mkdirSync(outdir, { recursive: true });
    const epoch = await sourceDate();
    const version = { upstream, debian };
    await makeTree({ directory: tree, node: nodeFiles(), version, maintainer, epoch });
    await makeTarball(tree, tarball, `holdfast-${upstream}`, epoch);
    await makeDeb({ tree, file: deb, version: debian, architecture, maintainer, epoch });
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
  for (const file of [deb, tarball]) checkSize(file);
  return { deb, tarball };
}

/** The Node.js of the lock file; the one that runs this may be another. */
function nodeFiles(): { readonly program: string; readonly license: string } {
  const directory = join(root, `node_modules/node-linux-${process.arch}`);
  if (!existsSync(directory)) throw new Error(`${directory} is missing: npm ci`);
  return { program: join(directory, 'bin/node'), license: join(directory, 'LICENSE') };
}

/** When the sources were changed last, in seconds since 1970 (reproducible-builds.org). */
async function sourceDate(): Promise<number> {
  const given = process.env.SOURCE_DATE_EPOCH;
  if (given !== undefined) return Number(given);
  const commit = await runProgram(['git', '-C', root, 'log', '-1', '--format=%ct']);
  if (commit.exitCode === 0) return Number(commit.stdout);
  return Math.floor(statSync(join(root, 'CHANGELOG.md')).mtimeMs / 1000);
}

function checkSize(file: string): void {
  const mb = statSync(file).size / megabyte;
  if (mb > sizeMaxMb) throw new Error(`${file}: ${mb.toFixed(1)} MB, over ${sizeMaxMb} MB`);
}

/** Packages of earlier builds would match `holdfast_*.deb` too. */
function removeOthers({ deb, tarball }: PackageFiles): void {
  for (const name of readdirSync(dirname(deb))) {
    const file = join(dirname(deb), name);
    const isPackage = /^holdfast[_-]\d.*\.(?:deb|tar\.gz)$/.test(name);
    if (isPackage && file !== deb && file !== tarball) rmSync(file);
  }
}

/** What one does with the packages, as commands that can be copied. */
function nextSteps({ deb }: PackageFiles): string {
  return `
Both packages are in ${dirname(deb)}. What to do next:

  apt-get install ${quotedWord(deb)}
  holdfast cluster create -f examples/web-site.yaml --nodes root@SERVER,root@SERVER,root@SERVER --package ${quotedWord(deb)}

The first command is for this machine, the second makes a cluster of three servers over SSH: docs/install.md`;
}

/** What is wanted, or what is wrong with it. */
function readArguments(): { readonly revision: number; readonly outdir?: string } | string {
  const options = { revision: { type: 'string' }, outdir: { type: 'string' } } as const;
  try {
    const { revision = '1', outdir } = parseArgs({ options }).values;
    if (!/^[1-9]\d*$/.test(revision)) return `revision ${revision}: want a number from 1`;
    return {
      revision: Number(revision),
      ...(outdir === undefined ? {} : { outdir: resolve(outdir) }),
    };
  } catch (error) {
    return error instanceof Error ? error.message : String(error);
  }
}

if (import.meta.main) {
  const asked = readArguments();
  if (typeof asked === 'string') {
    console.error(`package: ${asked}\nusage: npm run package [-- --revision N --outdir DIR]`);
    process.exit(64);
  }
  if ((await prepare({ packages: packagePackages })).length > 0) process.exit(1);
  const files = await makePackage(asked);
  if (asked.outdir === undefined) removeOthers(files);
  for (const file of Object.values(files)) {
    const mb = (statSync(file).size / megabyte).toFixed(1);
    console.log(`${relative(process.cwd(), file)}  ${mb} MB`);
  }
  console.log(nextSteps(files));
}
