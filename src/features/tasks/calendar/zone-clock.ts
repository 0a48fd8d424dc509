const MINUTE_MS = 60_000;
const DAY_MS = 24 * 60 * MINUTE_MS;

/** A time in which the clocks of a zone are not changed. */
export interface Period {
  /** Local time minus UTC. */
  readonly offsetMs: number;
  /** The last change of the clocks, and their difference to UTC before it; undefined: there was none for a year. */
  readonly change: { readonly atMs: number; readonly offsetMs: number } | undefined;
  /** The next change, or the end of the year. */
  readonly untilMs: number;
}

interface Change {
  readonly atMs: number;
  readonly beforeMs: number;
  readonly afterMs: number;
}

/** The clocks of a time zone, from the tables of this host. */
export class ZoneClock {
  readonly #format: Intl.DateTimeFormat;
  readonly #years = new Map<number, readonly Change[]>();

  /** Throws a `RangeError` if this host does not know the zone. */
  constructor(timeZone: string) {
    this.#format = new Intl.DateTimeFormat('en-US', {
      timeZone,
      hourCycle: 'h23',
      year: 'numeric',
      month: 'numeric',
      day: 'numeric',
      hour: 'numeric',
      minute: 'numeric',
    });
  }

  periodAt(ms: number): Period {
    const year = new Date(ms).getUTCFullYear();
    const changes = this.#changes(year);
    const last = [...this.#changes(year - 1), ...changes].findLast(({ atMs }) => atMs <= ms);
    return {
      offsetMs: last?.afterMs ?? this.#offset(ms),
      change: last === undefined ? undefined : { atMs: last.atMs, offsetMs: last.beforeMs },
      untilMs: changes.find(({ atMs }) => atMs > ms)?.atMs ?? Date.UTC(year + 1, 0),
    };
  }

  #changes(year: number): readonly Change[] {
    const known = this.#years.get(year);
    if (known !== undefined) return known;
    const changes: Change[] = [];
    const endMs = Date.UTC(year + 1, 0);
    let beforeMs = this.#offset(Date.UTC(year, 0));
    for (let day = Date.UTC(year, 0); day < endMs; day += DAY_MS) {
      const afterMs = this.#offset(day + DAY_MS);
      if (afterMs !== beforeMs)
        changes.push({ atMs: this.#firstWith(afterMs, day), beforeMs, afterMs });
      beforeMs = afterMs;
    }
    this.#years.set(year, changes);
    return changes;
  }

  /** The minute of a day from which on the clocks have this difference to UTC. */
  #firstWith(offsetMs: number, day: number): number {
    let low = 0;
    let high = DAY_MS / MINUTE_MS;
    while (high - low > 1) {
      const middle = Math.floor((low + high) / 2);
      if (this.#offset(day + middle * MINUTE_MS) === offsetMs) high = middle;
      else low = middle;
    }
    return day + high * MINUTE_MS;
  }

  #offset(ms: number): number {
    const fields = new Map(this.#format.formatToParts(ms).map(({ type, value }) => [type, value]));
    const [year, month, day, hour, minute] = (
      ['year', 'month', 'day', 'hour', 'minute'] as const
    ).map((type) => Number(fields.get(type)));
    return Date.UTC(year ?? 0, (month ?? 1) - 1, day, hour, minute) - ms;
  }
}

const clocks = new Map<string, ZoneClock>();

export function clockOf(timeZone: string): ZoneClock {
  const clock = clocks.get(timeZone) ?? new ZoneClock(timeZone);
  clocks.set(timeZone, clock);
  return clock;
}
