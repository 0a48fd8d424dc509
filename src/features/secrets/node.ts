import type { FeatureNode } from '../../core/node/feature-node.ts';
import { keptUses, secretUses, usersOf } from './model.ts';
import type { MissingSecret } from './problems.ts';
import { secrets } from './state.ts';

/** From `set` until the first node has reported the value. */
const REPORT_MS = 5000;

export const featureNode: FeatureNode = {
  report({ state, wallMs }) {
    const all = state.sections.of(secrets);
    const uses = secretUses(state.config);
    if (all.size === 0 && uses.length === 0) return {};
    const unset = new Set(uses.filter((use) => !use.isByPath && !all.has(use.name)).map(nameOf));
    const nodes = state.members().flatMap((it) => (it.presence === 'joined' ? [it.node] : []));
    const lost = [...all.values()]
      .filter(({ setAtMs }) => wallMs - setAtMs > REPORT_MS)
      .filter((secret) => !secret.nodes.some((node) => nodes.includes(node)));
    const kept = keptUses(state.keptDefinitions());
    const missingSecrets: readonly MissingSecret[] = [
      ...[...unset].map((name) => ({ name, users: usersOf(uses, name) })),
      ...lost.map(({ name }) => ({ name, users: usersOf([...uses, ...kept], name), nodes })),
    ];
    return {
      ...(missingSecrets.length > 0 && { missingSecrets }),
      ...(kept.length > 0 && { secretsOfUpdates: kept }),
    };
  },
};

const nameOf = ({ name }: { readonly name: string }): string => name;
