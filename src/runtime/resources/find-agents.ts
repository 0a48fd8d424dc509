import { readdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { sortedTexts } from '../../base/order.ts';
import { nativeAgents } from '../../model/kinds/kinds.ts';
import { isProgram, UserPaths } from '../user-paths/user-paths.ts';

/** Where agents of each class are on this host. */
export interface AgentPlaces {
  readonly ocfRoot: string;
  readonly lsbDirectory: string;
  readonly unitDirectories: readonly string[];
  readonly pluginDirectories: readonly string[];
}

/** An administrator waits for a list of agents. */
const LIST_MS = 2000;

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

/** All agents of this host as people write them (`ocf:heartbeat:nginx`), in order. Those on a mount that hangs are left out. */
export async function findAgents(places: AgentPlaces = agentPlaces): Promise<readonly string[]> {
  const [ofOcf, ofLsb, ...plugins] = await Promise.all([
    findOcfAgents(places),
    agentsIn(places.lsbDirectory),
    ...places.pluginDirectories.map(agentsIn),
  ]);
  return [
    ...nativeAgents,
    ...ofOcf,
    ...sortedTexts(ofLsb.map((name) => `lsb:${name}`)),
    ...sortedTexts(new Set(plugins.flat().map((name) => `check:${name}`))),
    ...findUnits(places).map((unit) => `systemd:${unit}`),
  ];
}

export async function findOcfAgents(places: AgentPlaces = agentPlaces): Promise<readonly string[]> {
  const base = join(places.ocfRoot, 'resource.d');
  const providers = await new UserPaths(LIST_MS).list(base).catch(() => []);
  const found = providers
    .filter((provider) => !provider.startsWith('.'))
    .map(async (provider) =>
      (await agentsIn(join(base, provider))).map((name) => `ocf:${provider}:${name}`),
    );
  return (await Promise.all(found)).flat().toSorted();
}

async function agentsIn(directory: string): Promise<readonly string[]> {
  const paths = new UserPaths(LIST_MS);
  const found: string[] = [];
  for (const name of (await paths.list(directory).catch(() => [])).filter(isAgentName)) {
    if (isProgram(await paths.stat(join(directory, name)).catch(() => undefined))) found.push(name);
  }
  return found;
}

/** Names of the services that systemd has files for, without `.service`. */
export function findUnits({ unitDirectories }: AgentPlaces): readonly string[] {
  const units = unitDirectories
    .flatMap(list)
    .map((name) => /^(.+)\.service$/.exec(name)?.[1])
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

function list(directory: string): string[] {
  try {
    return readdirSync(directory);
  } catch {
    return [];
  }
}

/** The first of these paths that is a program. */
export async function firstProgram(
  places: readonly string[],
  paths: UserPaths,
): Promise<string | undefined> {
  for (const place of places) if (isProgram(await paths.stat(place))) return place;
  return undefined;
}

/**
 * Why a program must not be run by this process: another user could change it. Undefined where only root (or the user
 * that this process runs as) may write to it and to every directory above it. So nothing can change between the look
 * and the run.
 */
export async function writableByOthers(
  path: string,
  paths: UserPaths,
): Promise<string | undefined> {
  const real = await paths.realPath(path);
  for (let at = real; ; at = dirname(at)) {
    const facts = await paths.lstat(at);
    if (facts === undefined) return `${at} was removed`;
    const { uid, mode } = facts;
    const owned = uid === 0 || uid === process.geteuid?.();
    const open = (mode & 0o022) !== 0 && !(at !== real && (mode & 0o1000) !== 0);
    if (!owned) return `${at} belongs to user ${uid}, not to root`;
    if (open) return `${at} can be written by others (mode ${(mode & 0o7777).toString(8)})`;
    if (at === '/') return undefined;
  }
}
