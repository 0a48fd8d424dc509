import type { ResourceId } from '../ids.ts';
import { VOLUME_LEVEL } from '../levels.ts';
import { plainPath, reservedText } from '../readiness/file-paths.ts';
import { chainTo } from '../resources/resource-settings.ts';
import type { UndecidedData } from './data-advice.ts';
import type { DataConfig, DataFacts } from './data-facts.ts';
import type { DataUser } from './data-users.ts';
import { isWithin, isWithinAny } from './directories.ts';

/** A host needs these whether the volume is there or not. Directories below them may be replicated. */
const systemDirectories: readonly string[] = [
  '/etc',
  '/usr',
  '/usr/local',
  '/opt',
  '/mnt',
  '/media',
  '/var/log',
  '/var/cache',
  '/var/spool',
  '/var/tmp',
];
const hostDirectories: readonly string[] = [
  '/var/lib/dpkg',
  '/var/lib/rpm',
  '/var/lib/systemd',
  '/var/lib/drbd',
  '/var/log/journal',
  '/etc/ssh',
  '/etc/systemd',
];

/** Undefined: the host does not need this directory for itself. */
export function whyNotReplicable(path: string): string | undefined {
  const isOfHost =
    systemDirectories.includes(path) || hostDirectories.some((it) => isWithin(path, it));
  return isOfHost ? `${path} is needed by the host itself` : reservedText(path);
}

/** The `replicate` of a resource or its group, whether or not the data has reached the volume. */
export function writtenReplicate(config: DataConfig, id: ResourceId): UndecidedData['replicable'] {
  const owner = chainTo(config.resources, id).find(({ meta }) => meta.replicate !== undefined);
  return owner && { owner: owner.id, paths: owner.meta.replicate?.paths.map(plainPath) ?? [] };
}

/** The value of `replicate` that would cover this data of a resource. `coming`: the present value does. Undefined: none can. */
export function replicableOf(
  config: DataConfig,
  { level = 1 }: DataFacts,
  { id, unit, copies, isUnique }: DataUser,
  names: readonly string[],
): UndecidedData['replicable'] | 'coming' {
  const { owner, paths: present = [] } = writtenReplicate(config, id) ?? {};
  const open = names.filter((name) => !isWithinAny(name, present));
  if (open.length === 0) return owner === undefined ? undefined : 'coming';
  const arePaths = open.every((name) => /^\/[\w./@+-]+$/.test(name) && !whyNotReplicable(name));
  if (level < VOLUME_LEVEL || copies !== 1 || isUnique || !arePaths) return undefined;
  const outer = open.filter((name) => !open.some((it) => it !== name && isWithin(name, it)));
  return { owner: owner ?? unit, paths: [...present, ...outer] };
}
