import { type Dirent, lstatSync, readdirSync, realpathSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { sortedTexts } from '../../base/order.ts';

/** Where agents of each class are on this host. */
export interface AgentPlaces {
  readonly ocfRoot: string;
  readonly lsbDirectory: string;
  readonly unitDirectories: readonly string[];
  readonly pluginDirectories: readonly string[];
}

export const agentPlaces: AgentPlaces = {
  ocfRoot: '/usr/lib/ocf',
  lsbDirectory: '/etc/init.d',
  unitDirectories: [
    '/etc/systemd/system',
    '/run/systemd/system',
    '/usr/lib/systemd/system',
    '/lib/systemd/system',
  ],
  pluginDirectories: ['/usr/local/lib/nagios/plugins', '/usr/lib/nagios/plugins'],
};

/** All agents of this host as people write them (`ocf:heartbeat:nginx`), in order. */
export function findAgents(places: AgentPlaces = agentPlaces): readonly string[] {
  return [
    'address',
    'check',
    'container',
    'process',
    ...findOcfAgents(places),
    ...findLsb(places),
    ...findPlugins(places),
    ...findUnits(places).map((unit) => `systemd:${unit}`),
  ];
}

export function findOcfAgents(places: AgentPlaces = agentPlaces): readonly string[] {
  const base = join(places.ocfRoot, 'resource.d');
  return list(base)
    .filter((entry) => !entry.name.startsWith('.') && isDirectory(join(base, entry.name)))
    .flatMap(({ name: provider }) =>
      list(join(base, provider))
        .filter(({ name }) => isAgentName(name) && isProgram(join(base, provider, name)))
        .map(({ name }) => `ocf:${provider}:${name}`),
    )
    .toSorted();
}

function findLsb({ lsbDirectory }: AgentPlaces): readonly string[] {
  const names = list(lsbDirectory)
    .map(({ name }) => name)
    .filter((name) => isAgentName(name) && isProgram(join(lsbDirectory, name)));
  return sortedTexts(names.map((name) => `lsb:${name}`));
}

function findPlugins({ pluginDirectories }: AgentPlaces): readonly string[] {
  const names = pluginDirectories.flatMap((directory) =>
    list(directory)
      .map(({ name }) => name)
      .filter((name) => isAgentName(name) && isProgram(join(directory, name))),
  );
  return sortedTexts(new Set(names.map((name) => `check:${name}`)));
}

/** Names of the services that systemd has files for, without `.service`. */
export function findUnits({ unitDirectories }: AgentPlaces): readonly string[] {
  const units = unitDirectories
    .flatMap(list)
    .map(({ name }) => /^(.+)\.service$/.exec(name)?.[1])
    .filter((name) => name !== undefined)
    .filter((name) => !name.endsWith('@'));
  return sortedTexts(new Set(units));
}

/** Excludes files with shell functions and hidden files. */
function isAgentName(name: string): boolean {
  return (
    !name.startsWith('.') &&
    !/\.(sh|orig|rpmsave|rpmnew|dpkg-\w+)$|-(shellfuncs|returncodes)$/.test(name)
  );
}

function list(directory: string): Dirent[] {
  try {
    return readdirSync(directory, { withFileTypes: true });
  } catch {
    return [];
  }
}

function isDirectory(path: string): boolean {
  return statSync(path, { throwIfNoEntry: false })?.isDirectory() ?? false;
}

export function isProgram(path: string): boolean {
  const stat = statSync(path, { throwIfNoEntry: false });
  return stat?.isFile() === true && (stat.mode & 0o111) !== 0;
}

/**
 * Why a program must not be run by this process: another user could change it. Undefined where only root (or the user
 * that this process runs as) may write to it and to every directory above it. So nothing can change between the look
 * and the run.
 */
export function writableByOthers(path: string): string | undefined {
  const real = realpathSync(path);
  for (let at = real; ; at = dirname(at)) {
    const { uid, mode } = lstatSync(at);
    const owned = uid === 0 || uid === process.geteuid?.();
    const open = (mode & 0o022) !== 0 && !(at !== real && (mode & 0o1000) !== 0);
    if (!owned) return `${at} belongs to user ${uid}, not to root`;
    if (open) return `${at} can be written by others (mode ${(mode & 0o7777).toString(8)})`;
    if (at === '/') return undefined;
  }
}
