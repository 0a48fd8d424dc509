import { healthChecks } from '../../../model/health/health-checks.ts';
import { type InstanceId, primitiveOf } from '../../../model/ids.ts';
import type { Plan, PlannedAction, Snapshot } from '../../../model/plan.ts';
import { updateRules } from '../../../model/updates/update-rules.ts';
import type {
  UpdateCommand,
  UpdateProgress,
  UpdateStatus,
} from '../../../model/updates/update-status.ts';
import { Guard } from '../faults/guard.ts';
import type { Considered } from '../live/consider.ts';
import { warmUnits } from '../live/warm-addresses.ts';
import type { Unit } from '../units.ts';
import { singleCourse } from './single-course.ts';
import { unitOf } from './switchovers.ts';
import { updateCopies } from './update-copies.ts';
import { type Course, UpdateCourse } from './update-course.ts';

export type PlannedUpdates = Pick<Plan, 'updates' | 'updateCommands' | 'recheckAtMs'>;

const ending: Course = { steps: [{ kind: 'end' }], wait: undefined, isActive: true, times: [] };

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
  const blocked = planned.filter(({ blockedBy }) => blockedBy?.rule === 'waits-for-former-name');
  const inTurn = new Set(
    all.filter(({ turns }) => turns.length > 0).map((it) => unitOf(situation, it)),
  );
  const updates: UpdateProgress[] = [];
  const commands: UpdateCommand[] = [];
  const times: number[] = [];
  const inputs = all.flatMap((update) => {
    const unit = unitOf(situation, update);
    const rule = updateRules(config).get(update.resource);
    if (unit === undefined || rule === undefined) return [];
    const copies = updateCopies(considered, update, unit, actions);
    return [{ situation, update, unit, rule, copies, isForecast }];
  });
  const singles = inputs.filter(({ rule }) => !rule.hasTurns);
  for (const input of [...singles, ...inputs.filter(({ rule }) => rule.hasTurns)]) {
    const { update, unit, rule, copies } = input;
    const { resource, index: follows } = update;
    const related = [...relatedUnits(considered, unit)].filter((other) => other !== unit);
    const around = related
      .flatMap(({ parts }) => parts.flatMap(({ instances }) => instances))
      .flatMap(({ id }) => actions.get(id) ?? []);
    const fellows = singles.filter(
      (it) =>
        update.isNew &&
        it.update.revision === update.revision &&
        it.update.isNew &&
        related.includes(it.unit),
    );
    const course = rule.hasTurns
      ? new UpdateCourse({
          ...input,
          guard: new Guard(considered),
          checks: healthChecks(config),
          isAroundBusy: around.some((it) => it.action !== 'probe' && it.blockedBy === undefined),
          isAroundInTurn: related.some((other) => inTurn.has(other)),
        }).decide()
      : singleCourse(input, fellows);
    const { steps, wait, isActive } = waitsForItself(update, blocked) ? ending : course;
    if (steps.length > 0) commands.push({ kind: 'update', resource, follows, steps });
    if (rule.hasTurns ? steps.some(({ kind }) => kind === 'begin') : isActive) inTurn.add(unit);
    times.push(...course.times);
    const shown = copies.map(({ number: copy, node, revision, due, serves: works }) => {
      return { copy, node: node.id, revision, isDue: due.length > 0, works };
    });
    const part = partOf(config, update);
    updates.push({
      resource,
      ...(part && { part }),
      isActive,
      ...(wait && { wait: written(wait) }),
      copies: shown,
    });
  }
  const recheckAtMs = times.length === 0 ? undefined : Math.min(...times);
  return { updates, ...(commands.length > 0 && { updateCommands: commands }), recheckAtMs };
}

/**
 * Whether a turn waits for a resource that has got the former service of this one, and so for the copies whose turns come later.
 * The store drops such an update if it sees the service change hands. It cannot for a clone that was removed and added again while it ran.
 */
function waitsForItself(
  { primitives, halt }: UpdateStatus,
  blocked: readonly PlannedAction[],
): boolean {
  const isOwn = (instance: InstanceId): boolean => primitives.includes(primitiveOf(instance));
  const isCircular = ({ instance, blockedBy: by }: PlannedAction): boolean =>
    by?.rule === 'waits-for-former-name' &&
    !primitives.includes(by.resource) &&
    [instance, by.instance].every(isOwn);
  return halt === undefined && blocked.some(isCircular);
}

function partOf(
  { parts = {} }: Snapshot['config'],
  { primitives }: UpdateStatus,
): string | undefined {
  return Object.keys(parts).find((part) =>
    primitives.every((id) => parts[part]?.resources?.includes(id)),
  );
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
