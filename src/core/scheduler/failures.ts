import { allowsNode, dataTies } from '../../model/local-data/data-ties.ts';
import { firstTies } from '../../model/local-data/first-nodes.ts';
import type { Reason } from '../../model/reason.ts';
import {
  type FailureLimit,
  failureLimits,
  standingFailures,
} from '../../model/resources/failure-limits.ts';
import { onFailOf } from '../../model/resources/on-fail.ts';
import { heldUnits } from './holds.ts';
import { INFINITE } from './policy/scores.ts';
import type { Situation } from './situation.ts';
import type { Part } from './units.ts';

export function limitsOf(situation: Situation): readonly FailureLimit[] {
  const { config, facts, wallMs } = situation;
  const failures = standingFailures(facts);
  if (failures.length === 0) return [];
  const ties = [...dataTies(config, facts), ...firstTies(config, facts)];
  const units = situation.units.map((unit) => ({
    primitives: unit.parts.map(({ primitive, settings }) => ({ id: primitive.id, meta: settings })),
    nodes: situation.nodes
      .filter(
        ({ refusal, behind, unsteady }) => (refusal ?? behind) === undefined && !unsteady?.isIdle,
      )
      .filter(({ index }) => isAllowed(situation, unit.parts, index))
      .filter(({ id }) => ties.every((tie) => tie.user.unit !== unit.id || allowsNode(tie, id)))
      .map((node) => node.id),
    isCloned: unit.clone !== undefined,
  }));
  const limits = failureLimits(
    units,
    { ...facts, failures },
    wallMs,
    (failure) => onFailOf(config, failure) === 'move',
  );
  const held = heldUnits(situation);
  return limits.map((limit) => {
    const unit = situation.spans.get(limit.primitive)?.unit;
    return unit && held.get(unit) === limit.node ? { ...limit, kind: 'pause' } : limit;
  });
}

/** Why a start of the part must not begin on the node yet. */
export function pauseOf(situation: Situation, part: Part, node: number): Reason | undefined {
  const id = situation.nodes[node]?.id;
  return situation.limits.find(
    (limit) => limit.kind === 'pause' && limit.primitive === part.primitive.id && limit.node === id,
  )?.reason;
}

/** Whether no rule excludes the node for any part. */
function isAllowed(situation: Situation, parts: readonly Part[], node: number): boolean {
  const id = situation.nodes[node]?.id;
  return situation.rules.every(
    (rule) =>
      rule.kind !== 'location' ||
      rule.node !== id ||
      rule.score > -INFINITE ||
      !parts.some((part) => {
        const span = situation.spans.get(rule.resource);
        return span?.unit.index === part.unit;
      }),
  );
}
