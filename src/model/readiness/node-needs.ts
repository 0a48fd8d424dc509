import { type ClusterConfig, INFINITY_SCORE, type PrimitiveConfig, type Rule } from '../config.ts';
import { featureModels } from '../feature-model.ts';
import type { NodeId, ResourceId } from '../ids.ts';
import { fullUnitOf, kindOf, resourceKinds } from '../kinds/kinds.ts';
import { parametersOn } from '../resources/resource-settings.ts';
import { allPrimitives, primitivesOf } from '../resources/resources.ts';
import { isWarm, serversOf } from '../resources/warm-standby.ts';
import { checksByAttribute } from '../rules/check-attribute.ts';
import { conditionHolds } from '../rules/condition-holds.ts';
import { attributeTests } from '../rules/condition-outcomes.ts';
import { relationsOf } from '../rules/relations.ts';
import type { Listening } from './lacks.ts';
import { type Need, needsOf } from './needs.ts';

export interface NodeFacts {
  readonly node: NodeId;
  /** Beside those of the configuration. */
  readonly attributes: Readonly<Record<string, string>>;
  /** The ports that resources were seen to use, on any node. */
  readonly listening: readonly Listening[];
  /** The time for rules with dates. */
  readonly wallMs: number;
}

/** The primitives that a name in a rule stands for. */
type Names = (name: string) => readonly ResourceId[];

/** No resource mounts anything here. */
const systemPath = /^(?:\/usr)?\/(?:s?bin|lib)\//;
/** Files here come and go. */
const passingPath = /^(?:\/var)?\/(?:run|tmp)(?:\/|$)/;

/**
 * What a node must have for the resources that may run on it. Needs that another resource may meet by its start, such as
 * a path on a file system that it mounts, are left out: in doubt, there is no alarm. With `definitions`, only these count,
 * in place of the configured ones.
 */
export function needsOn(
  config: ClusterConfig,
  facts: NodeFacts,
  definitions?: readonly PrimitiveConfig[],
): readonly Need[] {
  const { node } = facts;
  if (config.nodes[node]?.role === 'witness') return [];
  const attributes = { ...config.nodes[node]?.attributes, ...facts.attributes };
  const names = namesOf(config);
  const excluded = excludedFrom(config, names, { ...facts, attributes });
  const prepared = preparedByOthers(config, names);
  const primitives = allPrimitives(config).map((primitive) => ({
    ...primitive,
    parameters: parametersOn(primitive, node, attributes),
  }));
  const mounts = primitives.flatMap(
    ({ agent, parameters }) => kindOf(agent).mountPoint?.(parameters, agent) ?? [],
  );
  const ports = portsOf(config, facts.listening);
  const apart = apartFrom(config, names);
  const holders = new Map(primitives.map((primitive) => [primitive.id, holderNames(primitive)]));
  return (definitions ?? primitives)
    .filter(({ id }) => !excluded.has(id))
    .flatMap((primitive) => {
      const { id: resource } = primitive;
      const more = (ports.get(resource) ?? []).map(
        (what): Need => ({ resource, kind: 'port', what }),
      );
      const programs = featureModels
        .flatMap((feature) => feature.programs?.(config, resource) ?? [])
        .map((what): Need => ({ resource, kind: 'program', what }));
      const sharedWith = [resource, ...(apart.get(resource) ?? [])].flatMap(
        (id) => holders.get(id) ?? [],
      );
      return [...needsOf(primitive), ...programs, ...more]
        .filter((need) => isCertain(need, prepared.has(resource), mounts))
        .map((need) => (need.kind === 'port' ? { ...need, sharedWith } : need));
    });
}

const RESOURCES_PER_PAUSE = 200;

/** With many resources the pauses between two looks at the host grow by this factor, so that the share of processor time does not. */
export function pauseScale(config: ClusterConfig): number {
  return Math.ceil(allPrimitives(config).length / RESOURCES_PER_PAUSE) || 1;
}

/** The primitives that may never run on a node. */
export function excludedOn(config: ClusterConfig, facts: NodeFacts): ReadonlySet<ResourceId> {
  const own = config.nodes[facts.node];
  if (own?.role === 'witness') return new Set(allPrimitives(config).map(({ id }) => id));
  const attributes = { ...own?.attributes, ...facts.attributes };
  return excludedFrom(config, namesOf(config), { ...facts, attributes });
}

function isCertain(
  { kind, what, device }: Need,
  isPrepared: boolean,
  mounts: readonly string[],
): boolean {
  if (kind === 'agent' || kind === 'unit' || kind === 'port') return true;
  // No other resource brings what a runner checks.
  if (resourceKinds.some(({ needKinds }) => needKinds?.includes(kind))) return true;
  if (kind === 'address') return !isPrepared || device === undefined;
  if (kind === 'program' && (!what.includes('/') || systemPath.test(what))) return true;
  if (isPrepared) return false;
  if (kind === 'device') return true;
  const isMounted = mounts.some((mount) => `${what}/`.startsWith(mount));
  return what.startsWith('/') && !isMounted && !passingPath.test(what);
}

/** The names under which the processes of a resource hold a port. */
export function holderNames({ id, agent }: PrimitiveConfig): readonly string[] {
  const unit = fullUnitOf(agent);
  if (unit === undefined) return [id];
  return [id, unit, unit.replace(/\.service$/, '.socket')];
}

function portsOf(
  config: ClusterConfig,
  listening: readonly Listening[],
): ReadonlyMap<ResourceId, readonly string[]> {
  return new Map([
    ...listening.map(({ resource, addresses }) => [resource, addresses] as const),
    ...featureModels.flatMap((feature) => feature.ports?.(config) ?? []),
  ]);
}

function namesOf({ resources, tags = {} }: ClusterConfig): Names {
  const known = new Map<string, ResourceId[]>();
  for (const resource of resources) {
    const inner = resource.kind === 'clone' ? [resource.of.id] : [];
    for (const { id, template } of primitivesOf(resource)) {
      for (const name of new Set([id, resource.id, ...inner, ...(template ? [template] : [])])) {
        add(known, name, id);
      }
    }
  }
  const direct: Names = (name) => known.get(name) ?? [];
  return (name) => (Object.hasOwn(tags, name) ? (tags[name] ?? []).flatMap(direct) : direct(name));
}

/** The primitives that rules keep from the node, with those that must run beside them. */
function excludedFrom(
  config: ClusterConfig,
  names: Names,
  facts: NodeFacts,
): ReadonlySet<ResourceId> {
  const barred = new Set<ResourceId>();
  const invited = new Set<ResourceId>();
  const checks = checksByAttribute(config);
  for (const rule of config.rules) {
    const tests = 'when' in rule && rule.when !== undefined ? attributeTests(rule.when) : [];
    const given = verdictOf(rule, facts);
    // A check may succeed there at any moment.
    const verdict =
      given === 'barred' && tests.some(({ name }) => checks.has(name)) ? undefined : given;
    if (verdict === undefined || !('resource' in rule)) continue;
    for (const id of names(rule.resource)) (verdict === 'barred' ? barred : invited).add(id);
  }
  const followers = new Map<ResourceId, ResourceId[]>();
  for (const resource of config.resources) {
    const ids = primitivesOf(resource).map(({ id }) => id);
    const isInvited = config.options.symmetric !== false || ids.some((id) => invited.has(id));
    // The servers of a warm standby also run where its address may not.
    const deciding = isWarm(resource) ? serversOf(resource).map(({ id }) => id) : ids;
    // Containers have their programs in their images.
    const isOut = !isInvited || resource.kind === 'bundle' || deciding.some((id) => barred.has(id));
    for (const id of isOut ? ids : []) barred.add(id);
  }
  for (const rule of config.rules) {
    if (rule.kind !== 'colocation' || rule.score < INFINITY_SCORE) continue;
    if (rule.by !== undefined || rule.dependentRole !== undefined) continue;
    for (const primary of names(rule.primary)) add(followers, primary, ...names(rule.dependent));
  }
  return new Set([...barred, ...reachedFrom(barred, followers)]);
}

function verdictOf(
  rule: Rule,
  { node, attributes, wallMs }: NodeFacts,
): 'barred' | 'invited' | undefined {
  if (rule.kind !== 'location' && rule.kind !== 'only' && rule.kind !== 'condition')
    return undefined;
  // After a ban with an end, the node will be needed again.
  if (rule.role !== undefined || rule.untilMs !== undefined) return undefined;
  const valueFor = (name: string): string | undefined =>
    name === '#uname' ? node : attributes[name];
  const when = rule.kind === 'location' ? undefined : rule.when;
  const holds = when !== undefined && conditionHolds(when, { nowMs: wallMs, valueOf: valueFor });
  if (rule.kind === 'only') return rule.nodes.includes(node) || holds ? 'invited' : 'barred';
  if (rule.kind === 'location' ? rule.node !== node : !holds) return undefined;
  return typeof rule.score === 'number' && rule.score <= -INFINITY_SCORE ? 'barred' : 'invited';
}

/** The primitives that follow one whose start may bring files or devices. */
function preparedByOthers(config: ClusterConfig, names: Names): ReadonlySet<ResourceId> {
  const followers = new Map<ResourceId, ResourceId[]>();
  for (const { primary, dependent, kind } of relationsOf(config)) {
    if (kind === 'avoids') continue;
    for (const id of names(primary)) add(followers, id, ...names(dependent));
  }
  const bringing = allPrimitives(config).filter(
    ({ agent }) => !kindOf(agent).setsAddresses && !kindOf(agent).onlyChecks,
  );
  return reachedFrom(
    bringing.map(({ id }) => id),
    followers,
  );
}

/** For each primitive those that rules keep on other nodes. */
function apartFrom(
  config: ClusterConfig,
  names: Names,
): ReadonlyMap<ResourceId, readonly ResourceId[]> {
  const apart = new Map<ResourceId, ResourceId[]>();
  for (const { primary, dependent, kind } of relationsOf(config)) {
    if (kind !== 'avoids') continue;
    for (const id of names(primary)) add(apart, id, ...names(dependent));
    for (const id of names(dependent)) add(apart, id, ...names(primary));
  }
  return apart;
}

/** All that follow one of the first ones, in any number of steps. */
function reachedFrom(
  first: Iterable<ResourceId>,
  followers: ReadonlyMap<ResourceId, readonly ResourceId[]>,
): ReadonlySet<ResourceId> {
  const reached = new Set([...first].flatMap((id) => followers.get(id) ?? []));
  for (const id of reached) for (const next of followers.get(id) ?? []) reached.add(next);
  return reached;
}

function add<Key>(lists: Map<Key, ResourceId[]>, key: Key, ...ids: readonly ResourceId[]): void {
  const list = lists.get(key) ?? [];
  list.push(...ids);
  lists.set(key, list);
}
