import { sortedTexts } from '../../../base/order.ts';
import { beyondLeaseIn } from '../../../model/agents/beyond-lease.ts';
import type { ClusterConfig } from '../../../model/config.ts';
import { type InstanceId, isExclusive, primitiveOf } from '../../../model/ids.ts';
import { unitOf } from '../../../model/kinds/kinds.ts';
import { hazardsOf, type InstanceHazards } from '../../../model/lease/hazards.ts';
import { isOnlyPaused, leaseLostOption } from '../../../model/lease/lease-lost.ts';
import { PAUSE_LEVEL } from '../../../model/levels.ts';
import { isBound } from '../../../model/resources/clone-shape.ts';
import { allPrimitives } from '../../../model/resources/resources.ts';
import type { GuardEntry } from '../../membership/heart-protocol.ts';
import type { InterimWork } from '../alone/interim-work.ts';
import type { NodeContext } from '../context.ts';
import { featureNodes } from '../feature-node.ts';
import { type ChangedRows, OwnRows } from '../own-rows.ts';
import { workOf } from '../work/instance-work.ts';

type Here = Pick<NodeContext, 'state' | 'self'>;

/** Everything outside the gate's own control group that must be stopped together with it. */
export class GuardPlan {
  /** Copies that this node has demoted without a lease, each with its assignment. */
  readonly #demoted = new Map<InstanceId, number>();
  #demotions = 0;
  readonly #assumed = new OwnRows(unitEntries);
  readonly #usual = new OwnRows((rows) =>
    this.#withStops([...unitEntries(rows), ...this.#promotedEntries(rows)], rows),
  );
  /** What the host has found counts before the log has it, because a node without a lease cannot write to the log. */
  #unpausable: readonly InstanceHazards[] = [];

  /** Returns whether the plan may have changed. */
  found(hazards: InstanceHazards): boolean {
    const others = this.#unpausable.filter(({ instance }) => instance !== hazards.instance);
    const wasUnpausable = others.length < this.#unpausable.length;
    if (wasUnpausable === (hazards.stops !== undefined)) return false;
    this.#unpausable = wasUnpausable ? others : [...others, hazards];
    return true;
  }

  demoted(instance: InstanceId, assignment: number): void {
    this.#demoted.set(instance, assignment);
    this.#demotions += 1;
  }

  /** `interim`: runs some instances without a quorum, by a state of its own. */
  entries(context: Here, interim?: Pick<InterimWork, 'state' | 'takes'>): readonly GuardEntry[] {
    const usual = this.#usual.in(context, this.#unpausable, this.#demotions);
    if (interim?.state === undefined) return usual;
    const isInterim = ({ instance }: GuardEntry): boolean => interim.takes(instance);
    const assumed = this.#assumed.in({ state: interim.state, self: context.self });
    return [...usual.filter((entry) => !isInterim(entry)), ...assumed.filter(isInterim)];
  }

  /** Marks the instances that a pause does not spare. */
  #withStops(entries: readonly GuardEntry[], here: ChangedRows): readonly GuardEntry[] {
    const { state, self } = here;
    const { config, level } = state;
    if (config === undefined || !pausesAny(state)) return entries;
    const stops = heldInstances(here).filter((instance) => {
      const work = workOf(state, instance, self);
      if (work === undefined || !isBound(instance, work.shape) || work.isKept) return false;
      const found = hazardsOf({ hazards: this.#unpausable }, instance);
      return !work.isOnlyPaused || !isOnlyPaused(config, work.primitive.id, level, found);
    });
    const others = featureNodes
      .flatMap((it) => it.unpaused?.(state) ?? [])
      .filter((place) => here.changes?.has(primitiveOf(place)) ?? true);
    const all = new Map(entries.map((entry) => [entry.instance, entry]));
    for (const instance of [...stops, ...others])
      all.set(instance, { instance, controlGroups: [], ...all.get(instance), stops: true });
    return [...all.values()];
  }

  /**
   * Copies that are promoted, or may be soon, and run outside the gate: without a lease they must not stay promoted.
   */
  #promotedEntries({ state, self, instances, orders }: ChangedRows): readonly GuardEntry[] {
    const changing = new Set<InstanceId>();
    for (const { instance, action } of orders) {
      if (action !== 'promote' && action !== 'demote') continue;
      changing.add(instance);
      if (action === 'promote') this.#demoted.delete(instance); // From here on it may be promoted again.
    }
    const promoted = instances.filter(({ instance, role, assignment }) => {
      const isDemoted = assignment !== undefined && this.#demoted.get(instance) === assignment;
      return role === 'promoted' && !isDemoted;
    });
    const names = new Set([...promoted.map(({ instance }) => instance), ...changing]);
    return sortedTexts(names).flatMap((instance): readonly GuardEntry[] => {
      if (isExclusive(instance) || isUnitWithRoles(instance, { state, self })) return [];
      const entry = { instance, controlGroups: [`cells:${instance}`] };
      // During a change its role is unknown, so it is stopped with the gate.
      const demotes = !changing.has(instance) && workOf(state, instance, self)?.isOnlyDemoted;
      return [demotes ? { ...entry, demotes } : entry];
    });
  }
}

const pausing = new WeakMap<ClusterConfig, boolean>();

/** Whether the end of the lease only freezes some resource. */
export function pausesAny({ config, level }: Here['state']): boolean {
  if (config === undefined || level < PAUSE_LEVEL) return false;
  const found =
    pausing.get(config) ??
    (leaseLostOption(config, level) === 'pause' ||
      allPrimitives(config).some(({ id }) => isOnlyPaused(config, id, level)));
  pausing.set(config, found);
  return found;
}

/** The instances that this node owns or starts. */
function heldInstances({ instances, orders }: ChangedRows): readonly InstanceId[] {
  const owned = instances.filter(({ assignment }) => assignment !== undefined);
  const starting = orders.filter(({ action }) => action === 'start');
  return [...new Set([...owned, ...starting].map(({ instance }) => instance))];
}

/** A copy of a promotable clone needs the lease in each role, and a unit is outside the gate's control group. */
function isUnitWithRoles(instance: InstanceId, { state, self }: Here): boolean {
  const agent = state.definition(instance, self)?.agent;
  if (agent === undefined || unitOf(agent) === undefined) return false;
  return (workOf(state, instance, self)?.shape?.promoted ?? 0) > 0;
}

/** Systemd units, and everything that cannot be stopped at all. */
function unitEntries(here: ChangedRows): readonly GuardEntry[] {
  const { state, self } = here;
  return heldInstances(here)
    .filter((instance) => isExclusive(instance) || isUnitWithRoles(instance, here))
    .flatMap((instance) => {
      const definition = state.definition(instance, self);
      const outlives = definition !== undefined && beyondLeaseIn(state, definition) !== undefined;
      const unit = definition && unitOf(definition.agent);
      if (unit === undefined && !outlives) return [];
      const controlGroups = unit === undefined ? [] : [`unit:${unit}`];
      const entry: GuardEntry = { instance, controlGroups, ...(outlives && { outlives }) };
      return [workOf(state, instance, self)?.isKept ? { ...entry, keeps: true } : entry];
    });
}
