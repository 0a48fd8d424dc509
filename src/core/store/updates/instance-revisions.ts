import type { PrimitiveConfig } from '../../../model/config.ts';
import { type InstanceId, type NodeId, primitiveOf } from '../../../model/ids.ts';
import { CARRIED_UPDATES_LEVEL } from '../../../model/levels.ts';
import type { Reason } from '../../../model/reason.ts';
import { isOutside } from '../../../model/runs/run-record.ts';
import type { InstanceStatus } from '../../../model/status.ts';
import {
  copyOf,
  goalOf,
  type InstanceRevision,
  revisionOf,
  turnOf,
  type UpdateRestart,
  updateOf,
} from '../../../model/updates/update-status.ts';
import { changeOf, definitionOn } from '../definition-on.ts';
import { instanceKey, keyOf } from '../instance-key.ts';
import type { State } from '../state.ts';
import type { StoredUpdate } from './stored-update.ts';

/** One start of an instance. */
export type Run = Pick<InstanceStatus, 'instance' | 'node' | 'assignment' | 'reloadable'>;

/** For each instance of a resource with an update: its revision, and whether it needs a turn. */
export function instanceRevisions(
  state: State,
  instances: readonly InstanceStatus[],
): readonly InstanceRevision[] {
  return instances.flatMap((status) => {
    const update = updateOf(state, status.instance);
    return update === undefined ? [] : [revisionOfRun(state, update, status)];
  });
}

/** Whether a running instance is restarted or reloaded now: in its turn, or because it has failed it and goes back. */
export function isChangedNow(state: State, known: InstanceRevision): boolean {
  const { instance, node, revision, due, lacks } = known;
  const update = updateOf(state, instance);
  const copy = copyOf(instance);
  const isRunning = state.instances.get(instanceKey(instance, node))?.assignment !== undefined;
  if (!update || !isRunning || state.members.get(node)?.presence !== 'joined') return false;
  if (update.isReleased) return due !== undefined;
  const turn = turnOf(update, copy);
  if (turn !== undefined) return turn.phase === 'starting' && due !== undefined && !lacks;
  return update.skipped.includes(copy) && revision !== revisionOf(update, copy);
}

export function revisionOfRun(state: State, update: StoredUpdate, run: Run): InstanceRevision {
  const { instance, node } = run;
  const began = beginOf(state, run);
  const copy = copyOf(instance);
  const started = began === undefined ? undefined : startedWith(state, instance, node);
  const own = started ?? definitionOn(state, instance, node);
  const changeTo = (revision: number): ReturnType<typeof changeOf> => {
    const wanted = definitionOn(state, instance, node, revision);
    return own && wanted ? changeOf(own, wanted, run.reloadable) : 'none';
  };
  const next = revisionOf(update, copy);
  const goal = goalOf(update, copy);
  const known = [next, ...Object.keys(update.definitions).map(Number)];
  const place = { instance, node, revision: known.find((it) => changeTo(it) === 'none') ?? next };
  const restarts = update.restarts.filter((restart) => isDue(restart, run, began));
  const [lacks] = restarts.flatMap((it) =>
    it.kind === 'secret' && it.afterOrders[node] === undefined ? [it.secret] : [],
  );
  const change = changeTo(goal);
  const resource = primitiveOf(instance);
  const [restart] = restarts;
  const due: Reason | undefined =
    change === 'none' ? restart && reasonOf(restart, run) : { rule: 'config-changed', resource };
  const isReload = change === 'reload' && restart === undefined;
  return { ...place, ...(due && { due }), ...(isReload && { isReload }), ...(lacks && { lacks }) };
}

/** The update ends. A copy that was cut off restarts when it is found again, but a disarmed time in between would hide that. */
export function noteMissedRestarts(state: State, { restarts }: StoredUpdate): void {
  if (state.level < CARRIED_UPDATES_LEVEL) return;
  for (const run of state.runs.list) {
    if (run.custody !== 'copy' || !restarts.some((it) => isDue(it, run, run.began))) continue;
    const isJoined = state.members.get(run.node)?.presence === 'joined';
    const isOwned = isJoined && state.instances.get(keyOf(run))?.assignment !== undefined;
    if (!isOwned) state.runs.set({ ...run, hasMissedRestart: true });
  }
}

/** The order that started it, which a take-over or a return does not repeat; undefined: the cluster does not run it. */
function beginOf({ runs }: State, { instance, node, assignment }: Run): number | undefined {
  const run = runs.get(instanceKey(instance, node));
  return assignment !== undefined || isOutside(run) ? (run?.began ?? assignment) : undefined;
}

function startedWith(
  state: State,
  instance: InstanceId,
  node: NodeId,
): PrimitiveConfig | undefined {
  return state.runs.definitions.get(instanceKey(instance, node));
}

function isDue(
  restart: UpdateRestart,
  { instance, node }: Pick<Run, 'instance' | 'node'>,
  began: number | undefined,
): boolean {
  if (began === undefined || !restart.primitives.includes(primitiveOf(instance))) return false;
  const afterOrder = restart.kind === 'asked' ? restart.afterOrder : restart.afterOrders[node];
  return afterOrder === undefined || began <= afterOrder;
}

function reasonOf(restart: UpdateRestart, { instance }: Run): Reason {
  return restart.kind === 'asked'
    ? { rule: 'restart-asked', resource: restart.resource }
    : { rule: 'restart-asked', resource: primitiveOf(instance), secret: restart.secret };
}
