import { Basis } from '../../../base/basis.ts';
import { cached } from '../../../base/cached.ts';
import type { ClusterConfig } from '../../../model/config.ts';
import { type InstanceId, primitiveOf, type ResourceId } from '../../../model/ids.ts';
import { fullUnitOf } from '../../../model/kinds/kinds.ts';
import { onFailOf } from '../../../model/resources/on-fail.ts';
import { isWarm, serversOf } from '../../../model/resources/warm-standby.ts';
import { isIntact } from '../../../model/status.ts';
import { schedule } from '../../scheduler/schedule.ts';
import type { ClusterState } from '../../store/cluster-state.ts';
import { assume } from '../alone/interim-state.ts';
import type { NodeContext } from '../context.ts';
import type { NodePart } from '../node-part.ts';
import { OwnRows } from '../own-rows.ts';
import type { Reports } from './reports.ts';

/**
 * An administrator may start the unit of a warm standby on this node while only its failures keep the cluster from doing so
 * (docs/dev/adr/0041). If the unit comes up, the failures are cleared. The start that the cluster then orders finds it active.
 * The owner of any unit may also start it after it has ended in maintenance (`mayRevive`).
 */
export class ManualStarts implements NodePart {
  readonly #reports: Pick<Reports, 'appeared' | 'possible' | 'revived'>;
  readonly #assumed: () => ClusterState | undefined;
  readonly #basis = new Basis();
  readonly #failed = new OwnRows(({ instances }) => instances.filter(({ failed }) => failed));
  /** The servers that may be started, with their units. */
  #invited: ReadonlyMap<ResourceId, string> = new Map();
  /** Those of them that were started, and are not yet the cluster's. */
  readonly #started = new Set<ResourceId>();
  #units: readonly string[] = [];
  /** The end of the log at the start of this agent. An earlier state may show an assignment that this node has given up. */
  #inheritedUpTo: number | undefined;

  constructor(
    reports: Pick<Reports, 'appeared' | 'possible' | 'revived'>,
    assumed: () => ClusterState | undefined,
  ) {
    this.#reports = reports;
    this.#assumed = assumed;
  }

  /** A resource runs on this node that something else has started. */
  appeared(resource: ResourceId, context: NodeContext): void {
    const own = this.#revivable(context).find((instance) => isOf({ instance }, resource));
    if (own !== undefined) return this.#reports.revived(own, context);
    if (!this.#invited.has(resource)) return this.#probe(resource, context);
    const { self: node, state } = context;
    const assumed = this.#assumed();
    this.#started.add(resource);
    if (assumed !== undefined)
      assume(assumed, { kind: 'cleanup', resource, node, by: `holdfast on ${node}` }, context);
    // While this node is alone, the log may still have failures from before.
    const failure = state.facts().failures.find((it) => it.node === node && isOf(it, resource));
    if (failure !== undefined) this.#reports.possible(failure.instance, context);
    context.changed();
  }

  advance(context: NodeContext): void {
    const state = this.#assumed() ?? context.state;
    this.#inheritedUpTo ??= context.raft.configurationStatus().lastIndex;
    if (!this.#basis.isNew(state, state.changed, state.config, this.#isCurrent(context))) return;
    this.#invited = this.#startable(state, context);
    for (const resource of this.#started) {
      if (this.#invited.has(resource)) continue;
      this.#started.delete(resource);
      if (!isWorking(resource, state, context)) this.#probe(resource, context);
    }
    const owned = this.#revivable(context).flatMap((instance) => {
      const agent = context.state.definition(instance, context.self)?.agent;
      return (agent && fullUnitOf(agent)) ?? [];
    });
    const units = [...new Set([...this.#invited.values(), ...owned])];
    if (units.join() !== this.#units.join()) context.emit({ kind: 'invite-units', units });
    this.#units = units;
  }

  #isCurrent({ state, self, incarnation, raft }: NodeContext): boolean {
    const isMember = state.member(self)?.incarnation === incarnation;
    return (
      isMember && raft.condition === 'whole' && state.index >= (this.#inheritedUpTo ?? Infinity)
    );
  }

  #revivable(context: NodeContext): readonly InstanceId[] {
    const { state, self } = context;
    if (!this.#isCurrent(context) || this.#assumed() !== undefined) return [];
    return this.#failed
      .in(context)
      .flatMap(({ instance }) => (state.mayRevive(instance, self) ? instance : []));
  }

  /** The scheduler decides on the facts without these failures, so a stop, a ban or a standby still refuses the start. */
  #startable(state: ClusterState, context: NodeContext): ReadonlyMap<ResourceId, string> {
    const { self, wallMs } = context;
    const { config, failures: all } = state;
    if (all.length + this.#started.size === 0) return new Map();
    const waiting = (config ? warmServers(config) : []).flatMap(({ id, agent }) => {
      const unit = fullUnitOf(agent);
      if (!config || unit === undefined || isWorking(id, state, context)) return [];
      const own = all.filter((it) => it.node === self && isOf(it, id));
      const isRetried = own.every((it) => (onFailOf(config, it) ?? 'restart') === 'restart');
      return isRetried && (own.length > 0 || this.#started.has(id)) ? [[id, unit] as const] : [];
    });
    const input = waiting.length === 0 ? undefined : state.schedulerInput(wallMs);
    if (input === undefined) return new Map();
    // The plan would delay the recovery that is in progress, and is not needed before its end.
    const isBusy = ([id]: (typeof waiting)[number]): boolean =>
      input.status.orders.some((it) => it.node === self && isOf(it, id)) ||
      state.instancesOn(self).some((it) => isOf(it, id) && it.role !== 'stopped');
    if (waiting.every(isBusy)) return new Map(waiting.filter(([id]) => this.#invited.has(id)));
    const failures = input.status.failures.filter(
      (it) => it.node !== self || !waiting.some(([id]) => isOf(it, id)),
    );
    const { assignments } = schedule({ ...input, status: { ...input.status, failures } });
    return new Map(
      waiting.filter(([id]) => assignments.some((it) => it.node === self && isOf(it, id))),
    );
  }

  #probe(resource: ResourceId, context: NodeContext): void {
    const { self: node } = context;
    this.#reports.appeared(resource, context.incarnation, context);
    const assumed = this.#assumed();
    if (assumed === undefined) return;
    const incarnation = assumed.member(node)?.incarnation ?? 0;
    for (const { instance } of assumed.instancesOn(node).filter((it) => isOf(it, resource)))
      assume(assumed, { kind: 'found', node, incarnation, instance }, context);
    context.changed();
  }
}

const warmServers = cached(({ resources }: ClusterConfig) =>
  resources.filter(isWarm).flatMap(serversOf),
);

function isOf({ instance }: { readonly instance: InstanceId }, resource: ResourceId): boolean {
  return primitiveOf(instance) === resource;
}

function isWorking(resource: ResourceId, state: ClusterState, { self }: NodeContext): boolean {
  return state.rowsOf(resource).instances.some((it) => it.node === self && isIntact(it));
}
