/**
 * The delay before a failback (`return-after`). It is a preference for the node that has the resource and for all that have been
 * back for long enough, so it never keeps a resource from the only node that is left.
 */

import { conditionNames } from '../../../model/condition.ts';
import { isConnectionAttribute } from '../../../model/connections.ts';
import { featureModels } from '../../../model/feature-model.ts';
import { primitiveOf, type ResourceId } from '../../../model/ids.ts';
import type { Reason } from '../../../model/reason.ts';
import { RETURN_SCORE, returnAfterMs } from '../../../model/return-after.ts';
import { type MemberStatus, works } from '../../../model/status.ts';
import { currentPlaces } from '../places.ts';
import type { BanInput } from '../policy/input.ts';
import type { Situation } from '../situation.ts';
import type { Unit } from '../units.ts';
import { copiesName } from '../warm-split.ts';

export interface ReturnWishes {
  readonly bans: readonly BanInput[];
  /** When the next node has been back for long enough; wall clock, ms. */
  readonly recheckAtMs: number | undefined;
}

export function returnWishes(situation: Situation): ReturnWishes {
  const all = situation.units.flatMap((unit) => wishesOf(situation, unit) ?? []);
  const times = all.flatMap(({ recheckAtMs }) => recheckAtMs ?? []);
  return {
    bans: all.flatMap(({ bans }) => bans),
    recheckAtMs: times.length === 0 ? undefined : Math.min(...times),
  };
}

function wishesOf(situation: Situation, unit: Unit): ReturnWishes | undefined {
  const [first] = unit.parts;
  const afterMs = unit.parts.reduce((ms, { settings }) => Math.max(ms, returnAfterMs(settings)), 0);
  if (first === undefined || afterMs === 0 || unit.clone !== undefined) return undefined;
  const { nodes, facts, wallMs } = situation;
  const holders = first.instances.flatMap(currentPlaces);
  if (holders.length === 0) return undefined;
  const sinceOf = backSince(situation, unit);
  const early = nodes.flatMap(({ id, index, refusal }) => {
    const member = facts.members.find(({ node }) => node === id);
    if (member === undefined || refusal !== undefined || holders.includes(index)) return [];
    const untilMs = sinceOf(member) + afterMs;
    return untilMs > wallMs ? [{ id, untilMs }] : [];
  });
  const [waiting] = early;
  if (waiting === undefined) return undefined;
  const score = RETURN_SCORE;
  const reason: Reason = { rule: 'return-after', node: waiting.id, afterMs, score };
  const nextMs = Math.min(...early.map(({ untilMs }) => untilMs));
  return {
    bans: nodes
      .filter(({ id }) => !early.some((it) => it.id === id))
      .map(({ id: node }) => ({
        resource: first.primitive.id,
        node,
        score,
        reason,
        isHabit: true,
      })),
    recheckAtMs: Number.isFinite(nextMs) ? nextMs : undefined,
  };
}

/**
 * Since when nothing has changed on a node that decides whether it gets a unit: its membership, its connections, the attributes
 * in the rules about the unit, and the copies that wait there for it. Infinite while such a copy does not run.
 */
function backSince(situation: Situation, unit: Unit): (member: MemberStatus) => number {
  const { rules, spans, facts } = situation;
  // A name that is no resource is a tag or a template.
  const names = rules.flatMap((rule) =>
    'when' in rule && rule.when !== undefined && (spans.get(rule.resource)?.unit ?? unit) === unit
      ? conditionNames(rule.when)
      : [],
  );
  const standbys = standbysOf(situation, unit);
  return ({ node, sinceMs, changes = {} }) => {
    const attributes = Object.entries(changes)
      .filter(([name]) => names.includes(name) || isConnectionAttribute(name))
      .map(([, { atMs }]) => atMs);
    const starts = standbys.map(
      (id) =>
        facts.instances.find(
          (it) => it.node === node && primitiveOf(it.instance) === id && works(it),
        )?.sinceMs ?? Number.POSITIVE_INFINITY,
    );
    return Math.max(sinceMs, ...attributes, ...starts);
  };
}

/** The primitives whose copy on a node prepares it for a unit: the servers of a warm standby, and those of features. */
function standbysOf({ spans }: Situation, unit: Unit): readonly ResourceId[] {
  const servers = spans.get(copiesName(unit.id))?.unit.parts ?? [];
  const ofFeatures = unit.parts.flatMap(({ primitive, settings }) =>
    featureModels.flatMap((feature) => feature.standbys?.(primitive, settings) ?? []),
  );
  return [...servers, ...ofFeatures.flatMap((id) => spans.get(id)?.unit.parts ?? [])]
    .filter(({ intended }) => intended === undefined)
    .map(({ primitive }) => primitive.id);
}
