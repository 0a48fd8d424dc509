import type { FeatureNode } from '../../core/node/feature-node.ts';
import { allPrimitives } from '../../model/resources/resources.ts';
import { prefixesOf } from './model/prefixes.ts';
import { familyOf } from './model.ts';
import { SpeakerPart } from './node/speaker-part.ts';

export const featureNode: FeatureNode = {
  part: (around) => new SpeakerPart(around),
  report({ state: { config } }) {
    if (config?.bgp === undefined) return {};
    const peers = config.bgp.map(({ name, at, nodes, holdMs }) => ({ name, at, nodes, holdMs }));
    const addresses = allPrimitives(config).flatMap((primitive) =>
      [...new Set(prefixesOf(primitive).map(familyOf))].map((family) => ({
        resource: primitive.id,
        family,
      })),
    );
    return { bgp: { peers, addresses } };
  },
};
