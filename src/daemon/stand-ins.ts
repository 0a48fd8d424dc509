import {
  existsSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  readlinkSync,
  renameSync,
  rmSync,
  symlinkSync,
} from 'node:fs';
import { join } from 'node:path';

/** The commands of Pacemaker that resource agents call (`src/stand-in`). */
export const standInNames: readonly string[] = [
  'attrd_updater',
  'cibadmin',
  'crm_attribute',
  'crm_master',
  'crm_mon',
  'crm_node',
  'crm_resource',
  'pacemakerd',
  'stonith_admin',
];

/** The commands that tie the units which an agent starts to the lease. */
const unitCommands: readonly string[] = ['systemctl', 'systemd-run'];

/**
 * Links the commands for resource agents to the programs in `bin/stand-ins` (docs/dev/adr/0036). The programs stay in the package,
 * because the state directory may be mounted with `noexec`. The links are where every release has had these commands, so the PATH of
 * a running service stays right through an upgrade and on the way back. Other users than root cannot reach them.
 * @returns the directory that agents find first in their PATH
 */
export function linkStandIns(stateDirectory: string, perl: string = '/usr/bin/perl'): string {
  // This module is in `dist` or in `src/daemon`.
  const beside = join(import.meta.dirname, '../bin');
  const bin = existsSync(beside) ? beside : join(import.meta.dirname, '../../bin');
  const pacemaker = join(bin, existsSync(perl) ? 'stand-ins/pacemaker-command' : 'holdfast');
  const isOnHost = (name: string): boolean =>
    ['/usr/bin', '/bin'].some((place) => existsSync(join(place, name)));
  const targets = new Map([
    ...standInNames.map((name) => [name, pacemaker] as const),
    ...unitCommands.filter(isOnHost).map((name) => [name, join(bin, 'stand-ins', name)] as const),
  ]);
  const directory = join(stateDirectory, 'commands');
  mkdirSync(directory, { recursive: true, mode: 0o700 });
  for (const name of readdirSync(directory)) {
    if (!targets.has(name)) rmSync(join(directory, name), { recursive: true });
  }
  for (const [name, target] of targets) link(join(directory, name), target);
  return directory;
}

/** The name never goes missing, because an agent may be calling it. */
function link(path: string, target: string): void {
  const isLink = lstatSync(path, { throwIfNoEntry: false })?.isSymbolicLink();
  if (isLink && readlinkSync(path) === target) return;
  symlinkSync(target, `${path}.new`);
  renameSync(`${path}.new`, path);
}
