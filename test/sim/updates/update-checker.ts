import type { NodeEffect, NodeInput } from '../../../src/core/node/node-io.ts';
import type { ClusterState } from '../../../src/core/store/cluster-state.ts';
import { type InstanceId, primitiveOf } from '../../../src/model/ids.ts';
import type { Operation } from '../../../src/model/operation.ts';
import { type UpdateRule, updateRules } from '../../../src/model/updates/update-rules.ts';
import { Observer } from '../observer.ts';
import type { Simulation } from '../simulation.ts';
import { flawOf, versionOf } from './versions.ts';

/** An instance that a change keeps from running. */
interface Taken {
  readonly host: number;
  readonly instance: InstanceId;
  readonly incarnation: number;
  readonly why: string;
  /** It had no clients before the change took it. */
  readonly wasUnfit: boolean;
}

/**
 * A change never keeps more copies from working than `at-once`; all others that do not work are the effect of faults. It
 * judges by the operations on the hosts: a copy is taken from a stop for a change or a restart, or from the start of a broken
 * version, until the start of a good one has ended. A copy that was unfit before that does not count.
 */
export class UpdateChecker extends Observer {
  readonly #simulation: () => Simulation;
  readonly #taken = new Map<string, Taken>();
  /** The starts of good versions that are in progress, by host and operation. */
  readonly #starts = new Map<string, InstanceId>();
  /** A user has asked for a restart of all copies together. */
  #isWaived = false;
  /** Copies that changes have taken so far. */
  count = 0;

  constructor(simulation: () => Simulation) {
    super();
    this.#simulation = simulation;
  }

  override onNodeEffect(host: number, effect: NodeEffect): void {
    if (effect.kind !== 'operate') return;
    const { operation } = effect;
    const { action, instance, parameters, id } = operation;
    if (action === 'start' && flawOf(versionOf(parameters)) === undefined)
      this.#starts.set(`${host} ${id}`, instance);
    else if (action === 'start') this.#take(host, operation, `starts as ${versionOf(parameters)}`);
    else if (action === 'stop' && this.#isForChange(host, instance))
      this.#take(host, operation, 'is stopped');
  }

  override onNodeInput(host: number, input: NodeInput): void {
    if (input.kind === 'request' && input.request.kind === 'restart' && input.request.together)
      this.#isWaived = true;
    if (input.kind !== 'operation-done') return;
    const key = `${host} ${input.operation}`;
    const instance = this.#starts.get(key);
    if (this.#starts.delete(key)) this.#taken.delete(`${host} ${instance}`);
  }

  #isForChange(host: number, instance: InstanceId): boolean {
    const { agent, id } = this.#simulation().host(host);
    const order = [...(agent?.state?.orders() ?? [])].find(
      (it) => it.instance === instance && it.node === id,
    );
    return order?.reason.rule === 'config-changed' || order?.reason.rule === 'restart-asked';
  }

  #take(host: number, { instance, incarnation }: Operation, why: string): void {
    const simulation = this.#simulation();
    const state = newestState(simulation);
    const rule = state && ruleOf(state, instance);
    if (state === undefined || rule?.hasTurns !== true) return;
    const before = this.#taken.get(`${host} ${instance}`);
    const statuses = state.instancesOn(simulation.host(host).id);
    const wasUnfit =
      before?.wasUnfit ?? statuses.some((it) => it.instance === instance && it.unfit !== undefined);
    this.count += Number(before === undefined);
    this.#taken.set(`${host} ${instance}`, { host, instance, incarnation, why, wasUnfit });
    for (const [key, taken] of this.#taken) {
      if (!this.#counts(state, taken)) this.#taken.delete(key);
    }
    const own = [...this.#taken.values()].filter(
      (it) => !it.wasUnfit && ruleOf(state, it.instance) === rule,
    );
    if (new Set(own.map((it) => it.host)).size <= rule.copiesMax || this.#isWaived) return;
    const list = own.map((it) => `${it.instance} on ${simulation.names[it.host]} ${it.why}`);
    const text = `${rule.resource} may lack ${rule.copiesMax} for a change: ${list.join(', ')}`;
    simulation.found('safety', 'update-limit', text);
  }

  /** Not so if a fault, or a user, has taken the copy as well. */
  #counts(state: ClusterState, { host, incarnation }: Taken): boolean {
    const { id } = this.#simulation().host(host);
    const member = state.member(id);
    const isOut = state.config?.nodes[id]?.standby === true || state.leaving.includes(id);
    return member?.presence === 'joined' && member.incarnation === incarnation && !isOut;
  }
}

export function newestState({ hosts }: Simulation): ClusterState | undefined {
  return hosts.flatMap((host) => host.agent?.state ?? []).toSorted((a, b) => b.index - a.index)[0];
}

function ruleOf({ config }: ClusterState, instance: InstanceId): UpdateRule | undefined {
  return [...(config === undefined ? [] : updateRules(config).values())].find(({ primitives }) =>
    primitives.some(({ id }) => id === primitiveOf(instance)),
  );
}
