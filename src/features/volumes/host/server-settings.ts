/* Reads the configuration with which a server would start on this host. A running one may have other values, which a failover ends. */

import { dialectOf, type MemoryServer, type ServerSettings } from '../model/durability.ts';
import { shellOutput } from './volume-script.ts';

type Entry = readonly [key: string, value: string];

/** Files that include each other end here. */
const DEPTH_MAX = 8;

/** Undefined: the host does not have its unit. */
export async function serverSettings(server: MemoryServer): Promise<ServerSettings | undefined> {
  const line = server.command ?? (await commandOf(server.unit ?? ''));
  if (line === undefined) return undefined;
  const words = line.trim().split(/\s+/).map(unquoted);
  const flagged = words.findLastIndex((word) => word === '-c' || word === '--config-file');
  const file =
    words.find((word, at) => word.endsWith('.conf') && !words[at - 1]?.startsWith('--')) ??
    (server.name === 'mosquitto' && flagged >= 0 ? words[flagged + 1] : undefined);
  const options = words.flatMap((word, at): readonly Entry[] =>
    word.startsWith('--') ? [[word.slice(2), words[at + 1] ?? '']] : [],
  );
  const { directory, durable } = dialectOf(server);
  const keys = [directory, ...durable.map(([key]) => key)];
  const entries = [...(file === undefined ? [] : await entriesOf(file, 0)), ...options];
  const values = Object.fromEntries(entries.filter(([key]) => keys.includes(key)));
  return { resource: server.resource, file, values };
}

async function commandOf(unit: string): Promise<string | undefined> {
  const shown = await shellOutput([
    '-c',
    'systemctl show -p ExecStart -- "$1" || true',
    'sh',
    unit,
  ]);
  return /argv\[\]=(.*?) ; /.exec(shown)?.[1];
}

/** In the order in which the server reads them, so the last value of a key counts. */
async function entriesOf(pattern: string, depth: number): Promise<readonly Entry[]> {
  const script = 'IFS=; for file in $1; do [ ! -f "$file" ] || { cat -- "$file"; echo; }; done';
  const text = depth > DEPTH_MAX ? '' : await shellOutput(['-c', script, 'sh', pattern]);
  const lines = [...text.matchAll(/^[ \t]*([\w-]+)[ \t]+(.*\S)/gm)];
  const entries = lines.map(async ([, word = '', rest = '']): Promise<readonly Entry[]> => {
    const key = word.toLowerCase();
    const value = unquoted(rest);
    if (key === 'include') return await entriesOf(value, depth + 1);
    return key === 'include_dir' ? await entriesOf(`${value}/*.conf`, depth + 1) : [[key, value]];
  });
  return (await Promise.all(entries)).flat();
}

function unquoted(word: string): string {
  return word.replace(/^(["'])(.*)\1$/, '$2');
}
