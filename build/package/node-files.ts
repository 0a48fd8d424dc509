import { createHash } from 'node:crypto';
import {
  copyFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  renameSync,
  rmSync,
} from 'node:fs';
import { join } from 'node:path';
import { outputOf } from '../../src/base/program-end.ts';
import { runProgram } from '../../src/runtime/for-commands/run-program.ts';
import type { DebianPackage } from '../prepare.ts';

const root: string = join(import.meta.dirname, '../..');

export type Architecture = 'amd64' | 'arm64';

interface Names {
  readonly node: string;
  /** Of the kernel, rpm and binutils. */
  readonly machine: string;
  /** Has strip(1) for it, on a machine of another architecture. */
  readonly binutils: DebianPackage;
}

/** The other names of each architecture, by Debian's name. */
export const architectures: Readonly<Record<Architecture, Names>> = {
  amd64: { node: 'x64', machine: 'x86_64', binutils: 'binutils-x86-64-linux-gnu' },
  arm64: { node: 'arm64', machine: 'aarch64', binutils: 'binutils-aarch64-linux-gnu' },
};

export function ownArchitecture(): Architecture {
  if (process.arch === 'x64') return 'amd64';
  if (process.arch === 'arm64') return 'arm64';
  throw new Error(`no package for ${process.arch}`);
}

export interface NodeFiles {
  readonly program: string;
  readonly license: string;
  /** The strip(1) that can read the program. */
  readonly strip: string;
}

/** The Node.js of the lock file; the one that runs this may be another. */
export async function nodeFiles(architecture: Architecture): Promise<NodeFiles> {
  const { node, machine } = architectures[architecture];
  const isOwn = architecture === ownArchitecture();
  const directory = await packageFor(architecture, `node-linux-${node}`);
  return {
    program: join(directory, 'bin/node'),
    license: join(directory, 'LICENSE'),
    strip: isOwn ? 'strip' : `${machine}-linux-gnu-strip`,
  };
}

/** Puts koffi's binary for one architecture beside a bundle, instead of any other (`src/runtime/kernel/libc.ts`). */
export async function addKoffi(dist: string, architecture: Architecture): Promise<void> {
  const { node } = architectures[architecture];
  const directory = await packageFor(architecture, `@koromix/koffi-linux-${node}`);
  for (const other of Object.values(architectures))
    rmSync(join(dist, `koffi-${other.node}.node`), { force: true });
  copyFileSync(join(directory, `linux_${node}/koffi.node`), join(dist, `koffi-${node}.node`));
}

async function packageFor(architecture: Architecture, name: string): Promise<string> {
  const isOwn = architecture === ownArchitecture();
  const directory = isOwn ? join(root, 'node_modules', name) : await fetched(name);
  if (!existsSync(directory)) throw new Error(`${directory} is missing: npm ci`);
  return directory;
}

/** `npm ci` leaves out the packages of other architectures. This fetches one once, and checks it against the lock file. */
async function fetched(name: string): Promise<string> {
  const lock = JSON.parse(readFileSync(join(root, 'package-lock.json'), 'utf8')) as {
    readonly packages: Readonly<Record<string, { version: string; integrity: string }>>;
  };
  const locked = lock.packages[`node_modules/${name}`];
  if (locked === undefined) throw new Error(`package-lock.json has no ${name}`);
  const fileName = `${name.replace('@', '').replace('/', '-')}-${locked.version}`;
  const directory = join(root, '.cache', fileName);
  if (existsSync(directory)) return directory;
  mkdirSync(join(root, '.cache'), { recursive: true });
  const work = mkdtempSync(`${directory}.`);
  try {
    const pack = ['npm', 'pack', '--ignore-scripts', '--pack-destination', work];
    outputOf(await runProgram([...pack, `${name}@${locked.version}`]));
    const file = join(work, `${fileName}.tgz`);
    const sum = `sha512-${createHash('sha512').update(readFileSync(file)).digest('base64')}`;
    if (sum !== locked.integrity) throw new Error(`${name} differs from package-lock.json`);
    outputOf(await runProgram(['tar', '-C', work, '-xzf', file]));
    renameSync(join(work, 'package'), directory);
  } finally {
    rmSync(work, { recursive: true, force: true });
  }
  return directory;
}
