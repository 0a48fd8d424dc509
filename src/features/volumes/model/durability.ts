/* Servers that confirm a write while it is only in their memory. A volume cannot replicate what has not reached it. */

import { serverNames } from '../../../model/agents/known-server.ts';
import type { ClusterConfig } from '../../../model/config.ts';
import type { NodeId } from '../../../model/ids.ts';
import { kindOf } from '../../../model/kinds/kinds.ts';
import { isWithin } from '../../../model/readiness/file-paths.ts';
import { listText } from '../../../model/reason-text.ts';
import { settingsOf } from '../../../model/resources/resource-settings.ts';
import { primitivesOf } from '../../../model/resources/resources.ts';
import { shellWord } from '../../../model/text/shell-words.ts';
import type { Wanted } from './wanted.ts';

export const memoryServers = ['redis', 'valkey', 'keydb', 'mosquitto'] as const;

/** A resource that runs such a server, by its unit or by a command line. */
export interface MemoryServer {
  readonly resource: string;
  readonly name: (typeof memoryServers)[number];
  readonly unit?: string | undefined;
  readonly command?: string | undefined;
}

/** How a server would start on a host. */
export interface ServerSettings {
  readonly resource: string;
  /** Its main configuration file, if it has one. */
  readonly file?: string | undefined;
  /** Only the keys of `dialectOf`; the others may be passwords. */
  readonly values: Readonly<Record<string, string>>;
}

interface Dialect {
  /** The key for the directory of its data. */
  readonly directory: string;
  /** Each key with the value that saves every write, and with its default. */
  readonly durable: readonly (readonly [key: string, value: string, usual: string])[];
}

const redis: Dialect = {
  directory: 'dir',
  durable: [
    ['appendonly', 'yes', 'no'],
    ['appendfsync', 'always', 'everysec'],
    ['no-appendfsync-on-rewrite', 'no', 'no'],
  ],
};

const mosquitto: Dialect = {
  directory: 'persistence_location',
  durable: [
    ['persistence', 'true', 'false'],
    ['autosave_on_changes', 'true', 'false'],
    ['autosave_interval', '1', '1800'],
  ],
};

export function dialectOf({ name }: MemoryServer): Dialect {
  return name === 'mosquitto' ? mosquitto : redis;
}

/** The members of a volume's owner that run such a server, unless their data is disposable. */
export function memoryServersOf(
  { owner }: Wanted,
  config: Pick<ClusterConfig, 'resources' | 'defaults'>,
): readonly MemoryServer[] {
  return primitivesOf(owner).flatMap((primitive) => {
    const { id, agent, parameters } = primitive;
    const name = memoryServers.find((it) => serverNames(primitive).includes(it));
    if (name === undefined || settingsOf(config, id).data === 'disposable') return [];
    const kind = kindOf(agent);
    const unit = kind.unit?.(agent);
    // The command of a container names files inside its image.
    const command = kind.writesOnHost ? kind.command?.(parameters) : undefined;
    return (unit ?? command) === undefined ? [] : { resource: id, name, unit, command };
  });
}

/** Undefined: the server saves each write, or keeps its data outside of the replicated directories. */
export function durabilityRefusal(
  server: MemoryServer,
  { file, values }: ServerSettings,
  node: NodeId,
  paths: readonly string[],
): { readonly text: string; readonly hint: string } | undefined {
  const dialect = dialectOf(server);
  const directory = values[dialect.directory];
  if (directory?.startsWith('/') && !paths.some((it) => isWithin(directory, it))) return undefined;
  const wrong = dialect.durable.filter(
    ([key, value, usual]) => (values[key] ?? usual).toLowerCase() !== value,
  );
  if (wrong.length === 0) return undefined;
  const present = wrong.map(([key, , usual]) => `\`${key} ${values[key] ?? usual}\``);
  const repair = repairOf(
    server,
    file,
    wrong.map(([key, value]) => `${key} ${value}`),
  );
  return {
    text: `on ${node}, ${server.resource} has ${listText(present)}, so it confirms writes that are only in its memory, and a failover would lose them`,
    hint: `on ${node}: ${repair}; or, if its data may be lost, give ${server.resource} \`data: disposable\``,
  };
}

function repairOf(
  { name, unit }: MemoryServer,
  file: string | undefined,
  lines: readonly string[],
): string {
  const named = listText(lines.map((line) => `\`${line}\``));
  if (file === undefined) return `start it with a configuration file that has ${named}`;
  const append = `printf '\\n%s' ${lines.map(shellWord).join(' ')} '' >>${shellWord(file)}`;
  if (name === 'mosquitto')
    return unit === undefined
      ? `${append}, and restart it`
      : `${append} && systemctl try-restart ${shellWord(unit)}`;
  // Redis ignores its snapshot if it starts with `appendonly yes`. Only a running server writes its data to the new log.
  const live = lines.map((line) => `${name}-cli config set ${line}`).join(' && ');
  return `${append}; if that node has the data, then while the server still runs: ${live} (a restart before that would empty it)`;
}
