/*
 * Due times, computed a second time and in another way than `src/features/tasks/calendar`: minute by minute, with the differences to UTC that
 * the time zone tables give. Slow and simple, to compare with.
 */

const MINUTE_MS = 60_000;
/** Clocks change only at a full quarter of an hour in UTC. */
const QUARTER_MS = 15 * MINUTE_MS;
const DAY_MS = 24 * 60 * MINUTE_MS;
/** Clocks are put back by one of these. */
const shiftsBack = [30 * MINUTE_MS, 60 * MINUTE_MS];

/** A schedule, and the same as numbers. */
export interface Pattern {
  readonly schedule: string;
  readonly timeZone: string;
  /** Undefined: it is an interval. Undefined hours are `*`. */
  readonly times?: {
    readonly minutes: readonly number[];
    readonly hours: readonly number[] | undefined;
  };
  readonly everyMs?: number;
}

export function every(seconds: number): Pattern {
  return { schedule: `${seconds}s`, timeZone: 'UTC', everyMs: seconds * 1000 };
}

/** Each day at one time. */
export function daily(hour: number, minute: number, timeZone: string): Pattern {
  const times = { minutes: [minute], hours: [hour] };
  return { schedule: `${minute} ${hour} * * *`, timeZone, times };
}

/** Each hour, so many minutes apart. */
export function eachMinutes(step: number, timeZone: string): Pattern {
  const minutes = Array.from({ length: Math.ceil(60 / step) }, (_, at) => at * step);
  return { schedule: `*/${step} * * * *`, timeZone, times: { minutes, hours: undefined } };
}

/** All due times after one moment and up to another. */
export function duesBetween(pattern: Pattern, afterMs: number, untilMs: number): readonly number[] {
  const { everyMs, times, timeZone } = pattern;
  const found: number[] = [];
  const stepMs = everyMs ?? MINUTE_MS;
  for (let at = (Math.floor(afterMs / stepMs) + 1) * stepMs; at <= untilMs; at += stepMs) {
    if (times === undefined || isDue(times, zoneOf(timeZone), at)) found.push(at);
  }
  return found;
}

function isDue({ minutes, hours }: NonNullable<Pattern['times']>, zone: Zone, at: number): boolean {
  const isAt = (localMs: number): boolean => {
    const local = new Date(localMs);
    if (!minutes.includes(local.getUTCMinutes())) return false;
    return hours === undefined || hours.includes(local.getUTCHours());
  };
  const now = zone.local(at);
  if (hours === undefined) return isAt(now);
  // A fixed time: once a day, also if the clocks show it twice, and after the gap if they leave it out.
  if (shiftsBack.some((shiftMs) => zone.local(at - shiftMs) === now)) return false;
  for (let local = zone.local(at - MINUTE_MS) + MINUTE_MS; local < now; local += MINUTE_MS) {
    if (isAt(local)) return true;
  }
  return isAt(now);
}

/** The clocks of a time zone. */
export class Zone {
  readonly #format: Intl.DateTimeFormat;
  /** Difference to UTC by quarter of an hour. */
  readonly #offsets = new Map<number, number>();

  constructor(name: string) {
    this.#format = new Intl.DateTimeFormat('en-GB', {
      timeZone: name,
      hourCycle: 'h23',
      year: 'numeric',
      month: 'numeric',
      day: 'numeric',
      hour: 'numeric',
      minute: 'numeric',
    });
  }

  /** What the clocks show, as if it were UTC. */
  local(ms: number): number {
    const quarter = Math.floor(ms / QUARTER_MS);
    const known = this.#offsets.get(quarter);
    if (known !== undefined) return ms + known;
    const atMs = quarter * QUARTER_MS;
    const fields = this.#format.formatToParts(atMs);
    const of = (type: string): number => Number(fields.find((part) => part.type === type)?.value);
    const shown = Date.UTC(of('year'), of('month') - 1, of('day'), of('hour'), of('minute'));
    this.#offsets.set(quarter, shown - atMs);
    return ms + shown - atMs;
  }

  /** When the clocks are changed. */
  changes(fromMs: number, untilMs: number): readonly number[] {
    const offset = (at: number): number => this.local(at) - at;
    const found: number[] = [];
    for (let day = fromMs; day < untilMs; day += DAY_MS) {
      if (offset(day) === offset(day + DAY_MS)) continue;
      let at = day + QUARTER_MS;
      while (offset(at) === offset(day)) at += QUARTER_MS;
      found.push(at);
    }
    return found;
  }
}

const zones = new Map<string, Zone>();

export function zoneOf(name: string): Zone {
  const zone = zones.get(name) ?? new Zone(name);
  zones.set(name, zone);
  return zone;
}
