/** The parts of a cluster that behave differently as soon as its feature level rises. The user must have seen them first. */

import type { ClusterConfig } from './config.ts';
import { featureModels } from './feature-model.ts';
import { canBeFenced } from './fencing/fencing.ts';
import { unstoppable } from './lease/unstoppable.ts';
import { SAFE_DEFAULTS_LEVEL } from './levels.ts';
import { commandsText } from './local-data/data-advice.ts';
import { dataNotices } from './local-data/data-notices.ts';
import { dataUsers } from './local-data/data-users.ts';
import { dataNamesText } from './reason-text.ts';
import type { ClusterStatus } from './status.ts';

export interface RaiseEffect {
  /** A resource, or another part of the cluster such as `port 2181`. */
  readonly subject: string;
  readonly text: string;
  /** How to keep the present behaviour, or a better one. It can be done before the level rises. */
  readonly fix: string;
}

export function hasRaiseEffects({ level = 1 }: ClusterStatus, to: number): boolean {
  return level < SAFE_DEFAULTS_LEVEL && to >= SAFE_DEFAULTS_LEVEL;
}

export function raiseEffects(
  config: ClusterConfig,
  facts: ClusterStatus,
  to: number,
): readonly RaiseEffect[] {
  if (!hasRaiseEffects(facts, to)) return [];
  return [
    ...stayingWithData(config, facts, to),
    ...waitingForProof(config, facts),
    ...featureModels.flatMap((feature) => feature.raiseEffects?.(config, facts) ?? []),
  ];
}

function stayingWithData(
  config: ClusterConfig,
  facts: ClusterStatus,
  level: number,
): readonly RaiseEffect[] {
  const users = [...dataUsers(config, facts).values()];
  const tied = users.filter((it) => it.tied.length > 0).map(({ unit }) => unit);
  return dataNotices(config, { ...facts, level })
    .filter(({ unit }) => !tied.includes(unit))
    .map(({ unit, names, remedies }) => ({
      subject: unit,
      text: `it will stay on the node of its data${names.length === 0 ? '' : ` (${dataNamesText(names)})`}, and no longer fail over`,
      fix: commandsText(remedies),
    }));
}

function waitingForProof(config: ClusterConfig, facts: ClusterStatus): readonly RaiseEffect[] {
  const isProvable = facts.members.every(
    ({ node }) => config.nodes[node]?.role === 'witness' || canBeFenced(config.fencing, node),
  );
  return unstoppable(config, isProvable, facts).map(({ resource, why }) => ({
    subject: resource,
    text: `it will fail over only when its node is confirmed to be off, because ${why}`,
    fix: `if it may run twice: holdfast resource set ${resource} accept-split-brain=true`,
  }));
}
