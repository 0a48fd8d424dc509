import type { FeatureModel, Unpromotable } from '../../model/feature-model.ts';
import type { Snapshot } from '../../model/plan.ts';
import { bannedResources, isBanAttribute } from './model/bans.ts';

export const featureModel: FeatureModel = {
  unpromotable: outdatedCopies,
  // Which copy had the current data at the time of a backup says nothing about today.
  isPassingAttribute: isBanAttribute,
};

/** Copies of DRBD that must not be promoted, because another node has written without them. */
function outdatedCopies({ config, status }: Snapshot): readonly Unpromotable[] {
  return bannedResources(config, status).flatMap(({ primitive: { id: resource }, current }) =>
    status.members
      .filter(({ node }) => !current.includes(node))
      .map(({ node }) => ({
        resource,
        node,
        reason: { rule: 'data-outdated', resource, node, current },
      })),
  );
}
