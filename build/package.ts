import { mkdirSync, mkdtempSync, readdirSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, relative, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { shellWord } from '../src/model/text/shell-words.ts';
import { runProgram } from '../src/runtime/for-commands/run-program.ts';
import { makeDeb, makeTarball } from './package/archives.ts';
import { type Architecture, architectures, ownArchitecture } from './package/node-files.ts';
import { makeRpm } from './package/rpm.ts';
import { addNode, makeTree } from './package/tree.ts';
import { type DebianPackage, packagePackages, prepare } from './prepare.ts';
import { buildVersion } from './version.ts';

/*
 * `npm run package`: the Debian package and the tarball of the same tree, for the kind of machine on which it is made.
 * Flags add the rpm and the other architecture.
 */
const root: string = join(import.meta.dirname, '..');
const maintainer = 'The holdfast authors <holdfast@localhost.localdomain>';
const megabyte = 1024 * 1024;
/** A release that grows beyond this is a mistake. */
const sizeMaxMb = 45;

const formats = ['deb', 'rpm', 'tarball'] as const;
export type Format = (typeof formats)[number];

export interface PackageOptions {
  /** Where the files shall lie. Default: `dist/` of the project. */
  readonly outdir?: string;
  /** Number of this packaging of the same version. Default: 1. */
  readonly revision?: number;
  /** Default: deb and tarball. */
  readonly formats?: readonly Format[];
  /** Default: that of this machine. */
  readonly architectures?: readonly Architecture[];
  /** Compresses as little as possible, for tests. The files may be larger than a release. */
  readonly isFast?: boolean;
}

export interface PackageFiles {
  readonly deb: string;
  readonly tarball: string;
}

/** Makes the deb and the tarball for this machine. */
export async function makePackage(
  options: Pick<PackageOptions, 'outdir' | 'revision'> = {},
): Promise<PackageFiles> {
  const [deb = '', tarball = ''] = await makePackages(options);
  return { deb, tarball };
}

/** Makes each format for each architecture. Throws where a tool is missing or a file is larger than a release may be. */
export async function makePackages(options: PackageOptions): Promise<readonly string[]> {
  const { outdir = join(root, 'dist'), revision = 1, isFast = false } = options;
  const upstream = await buildVersion();
  const debian = `${upstream}-${revision}`;
  const directory = mkdtempSync(join(tmpdir(), 'holdfast-package-'));
  const files: string[] = [];
  try {
    const tree = join(directory, 'tree');
    mkdirSync(tree, { mode: 0o755 });
    mkdirSync(outdir, { recursive: true });
    const epoch = await sourceDate();
    await makeTree({ directory: tree, version: { upstream, debian }, maintainer, epoch });
    for (const architecture of options.architectures ?? [ownArchitecture()]) {
      await addNode(tree, architecture);
      const { machine } = architectures[architecture];
      const names = {
        deb: `holdfast_${debian}_${architecture}.deb`,
        rpm: `holdfast-${debian}.${machine}.rpm`,
        tarball: `holdfast-${upstream}-linux-${architecture}.tar.gz`,
      };
      for (const format of options.formats ?? (['deb', 'tarball'] as const)) {
        const file = join(outdir, names[format]);
        const common = { tree, file, epoch, level: isFast ? 1 : 9 };
        if (format === 'deb')
          await makeDeb({ ...common, version: debian, architecture, maintainer });
        else if (format === 'rpm')
          await makeRpm({ ...common, version: upstream, release: revision, machine });
        else await makeTarball(tree, file, `holdfast-${upstream}`, epoch, common.level);
        files.push(file);
      }
    }
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
  if (!isFast) for (const file of files) checkSize(file);
  return files;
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
function removeOthers(files: readonly string[]): void {
  const directory = join(root, 'dist');
  for (const name of readdirSync(directory)) {
    const file = join(directory, name);
    const isPackage = /^holdfast[_-]\d.*\.(?:deb|rpm|tar\.gz)$/.test(name);
    if (isPackage && !files.includes(file)) rmSync(file);
  }
}

/** What one does with the packages, as commands that can be copied. */
function nextSteps(files: readonly string[]): string {
  const [first = ''] = files;
  const deb = files.find((file) => file.endsWith(`_${ownArchitecture()}.deb`));
  const where = `\n${files.length === 2 ? 'Both' : 'The'} packages are in ${dirname(first)}.`;
  if (deb === undefined) return `${where} How to install them: docs/start/install.md`;
  return `${where} What to do next:

  apt-get install ${shellWord(deb)}
  holdfast cluster create -f examples/web-site.yaml --nodes root@SERVER,root@SERVER,root@SERVER --package ${shellWord(deb)}

The first command is for this machine, the second makes a cluster of three servers over SSH: docs/start/install.md`;
}

/** The words of a flag such as `--format deb,rpm`. Throws for an unknown one. */
function chosen<T extends string>(
  flag: string,
  texts: readonly string[],
  known: readonly T[],
): readonly T[] {
  const words = texts.flatMap((text) => text.split(','));
  const unknown = words.find((word) => !known.some((item) => item === word));
  if (unknown !== undefined) throw new Error(`--${flag} ${unknown}: want ${known.join(' or ')}`);
  return known.filter((item) => words.includes(item));
}

/** What is wanted, or what is wrong with it. */
function readArguments(): PackageOptions | string {
  const options = {
    revision: { type: 'string', default: '1' },
    outdir: { type: 'string' },
    format: { type: 'string', multiple: true },
    arch: { type: 'string', multiple: true },
    all: { type: 'boolean', default: false },
    fast: { type: 'boolean', default: false },
  } as const;
  try {
    const { revision, outdir, format, arch, all, fast } = parseArgs({ options }).values;
    if (!/^[1-9]\d*$/.test(revision)) return `revision ${revision}: want a number from 1`;
    const both = ['amd64', 'arm64'] as const;
    return {
      revision: Number(revision),
      formats: chosen('format', format ?? (all ? formats : ['deb', 'tarball']), formats),
      architectures: chosen('arch', arch ?? (all ? both : [ownArchitecture()]), both),
      isFast: fast,
      ...(outdir === undefined ? {} : { outdir: resolve(outdir) }),
    };
  } catch (error) {
    return error instanceof Error ? error.message : String(error);
  }
}

/** The Debian packages with the tools for these files. */
function toolsFor(options: PackageOptions): readonly DebianPackage[] {
  const foreign = (options.architectures ?? []).filter((it) => it !== ownArchitecture());
  return [
    ...packagePackages,
    ...foreign.map((it) => architectures[it].binutils),
    ...(options.formats?.includes('rpm') ? (['rpm'] as const) : []),
  ];
}

const usage =
  'npm run package [-- --all --format deb,rpm,tarball --arch amd64,arm64 --fast --revision N --outdir DIR]';

if (import.meta.main) {
  const asked = readArguments();
  if (typeof asked === 'string') {
    console.error(`package: ${asked}\nusage: ${usage}`);
    process.exit(64);
  }
  if ((await prepare({ packages: toolsFor(asked) })).length > 0) process.exit(1);
  const files = await makePackages(asked);
  if (asked.outdir === undefined) removeOthers(files);
  for (const file of files) {
    const mb = (statSync(file).size / megabyte).toFixed(1);
    console.log(`${relative(process.cwd(), file)}  ${mb} MB`);
  }
  console.log(nextSteps(files));
}
