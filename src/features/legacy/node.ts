import type { FeatureNode } from '../../core/node/feature-node.ts';
import { legacy, legacyHttpOf } from './state.ts';

export const featureNode: FeatureNode = {
  report({ state }) {
    const held = state.sections.of(legacy);
    const { config } = state;
    const upgrade = held.upgrade === undefined ? {} : { upgrade: held.upgrade };
    const kinds = legacyHttpOf(held, state);
    if (config === undefined || kinds.length === 0) return upgrade;
    const hasAdminPort = kinds.includes('host') && config.coordination?.adminPort !== undefined;
    const hasPorts = config.discovery !== undefined || hasAdminPort;
    const uses = [...held.uses.values()].filter(({ kind }) => kinds.includes(kind));
    return { ...upgrade, legacyHttp: { kinds, hasPorts, names: config.options.httpNames, uses } };
  },
};
