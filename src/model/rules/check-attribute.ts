import type { ClusterConfig, PrimitiveConfig } from '../config.ts';
import { kindOf } from '../kinds/kinds.ts';
import { allPrimitives } from '../resources/resources.ts';

/** The attribute of its node to which a check reports `ok` or `failed`; undefined: it is no such check. */
export function attributeOfCheck({ agent, parameters }: PrimitiveConfig): string | undefined {
  return kindOf(agent).attribute?.(parameters);
}

/** The checks of a configuration by the attribute that they set. */
export function checksByAttribute(
  config: Pick<ClusterConfig, 'resources'>,
): ReadonlyMap<string, PrimitiveConfig> {
  return new Map(
    allPrimitives(config).flatMap((check) => {
      const name = attributeOfCheck(check);
      return name === undefined ? [] : [[name, check] as const];
    }),
  );
}
