/**
 * Keeps each unit on the best nodes of the table. Rank by rank, from the worst fault to the mildest, the faulty nodes are banned,
 * unless a resource would then lose its node or its promoted copy. The user's scores choose among the nodes that remain.
 */

import { INFINITY_SCORE } from '../../../model/config.ts';
import { faultRules } from '../../../model/standing/fault-kinds.ts';
import { leadOf } from '../group-leads.ts';
import type { GrantedMove } from '../moves.ts';
import { currentPlaces } from '../places.ts';
import type { Decision } from '../policy/decision.ts';
import type { BanInput } from '../policy/input.ts';
import type { Situation } from '../situation.ts';
import { tiedUnits } from '../ties.ts';
import type { Unit } from '../units.ts';
import { type Fault, holdersOf, promotedOn } from './fault.ts';
import type { FaultTable } from './fault-table.ts';

/** Additions to the input of the policy. */
export interface Bars {
  readonly bans: readonly BanInput[];
  readonly unpromotable: readonly BanInput[];
}

export interface Avoiding {
  readonly decision: Decision;
  /** The faults whose nodes were left out, because better ones exist. */
  readonly avoided: readonly Fault[];
}

export interface Exceptions {
  /** A requested move lifts the faults of its target that only keep a resource from arriving. */
  readonly moves: readonly GrantedMove[];
  /** The indexes of the units that must not move now. */
  readonly held: ReadonlySet<number>;
}

/** The next faults to avoid, after these. */
type Round = (avoided: readonly Fault[]) => readonly Fault[];

export function avoidFaults(
  table: FaultTable,
  exceptions: Exceptions,
  decide: (bars: Bars) => Decision,
): Avoiding {
  const { situation } = table;
  const excluded = table.all.filter(({ effect }) => effect === 'excludes');
  const plain = decide(barsOf(table, excluded, []));
  // A ban also changes the scores of colocated resources, so at first only the units that need one get it.
  const ask = (avoided: readonly Fault[]): Avoiding => {
    const units = unitsAt(avoided, plain);
    if (units.size === 0) return { avoided, decision: plain };
    const first = decide(
      barsOf(
        table,
        excluded,
        avoided.filter(({ unit }) => units.has(unit)),
      ),
    );
    const isEnough = unitsAt(avoided, first).isSubsetOf(units);
    return { avoided, decision: isEnough ? first : decide(barsOf(table, excluded, avoided)) };
  };
  const rounds = roundsOf(table, exceptions);
  const best = ask(rounds.reduce<readonly Fault[]>((all, round) => all.concat(round(all)), []));
  if (best.decision === plain) return best;
  let kept = ask([]);
  const anyway = unserved(situation, kept);
  const harmed = (tried: Avoiding): readonly Unit[] =>
    [...unserved(situation, tried)].flatMap(([service, unit]) => (anyway.has(service) ? [] : unit));
  if (harmed(best).length === 0) return best;
  for (const round of rounds) {
    for (let more = round(kept.avoided); more.length > 0; ) {
      const tried = ask([...kept.avoided, ...more]);
      const units = harmed(tried);
      if (units.length === 0) kept = tried;
      more = units.length === 0 ? [] : withoutSuspects(table, more, units);
    }
  }
  return kept;
}

/**
 * A kind that all remaining nodes of a unit have decides nothing, and leaves the choice to milder kinds. After those it still keeps
 * the unit from arriving, so that nothing moves between two equally faulty nodes.
 */
function roundsOf(table: FaultTable, { moves, held }: Exceptions): readonly Round[] {
  const { situation, ties } = table;
  const open = situation.nodes.filter(({ refusal }) => refusal === undefined);
  const targets = new Map(
    moves.flatMap(({ unit, wish }) => [...tiedUnits(ties, unit)].map((it) => [it, wish.to])),
  );
  const isLifted = ({ kind, unit, node }: Fault): boolean =>
    faultRules[kind].drivesAway ? held.has(unit.index) : targets.get(unit) === node;
  const isAtHome = ({ unit, node }: Fault): boolean =>
    (unit.clone ? promotedOn(situation, unit) : holdersOf(situation, unit, currentPlaces)).has(
      node,
    );
  const roundOf =
    (faults: readonly Fault[]): Round =>
    (avoided) => {
      const before = Map.groupBy(avoided, ({ unit }) => unit);
      return [...Map.groupBy(faults, ({ unit }) => unit)].flatMap(([unit, own]) => {
        const banned = new Set(before.get(unit)?.map(({ node }) => node));
        const faulty = new Set(own.map(({ node }) => node));
        if (open.every(({ id }) => banned.has(id) || faulty.has(id))) return [];
        return own.filter((it) => it.effect === 'avoids' && !banned.has(it.node) && !isLifted(it));
      });
    };
  const kinds = [...Map.groupBy(table.all, ({ kind }) => kind).values()].filter((faults) =>
    faults.some(({ effect }) => effect === 'avoids'),
  );
  const arrivals = kinds.map((faults) =>
    faults.filter((it) => !isAtHome(it) && !targets.has(it.unit)),
  );
  return [...kinds, ...arrivals].map(roundOf);
}

/** The units that a decision puts, or promotes, on a node with one of these faults. */
function unitsAt(faults: readonly Fault[], { placements }: Decision): ReadonlySet<Unit> {
  if (faults.length === 0) return new Set();
  const placed = new Set(
    placements.map(({ resource, node, role }) => `${resource} ${node} ${role}`),
  );
  const isAt = ({ unit: { parts, clone }, node }: Fault): boolean =>
    parts.some(({ primitive }) =>
      placed.has(`${primitive.id} ${node} ${clone ? 'promoted' : 'started'}`),
    );
  return new Set(faults.filter(isAt).map(({ unit }) => unit));
}

/** Leaves out the faults of the harmed units; if they have none, those of the units tied to them; else all. */
function withoutSuspects(
  { ties }: FaultTable,
  faults: readonly Fault[],
  harmed: readonly Unit[],
): readonly Fault[] {
  const suspects = new Set(harmed);
  const rest = (): readonly Fault[] => faults.filter(({ unit }) => !suspects.has(unit));
  if (rest().length < faults.length) return rest();
  for (const unit of new Set(harmed)) for (const tied of tiedUnits(ties, unit)) suspects.add(tied);
  return rest().length < faults.length ? rest() : [];
}

/** The primitives that should run and get no node, and the promoted roles that no copy gets, each with its unit. */
function unserved({ units }: Situation, { decision }: Avoiding): ReadonlyMap<string, Unit> {
  const placed = Map.groupBy(
    decision.placements.filter(({ node, role }) => node !== undefined && role !== 'stopped'),
    ({ resource }) => resource,
  );
  const found = new Map<string, Unit>();
  for (const unit of units) {
    const rolesMax = Math.min(unit.clone?.promotable?.max ?? 0, unit.copies.length);
    for (const { id } of unit.parts.flatMap((it) => (it.intended ? [] : it.primitive))) {
      const own = placed.get(id) ?? [];
      const promoted = own.filter(({ role }) => role === 'promoted').length;
      if (own.length === 0) found.set(id, unit);
      for (let role = promoted; role < rolesMax; role += 1) found.set(`${id} ${role}`, unit);
    }
  }
  return found;
}

function barsOf(
  { situation, ties }: FaultTable,
  excluded: readonly Fault[],
  avoided: readonly Fault[],
): Bars {
  const bans: BanInput[] = [];
  const unpromotable: BanInput[] = [];
  for (const { unit, node, reason, primitives, effect } of [...excluded, ...avoided]) {
    const bar = (resource: string): BanInput => ({ resource, node, reason });
    const barRole = ({ parts }: Unit): void => {
      unpromotable.push(...parts.map(({ primitive }) => bar(primitive.id)));
    };
    if (primitives !== undefined) bans.push(...primitives.map(bar));
    else if (unit.clone !== undefined) barRole(unit);
    else bans.push(bar(leadOf(situation, unit)?.primitive.id ?? unit.id));
    if (effect !== 'avoids' || unit.clone !== undefined) continue;
    // The policy lets no ban of a dependent choose the promoted copy.
    for (const { primary, score, isWithPromoted } of ties.ofDependent.get(unit.index) ?? []) {
      if (isWithPromoted && score >= INFINITY_SCORE) barRole(primary.unit);
    }
  }
  return { bans, unpromotable };
}
