import type { FeatureConfig } from '../../model/config-file/feature-config.ts';
import { kindOf } from '../../model/kinds/kinds.ts';
import { repeatedLinkLocals } from '../../model/network/link-local-uses.ts';
import { allPrimitives } from '../../model/resources/resources.ts';
import { readNotifyParameters } from './model/parameters.ts';

export const featureConfig: FeatureConfig = {
  keys: [],
  hazards: (config) =>
    allPrimitives(config).flatMap(({ id, agent, parameters }) => {
      if (!kindOf(agent).parameters?.some(({ name }) => name === 'follows-device')) return [];
      const { address, device } = readNotifyParameters(parameters);
      const uses = repeatedLinkLocals(config).filter((it) => it.address === address);
      if (device !== undefined || uses.length === 0) return [];
      return {
        path: ['resources', id, 'with', 'follows'],
        message: `${address} is on several devices, so several nodes may be MASTER`,
        hint: 'name one with `follows-device`',
      };
    }),
};
