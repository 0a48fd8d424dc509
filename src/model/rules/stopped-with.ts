import type { ClusterConfig, PrimitiveConfig, Rule } from '../config.ts';
import type { ResourceId } from '../ids.ts';
import { chainTo } from '../resources/resource-settings.ts';
import { primitivesOf } from '../resources/resources.ts';
import { addressesOf, isWarm, warmGroupOf } from '../resources/warm-standby.ts';
import { primitivesNamed } from './primitives-named.ts';
import { relationsOf } from './relations.ts';

/** The primitives that a rule about the place of this name keeps off a node: whole groups, or the addresses of a warm standby. */
export function placedWith(config: ClusterConfig, name: ResourceId): readonly PrimitiveConfig[] {
  const members = primitivesNamed(config, name).flatMap((primitive) => {
    const whole = chainTo(config.resources, primitive.id).at(-1) ?? primitive;
    const isAddress = isWarm(whole) && warmGroupOf(config, primitive.id) === undefined;
    return isAddress ? addressesOf(whole) : primitivesOf(whole);
  });
  return [...new Set(members)];
}

/** These primitives, and all that cannot run without them because of a group, a colocation or an order. */
export function stoppedWith(
  config: ClusterConfig,
  first: readonly PrimitiveConfig[],
): readonly PrimitiveConfig[] {
  const rules = new Map(config.rules.map((rule) => [rule.id, rule]));
  const followers = new Map<ResourceId, PrimitiveConfig[]>();
  for (const { dependent, primary, kind, rule } of relationsOf(config)) {
    if (kind !== 'needs') continue;
    const needing = needingOf(config, dependent, rules.get(rule ?? ''));
    // In a rule, a server of a warm standby stands for the addresses of its group.
    const named = rule === undefined ? primary : (warmGroupOf(config, primary)?.id ?? primary);
    for (const { id } of primitivesNamed(config, named)) {
      followers.set(id, [...(followers.get(id) ?? []), ...needing]);
    }
  }
  const stopped = new Set(first);
  for (const { id } of stopped) for (const next of followers.get(id) ?? []) stopped.add(next);
  return [...stopped];
}

/** Of a warm standby, a colocation holds only for the addresses, and an order for all members. */
function needingOf(
  config: ClusterConfig,
  dependent: ResourceId,
  rule: Rule | undefined,
): readonly PrimitiveConfig[] {
  return primitivesNamed(config, dependent).flatMap((primitive) => {
    const whole = chainTo(config.resources, primitive.id).at(-1);
    if (rule === undefined || !isWarm(whole)) return [primitive];
    return rule.kind === 'order' || rule.kind === 'order-sets' ? whole.members : addressesOf(whole);
  });
}
