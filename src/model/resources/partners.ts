import { type ClusterConfig, INFINITY_SCORE } from '../config.ts';
import { isExclusive, primitiveOf, type ResourceId } from '../ids.ts';
import { type InstanceStatus, isAlive } from '../status.ts';
import { chainTo } from './resource-settings.ts';
import { primitivesOf } from './resources.ts';

type Config = Pick<ClusterConfig, 'resources' | 'rules'>;

/** A running instance on another node that belongs on the same node as this one, by its group or by a rule. */
export function partnerElsewhere(
  config: Config,
  instances: readonly InstanceStatus[],
  { instance, node }: Pick<InstanceStatus, 'instance' | 'node'>,
): InstanceStatus | undefined {
  if (!isExclusive(instance)) return undefined;
  const partners = partnersOf(config, primitiveOf(instance));
  return instances.find(
    (it) =>
      it.node !== node &&
      isExclusive(it.instance) &&
      partners.has(primitiveOf(it.instance)) &&
      isAlive(it),
  );
}

/** Includes the primitive itself. */
function partnersOf({ resources, rules }: Config, id: ResourceId): ReadonlySet<ResourceId> {
  const wholeOf = (name: ResourceId): readonly ResourceId[] =>
    chainTo(resources, name)
      .slice(-1)
      .flatMap(primitivesOf)
      .map((it) => it.id);
  const ties = rules.flatMap((rule) =>
    rule.kind === 'colocation' && rule.score >= INFINITY_SCORE && rule.by === undefined
      ? [[rule.dependent, rule.primary].flatMap(wholeOf)]
      : [],
  );
  return new Set([...wholeOf(id), ...ties.filter((tie) => tie.includes(id)).flat()]);
}
