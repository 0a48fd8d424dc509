import { createHash } from 'node:crypto';
import { agentName } from '../agents/agent-spec.ts';
import type { PrimitiveConfig, ResourceConfig, Settings } from '../config.ts';
import { mirroredDirectories } from '../feature-model.ts';
import type { ResourceId } from '../ids.ts';
import { kindOf } from '../kinds/kinds.ts';
import { DATA_LEVEL, HOST_DATA_LEVEL, SAFE_DEFAULTS_LEVEL } from '../levels.ts';
import { plainPath } from '../readiness/file-paths.ts';
import { chainSettings, chainTo } from '../resources/resource-settings.ts';
import { allPrimitives, primitivesOf } from '../resources/resources.ts';
import { isWarm } from '../resources/warm-standby.ts';
import type { DataConfig, DataFacts } from './data-facts.ts';
import { type DataUse, MARK, noData } from './data-status.ts';
import { isWithinAny } from './directories.ts';
import { knownData } from './known-data.ts';

/** For a configuration without a running cluster. */
export const newCluster: DataFacts = { level: SAFE_DEFAULTS_LEVEL };

/** A resource that can keep data on its node. */
export interface DataUser {
  readonly id: ResourceId;
  /** The group or clone that contains it, or the resource itself. */
  readonly unit: ResourceId;
  /** The setting `data`. */
  readonly said: Settings['data'];
  /** Its configuration names no volumes: only its node can find its data. */
  readonly isOnHost: boolean;
  /** Only below `SAFE_DEFAULTS_LEVEL`: without `data` it moves, because it is neither a container nor a database, or `isFromBefore`. */
  readonly isMovable: boolean;
  /** It moved without its data before an upgrade. */
  readonly isFromBefore: boolean;
  /** The number of nodes on which one owner has data. Infinite for a clone with a copy on every node. */
  readonly copies: number;
  /** Each copy is an owner of its own. */
  readonly isUnique: boolean;
  /** The volumes and paths to which it writes, except those that move with it. */
  readonly written: readonly string[];
  /** Those of them that tie it to their node, and its `mark` if that does. */
  readonly tied: readonly string[];
  /** Those that it only reads, and in which it follows the resource that writes them. */
  readonly read: readonly string[];
  /** Stands for all of its data, because its directories may be unknown or change. It names its unit, command or agent, which outlasts a rename. */
  readonly mark: string | undefined;
}

interface Known {
  readonly key: readonly unknown[];
  /** The answers of `mirroredDirectories` on which the users depend. */
  readonly mirrored: ReadonlyMap<ResourceId, string>;
  readonly users: ReadonlyMap<ResourceId, DataUser>;
}

interface Context {
  readonly config: DataConfig;
  readonly facts: DataFacts;
  /** The number of nodes that may run resources. */
  readonly runners: number;
  mirrored(resource: ResourceId): readonly string[];
}

/** A cache: these objects never change, and every order and plan asks. */
const known = new WeakMap<DataConfig['resources'], Known>();

export function dataUsers(config: DataConfig, facts: DataFacts): ReadonlyMap<ResourceId, DataUser> {
  const { data = noData, level = 1, members = [] } = facts;
  const runners = [...members.values()].filter(
    ({ node }) => config.nodes?.[node]?.role !== 'witness',
  ).length;
  const key = [config.defaults, data.found, data.movable, level, runners];
  const last = known.get(config.resources);
  const isCurrent =
    last?.key.every((part, at) => part === key[at]) &&
    last.mirrored
      .entries()
      .every(([id, text]) => mirroredDirectories(config, facts, id).join() === text);
  if (last && isCurrent) return last.users;
  const answers = new Map<ResourceId, string>();
  const mirrored = (id: ResourceId): readonly string[] => {
    const directories = mirroredDirectories(config, facts, id);
    answers.set(id, directories.join());
    return directories;
  };
  const users = new Map<ResourceId, DataUser>();
  for (const unit of config.resources) {
    for (const primitive of primitivesOf(unit)) {
      const user = userOf({ config, facts, runners, mirrored }, unit, primitive);
      if (user !== undefined) users.set(user.id, user);
    }
  }
  known.set(config.resources, { key, mirrored: answers, users });
  return users;
}

/** Whether the cluster knows of data of the resource, or keeps it on its node without knowing any. */
export function hasData({ written, tied }: DataUser): boolean {
  return written.length + tied.length > 0;
}

/** The names that a place of the resource gets. */
export function placeNames({ written, mark }: DataUser): readonly string[] {
  return mark === undefined ? written : [...written, mark];
}

/** The mount points that resources of the cluster make, each with a final slash. */
export function clusterMounts(config: DataConfig): readonly string[] {
  return allPrimitives(config).flatMap(mountPointOf);
}

function userOf(
  context: Context,
  unit: ResourceConfig,
  primitive: PrimitiveConfig,
): DataUser | undefined {
  const { config, facts } = context;
  const { id, agent } = primitive;
  const isOnHost = kindOf(agent).data === undefined;
  if (isOnHost && (facts.level ?? 1) < HOST_DATA_LEVEL) return undefined;
  const clone = unit.kind === 'clone' ? unit : undefined;
  const { data: setting } = chainSettings(config, chainTo([unit], id));
  // With `replace-after` a new copy gets its data from the others.
  const said = setting ?? (clone?.replaceAfterMs === undefined ? undefined : 'disposable');
  const isUnique = clone?.unique === true;
  const isCopied = (clone !== undefined && !isUnique) || isWarm(unit);
  const copies = isCopied ? (clone?.max ?? Number.POSITIVE_INFINITY) : 1;
  const isListed = (facts.level ?? 1) < DATA_LEVEL || facts.data?.movable.includes(id) === true;
  const isFromBefore = said === undefined && isListed && mayLeaveData(facts);
  const shape = { id, unit: unit.id, said, isOnHost, isFromBefore, copies, isUnique };
  const pinned = said === 'local' && isPinned(context, unit, primitive);
  const part = { unit, primitive, pinned };
  return isOnHost ? hostUser(context, part, shape) : volumeUser(context, part, shape);
}

function mayLeaveData({ level = 1 }: DataFacts): boolean {
  return level < SAFE_DEFAULTS_LEVEL;
}

type Shape = Omit<DataUser, 'isMovable' | 'written' | 'tied' | 'read' | 'mark'>;

interface Part {
  readonly unit: ResourceConfig;
  readonly primitive: PrimitiveConfig;
  /** It stays on its node even without known data. */
  readonly pinned: boolean;
}

function volumeUser(context: Context, { unit, primitive, pinned }: Part, shape: Shape): DataUser {
  const { said, isFromBefore } = shape;
  const all = usesOf(primitive, foundPaths(context, primitive) ?? []);
  const mirrored = all.length === 0 ? [] : context.mirrored(primitive.id);
  const moving = [...directoriesBefore(context.config, unit, primitive), ...mirrored];
  const uses = all.filter(({ name }) => !isWithinAny(name, moving));
  const isFree = isFromBefore || said === 'disposable';
  const written = uses.filter(({ isWritten }) => isWritten);
  const tied = isFree ? [] : written.filter(({ isAnonymous }) => isAnonymous || said !== 'shared');
  const read = isFree || said === 'shared' ? [] : uses.filter(({ isWritten }) => !isWritten);
  const mark = pinned && all.length === 0 ? markOf(primitive) : undefined;
  return {
    ...shape,
    isMovable: isFromBefore,
    written: namesOf(written),
    tied: mark === undefined ? namesOf(tied) : [mark],
    read: namesOf(read),
    mark,
  };
}

/** Undefined: it writes nothing, or its copies replicate their data or never move. */
function hostUser(context: Context, part: Part, shape: Shape): DataUser | undefined {
  const { unit, primitive, pinned } = part;
  const { said, isFromBefore, copies } = shape;
  const { writesOnHost, watchesCopies } = kindOf(primitive.agent);
  const isEverywhere = (unit.kind === 'clone' || isWarm(unit)) && copies >= context.runners;
  const isReplicated = unit.kind === 'clone' && unit.promotable !== undefined;
  const isExempt = !writesOnHost || isReplicated || (isEverywhere && !shape.isUnique);
  if (watchesCopies || !Number.isFinite(copies) || (isExempt && !pinned)) return undefined;
  const { directories: own, isPresumed } = directoriesOf(context, part);
  const isDatabase = knownData(primitive)?.isDatabase === true;
  const isMovable =
    said === undefined && (isFromBefore || !isDatabase) && mayLeaveData(context.facts);
  const mayStay = said === 'local' || (said === undefined && !isMovable);
  const awaited = awaitedDirectories(context, part);
  const others = awaited.length > 0 && !mayStay && !isMovable ? [] : own;
  const directories = [...others.filter((it) => !isWithinAny(it, awaited)), ...awaited];
  const stays = pinned || awaited.length > 0 || (mayStay && (isPresumed || directories.length > 0));
  const mark = markOf(primitive);
  const tied = stays ? [...directories, mark] : [];
  return { ...shape, isMovable, written: directories, tied, read: [], mark };
}

/**
 * The directories of `replicate`, until the first of them has reached its volume. Only one node has their data, so one member of the
 * owner stays with it: a database, which may stay anyway, or else the first one that can write.
 */
function awaitedDirectories({ mirrored }: Context, { unit, primitive }: Part): readonly string[] {
  const owner = chainTo([unit], primitive.id).find(({ meta }) => meta.replicate !== undefined);
  if (owner?.meta.replicate === undefined || mirrored(primitive.id).length > 0) return [];
  const writers = primitivesOf(owner).filter(({ agent }) => kindOf(agent).writesOnHost);
  const chosen = writers.find((it) => knownData(it)?.isDatabase) ?? writers[0];
  return chosen === primitive ? owner.meta.replicate.paths.map(plainPath) : [];
}

/** Until a node has looked, a known server is presumed to have data, unless the configuration gives it storage that moves. */
function directoriesOf(
  context: Context,
  { unit, primitive }: Part,
): { readonly directories: readonly string[]; readonly isPresumed: boolean } {
  const found = foundPaths(context, primitive);
  const usual = found === undefined ? knownData(primitive) : undefined;
  if (usual === undefined && !found?.length) return { directories: [], isPresumed: false };
  const { config } = context;
  const mounted = directoriesBefore(config, unit, primitive);
  const mirrored = context.mirrored(primitive.id);
  if (found !== undefined) {
    const directories = found.filter((path) => !isWithinAny(path, [...mounted, ...mirrored]));
    return { directories, isPresumed: false };
  }
  const { directory } = usual ?? {};
  const hasStorage =
    mounted.length > 0 ||
    (directory === undefined
      ? mirrored.length > 0
      : isWithinAny(directory, [...mirrored, ...clusterMounts(config)]));
  return { directories: hasStorage || !directory ? [] : [directory], isPresumed: !hasStorage };
}

/**
 * Whether `data: local` holds although no data is known. One from `defaults` does not: it is meant for resources with data. In a
 * group the servers hold it, so that an address, which starts first, does not choose the node.
 */
function isPinned(context: Context, unit: ResourceConfig, primitive: PrimitiveConfig): boolean {
  if ((context.facts.level ?? 1) < HOST_DATA_LEVEL) return false;
  const chain = chainTo([unit], primitive.id);
  if (!chain.some(({ meta }) => meta.data === 'local')) return false;
  const members = primitivesOf(unit);
  if (members.some(({ id }) => context.mirrored(id).length > 0)) return false;
  const canWrite = ({ agent }: PrimitiveConfig): boolean =>
    kindOf(agent).writesOnHost === true || kindOf(agent).data !== undefined;
  return primitive.meta.data === 'local' || canWrite(primitive) || !members.some(canWrite);
}

/** A command may contain a password, and every user can read the status. */
function markOf({ id, agent, parameters }: PrimitiveConfig): string {
  const { service, command, writesOnHost } = kindOf(agent);
  const line = command?.(parameters);
  const program = line && createHash('sha256').update(line).digest('hex').slice(0, 8);
  return `${MARK}${service?.(agent) ?? (writesOnHost ? (program ?? agentName(agent)) : id)}`;
}

function foundPaths({ facts }: Context, { id }: PrimitiveConfig): readonly string[] | undefined {
  return facts.data?.found.find(({ resource }) => resource === id)?.paths;
}

/** With the parameters of every node. */
function usesOf(
  { id, agent, parameters, variants = [] }: PrimitiveConfig,
  found: readonly string[],
): readonly DataUse[] {
  const own = [{}, ...variants.map((variant) => variant.parameters)];
  return own.flatMap((given) => kindOf(agent).data?.({ ...parameters, ...given }, id, found) ?? []);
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
    .flatMap(mountPointOf);
}

function mountPointOf({ agent, parameters }: PrimitiveConfig): readonly string[] {
  const directory = kindOf(agent).mountPoint?.(parameters, agent);
  return directory === undefined ? [] : [directory];
}

function namesOf(uses: readonly DataUse[]): readonly string[] {
  return [...new Set(uses.map(({ name }) => name))];
}
