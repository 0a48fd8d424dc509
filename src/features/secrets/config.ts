import type { FeatureConfig } from '../../model/config-file/feature-config.ts';
import { SECRETS_LEVEL } from '../../model/levels.ts';
import { usesIn } from './model.ts';

/** Secrets have no key of their own. An older node would take the name of one for its value. */
export const featureConfig: FeatureConfig = {
  keys: [],
  newerValues: (file) =>
    usesIn(file)
      .filter(({ isByPath }) => !isByPath)
      .map(({ path }) => ({ path, level: SECRETS_LEVEL })),
};
