import { type BeyondLease, beyondLeaseIn } from '../agents/beyond-lease.ts';
import type { ClusterConfig } from '../config.ts';
import { waitsForProof } from '../fencing/takeover-needs.ts';
import type { ResourceId } from '../ids.ts';
import { settingsOf } from '../resources/resource-settings.ts';
import { allPrimitives } from '../resources/resources.ts';
import type { HazardFacts } from './hazards.ts';
import { mustRunOnce } from './outlasting.ts';

export interface Unstoppable extends BeyondLease {
  readonly resource: ResourceId;
}

/**
 * Resources that two nodes may run after a network partition: a node that is cut off cannot stop them when its lease ends,
 * and others start them without a proof that it is off.
 * @param isProvable whether fence devices can fence every node that runs resources
 */
export function unstoppable(
  config: Pick<ClusterConfig, 'resources' | 'defaults' | 'options'>,
  isProvable: boolean,
  facts: HazardFacts = {},
): readonly Unstoppable[] {
  return allPrimitives(config).flatMap((primitive) => {
    const beyond = beyondLeaseIn(facts, primitive);
    if (beyond === undefined) return [];
    const { id } = primitive;
    const settings = settingsOf(config, id);
    const isProven = waitsForProof({ primitive, settings }, config.options, isProvable, facts);
    return isProven || settings.acceptSplitBrain === true || !mustRunOnce(config, id)
      ? []
      : [{ resource: id, ...beyond }];
  });
}
