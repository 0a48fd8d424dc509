import type { ClusterConfig, PrimitiveConfig } from '../../../model/config.ts';
import { featureModels } from '../../../model/feature-model.ts';
import { kindOf } from '../../../model/kinds/kinds.ts';
import type { DeclaredNeed } from '../../../model/readiness/host-needs.ts';
import { excludedOn, type NodeFacts } from '../../../model/readiness/node-needs.ts';
import { parametersOn } from '../../../model/resources/resource-settings.ts';
import { primitivesOf } from '../../../model/resources/resources.ts';

export interface Declared {
  /** With its parameters on the node. */
  readonly primitive: PrimitiveConfig;
  readonly needs: readonly DeclaredNeed[];
}

/** The resources that may run on a node, and for which their kind or a feature needs something there. */
export function declaredOn(config: ClusterConfig, facts: NodeFacts): readonly Declared[] {
  const { node } = facts;
  const attributes = { ...config.nodes[node]?.attributes, ...facts.attributes };
  const all = config.resources.flatMap((top) =>
    primitivesOf(top).flatMap((written) => {
      const primitive = { ...written, parameters: parametersOn(written, node, attributes) };
      const needs = [kindOf(primitive.agent), ...featureModels].flatMap(
        (source) => source.hostNeeds?.({ config, node, primitive, top }) ?? [],
      );
      return needs.length === 0 ? [] : { primitive, needs };
    }),
  );
  if (all.length === 0) return all;
  const excluded = excludedOn(config, facts);
  return all.filter(({ primitive }) => !excluded.has(primitive.id));
}
