/** Corrects the sentence about survival, which only counts votes, for services that no other node can take over. */

import { type ClusterConfig, INFINITY_SCORE, type PrimitiveConfig, type Rule } from '../config.ts';
import { stuckRules } from '../config-file/checks/stuck-rules.ts';
import type { ResourceId } from '../ids.ts';
import { unstoppable } from '../lease/unstoppable.ts';
import { SAFE_DEFAULTS_LEVEL } from '../levels.ts';
import type { DataConfig, DataFacts } from '../local-data/data-facts.ts';
import { dataNotices } from '../local-data/data-notices.ts';
import { dataTies } from '../local-data/data-ties.ts';
import { dataUsers, newCluster } from '../local-data/data-users.ts';
import { replicableOf } from '../local-data/replicable.ts';
import { listText } from '../reason-text.ts';
import { settingsOf } from '../resources/resource-settings.ts';
import { primitivesOf } from '../resources/resources.ts';
import { canBe, type Prospects } from '../rules/condition-outcomes.ts';
import { placedWith } from '../rules/stopped-with.ts';
import type { Survival } from './survival.ts';

/** A resource that stops with one node. */
export interface Stranded {
  readonly resource: ResourceId;
  /** Undefined: no node can run it. */
  readonly node: string | undefined;
}

/** Names in one sentence. */
const NAMED_MAX = 5;

/** The survival with these resources: their nodes are points of failure, and the text does not say that they may fail. */
function withStranded(survival: Survival, stranded: readonly Stranded[]): Survival {
  if (stranded.length === 0) return survival;
  const byNode = Map.groupBy(stranded, ({ node }) => node);
  const parts = [...byNode].slice(0, NAMED_MAX).map(([node, items]) => strandedText(node, items));
  const before = survival.pointsOfFailure;
  const rest = byNode.size > NAMED_MAX ? [`the same for ${byNode.size - NAMED_MAX} more`] : [];
  return {
    ...survival,
    pointsOfFailure: [...new Set([...before, ...stranded.flatMap(({ node }) => node ?? [])])],
    text: [...(before.length === 0 ? [] : [survival.text]), ...parts, ...rest].join('; '),
  };
}

/** Each resource once; the first list decides. */
export function joinStranded(
  first: readonly Stranded[],
  second: readonly Stranded[],
): readonly Stranded[] {
  const known = new Set(first.map(({ resource }) => resource));
  return [...first, ...second.filter(({ resource }) => !known.has(resource))];
}

/** What the failure of a node means for the resources that stop with it. */
export function strandedText(node: string | undefined, items: readonly Stranded[]): string {
  const list = namesText(items.map(({ resource }) => resource));
  return node === undefined
    ? `no node can run ${list}`
    : `if ${node} fails, no other node can run ${list}`;
}

/** The survival that the rules of a configuration leave, on these nodes. `known`: what the caller has found. */
export function survivalByRules(
  survival: Survival,
  config: ClusterConfig,
  nodes: readonly KnownNode[],
  nowMs: number,
  known: readonly Stranded[] = [],
  facts: DataFacts = newCluster,
): Survival {
  const attributes = nodes.flatMap((node) => Object.keys(node.attributes ?? {}));
  const stuck = stuckRules(config, { nowMs, attributes }).find(({ isEvident }) => isEvident);
  const limited = withStranded(
    survival,
    joinStranded(known, strandedByRules(config, nodes, nowMs)),
  );
  if (limited !== survival || survival.pointsOfFailure.length > 0) return limited;
  if (stuck === undefined)
    return withUnstoppable(withLocalData(survival, config, facts), config, facts);
  return { ...survival, text: `a failover is not certain, because of rule ${stuck.rule}` };
}

/**
 * Takes back the promise that any node may fail if a service would stop with its node, or lose its data. A resource that has not
 * started yet has no node, which is then missing among the points of failure.
 */
export function withLocalData(survival: Survival, config: DataConfig, facts: DataFacts): Survival {
  if (survival.pointsOfFailure.length > 0) return survival;
  const users = [...dataUsers(config, facts).values()].filter(
    ({ tied, copies }) => tied.length > 0 && copies === 1,
  );
  const lasting = users.filter(
    (it) => it.said === 'local' || replicableOf(config, facts, it, it.written) !== 'coming',
  );
  const staying = [...new Set(lasting.map(({ unit }) => unit))];
  const waiting = [...new Set(users.map(({ unit }) => unit))].filter((it) => !staying.includes(it));
  const moving = dataNotices(config, facts).flatMap((it) => (it.kind === 'moves' ? it.unit : []));
  const part = (units: readonly string[], one: string, several: string): readonly string[] =>
    units.length === 0 ? [] : [`${namesText(units)} ${units.length === 1 ? one : several}`];
  const parts = [
    ...part(
      staying,
      'stops with the node that has its data',
      'stop with the nodes that have their data',
    ),
    ...part(
      waiting,
      'fails over only once its data is replicated',
      'fail over only once their data is replicated',
    ),
    ...part(moving, 'starts elsewhere without its data', 'start elsewhere without their data'),
  ];
  if (parts.length === 0) return survival;
  const ties = dataTies(config, facts).filter(({ user }) => users.includes(user));
  return {
    ...survival,
    pointsOfFailure: [...new Set(ties.flatMap(({ places }) => places.map(({ node }) => node)))],
    text: `if a node fails, the cluster continues, but ${parts.join(', and ')}`,
  };
}

function withUnstoppable(survival: Survival, config: ClusterConfig, facts: DataFacts): Survival {
  const hasDevice = (config.fencing?.devices.length ?? 0) > 0;
  const names = unstoppable(config, hasDevice, facts).map(({ resource }) => resource);
  if (names.length === 0 || (facts.level ?? 1) < SAFE_DEFAULTS_LEVEL) return survival;
  const verb = names.length === 1 ? 'fails' : 'fail';
  const text = `${survival.text}; ${namesText(names)} ${verb} over only after holdfast fence confirm`;
  return { ...survival, text };
}

function namesText(all: readonly string[]): string {
  const names = all.slice(0, NAMED_MAX);
  return listText(all.length > NAMED_MAX ? [...names, `${all.length - NAMED_MAX} more`] : names);
}

/** A node, with the attributes that it has in the running cluster. */
export interface KnownNode {
  readonly node: string;
  readonly attributes?: Readonly<Record<string, string>> | undefined;
}

/** The resources for which the rules certainly leave one node, or none. An attribute that is unknown may have any value. */
export function strandedByRules(
  config: ClusterConfig,
  known: readonly KnownNode[],
  nowMs: number,
): readonly Stranded[] {
  const runners = known.filter(({ node }) => config.nodes[node]?.role !== 'witness');
  if (runners.length < 2) return [];
  const prospectsOf = ({ node, attributes }: KnownNode): Prospects => ({
    nowMs,
    valuesOf: (name) => {
      const value =
        name === '#uname' ? node : (attributes?.[name] ?? config.nodes[node]?.attributes[name]);
      return value === undefined ? undefined : [value];
    },
  });
  const banned = new Map<PrimitiveConfig, Set<string>>();
  const ban = (primitives: readonly PrimitiveConfig[], nodes: Iterable<string>): void => {
    for (const item of primitives)
      banned.set(item, new Set([...(banned.get(item) ?? []), ...nodes]));
  };
  for (const rule of config.rules) {
    if (!('resource' in rule)) continue;
    const nodes = runners
      .filter((item) => forbids(rule, item.node, prospectsOf(item)))
      .map(({ node }) => node);
    if (nodes.length > 0) ban(placedWith(config, rule.resource), nodes);
  }
  const ties = config.rules.flatMap((rule) => {
    const isTie =
      rule.kind === 'colocation' &&
      rule.score >= INFINITY_SCORE &&
      rule.by === undefined &&
      rule.dependentRole === undefined;
    return isTie && banned.size > 0
      ? [
          {
            dependents: placedWith(config, rule.dependent),
            primaries: placedWith(config, rule.primary),
          },
        ]
      : [];
  });
  const bansOf = (primitives: readonly PrimitiveConfig[]): readonly string[] =>
    primitives.flatMap((item) => [...(banned.get(item) ?? [])]);
  // Dependents inherit bans, also through a chain of colocations.
  for (let count = -1; count !== bansOf([...banned.keys()]).length; ) {
    count = bansOf([...banned.keys()]).length;
    for (const { dependents, primaries } of ties) ban(dependents, bansOf(primaries));
  }
  return config.resources.flatMap((resource) => {
    const wanted = primitivesOf(resource).filter(
      ({ id }) => settingsOf(config, id).targetRole !== 'stopped',
    );
    const bans = new Set(bansOf(wanted));
    const left = runners.filter(({ node }) => !bans.has(node));
    return left.length > 1 ? [] : [{ resource: resource.id, node: left[0]?.node }];
  });
}

function forbids(
  rule: Extract<Rule, { readonly resource: ResourceId }>,
  node: string,
  prospects: Prospects,
): boolean {
  const { role = 'started', untilMs = Number.POSITIVE_INFINITY } = rule;
  if (role !== 'started' || untilMs <= prospects.nowMs) return false;
  if (rule.kind === 'only') {
    const isListed = rule.nodes.some((name) => name === node);
    return !isListed && (rule.when === undefined || !canBe(true, rule.when, prospects));
  }
  if (typeof rule.score !== 'number' || rule.score > -INFINITY_SCORE) return false;
  return rule.kind === 'location' ? rule.node === node : !canBe(false, rule.when, prospects);
}
