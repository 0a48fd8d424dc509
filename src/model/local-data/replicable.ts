import { VOLUME_LEVEL } from '../levels.ts';
import { chainTo } from '../resources/resource-settings.ts';
import type { UndecidedData } from './data-advice.ts';
import type { DataConfig, DataFacts } from './data-facts.ts';
import type { DataUser } from './data-users.ts';
import { isWithin, isWithinAny } from './directories.ts';

/** The value of `replicate` that would cover this data of a resource. `coming`: the present value does. Undefined: none can. */
export function replicableOf(
  config: DataConfig,
  { level = 1 }: DataFacts,
  { id, unit, copies, isUnique }: DataUser,
  names: readonly string[],
): UndecidedData['replicable'] | 'coming' {
  const owner = chainTo(config.resources, id).find(({ meta }) => meta.replicate !== undefined);
  const present = owner?.meta.replicate?.paths ?? [];
  const open = names.filter((name) => !isWithinAny(name, present));
  if (open.length === 0) return owner && 'coming';
  const arePaths = open.every((name) => /^\/[\w./@+-]+$/.test(name));
  if (level < VOLUME_LEVEL || copies !== 1 || isUnique || !arePaths) return undefined;
  const outer = open.filter((name) => !open.some((it) => it !== name && isWithin(name, it)));
  return { owner: owner?.id ?? unit, paths: [...present, ...outer] };
}
