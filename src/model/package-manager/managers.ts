import { apt } from './apt.ts';
import type { PackageManager } from './package-manager.ts';
import { dnf, zypper } from './rpm.ts';

/** By the words of `ID` and `ID_LIKE` in os-release(5). */
const families: readonly (readonly [PackageManager, readonly string[]])[] = [
  [apt, ['debian', 'ubuntu']],
  [dnf, ['rhel', 'fedora', 'centos']],
  [zypper, ['suse', 'sles', 'opensuse']],
];

/** Undefined: there is no package for this distribution. */
export function managerOf(distribution: {
  readonly id: string;
  readonly like: string;
}): PackageManager | undefined {
  const words = [distribution.id, ...distribution.like.split(' ')];
  return families.find(([, ids]) => ids.some((id) => words.includes(id)))?.[0];
}

/** Versions that do not report their package manager knew only apt. */
export function managerNamed(name: string | undefined): PackageManager {
  return families.find(([manager]) => manager.name === name)?.[0] ?? apt;
}

/** That of this host, given `readFileSync`. An unknown distribution gets the hints for Debian. */
export function localManager(read: (path: string, encoding: 'utf8') => string): PackageManager {
  let text: string;
  try {
    text = read('/etc/os-release', 'utf8');
  } catch {
    return apt;
  }
  const field = (name: string): string =>
    new RegExp(`^${name}=["']?([^"'\\n]*)`, 'm').exec(text)?.[1] ?? '';
  return managerOf({ id: field('ID'), like: field('ID_LIKE') }) ?? apt;
}

/** A script of sh(1) that runs the script for the distribution of its host, and nothing on an unknown one. */
export function onAnyHost(script: (manager: PackageManager) => string): string {
  const cases = families.map(
    ([manager, ids]) => `${ids.map((id) => `*' ${id} '*`).join('|')}) ${script(manager)} ;;`,
  );
  return `case " $(. /etc/os-release 2>/dev/null; echo "$ID $ID_LIKE") " in\n${cases.join('\n')}\nesac`;
}

/** Debian's name of an architecture, from that of the kernel, rpm or Node.js. */
export function architectureOf(name: string): string {
  if (name === 'x86_64' || name === 'x64') return 'amd64';
  return name === 'aarch64' ? 'arm64' : name;
}
