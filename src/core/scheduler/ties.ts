import { primitiveOf, type ResourceId } from '../../model/ids.ts';
import { primaryRoleOf, type Reason } from '../../model/reason.ts';
import { switchesOver } from '../../model/resources/switchover.ts';
import type { Situation } from './situation.ts';
import type { Span, Unit } from './units.ts';

/** A colocation rule between two units. */
export interface Tie {
  readonly dependent: Span;
  readonly primary: Span;
  readonly score: number;
  /** It is about the promoted copy of the primary. */
  readonly isWithPromoted: boolean;
  /** The rule lets the dependent move the primary. */
  readonly hasInfluence: boolean;
  readonly reason: Reason;
}

/** The ties of each unit, as dependent and as primary, by the unit's index. */
export interface Ties {
  readonly all: readonly Tie[];
  readonly ofDependent: ReadonlyMap<number, readonly Tie[]>;
  readonly ofPrimary: ReadonlyMap<number, readonly Tie[]>;
}

/** Reads only rules that require the same node. Those about an attribute of the nodes are left to the policy. */
export function readTies(situation: Situation): Ties {
  const all = situation.rules.flatMap((rule): readonly Tie[] => {
    if (rule.kind !== 'colocation' || rule.score === 0 || rule.by !== undefined) return [];
    const dependent = situation.spans.get(rule.dependent);
    const primary = situation.spans.get(rule.primary);
    if (dependent === undefined || primary === undefined) return [];
    if (dependent.unit === primary.unit) return [];
    const { id, score } = rule;
    const names = { dependent: rule.dependent, primary: rule.primary };
    const reason: Reason = {
      rule: 'colocation',
      id,
      ...names,
      ...primaryRoleOf(rule.primaryRole),
      score,
    };
    return [
      {
        dependent,
        primary,
        score,
        isWithPromoted: rule.primaryRole === 'promoted',
        hasInfluence:
          rule.influence !== false &&
          !(
            rule.primaryRole === 'promoted' &&
            hasFailedBesideAll(situation, rule.dependent, rule.primary)
          ),
        reason,
      },
    ];
  });
  return {
    all,
    ofDependent: groupByUnit(all, (tie) => tie.dependent.unit),
    ofPrimary: groupByUnit(all, (tie) => tie.primary.unit),
  };
}

/** Whether a dependent has failed beside each running copy of a clone. Then it is broken itself, and a switchover would only disturb clients. */
export function hasFailedBesideAll(
  { spans, facts, wallMs }: Situation,
  dependent: string,
  clone: string,
): boolean {
  const unitOf = (id: string): Unit | undefined => spans.get(id as ResourceId)?.unit;
  const own = unitOf(dependent);
  const copies = unitOf(clone);
  if (own === undefined || own.clone || !switchesOver(copies?.clone, facts.level)) return false;
  const windowMs = Math.max(...own.parts.map(({ settings }) => settings.failureWindowMs));
  const failures = facts.failures.filter(
    ({ instance, atMs }) => unitOf(primitiveOf(instance)) === own && atMs + windowMs > wallMs,
  );
  return (
    failures.length > 0 &&
    facts.instances
      .filter(
        ({ instance, role }) => role !== 'stopped' && unitOf(primitiveOf(instance)) === copies,
      )
      .every(({ node }) => failures.some((it) => it.node === node))
  );
}

function groupByUnit(
  ties: readonly Tie[],
  unit: (tie: Tie) => Unit,
): ReadonlyMap<number, readonly Tie[]> {
  const map = new Map<number, Tie[]>();
  for (const tie of ties) {
    const list = map.get(unit(tie).index);
    if (list === undefined) map.set(unit(tie).index, [tie]);
    else list.push(tie);
  }
  return map;
}

/** A unit with all that are tied to it, in any number of steps. */
export function tiedUnits(ties: Ties, unit: Unit): ReadonlySet<Unit> {
  const tied = new Set<Unit>([unit]);
  for (const item of tied) {
    for (const tie of ties.ofDependent.get(item.index) ?? []) tied.add(tie.primary.unit);
    for (const tie of ties.ofPrimary.get(item.index) ?? []) tied.add(tie.dependent.unit);
  }
  return tied;
}
