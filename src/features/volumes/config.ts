import type { FeatureConfig } from '../../model/config-file/feature-config.ts';
import { checkReplicate } from './config/check-replicate.ts';

export const featureConfig: FeatureConfig = {
  keys: [],
  check: checkReplicate,
  nodePlaces: ['resources', 'groups'].map((section) => [section, '*', 'replicate', 'nodes']),
};
