import { familyOf } from '../definitions.ts';
import { Observer } from '../observer.ts';
import type { Simulation } from '../simulation.ts';
import type { Activation } from '../world.ts';
import { allRunning } from './change-checker.ts';

/** No simulated clone has two promoted copies on the hosts, also not under two names. */
export class PromotionChecker extends Observer {
  readonly #simulation: () => Simulation;

  constructor(simulation: () => Simulation) {
    super();
    this.#simulation = simulation;
  }

  override onActivation({ instance: promoted, why }: Activation): void {
    if (why !== 'promoted') return;
    const simulation = this.#simulation();
    const { world } = simulation;
    const copies = allRunning(simulation).filter(
      ({ host: { index }, instance }) =>
        familyOf(instance) === familyOf(promoted) &&
        world.kernel(index).things.get(instance)?.isPromoted &&
        !world.isExcused(index, instance),
    );
    if (copies.length < 2) return;
    const places = copies.map(({ instance, host }) => `${instance} on ${host.id}`);
    simulation.found('safety', 'two-primaries', `promoted: ${places.join(' and ')}`);
  }
}
