import { createHash } from 'node:crypto';
import {
  chmodSync,
  copyFileSync,
  mkdirSync,
  readFileSync,
  renameSync,
  rmdirSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { outputOf } from '../../src/base/program-end.ts';
import { FEATURE_LEVEL } from '../../src/model/version.ts';
import { runProgram } from '../../src/runtime/for-commands/run-program.ts';
import { filesBelow } from './tree.ts';

const scripts: string = join(import.meta.dirname, '../../packaging/debian');

export interface DebOptions {
  /** What is installed; has a further directory DEBIAN meanwhile. */
  readonly tree: string;
  readonly file: string;
  readonly version: string;
  /** In Debian's words, such as amd64. */
  readonly architecture: string;
  readonly maintainer: string;
  readonly epoch: number;
  /** Of gzip. */
  readonly level: number;
}

/** Makes a Debian package of a tree with dpkg-deb(1). The same tree gives the same bytes. */
export async function makeDeb(options: DebOptions): Promise<void> {
  // dpkg must not see the real place of the profiles of firewalld: see packaging/debian/preinst.
  const firewalld = join(options.tree, 'usr/lib/firewalld');
  const profiles = join(firewalld, 'services');
  const link = join(options.tree, 'usr/share/holdfast/firewalld');
  renameSync(profiles, link);
  rmdirSync(firewalld);
  await packDeb(options);
  mkdirSync(firewalld, { mode: 0o755 });
  renameSync(link, profiles);
}

async function packDeb(options: DebOptions): Promise<void> {
  const { tree, file, epoch } = options;
  const control = join(tree, 'DEBIAN');
  const files = filesBelow(tree);
  // An administrator's changes of these survive an upgrade (deb-conffiles(5)).
  const configuration = files.filter((path) => path.startsWith('etc/'));
  const sums = files
    .filter((path) => !configuration.includes(path))
    .map((path) => `${md5(join(tree, path))}  ${path}`);
  mkdirSync(control, { mode: 0o755 });
  writeFileSync(join(control, 'control'), controlFile(options, await installedKb(tree, files)));
  writeFileSync(join(control, 'md5sums'), `${sums.join('\n')}\n`);
  writeFileSync(join(control, 'conffiles'), configuration.map((path) => `/${path}\n`).join(''));
  for (const script of ['preinst', 'postinst', 'prerm', 'postrm']) {
    copyFileSync(join(scripts, script), join(control, script));
    chmodSync(join(control, script), 0o755);
  }
  await setTimes(tree, epoch);
  // The dpkg of Debian 11 cannot read zstd, and xz takes seconds to unpack.
  const argv = [
    'dpkg-deb',
    '--root-owner-group',
    '-Zgzip',
    `-z${options.level}`,
    '--build',
    tree,
    file,
  ];
  outputOf(await runProgram(argv, { env: { SOURCE_DATE_EPOCH: String(epoch) } }));
  rmSync(control, { recursive: true });
}

/** Makes a tarball of a tree, below one directory. The same tree gives the same bytes. */
export async function makeTarball(
  tree: string,
  file: string,
  directory: string,
  epoch: number,
  level: number,
): Promise<void> {
  const rename = `--transform=s,^\\.,${directory},`;
  // Links must go on saying what they say.
  const flags = ['--sort=name', `--mtime=@${epoch}`, '--owner=0', '--group=0', '--numeric-owner'];
  // The unit makes it (StateDirectory=). Version 0.1.0 upgrades without --keep-directory-symlink, and would replace a link to
  // another disk by an empty directory.
  const state = '--exclude=./var/lib';
  const tar = ['tar', '-C', tree, ...flags, `${rename}S`, state, '-cf', '-', '.'];
  const pipe = `"$@" | gzip -${level}n > "$0"`;
  outputOf(await runProgram(['/bin/sh', '-c', pipe, file, ...tar]));
}

function controlFile(options: DebOptions, installed: number): string {
  const { version, architecture, maintainer } = options;
  const fields = [
    ['Package', 'holdfast'],
    ['Version', version],
    ['Architecture', architecture],
    ['Maintainer', maintainer],
    ['Installed-Size', String(installed)],
    ['Depends', 'libc6 (>= 2.28), libgcc-s1, libstdc++6 (>= 9), iproute2, systemd (>= 247)'],
    ['Provides', `holdfast-feature-level (= ${FEATURE_LEVEL})`],
    ['Recommends', 'iputils-ping, nftables'],
    // The agents bring dozens of packages, so they are installed only for a configuration that uses them. As suggestions
    // they survive `apt-get autoremove` where an earlier version has recommended them. Ubuntu has split them in two.
    [
      'Suggests',
      'resource-agents, resource-agents-base, resource-agents-extra, fence-agents, haproxy, bird2 | bird3, conntrackd',
    ],
    ['Section', 'admin'],
    ['Priority', 'optional'],
    ['Description', `${summary}\n${description.replace(/^$/gm, '.').replace(/^/gm, ' ')}`],
  ];
  return `${fields.map(([name, value]) => `${name}: ${value}`).join('\n')}\n`;
}

export const summary = 'high-availability cluster manager';

export const description = `holdfast keeps services running on a few Linux servers. Each server runs one
agent; together they form a cluster that runs what was configured somewhere
safe, moves it to another server when one dies, and tells in one sentence why.
A floating IP address goes where the service goes.

It needs no shared storage, no special hardware and no cluster stack beside
it. Resources are OCF agents, systemd units, plain processes and addresses.
This package brings the Node.js that it runs on.`;

/** As dpkg counts: every file in whole kilobytes, every directory as one. */
async function installedKb(tree: string, files: readonly string[]): Promise<number> {
  const kb = files.map((path) => Math.ceil(statSync(join(tree, path)).size / 1024));
  const count = ['/bin/sh', '-c', 'find "$0" -not -type f | wc -l', tree];
  const directories = Number(outputOf(await runProgram(count)));
  return kb.reduce((sum, size) => sum + size, directories);
}

function md5(path: string): string {
  return createHash('md5').update(readFileSync(path)).digest('hex');
}

async function setTimes(tree: string, epoch: number): Promise<void> {
  const touch = ['touch', '--no-dereference', `--date=@${epoch}`, '{}', '+'];
  outputOf(await runProgram(['find', tree, '-exec', ...touch]));
}
