/* Decides which of the instances that were found running are adopted, and when. Nothing here changes the state. */

import { sortedTexts } from '../../base/order.ts';
import { type InstanceId, type NodeId, primitiveOf, type ResourceId } from '../../model/ids.ts';
import type { AdoptionVerdict } from '../../model/lease/disarmed.ts';
import { isLeftAlone } from '../../model/lease/outside.ts';
import { RELEASE_LEVEL } from '../../model/levels.ts';
import { listText } from '../../model/reason-text.ts';
import { promotedMaxOf } from '../../model/resources/resources.ts';
import { isConfigured } from '../../model/runs/configured-instance.ts';
import { influencesOf, reachedFrom } from '../../model/runs/neighbours.ts';
import type { InstanceStatus } from '../../model/status.ts';
import { instanceKey, keyOf } from './instance-key.ts';
import { mayRun } from './may-run.ts';
import { keepsRuns } from './runs/run-notes.ts';
import type { State } from './state.ts';
import { lackingProbes } from './unconfirmed.ts';

/** What the leader writes into the log now. */
export function dueVerdicts(state: State): readonly AdoptionVerdict[] {
  if (state.outside === undefined || state.level < RELEASE_LEVEL) return [];
  const judge = new AdoptionJudge(state);
  return outsideOf(state)
    .filter((status) => isFound(status) && status.failed === undefined)
    .flatMap((status) => judge.verdictOn(status) ?? []);
}

/** Looks at the open probes only once for all instances. */
export class AdoptionJudge {
  readonly #state: State;
  #doubted: ReadonlySet<ResourceId> | undefined;
  #isProbed: ((id: ResourceId) => boolean) | undefined;

  constructor(state: State) {
    this.#state = state;
  }

  /** Undefined: the instance is left alone, or a probe is missing. */
  verdictOn(status: InstanceStatus): AdoptionVerdict | undefined {
    const state = this.#state;
    const { instance, node } = status;
    const member = state.members.get(node);
    if (member?.presence !== 'joined' || state.disarmed !== undefined) return undefined;
    const isKept = isLeftAlone(state.config, instance, node);
    if (isKept && !needsLeaseBack(state, status)) return undefined;
    this.#doubted ??= new Set(probedAgain(state));
    const isOld = state.level >= RELEASE_LEVEL && status.lookAgain && !isWorking(state, node);
    if (isOld || this.#doubted.has(primitiveOf(instance))) return undefined;
    const place = { instance, node, incarnation: member.incarnation };
    const obstacle = obstacleOf(state, status);
    if (obstacle !== undefined) return isKept ? undefined : { ...place, obstacle };
    this.#isProbed ??= probedIn(state);
    return this.#isProbed(primitiveOf(instance)) ? place : undefined;
  }
}

export function outsideOf({ outside = [], instances }: State): readonly InstanceStatus[] {
  return outside.flatMap((key) => instances.get(key) ?? []).filter((it) => it.outside);
}

export function isFound({ outside, assignment }: InstanceStatus): boolean {
  return outside !== undefined && assignment === undefined;
}

export function isWorking({ members }: State, node: NodeId): boolean {
  const member = members.get(node);
  return member?.presence === 'joined' && member.behind === undefined;
}

/** The primitives that are about to be taken over, and all that depend on them. A plan for these would be for other facts. */
export function awaitingAdoption(state: State): ReadonlySet<ResourceId> {
  const { config, outside, disarmed } = state;
  if (config === undefined || outside === undefined || disarmed !== undefined) return new Set();
  const found = outsideOf(state).filter(
    (it) =>
      (it.failed === undefined || awaitsProbe(state, it)) &&
      isWorking(state, it.node) &&
      (it.assignment !== undefined || !isLeftAlone(config, it.instance, it.node)),
  );
  const ids = found.map(({ instance }) => primitiveOf(instance));
  return reachedFrom(ids, influencesOf(config).dependents);
}

/** M3: the cluster has started it, and leaves it alone in a way that keeps the lease. */
function needsLeaseBack({ config, level, runs, released }: State, status: InstanceStatus): boolean {
  if (level < RELEASE_LEVEL || runs.get(keyOf(status))?.custody !== 'released') return false;
  // A run whose resource was renamed or removed only waits for its stop.
  if (!isConfigured(config, status.instance)) return false;
  return status.keepsLease !== undefined || !released?.includes(primitiveOf(status.instance));
}

/** The primitives with a status that is to be probed again, as at the end of a maintenance. */
function probedAgain(state: State): readonly ResourceId[] {
  return [...state.instances.values()].flatMap((it) =>
    awaitsProbe(state, it) ? primitiveOf(it.instance) : [],
  );
}

/** A probe beside a run under a previous name follows the stop of that run, so nothing may wait for it first. */
function awaitsProbe(state: State, { instance, node, lookAgain }: InstanceStatus): boolean {
  if (!lookAgain || state.level < RELEASE_LEVEL || !isWorking(state, node)) return false;
  const runs = state.runs.concerning(primitiveOf(instance));
  return (
    isConfigured(state.config, instance) && !runs.some((run) => run.node === node && run.former)
  );
}

export function othersOf(
  state: State,
  instance: InstanceId,
  node: NodeId,
): readonly InstanceStatus[] {
  return state.members.list
    .flatMap((other) => state.instances.get(instanceKey(instance, other.node)) ?? [])
    .filter((status) => status.node !== node && status.role !== 'stopped');
}

/** A primitive waits for its own probes, and for those of the primitives that can move it; below `RUNS_LEVEL` for all. */
function probedIn(state: State): (id: ResourceId) => boolean {
  const { config, orders, members } = state;
  const probes = [...orders.values()].filter(
    ({ action, node }) => action === 'probe' && isWorking(state, node),
  );
  const open = [
    ...probes.map(({ instance }) => primitiveOf(instance)),
    ...probedAgain(state),
    ...members.list.flatMap(({ node }) =>
      isWorking(state, node) ? lackingProbes(state, node) : [],
    ),
  ];
  if (config === undefined || !keepsRuns(state)) return () => open.length === 0;
  const { dependents, prerequisites } = influencesOf(config);
  const waiting = reachedFrom(open, dependents, prerequisites);
  return (id) => !waiting.has(id);
}

/** Why an instance that was found needs a restart; undefined: it can be taken over. */
export function obstacleOf(state: State, status: InstanceStatus): string | undefined {
  const { instance, node, role, outside, failed } = status;
  if (failed !== undefined || outside?.obstacle !== undefined) {
    return outside?.obstacle ?? failed?.reason;
  }
  const id = primitiveOf(instance);
  const own = state.runs.get(instanceKey(instance, node));
  if (own?.hasMissedRestart)
    return 'it has missed a restart or a new secret while its node was away';
  const isForeign = own?.custody === 'foreign';
  const [former] = state.runs
    .concerning(id)
    .filter((run) => isForeign && run.node === node && run.successors?.includes(id));
  if (former !== undefined) return `it was started as ${former.instance}, which has to stop`;
  const orders = state.orders.of(id);
  const counts = (other: { readonly node: NodeId }): boolean =>
    other.node !== node && mayRun(state, other.node, instance);
  const nodesOf = (items: readonly { readonly node: NodeId }[]): readonly NodeId[] =>
    sortedTexts(new Set([node, ...items.filter(counts).map((item) => item.node)]));
  const starts = orders.filter((order) => order.instance === instance && order.action === 'start');
  const places = nodesOf([...othersOf(state, instance, node), ...starts]);
  if (places.length > 1) return `it runs on ${listText(places)}`;
  if (role !== 'promoted') return undefined;
  const holders = nodesOf([
    ...state.instances.of(id).filter((other) => other.role === 'promoted'),
    ...orders.filter((order) => order.action === 'promote'),
  ]);
  const isRemoved = own?.former !== undefined;
  const isTooMany = holders.length > (isRemoved ? 1 : promotedMaxOf(state.config, id));
  return isTooMany ? `it is promoted on ${listText(holders)}` : undefined;
}
