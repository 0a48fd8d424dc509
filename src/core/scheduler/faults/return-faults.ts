import { featureModels } from '../../../model/feature-model.ts';
import { primitiveOf, type ResourceId } from '../../../model/ids.ts';
import { isConnectionAttribute } from '../../../model/network/connections.ts';
import { returnAfterMs } from '../../../model/resources/return-after.ts';
import { conditionNames } from '../../../model/rules/condition.ts';
import { type MemberStatus, works } from '../../../model/status.ts';
import { currentPlaces } from '../places.ts';
import type { Situation } from '../situation.ts';
import type { Unit } from '../units.ts';
import { copiesName } from '../warm-split.ts';
import { aboveAllScores, type Fault, holdersOf } from './fault.ts';

/** The nodes that have not been back for the `return-after` of a resource that has a node. */
export function returnFaults(situation: Situation): readonly Fault[] {
  return situation.units.flatMap((unit) => {
    const members = [...unit.parts, ...warmServersOf(situation, unit)];
    const afterMs = members.reduce((ms, it) => Math.max(ms, returnAfterMs(it.settings)), 0);
    if (afterMs === 0 || unit.clone !== undefined) return [];
    const holders = holdersOf(situation, unit, currentPlaces);
    if (holders.size === 0) return [];
    const sinceOf = backSince(situation, unit);
    return situation.facts.members.flatMap((member): readonly Fault[] => {
      const { node } = member;
      const untilMs = sinceOf(member) + afterMs;
      if (holders.has(node) || untilMs <= situation.wallMs) return [];
      const reason = { rule: 'return-after', node, afterMs, ...aboveAllScores } as const;
      return [{ kind: 'just-back', unit, node, reason, effect: 'avoids', untilMs }];
    });
  });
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
function standbysOf(situation: Situation, unit: Unit): readonly ResourceId[] {
  const { spans } = situation;
  const servers = warmServersOf(situation, unit);
  const ofFeatures = unit.parts.flatMap(({ primitive, settings }) =>
    featureModels.flatMap((feature) => feature.standbys?.(primitive, settings) ?? []),
  );
  return [...servers, ...ofFeatures.flatMap((id) => spans.get(id)?.unit.parts ?? [])]
    .filter(({ intended }) => intended === undefined)
    .map(({ primitive }) => primitive.id);
}

/** The members of a warm standby that the scheduler has split off from its addresses. */
function warmServersOf({ spans }: Situation, unit: Unit): Unit['parts'] {
  return spans.get(copiesName(unit.id))?.unit.parts ?? [];
}
