import type { ClusterConfig, PrimitiveConfig, ResourceConfig, Settings } from '../config.ts';
import type { ResourceId } from '../ids.ts';
import { kindOf } from '../kinds/kinds.ts';
import { DATA_LEVEL } from '../levels.ts';
import { chainSettings, chainTo } from '../resources/resource-settings.ts';
import { primitivesOf } from '../resources/resources.ts';
import { isWarm } from '../resources/warm-standby.ts';
import type { ClusterStatus } from '../status.ts';
import { type DataStatus, type DataUse, noData } from './data-status.ts';

export type DataConfig = Pick<ClusterConfig, 'resources' | 'defaults'>;
export type DataFacts = Pick<ClusterStatus, 'data' | 'level'>;

/** For a configuration without a running cluster. */
export const newCluster: DataFacts = { level: DATA_LEVEL };

/** A resource of a kind that can keep data on its node. */
export interface DataUser {
  readonly id: ResourceId;
  /** The group or clone that contains it, or the resource itself. */
  readonly unit: ResourceId;
  /** The setting `data`. */
  readonly said: Settings['data'];
  /** It moves without its data, because it did so before the upgrade. */
  readonly isMovable: boolean;
  /** The number of nodes on which one owner has data. Infinite for a clone with a copy on every node. */
  readonly copies: number;
  /** Each copy is an owner of its own. */
  readonly isUnique: boolean;
  /** The volumes and paths to which it writes, except those on a file system that moves with it. */
  readonly written: readonly string[];
  /** Those of them that tie it to their node. */
  readonly tied: readonly string[];
  /** Those that it only reads, and in which it follows the resource that writes them. */
  readonly read: readonly string[];
}

interface Known {
  readonly key: readonly unknown[];
  readonly users: ReadonlyMap<ResourceId, DataUser>;
}

/** A cache: these objects never change, and every order and plan asks. */
const known = new WeakMap<DataConfig['resources'], Known>();

export function dataUsers(
  config: DataConfig,
  { data = noData, level = 1 }: DataFacts,
): ReadonlyMap<ResourceId, DataUser> {
  const key = [config.defaults, data.found, data.movable, level];
  const last = known.get(config.resources);
  if (last?.key.every((part, at) => part === key[at])) return last.users;
  const users = new Map<ResourceId, DataUser>();
  for (const unit of config.resources) {
    for (const primitive of primitivesOf(unit)) {
      const user = userOf(config, unit, primitive, data, level);
      if (user !== undefined) users.set(user.id, user);
    }
  }
  known.set(config.resources, { key, users });
  return users;
}

function userOf(
  config: DataConfig,
  unit: ResourceConfig,
  primitive: PrimitiveConfig,
  { found, movable }: DataStatus,
  level: number,
): DataUser | undefined {
  const { id } = primitive;
  const all = usesOf(primitive, found.find(({ resource }) => resource === id)?.paths ?? []);
  if (all === undefined) return undefined;
  const mounted = directoriesBefore(config, unit, primitive);
  const uses = all.filter(({ name }) => !mounted.some((path) => `${name}/`.startsWith(path)));
  const clone = unit.kind === 'clone' ? unit : undefined;
  const { data: setting } = chainSettings(config, chainTo([unit], id));
  // With `replace-after` a new copy gets its data from the others.
  const said = setting ?? (clone?.replaceAfterMs === undefined ? undefined : 'disposable');
  const isMovable = said === undefined && (level < DATA_LEVEL || movable.includes(id));
  const isFree = isMovable || said === 'disposable';
  const isUnique = clone?.unique === true;
  const written = uses.filter(({ isWritten }) => isWritten);
  const tied = isFree ? [] : written.filter(({ isAnonymous }) => isAnonymous || said !== 'shared');
  const read = isFree || said === 'shared' ? [] : uses.filter(({ isWritten }) => !isWritten);
  const isCopied = (clone !== undefined && !isUnique) || isWarm(unit);
  return {
    id,
    unit: unit.id,
    said,
    isMovable,
    copies: isCopied ? (clone?.max ?? Number.POSITIVE_INFINITY) : 1,
    isUnique,
    written: namesOf(written),
    tied: namesOf(tied),
    read: namesOf(read),
  };
}

/** With the parameters of every node. Undefined: resources of this kind keep no data that the cluster knows of. */
function usesOf(
  { id, agent, parameters, variants = [] }: PrimitiveConfig,
  found: readonly string[],
): readonly DataUse[] | undefined {
  const { data } = kindOf(agent);
  if (data === undefined) return undefined;
  const own = [{}, ...variants.map((variant) => variant.parameters)];
  return own.flatMap((given) => data({ ...parameters, ...given }, id, found));
}

/** The mount points of the earlier members of its group that it needs, each with a final slash. */
function directoriesBefore(
  config: DataConfig,
  unit: ResourceConfig,
  primitive: PrimitiveConfig,
): readonly string[] {
  const members = primitivesOf(unit);
  return members
    .slice(0, members.indexOf(primitive))
    .filter(({ id }) => !chainSettings(config, chainTo([unit], id)).independent)
    .flatMap(({ agent, parameters }) => kindOf(agent).mountPoint?.(parameters, agent) ?? []);
}

function namesOf(uses: readonly DataUse[]): readonly string[] {
  return [...new Set(uses.map(({ name }) => name))];
}
