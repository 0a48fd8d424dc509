import type { FeatureModel } from '../../model/feature-model.ts';
import { PortProtocol } from '../../model/port-protocol.ts';
import { type UnmetNeed, unmetAttribute } from '../../model/readiness/host-needs.ts';

/** The port follows the applied state by itself, so there are no calls. */
export const needsProtocol: PortProtocol<never, { readonly unmet: readonly UnmetNeed[] }> =
  new PortProtocol('needs');

export const featureModel: FeatureModel = {
  isRepeatedAttribute: (name) => name === unmetAttribute,
};
