/*
 * A volume is one more resource, with rules that tie its owner to it. They follow from the record and not from the file, because a
 * service keeps running while its data is copied in, and the volume stays until that data has been copied out.
 */

import {
  type ClusterConfig,
  INFINITY_SCORE,
  type PrimitiveConfig,
  type Rule,
} from '../../../model/config.ts';
import { resourceNeedsProof } from '../../../model/fencing/takeover-needs.ts';
import { kindOf } from '../../../model/kinds/kinds.ts';
import { chainTo, settingsOf } from '../../../model/resources/resource-settings.ts';
import type { ClusterStatus } from '../../../model/status.ts';
import { resourceKind } from '../kind.ts';
import type { Volume } from './volume.ts';
import { membersOf, wantedVolumes } from './wanted.ts';

/** A start may copy what has changed since the first copy. */
const START_MS = 1_800_000;
const STOP_MS = 120_000;
const monitor = { intervalMs: 10_000, timeoutMs: 60_000, depth: 0 } as const;

export function isVolume(resource: ClusterConfig['resources'][number]): boolean {
  return resource.kind === 'primitive' && kindOf(resource.agent) === resourceKind;
}

/** A cheap test, for each step of an agent. */
export function mayHaveVolumes(config: ClusterConfig): boolean {
  const has =
    known.get(config) ?? (wantedVolumes(config).length > 0 || config.resources.some(isVolume));
  known.set(config, has);
  return has;
}

const known = new WeakMap<ClusterConfig, boolean>();

/** The same object if it neither has nor needs any such part. */
export function withVolumes(
  config: ClusterConfig,
  { volumes = [] }: Pick<ClusterStatus, 'volumes'>,
): ClusterConfig {
  const placed = volumes.filter(({ nodes }) => nodes.length > 0);
  const former = config.resources.filter(isVolume);
  if (placed.length + former.length === 0) return config;
  const resources = config.resources.filter((it) => !isVolume(it));
  const rules = config.rules.filter((rule) => !former.some(({ id }) => isRuleOf(id, rule)));
  return {
    ...config,
    resources: [...resources, ...placed.map((it) => primitiveFor(it, config))],
    rules: [...rules, ...placed.flatMap((it) => rulesFor(it, config))],
  };
}

export function ruleNames(name: string): readonly [together: string, order: string] {
  return [`${name}-with`, `${name}-first`];
}

/** No rule of a file can name a volume. */
export function isRuleOf(name: string, rule: Rule): boolean {
  return rule.kind === 'colocation'
    ? rule.primary === name
    : rule.kind === 'order' && rule.first === name;
}

/** Whether its owner needs it. */
export function isInUse({ paths, ordered }: Volume): boolean {
  return paths.length + ordered.length > 0;
}

/** It does not inherit `stopped`, so a stopped service keeps its directories. */
function primitiveFor(
  { id, name, slot, owner, ordered }: Volume,
  config: ClusterConfig,
): PrimitiveConfig {
  const { managed, maintenance, patienceMs, priority } = settingsOf(config, owner);
  const needsProof = membersOf(owner, config).some((it) => resourceNeedsProof(config, it));
  return {
    kind: 'primitive',
    id: name,
    agent: { kind: 'volume' },
    parameters: { volume: id, slot: String(slot), paths: ordered.join(':') },
    operations: { startTimeoutMs: START_MS, stopTimeoutMs: STOP_MS, monitors: [monitor] },
    meta: {
      targetRole: 'started',
      overlap: 'never',
      managed,
      maintenance,
      priority,
      ...(needsProof && { needs: 'fencing' }),
      ...(patienceMs !== undefined && { patienceMs }),
    },
  };
}

/** A service that no longer belongs to the owner must also be stopped while its directory leaves. */
function rulesFor(volume: Volume, config: ClusterConfig): readonly Rule[] {
  const { name, owner, users } = volume;
  if (!isInUse(volume)) return [];
  const members = membersOf(owner, config);
  return [owner, ...users.filter((id) => !members.includes(id))].flatMap((then, at): Rule[] => {
    const whole = chainTo(config.resources, then).at(-1);
    if (whole === undefined) return [];
    const [together, order] = ruleNames(name);
    const ending = at === 0 ? '' : `-${at}`;
    const ties = { dependent: whole.id, primary: name, score: INFINITY_SCORE };
    const waits = { first: name, then, strength: 'mandatory', symmetrical: true } as const;
    return [
      { kind: 'colocation', id: together + ending, ...ties },
      { kind: 'order', id: order + ending, ...waits },
    ];
  });
}
