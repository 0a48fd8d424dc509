import type { BackEnd } from '../../src/features/farms/model/farm-status.ts';
import { balancerName } from '../../src/features/farms/model.ts';
import { primitiveOf } from '../../src/model/ids.ts';
import { backEndOf, farmName, promotable } from './all-features.ts';
import type { Host } from './host.ts';
import type { Simulation } from './simulation.ts';

/** As in the agent. */
const LOOK_MS = 1000;

/**
 * HAProxy and the part of the agent that reports its back ends to the log. A back end is up while the copy on its host
 * runs: clients have a network of their own, without faults.
 */
export class Balancers {
  readonly #simulation: Simulation;
  /** By process of an agent: its last report that the log has confirmed. */
  readonly #reported = new WeakMap<object, string>();

  constructor(simulation: Simulation) {
    this.#simulation = simulation;
  }

  begin(): void {
    this.#simulation.queue.after(LOOK_MS, () => {
      for (const host of this.#simulation.hosts.slice(0, 2)) this.#report(host);
      this.begin();
    });
  }

  #report({ id: node, index, agent }: Host): void {
    const backEnds = this.#runs(balancerName(farmName), index)
      ? { backEnds: this.#backEnds() }
      : {};
    const body = { farm: farmName, node, ...backEnds };
    const text = JSON.stringify(body);
    if (agent === undefined || this.#reported.get(agent) === text) return;
    this.#reported.delete(agent);
    const report = { kind: 'change-section', section: 'farms', request: 'report' } as const;
    const by = `balancer-${node}-${Math.round(this.#simulation.now)}`;
    this.#simulation.request(index, { ...report, body, what: '', by }, (answer) => {
      if (answer.kind === 'done') this.#reported.set(agent, text);
    });
  }

  #backEnds(): readonly BackEnd[] {
    return this.#simulation.hosts.map(({ index }) => ({
      address: backEndOf(index),
      state: this.#runs(promotable, index) ? 'up' : 'down',
    }));
  }

  #runs(resource: string, host: number): boolean {
    return this.#simulation.world.running(host).some((item) => primitiveOf(item) === resource);
  }
}
