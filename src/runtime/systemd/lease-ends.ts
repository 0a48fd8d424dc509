import { type Patience, patienceOf } from './patience.ts';
import { unitsOf } from './unit-family.ts';
import type { UnitParts } from './unit-operation.ts';

type Parts = Pick<UnitParts, 'bus' | 'table' | 'footprints' | 'ties' | 'protection' | 'jobs'>;

const answerMs = 20_000;

/**
 * Completes in systemd and Docker what the end of the lease has begun. The heart only kills processes, so timers, sockets and wrappers
 * stay active, and would later look like a second copy. Safety does not wait for this: without its permits a unit runs no command.
 */
export class LeaseEnds {
  readonly #parts: Parts;
  readonly #underWay = new Map<string, Promise<void>>();

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  /** The heart is stopping the unit. Its stop commands can run until the kill. */
  begin(name: string, isLate = false): void {
    if (this.#underWay.has(name)) return;
    const work = this.#parts.table
      .during(name, () => this.#stop(name, isLate))
      .finally(() => this.#underWay.delete(name));
    this.#underWay.set(name, work);
    work.catch(() => {}); // The next operation tries again.
  }

  /** Every operation waits for this, because the lease may have ended while no agent was running. */
  async completed(name: string): Promise<void> {
    if (this.#parts.ties.hasEndedWithLease(name)) this.begin(name, true);
    await this.#underWay.get(name);
  }

  async #stop(name: string, isLate: boolean): Promise<void> {
    const { bus, table, footprints, ties, protection, jobs } = this.#parts;
    const patience: Patience = { ...patienceOf(answerMs), urgency: 'stop' };
    protection.revoke(name);
    const last = table.last(name);
    // Docker would undo the heart's kill of such a container, so this must not wait for systemd.
    const footprint = last && footprints.of(last);
    if (footprint?.containers.some((it) => it.restarts))
      void footprints.stopContainers(footprint, 0);
    const family = await table.read(name, patience);
    if (ties.hasEndedWithLease(name)) await jobs.clear(family, 0);
    await jobs.abort(family, patience, isLate);
    ties.endCommands(family);
    await jobs.clear(family, 0);
    // The kill was the cluster's own, so the host should not list the units as failed.
    for (const { id, activeState } of unitsOf(await table.read(name, patience, 0)))
      if (activeState === 'failed') await bus.resetFailed(id, patience).catch(() => {});
  }
}
