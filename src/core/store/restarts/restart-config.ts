/** The part of `mayRestartLocally` that depends on the configuration. */

import {
  type ClusterConfig,
  defaultNode,
  INFINITY_SCORE,
  type PrimitiveConfig,
  type ResourceConfig,
  type Rule,
} from '../../../model/config.ts';
import type { NodeId, ResourceId } from '../../../model/ids.ts';
import { kindOf } from '../../../model/kinds/kinds.ts';
import { onFailOfMonitor } from '../../../model/resources/on-fail.ts';
import { chainTo, partsOf, settingsOf } from '../../../model/resources/resource-settings.ts';
import { primitivesOf } from '../../../model/resources/resources.ts';
import { addressesOf, isWarm, serversOf } from '../../../model/resources/warm-standby.ts';
import { primitivesNamed } from '../../../model/rules/primitives-named.ts';
import { ruleNames } from '../../../model/rules/rule-names.ts';

/** The resource at the top level of the configuration that contains a dead primitive. */
export interface Whole {
  readonly ids: ReadonlySet<ResourceId>;
  /** The primitives that must run on the node of the dead one, which is among them. */
  readonly together: readonly PrimitiveConfig[];
  /** The floating addresses of a warm standby. */
  readonly addresses: readonly PrimitiveConfig[];
  /** `together` has a copy on each node. */
  readonly isCopied: boolean;
}

/** Undefined: by the configuration, the death of this primitive may lead to more than its stop and its start. */
export function wholeAround(
  config: ClusterConfig,
  primitive: PrimitiveConfig,
  wallMs: number,
): Whole | undefined {
  const top = chainTo(config.resources, primitive.id).at(-1);
  if (top === undefined || !isPlain(top) || !isRestartedAfterDeath(config, primitive))
    return undefined;
  const ids = new Set(primitivesOf(top).map(({ id }) => id));
  const together = isWarm(top) ? serversOf(top) : primitivesOf(top);
  const addresses = isWarm(top) ? addressesOf(top) : [];
  const isCopied = isWarm(top) || top.kind === 'clone';
  const areWanted = [...ids].every((id) => {
    const settings = settingsOf(config, id, wallMs);
    const { targetRole, managed, maintenance, needs, fit } = settings;
    const stays = top.kind === 'clone' || (settings.stickiness ?? config.options.stickiness) > 0;
    const isActive = targetRole === 'started' && managed && !maintenance;
    return isActive && stays && needs !== 'unfencing' && fit === undefined;
  });
  const isLast = together.at(-1) === primitive;
  const isAlone = isLast || settingsOf(config, primitive.id, wallMs).independent === true;
  const isHost = config.resources.some((other) => livesIn(other, top.id, ids));
  return areWanted && isAlone && !isHost ? { ids, together, addresses, isCopied } : undefined;
}

function isPlain(resource: ResourceConfig): boolean {
  if (resource.kind === 'bundle') return false;
  if (resource.kind === 'clone') {
    const { promotable, notify, unique, ordered, max, maxPerNode } = resource;
    if (promotable || notify || unique || ordered || max !== undefined || maxPerNode > 1)
      return false;
  } else if (resource.inside !== undefined) return false;
  if (resource.kind === 'primitive') return resource.guest === undefined;
  return partsOf(resource).every(isPlain);
}

/** The start of an address has a preparation, and features that follow its order. */
function isRestartedAfterDeath(config: ClusterConfig, primitive: PrimitiveConfig): boolean {
  if (kindOf(primitive.agent).setsAddresses) return false;
  return primitive.operations.monitors.every(
    (monitor) => (onFailOfMonitor(config, primitive, monitor) ?? 'restart') === 'restart',
  );
}

function livesIn(resource: ResourceConfig, top: ResourceId, ids: ReadonlySet<ResourceId>): boolean {
  const inside = 'inside' in resource ? resource.inside : undefined;
  if (inside !== undefined && (inside === top || ids.has(inside))) return true;
  return partsOf(resource).some((part) => livesIn(part, top, ids));
}

/** Whether the options of the cluster and of a node leave placement to rules and stickiness. */
export function isOrdinaryNode({ options, nodes }: ClusterConfig, node: NodeId): boolean {
  const { maintenance, stopAll, symmetric, placement, health } = options;
  const isOn = !maintenance && !stopAll && symmetric;
  if (!isOn || placement !== 'default' || health.strategy !== 'none') return false;
  const own = nodes[node] ?? defaultNode;
  const isMember = (own.kind ?? 'member') === 'member' && own.role !== 'witness';
  return isMember && !own.standby && !own.softStandby && !own.maintenance;
}

/**
 * Whether the rules about a resource only name nodes, and like none of the `others` better than this one. Any other rule ties
 * it to a resource, a ticket, an attribute or the time.
 */
export function rulesKeepItOn(
  config: ClusterConfig,
  { ids }: Whole,
  { node, others }: { readonly node: NodeId; readonly others: readonly NodeId[] },
  wallMs: number,
): boolean {
  const isAbout = (rule: Rule): boolean =>
    ruleNames(rule).some((name) => primitivesNamed(config, name).some(({ id }) => ids.has(id)));
  const scores = new Map<NodeId, number>();
  for (const rule of config.rules.filter(isAbout)) {
    if (rule.kind !== 'location' && rule.kind !== 'only') return false;
    if (rule.role !== undefined || rule.probe !== undefined) return false;
    if ((rule.untilMs ?? Number.POSITIVE_INFINITY) <= wallMs) continue;
    if (rule.kind === 'only' ? !rule.nodes.includes(node) : rule.node === node && rule.score < 0)
      return false;
    if (rule.kind === 'only' || rule.score < 0) continue;
    // A rule counts at least once, and at most once for each primitive.
    const times = rule.node === node ? 1 : primitivesNamed(config, rule.resource).length;
    scores.set(rule.node, (scores.get(rule.node) ?? 0) + times * rule.score);
  }
  const most = Math.min(scores.get(node) ?? 0, INFINITY_SCORE - 1);
  return others.every((other) => (scores.get(other) ?? 0) <= most);
}
