import { unansweringCopies } from '../../../model/health/health-status.ts';
import { type InstanceId, primitiveOf } from '../../../model/ids.ts';
import type { PlannedAction } from '../../../model/plan.ts';
import type { Reason } from '../../../model/reason.ts';
import { copyKey, unfitText } from '../../../model/resources/fitness.ts';
import { type InstanceStatus, works } from '../../../model/status.ts';
import { reportOf } from '../../../model/updates/preparation.ts';
import {
  type InstanceRevision,
  revisionOf,
  type UpdateStatus,
  type UpdateWait,
} from '../../../model/updates/update-status.ts';
import { holdBehind } from '../holds.ts';
import type { Considered } from '../live/consider.ts';
import type { NodeView } from '../nodes.ts';
import { currentPlaces, placesOf } from '../places.ts';
import type { Unit } from '../units.ts';
import { addressUnits, movesInstantly } from './switchovers.ts';

/** One copy of a resource with an update: all members of its group, on a node that is a member. */
export interface UpdateCopy {
  readonly number: number;
  readonly node: NodeView;
  readonly revision: number;
  /** Its instances that need a turn. */
  readonly due: readonly InstanceRevision[];
  /** Its instances that are not stopped. */
  readonly active: readonly InstanceStatus[];
  readonly actions: readonly PlannedAction[];
  /** All that should run does, and no action is planned for it. */
  readonly runs: boolean;
  /** It runs, answers and is fit. */
  readonly serves: boolean;
  /** It does not serve, and has failures or runs in vain. */
  readonly isBroken: boolean;
  /** Why the cluster cannot restart it now. */
  readonly hold: Reason | undefined;
  readonly isPromoted: boolean;
  /** `movable`: it has only addresses that can leave it without an interruption. */
  readonly addresses: 'none' | 'movable' | 'fixed';
}

/** The copies that run, should run, or have failed. `actions`: those of the plan, by instance. */
export function updateCopies(
  { situation, verdicts, ties }: Considered,
  update: UpdateStatus,
  unit: Unit,
  actions: ReadonlyMap<InstanceId, readonly PlannedAction[]>,
): readonly UpdateCopy[] {
  const { facts } = situation;
  const isOwn = (item: { readonly instance: InstanceId }): boolean =>
    update.primitives.includes(primitiveOf(item.instance));
  const statuses = new Map(facts.instances.filter(isOwn).map((it) => [copyKey(it), it]));
  const revisions = new Map(situation.revisions.filter(isOwn).map((it) => [copyKey(it), it]));
  const failed = new Set(facts.failures.filter(isOwn).map(copyKey));
  const silent = new Set(unansweringCopies(facts).map(copyKey));
  const followers = addressUnits(situation, ties, unit);
  return unit.copies.flatMap((copy, at): readonly UpdateCopy[] => {
    const instances = unit.parts.flatMap((part) => part.instances[at] ?? []);
    const own = instances.flatMap(({ index }) => verdicts[index] ?? []);
    const planned = own.find(({ node }) => node !== undefined)?.node;
    const index = copy?.home ?? instances.flatMap(placesOf)[0] ?? planned;
    const node = situation.nodes[index ?? instances.flatMap(currentPlaces)[0] ?? -1];
    if (node === undefined) return [];
    const keys = instances.map(({ id }) => copyKey({ instance: id, node: node.id }));
    const wanted = keys.filter((_, part) => own[part]?.node !== undefined);
    const active = keys.flatMap((key) => statuses.get(key) ?? []).filter(isActive);
    const pending = instances
      .flatMap(({ id }) => actions.get(id) ?? [])
      .filter(({ action, node: on }) => action !== 'probe' || on === node.id);
    const hasFailed = keys.some((key) => failed.has(key));
    if (wanted.length + active.length + pending.length === 0 && !hasFailed) return [];
    const runs =
      pending.length === 0 &&
      wanted.length > 0 &&
      wanted.every((key) => active.some((it) => copyKey(it) === key && works(it)));
    const serves = runs && active.every((it) => !silent.has(copyKey(it)) && !it.unfit);
    const number = copy?.number ?? 0;
    const known = keys.flatMap((key) => revisions.get(key) ?? []);
    const next = revisionOf(update, number);
    const held = followers.filter(({ parts }) =>
      parts.some((part) => part.instances.flatMap(placesOf).includes(node.index)),
    );
    return [
      {
        number,
        node,
        revision: known.find(({ revision }) => revision !== next)?.revision ?? next,
        due: known.filter(({ due }) => due !== undefined),
        active,
        actions: pending,
        runs,
        serves,
        isBroken: !serves && (runs || hasFailed || !active.every(works)),
        hold:
          own.flatMap(({ frozen }) => frozen ?? [])[0] ??
          node.handsOff ??
          node.behind ??
          active.flatMap(({ instance }) => holdBehind(situation, instance, node.id) ?? [])[0],
        isPromoted: active.some(({ role }) => role === 'promoted'),
        addresses: held.length === 0 ? 'none' : held.every(movesInstantly) ? 'movable' : 'fixed',
      },
    ];
  });
}

function isActive({ role }: InstanceStatus): boolean {
  return role !== 'stopped';
}

/** Whether an action of the copy is in progress, or can be ordered. */
export function isBusy({ actions }: Pick<UpdateCopy, 'actions'>): boolean {
  return actions.some(({ blockedBy }) => blockedBy === undefined);
}

export function isHolder({ isPromoted, addresses }: UpdateCopy): boolean {
  return isPromoted || addresses !== 'none';
}

export function isReload({ due }: UpdateCopy): boolean {
  return due.every((it) => it.isReload === true);
}

/** Whether the change would stop or reload an instance of the copy. */
export function isInterrupted({ due, active }: UpdateCopy): boolean {
  return due.some(({ instance }) => active.some((it) => it.instance === instance));
}

/** Why the node of a copy is not ready for its next start. In a forecast, a node that has not looked yet finds nothing. */
export function preparationWait(
  { preparation }: UpdateStatus,
  copy: UpdateCopy,
  isForecast: boolean,
): UpdateWait | undefined {
  if (preparation === undefined || !isInterrupted(copy)) return undefined;
  const { id: node } = copy.node;
  const report = reportOf(preparation, node);
  if (report === undefined) return isForecast ? undefined : { kind: 'preparing', node };
  return report.lack && { kind: 'unprepared', lack: { ...report.lack, node } };
}

/** No copy gets a turn while one is fetching its data. */
export function repairWait(copies: readonly UpdateCopy[]): UpdateWait | undefined {
  const found = copies
    .flatMap((it) => (it.runs && !it.hold ? it.active : []))
    .find(({ unfit }) => unfit?.isRepairing);
  if (found?.unfit === undefined) return undefined;
  const { instance, node, unfit } = found;
  return { kind: 'held', reason: { rule: 'unfit', instance, node, text: unfitText(unfit) } };
}

export function endsByItself({ kind }: UpdateWait): boolean {
  return kind === 'busy' || kind === 'preparing';
}
