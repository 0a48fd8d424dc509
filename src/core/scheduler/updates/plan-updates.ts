import { healthChecks } from '../../../model/health/health-checks.ts';
import type { Plan, PlannedAction, Snapshot } from '../../../model/plan.ts';
import { updateRules } from '../../../model/updates/update-rules.ts';
import type { UpdateCommand, UpdateProgress } from '../../../model/updates/update-status.ts';
import type { Considered } from '../live/consider.ts';
import { warmUnits } from '../live/warm-addresses.ts';
import type { Unit } from '../units.ts';
import { unitOf } from './switchovers.ts';
import { updateCopies } from './update-copies.ts';
import { UpdateCourse } from './update-course.ts';

export type PlannedUpdates = Pick<Plan, 'updates' | 'updateCommands' | 'recheckAtMs'>;

/**
 * The next steps of all updates, from the facts and the actions of the plan. Of resources that depend on each other only one
 * has turns at a time, because its restarts may also restart the others.
 */
export function planUpdates(
  considered: Considered,
  { config, isForecast = false }: Pick<Snapshot, 'config' | 'isForecast'>,
  planned: readonly PlannedAction[],
): PlannedUpdates {
  const { situation, written } = considered;
  const all = situation.facts.updates ?? [];
  const actions = Map.groupBy(planned, ({ instance }) => instance);
  const inTurn = new Set(
    all.filter(({ turns }) => turns.length > 0).map((it) => unitOf(situation, it)),
  );
  const updates: UpdateProgress[] = [];
  const commands: UpdateCommand[] = [];
  const times: number[] = [];
  for (const update of all) {
    const { resource, index: follows } = update;
    const [unit, rule] = [unitOf(situation, update), updateRules(config).get(resource)];
    if (unit === undefined || rule === undefined) continue;
    const related = [...relatedUnits(considered, unit)].filter((other) => other !== unit);
    const around = related
      .flatMap(({ parts }) => parts.flatMap(({ instances }) => instances))
      .flatMap(({ id }) => actions.get(id) ?? []);
    const copies = updateCopies(considered, update, unit, actions);
    const course = new UpdateCourse({
      situation,
      update,
      rule,
      copies,
      checks: healthChecks(config),
      isForecast,
      isAroundBusy: around.some((it) => it.action !== 'probe' && it.blockedBy === undefined),
      isAroundInTurn: related.some((other) => inTurn.has(other)),
    }).decide();
    const { steps, wait, isActive } = course;
    if (steps.length > 0) commands.push({ kind: 'update', resource, follows, steps });
    if (steps.some(({ kind }) => kind === 'begin')) inTurn.add(unit);
    times.push(...course.times);
    const shown = copies.map(({ number: copy, node, revision, due, serves: works }) => {
      return { copy, node: node.id, revision, isDue: due.length > 0, works };
    });
    updates.push({ resource, isActive, ...(wait && { wait: written(wait) }), copies: shown });
  }
  const recheckAtMs = times.length === 0 ? undefined : Math.min(...times);
  return { updates, ...(commands.length > 0 && { updateCommands: commands }), recheckAtMs };
}

/** A unit with all that are tied to it or ordered with it, in any number of steps. */
function relatedUnits({ situation, ties, links }: Considered, unit: Unit): ReadonlySet<Unit> {
  const pairs = [
    ...ties.all.map(({ dependent, primary }) => [dependent.unit, primary.unit]),
    ...links.all.map(({ first, then }) =>
      [first, then].flatMap((it) => situation.units[it.unit] ?? []),
    ),
    ...warmUnits(situation).map(({ addresses, servers }) => [addresses, servers]),
  ];
  const related = new Set([unit]);
  for (const item of related) {
    for (const other of pairs.filter((pair) => pair.includes(item)).flat()) related.add(other);
  }
  return related;
}
