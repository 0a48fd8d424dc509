import { addMs, earliest, type Instant } from '../../../base/instant.ts';
import type { ResourceId } from '../../../model/ids.ts';
import type { SpeakerPlan } from '../model/speaker.ts';
import type { Drain } from './drain.ts';

interface Wait {
  readonly stops: readonly number[];
  readonly until: Instant;
}

/** Delays the stops behind an anycast address until routers have had the time of its drain to forget the route. */
export class DrainWaits {
  #waits = new Map<ResourceId, Wait>();

  /** The orders that must not begin now. */
  get stops(): readonly number[] {
    return [...this.#waits.values()].flatMap(({ stops }) => stops);
  }

  deadline(): Instant | undefined {
    return earliest(...[...this.#waits.values()].map(({ until }) => until));
  }

  wake(now: Instant): void {
    for (const [address, { until }] of this.#waits) if (until <= now) this.#waits.delete(address);
  }

  /** A wait begins only with the withdrawal of a route that the `former` plan has announced. */
  follow(
    drains: ReadonlyMap<ResourceId, Drain>,
    former: SpeakerPlan | undefined,
    now: Instant,
  ): void {
    const before = this.#waits;
    this.#waits = new Map();
    for (const [address, { stops, forMs }] of drains) {
      const hadRoute = former?.routes.some(
        (it) => it.resource === address && it.use !== 'withhold',
      );
      const until = hadRoute ? addMs(now, forMs) : before.get(address)?.until;
      if (until !== undefined && now < until) this.#waits.set(address, { stops, until });
    }
  }
}
