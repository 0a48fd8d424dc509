import { ReportSchedule } from '../../src/features/farms/core/report-schedule.ts';
import type { BackEnd } from '../../src/features/farms/model/farm-status.ts';
import { balancerName } from '../../src/features/farms/model.ts';
import { farms } from '../../src/features/farms/state.ts';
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
  /** By process of an agent. */
  readonly #schedules = new WeakMap<object, ReportSchedule>();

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
    if (agent?.state === undefined || agent.stalled) return;
    const schedule = this.#schedules.get(agent) ?? new ReportSchedule();
    this.#schedules.set(agent, schedule);
    const isRunning = this.#runs(balancerName(farmName), index);
    const report = { farm: farmName, node, ...(isRunning ? { backEnds: this.#backEnds() } : {}) };
    const logged = [...agent.state.sections.of(farms).values()].find((item) => item.node === node);
    const request = schedule.next(report, logged);
    if (request !== undefined) this.#simulation.request(index, request, () => {});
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
