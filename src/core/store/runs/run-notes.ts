/** How orders, answers and probes begin, change and end the record of a run. */

import { beyondLeaseIn } from '../../../model/agents/beyond-lease.ts';
import { isExclusive, type NodeId, primitiveOf } from '../../../model/ids.ts';
import { isOnlyDemoted } from '../../../model/lease/lease-lost.ts';
import { RUNS_LEVEL } from '../../../model/levels.ts';
import { cloneShapeOf, isBound } from '../../../model/resources/clone-shape.ts';
import { isConfigured } from '../../../model/runs/configured-instance.ts';
import type { Custody, RunRecord } from '../../../model/runs/run-record.ts';
import { beginnings, type InstanceStatus, type Order } from '../../../model/status.ts';
import { changeOf, definitionOn } from '../definition-on.ts';
import { keyOf } from '../instance-key.ts';
import { supersede } from '../resumable.ts';
import type { State } from '../state.ts';
import { RunTable } from './run-table.ts';

type Place = Pick<RunRecord, 'instance' | 'node'>;

export function keepsRuns({ level }: Pick<State, 'level'>): boolean {
  return level >= RUNS_LEVEL;
}

/** An order counts as carried out from its entry on, because its answer may never come. */
export function noteOrder(state: State, { id, action, instance, node }: Order): void {
  if (!keepsRuns(state)) return;
  const place = { instance, node };
  const run = state.runs.get(keyOf(place));
  if (beginnings.includes(action)) supersede(state, primitiveOf(instance));
  if (action === 'start' || action === 'migrate-from') {
    state.runs.set({ ...place, began: id, assignment: id, custody: ownCustody(state, place) });
  }
  if (run !== undefined && action === 'promote') state.runs.set({ ...run, isPromoted: true });
}

/** The instance has taken over the present definition without a restart, so it is no predecessor any more. */
export function noteReloaded(state: State, place: Place): void {
  const run = state.runs.get(keyOf(place));
  if (run?.successors === undefined || hasFormerDefinition(state, place)) return;
  state.runs.set({ ...run, successors: undefined });
}

/** The node has reported this status. `began`: the number for a run that is not on record yet. */
export function noteStatus(state: State, status: InstanceStatus, began?: number): void {
  const { instance, node, role, outside } = status;
  const key = keyOf(status);
  if (role === 'stopped') return noteStopped(state, status);
  if (!keepsRuns(state)) return;
  const known = unlessSuspected(state.runs.get(key));
  if (known === undefined) supersede(state, primitiveOf(instance));
  const custody = outside ? outsideCustody(state, status) : known?.custody;
  if (custody !== 'foreign' && !state.runs.definitions.has(key)) {
    state.runs.define(key, definitionOn(state, instance, node));
  }
  const last = unlessSuspected(state.runs.last(key));
  state.runs.set({
    ...last,
    instance,
    node,
    began: last?.began ?? status.assignment ?? began ?? state.nextOrder++,
    assignment: status.assignment ?? known?.assignment,
    custody: custody ?? ownCustody(state, status),
    isPromoted: role === 'promoted' || (known?.isPromoted && isPromoting(state, key)) || undefined,
    isUnprobed: undefined,
    ...(last?.isGivenUp && { isGivenUp: status.isGivenUp }),
  });
}

function unlessSuspected(run: RunRecord | undefined): RunRecord | undefined {
  return run?.isSuspected ? undefined : run;
}

/** A resource that no node runs may stay stopped for long, as on a site without its ticket. Its start must not wait then. */
function noteStopped({ runs, members, instances, config }: State, place: Place): void {
  const { instance } = place;
  runs.delete(keyOf(place));
  if (!runs.newcomers.has(primitiveOf(instance))) return;
  const isProbed = ({ node }: { readonly node: NodeId }): boolean =>
    config?.nodes[node]?.role === 'witness' || instances.has(keyOf({ instance, node }));
  if (members.list.every(isProbed)) runs.newcomers.delete(primitiveOf(instance));
}

/** A probe was cancelled, and the instance has no status. */
export function noteUnprobed(state: State, place: Place): void {
  const run = state.runs.get(keyOf(place));
  if (run !== undefined) state.runs.set({ ...run, isUnprobed: true });
  if (keepsRuns(state) && hasFormerDefinition(state, place)) state.runs.dropUnused(keyOf(place));
}

function isPromoting({ orders }: State, key: string): boolean {
  return orders.values().some((order) => order.action === 'promote' && keyOf(order) === key);
}

/** The node has moved the run into its gate. */
export function noteAdopted(state: State, place: Place): void {
  const run = state.runs.get(keyOf(place));
  if (run !== undefined) state.runs.set({ ...run, custody: ownCustody(state, place) });
}

function outsideCustody({ runs }: State, place: Place): Custody {
  return runs.definitions.has(keyOf(place)) ? 'released' : 'foreign';
}

function ownCustody({ config, runs, hazards }: State, place: Place): Custody {
  const definition = runs.definitions.get(keyOf(place));
  if (config === undefined || definition === undefined) return 'gate';
  if (beyondLeaseIn({ hazards }, definition) !== undefined) return 'beyond';
  if (isExclusive(place.instance)) return 'gate';
  const shape = runs.last(keyOf(place))?.former?.shape ?? cloneShapeOf(config, definition.id);
  const isInGate = isBound(place.instance, shape) && !isOnlyDemoted(config, definition, shape);
  return isInGate ? 'gate' : 'copy';
}

/** Whether the operations on an instance use a definition with which it would not start now. */
export function hasFormerDefinition(state: State, { instance, node }: Place): boolean {
  const started = state.runs.definitions.get(keyOf({ instance, node }));
  if (started === undefined) return false;
  const wanted = isConfigured(state.config, instance)
    ? definitionOn(state, instance, node)
    : undefined;
  return wanted === undefined || changeOf(started, wanted) !== 'none';
}

/** Makes the records from the statuses and orders, which are all that a state below `RUNS_LEVEL` knows. */
export function noteAll(state: State): void {
  for (const status of state.instances.values()) {
    if (status.role !== 'stopped') noteStatus(state, status, 0);
  }
  for (const order of state.orders.values()) noteOrder(state, order);
}

/** The records for a reader at any feature level. */
export function runsOf(state: State): RunTable {
  if (keepsRuns(state)) return state.runs;
  const runs = new RunTable({ definitions: [...state.runs.definitions] });
  noteAll({ ...state, level: RUNS_LEVEL, runs });
  return runs;
}
