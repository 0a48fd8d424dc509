import { instanceId, isExclusive, primitiveOf } from '../../../src/model/ids.ts';
import { isLeftAlone } from '../../../src/model/lease/outside.ts';
import { pendingReleases } from '../../../src/model/lease/released.ts';
import { allPrimitives } from '../../../src/model/resources/resources.ts';
import { influencesOf, reachedFrom } from '../../../src/model/runs/neighbours.ts';
import { works } from '../../../src/model/status.ts';
import { Observer } from '../observer.ts';
import type { Simulation } from '../simulation.ts';
import { newestState } from '../updates/update-checker.ts';
import type { Activation } from '../world.ts';
import type { Difference } from './change-checker.ts';

const byLease = ['kill', 'term', 'paused', 'address expired'];

/** The lease never touches a released service, and what it kills in maintenance returns before the maintenance ends. */
export class MaintenanceChecker extends Observer {
  readonly #simulation: Simulation;
  /** For each service that the lease has killed, whether its host has stayed up and its configuration is the same. */
  readonly #killed = new Map<string, () => boolean>();

  constructor(simulation: Simulation) {
    super();
    this.#simulation = simulation;
  }

  override onActivation({ host, instance, why }: Activation): void {
    this.#killed.delete(instance);
    if (!byLease.includes(why)) return;
    const simulation = this.#simulation;
    const state = newestState(simulation);
    const { id } = simulation.host(host);
    const status = state?.instance(instance, id);
    if (state === undefined || status === undefined || !works(status)) return;
    if (status.outside?.run !== undefined && !status.outside.isPending)
      simulation.found('safety', 'hands-off', `${instance} is released on ${id}: ${why}`);
    if (!isExclusive(instance) || status.outside || !isLeftAlone(state.config, instance, id))
      return;
    const kernel = simulation.world.kernel(host);
    const { configVersion } = state;
    this.#killed.set(
      instance,
      () =>
        simulation.world.kernel(host) === kernel &&
        newestState(simulation)?.configVersion === configVersion,
    );
  }

  /** Whether anything is in maintenance or unmanaged. */
  get isOn(): boolean {
    const config = newestState(this.#simulation)?.config;
    return !!config && allPrimitives(config).some(({ id }) => this.#isLeftAlone(id));
  }

  /** The differences that no maintenance explains. */
  unexplained(found: readonly Difference[]): readonly string[] {
    const state = newestState(this.#simulation);
    if (state?.config === undefined) return ['there is no state'];
    const { dependents, prerequisites } = influencesOf(state.config);
    const idOf = ({ text }: Difference) =>
      primitiveOf(instanceId(text.replace('no copy of ', '').split(' ')[0] ?? ''));
    const down = found.filter(({ rule }) => rule === 'not-running');
    const isDue = (difference: Difference): boolean => {
      const tied = reachedFrom([idOf(difference)], dependents, prerequisites);
      if (!tied.values().some((id) => this.#isLeftAlone(id))) return true;
      return found.every((it) => !tied.has(idOf(it)) || this.#killed.get(idOf(it))?.());
    };
    return [
      ...down.filter(isDue).map(({ text }) => text),
      ...pendingReleases(state.facts()).map(({ instance }) => `${instance} is not released`),
    ];
  }

  #isLeftAlone(id: string): boolean {
    const config = newestState(this.#simulation)?.config;
    return this.#simulation.names.some((node) => isLeftAlone(config, instanceId(id), node));
  }
}
