import { fieldsOf } from '../model/task-schedule.ts';
import type { ZoneClock } from './zone-clock.ts';

const MINUTE_MS = 60_000;
const DAY_MS = 24 * 60 * MINUTE_MS;
/** The 29th of February falls on the same weekday again after 40 years at most. */
const SEARCHED_MS = 41 * 366 * DAY_MS;

/** A schedule of crontab(5), as Debian's cron reads it. */
export class Pattern {
  /** Minutes of a day, ascending. */
  readonly #times: readonly number[];
  readonly #days: ReadonlySet<number>;
  readonly #months: ReadonlySet<number>;
  readonly #weekdays: ReadonlySet<number>;
  /** If neither days nor weekdays begin with `*`, one of them is enough. */
  readonly #isEither: boolean;
  /** If neither minutes nor hours begin with `*`, each time is due once a day, also if the clocks are changed. */
  readonly #isFixed: boolean;

  /** `text`: five valid fields. `isFormer`: read as programs below `CRON_LEVEL` read it. */
  constructor(text: string, isFormer: boolean) {
    const [minute = '', hour = '', day = '', , weekday = ''] = text.split(/\s+/);
    const [minutes = [], hours = [], days, months, weekdays = []] = fieldsOf(text);
    const times = hours.flatMap((at) => minutes.map((past) => at * 60 + past));
    this.#times = [...new Set(times)].sort((one, other) => one - other);
    this.#days = new Set(days);
    this.#months = new Set(months);
    this.#weekdays = new Set(weekdays.map((at) => at % 7));
    this.#isEither = ![day, weekday].some(isFormer ? isAny : beginsWithStar);
    this.#isFixed = isFormer ? !/[*/]/.test(minute + hour) : ![minute, hour].some(beginsWithStar);
  }

  /** The first due time after another one; undefined: there is none. */
  next(clock: ZoneClock, afterMs: number): number | undefined {
    const firstMs = (Math.floor(afterMs / MINUTE_MS) + 1) * MINUTE_MS;
    for (let at = firstMs; at < firstMs + SEARCHED_MS; ) {
      const { offsetMs, change, untilMs } = clock.periodAt(at);
      let fromMs = at + offsetMs;
      if (this.#isFixed && change !== undefined) {
        const reachedMs = change.atMs + change.offsetMs;
        // The clocks were put forward: what they left out is due now.
        if (change.atMs === at && this.#nextLocal(reachedMs, fromMs) !== undefined) return at;
        // They were put back: what they show again was due already.
        fromMs = Math.max(fromMs, reachedMs);
      }
      const found = this.#nextLocal(fromMs, untilMs + offsetMs);
      if (found !== undefined) return found - offsetMs;
      at = untilMs;
    }
    return undefined;
  }

  /** Between two local times, the second one excluded. */
  #nextLocal(fromMs: number, untilMs: number): number | undefined {
    for (let day = Math.floor(fromMs / DAY_MS) * DAY_MS; day < untilMs; day += DAY_MS) {
      if (!this.#isOn(new Date(day))) continue;
      const minute = this.#times.find((time) => day + time * MINUTE_MS >= fromMs);
      if (minute === undefined) continue;
      const at = day + minute * MINUTE_MS;
      return at < untilMs ? at : undefined;
    }
    return undefined;
  }

  #isOn(day: Date): boolean {
    if (!this.#months.has(day.getUTCMonth() + 1)) return false;
    const isDay = this.#days.has(day.getUTCDate());
    const isWeekday = this.#weekdays.has(day.getUTCDay());
    return this.#isEither ? isDay || isWeekday : isDay && isWeekday;
  }
}

function beginsWithStar(field: string): boolean {
  return field.startsWith('*');
}

function isAny(field: string): boolean {
  return field.split(',')[0] === '*';
}
