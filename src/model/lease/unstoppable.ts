import { type BeyondLease, beyondLeaseIn } from '../agents/beyond-lease.ts';
import type { ClusterConfig } from '../config.ts';
import { needsProof, waitsForProof } from '../fencing/takeover-needs.ts';
import type { ResourceId } from '../ids.ts';
import { settingsOf } from '../resources/resource-settings.ts';
import { allPrimitives } from '../resources/resources.ts';
import { FEATURE_LEVEL } from '../version.ts';
import type { HazardFacts } from './hazards.ts';
import { mayRunTwice } from './outlasting.ts';

export interface Unstoppable extends BeyondLease {
  readonly resource: ResourceId;
}

/**
 * Resources that a node which is cut off cannot stop, and about which the user has not decided. Only a person can confirm that their
 * node is off, so they have no automatic failover. Below `SAFE_DEFAULTS_LEVEL` they start elsewhere all the same.
 * @param isProvable whether fence devices can fence every node that runs resources
 */
export function unstoppable(
  config: Pick<ClusterConfig, 'resources' | 'defaults' | 'options'>,
  isProvable: boolean,
  facts: HazardFacts & { readonly level?: number | undefined } = { level: FEATURE_LEVEL },
): readonly Unstoppable[] {
  return allPrimitives(config).flatMap((primitive) => {
    const beyond = beyondLeaseIn(facts, primitive);
    if (beyond === undefined) return [];
    const { id } = primitive;
    const settings = settingsOf(config, id);
    const isFenced =
      isProvable && waitsForProof({ primitive, settings }, config.options, true, facts);
    const isDecided =
      needsProof(settings.needs, config.options) || mayRunTwice(config, id, facts.level);
    return isFenced || isDecided ? [] : [{ resource: id, ...beyond }];
  });
}
