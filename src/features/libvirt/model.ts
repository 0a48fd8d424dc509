import type { FeatureModel } from '../../model/feature-model.ts';
import { hasDefinedMemory, withDefinedMemory } from './model/defined-memory.ts';

export const featureModel: FeatureModel = {
  hasMeasuredUses: hasDefinedMemory,
  withMeasuredUses: withDefinedMemory,
};
