import type { FeatureConfig } from '../../model/config-file/feature-config.ts';
import { chainTo } from '../../model/resources/resource-settings.ts';
import { reservedIpHazards } from './config/reserved-ips.ts';
import { assignedAddresses } from './model/assigned-addresses.ts';

/** `via` is a parameter of addresses, so the feature has no key of its own. */
export const featureConfig: FeatureConfig = {
  keys: [],
  hazards: reservedIpHazards,
  check(config, root) {
    for (const { id } of assignedAddresses(config)) {
      const clone = chainTo(config.resources, id).find(({ kind }) => kind === 'clone');
      if (clone === undefined) continue;
      root
        .in('clones', clone.id)
        .add(
          `a provider sends the address of ${id} to one server, so it cannot have copies`,
          'use a group with `warm-standby: true`',
        );
    }
  },
};
