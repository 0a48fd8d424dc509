import type { FeatureNode } from '../../core/node/feature-node.ts';
import { hasLegacyHttp, legacy } from './state.ts';

export const featureNode: FeatureNode = {
  report({ state }) {
    const held = state.sections.of(legacy);
    const { config } = state;
    const upgrade = held.upgrade === undefined ? {} : { upgrade: held.upgrade };
    if (config === undefined || !hasLegacyHttp(held, state)) return upgrade;
    const hasPorts = config.discovery !== undefined || config.coordination?.adminPort !== undefined;
    const uses = [...held.uses.values()];
    return { ...upgrade, legacyHttp: { hasPorts, names: config.options.httpNames, uses } };
  },
};
