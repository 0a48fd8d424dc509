import type { ClusterConfig, PrimitiveConfig } from './config.ts';
import { allPrimitives } from './resources.ts';

/** The attribute of its node to which a check reports `ok` or `failed`; undefined: it is no such check. */
export function attributeOfCheck({ agent, parameters }: PrimitiveConfig): string | undefined {
  return agent.kind === 'check' ? parameters.attribute : undefined;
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
