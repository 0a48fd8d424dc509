/**
 * The scheduler sees a group with a warm standby as two units: a group of its addresses, under the name of the group, and
 * a clone of its servers. The names of the clone exist only in here: `asWritten` takes them out of every reason.
 */

import type {
  CloneConfig,
  ClusterConfig,
  GroupConfig,
  ResourceConfig,
  ResourceSetConfig,
  Rule,
} from '../../model/config.ts';
import type { ResourceId } from '../../model/ids.ts';
import { ADDRESS_RULES_LEVEL } from '../../model/levels.ts';
import type { Snapshot, Wish } from '../../model/plan.ts';
import { addressesOf, isWarm, serversOf, warmGroupOf } from '../../model/resources/warm-standby.ts';
import { ordersOf } from './links.ts';

/** No name in a file has a slash. */
const madeName = /\/(?:copies|servers)$/;

/** The name of the clone of a group's servers. */
export function copiesName(group: ResourceId): ResourceId {
  return `${group}/copies` as ResourceId;
}

/** A reason, or anything else, with the names that people wrote. */
export function asWritten<T>(value: T): T {
  if (Array.isArray(value)) return value.map(asWritten) as T;
  if (typeof value !== 'object' || value === null) return value;
  const entries = Object.entries(value).map(([key, item]) => {
    const isName = typeof item === 'string' && key !== 'text';
    return [key, isName ? item.replace(madeName, '') : asWritten(item)];
  });
  return Object.fromEntries(entries) as T;
}

/** A cache: a configuration object never changes. */
const known = new WeakMap<
  ClusterConfig,
  { readonly level: number; readonly split: ClusterConfig }
>();

/** The snapshot for the scheduler; the same object if no group has a warm standby. */
export function splitWarmGroups(snapshot: Snapshot): Snapshot {
  const { config, wishes } = snapshot;
  const { level = 1 } = snapshot.status;
  const last = known.get(config);
  const split = last?.level === level ? last.split : splitConfig(config, level);
  known.set(config, { level, split });
  if (split === config) return snapshot;
  return { ...snapshot, config: split, wishes: wishes.map((wish) => splitWish(wish, config)) };
}

/** A move is one of the addresses, and a restart one of the servers. */
function splitWish(wish: Wish, config: ClusterConfig): Wish {
  if (wish.kind === 'move') {
    return { ...wish, resource: warmGroupOf(config, wish.resource)?.id ?? wish.resource };
  }
  const isGroup = config.resources.some((item) => item.id === wish.resource && isWarm(item));
  return isGroup ? { ...wish, resource: copiesName(wish.resource) } : wish;
}

function splitConfig(config: ClusterConfig, level: number): ClusterConfig {
  const groups = config.resources.filter(isWarm);
  if (groups.length === 0) return config;
  const placed = (name: ResourceId): ResourceId => warmGroupOf(config, name)?.id ?? name;
  const tags = Object.entries(config.tags ?? {}).map(([tag, names]) => [
    tag,
    [...new Set(names.map(placed))],
  ]);
  return {
    ...config,
    resources: config.resources.flatMap(splitResource),
    tags: Object.fromEntries(tags),
    rules: config.rules.flatMap((rule) => [
      withNames(rule, placed),
      ...groups.flatMap((group) => rulesForServers(rule, group, config, level)),
    ]),
  };
}

function splitResource(resource: ResourceConfig): readonly ResourceConfig[] {
  if (!isWarm(resource)) return [resource];
  const { id, meta, variants } = resource;
  const servers: GroupConfig = {
    kind: 'group',
    id: `${id}/servers` as ResourceId,
    members: serversOf(resource),
    meta: {},
  };
  const copies: CloneConfig = {
    kind: 'clone',
    id: copiesName(id),
    of: servers,
    max: undefined,
    maxPerNode: 1,
    interleave: true,
    meta,
    ...(variants === undefined ? {} : { variants }),
  };
  return [{ ...resource, members: addressesOf(resource) }, copies];
}

/** A rule about a server means the place of its group, as it does without a warm standby. */
function withNames(rule: Rule, placed: (name: ResourceId) => ResourceId): Rule {
  const inSet = (set: ResourceSetConfig): ResourceSetConfig => ({
    ...set,
    resources: [...new Set(set.resources.map(placed))],
  });
  switch (rule.kind) {
    case 'location':
    case 'condition':
    case 'only':
      return { ...rule, resource: placed(rule.resource) };
    case 'colocation':
      return { ...rule, dependent: placed(rule.dependent), primary: placed(rule.primary) };
    case 'order':
      return { ...rule, first: placed(rule.first), then: placed(rule.then) };
    case 'colocation-sets':
    case 'order-sets':
      return { ...rule, sets: rule.sets.map(inSet) };
    case 'ticket':
      return rule;
  }
}

/**
 * What a rule about the group or a member demands of the servers: their nodes, their tickets, and what starts first. A rule
 * about the place of an address demands nothing: it may depend on a check of the servers.
 */
function rulesForServers(
  rule: Rule,
  group: GroupConfig,
  config: ClusterConfig,
  level: number,
): readonly Rule[] {
  const isPlace = 'resource' in rule && level >= ADDRESS_RULES_LEVEL;
  const members = isPlace ? serversOf(group) : group.members;
  const own = new Set([group.id, ...members.flatMap((it) => [it.id, it.template ?? it.id])]);
  const isAbout = (name: ResourceId): boolean =>
    own.has(name) || (config.tags?.[name] ?? []).some((item) => own.has(item));
  const id = `${rule.id}/copies`;
  const resource = copiesName(group.id);
  switch (rule.kind) {
    case 'location':
    case 'condition':
    case 'only':
      return isAbout(rule.resource) ? [{ ...rule, id, resource }] : [];
    case 'ticket': {
      const isNeeded = rule.resources.some((item) => isAbout(item.resource));
      return isNeeded ? [{ ...rule, id, resources: [{ resource }] }] : [];
    }
    case 'order':
    case 'order-sets':
      return ordersOf(rule)
        .filter(({ first, then }) => isAbout(then) && !isAbout(first))
        .map((order): Rule => {
          const first = warmGroupOf(config, order.first)?.id ?? order.first;
          return { ...order, kind: 'order', id, first, then: resource };
        });
    case 'colocation':
    case 'colocation-sets':
      return [];
  }
}
