import { parseDuration } from '../../../model/text/duration.ts';

/** When a task is due: at multiples of an interval since 1970, or by a pattern of crontab(5). */
export type Schedule =
  | { readonly kind: 'interval'; readonly everyMs: number }
  | { readonly kind: 'calendar'; readonly pattern: string };

interface Field {
  readonly name: string;
  readonly min: number;
  readonly max: number;
  /** Names for its numbers, the first for `min`. */
  readonly names: readonly string[];
}

const months = ['jan', 'feb', 'mar', 'apr', 'may', 'jun', 'jul', 'aug', 'sep', 'oct', 'nov', 'dec'];
const weekdays = ['sun', 'mon', 'tue', 'wed', 'thu', 'fri', 'sat'];

const fields: readonly Field[] = [
  { name: 'minute', min: 0, max: 59, names: [] },
  { name: 'hour', min: 0, max: 23, names: [] },
  { name: 'day of the month', min: 1, max: 31, names: [] },
  { name: 'month', min: 1, max: 12, names: months },
  { name: 'weekday', min: 0, max: 7, names: weekdays },
];

const nicknames: Readonly<Record<string, string>> = {
  '@yearly': '0 0 1 1 *',
  '@annually': '0 0 1 1 *',
  '@monthly': '0 0 1 * *',
  '@weekly': '0 0 * * 0',
  '@daily': '0 0 * * *',
  '@midnight': '0 0 * * *',
  '@hourly': '0 * * * *',
};

/** Shorter intervals would fill the log of the cluster. */
const INTERVAL_MIN_MS = 10_000;
const INTERVAL_MAX_MS = 366 * 86_400_000;

/** The longest months, by which an impossible date is found. */
const monthDays = [31, 29, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31];

/** Reads a schedule; returns a message if it is invalid. */
export function parseSchedule(text: string): Schedule | string {
  const written = text.trim().toLowerCase();
  const everyMs = parseDuration(written);
  if (everyMs !== undefined) {
    if (everyMs >= INTERVAL_MIN_MS && everyMs <= INTERVAL_MAX_MS) {
      return { kind: 'interval', everyMs };
    }
    return 'an interval must be from 10s to 366d';
  }
  if (written.startsWith('@')) {
    const pattern = nicknames[written];
    if (pattern !== undefined) return { kind: 'calendar', pattern };
    return `'${written}' is unknown; possible: ${Object.keys(nicknames).join(', ')}`;
  }
  const parts = written.split(/\s+/);
  if (parts.length !== fields.length) {
    return `a schedule has five fields (minute, hour, day, month, weekday), not ${parts.length}`;
  }
  const values: (readonly number[])[] = [];
  for (const [i, field] of fields.entries()) {
    const read = readField(parts[i] ?? '', field);
    if (typeof read === 'string') return read;
    values.push(read);
  }
  const [, , days = [], inMonths = []] = values;
  const isByDate = parts[4] === '*' && parts[2] !== '*';
  const isPossible = inMonths.some((month) =>
    days.some((day) => day <= (monthDays[month - 1] ?? 0)),
  );
  if (isByDate && !isPossible) return 'this date does not exist in any year';
  return { kind: 'calendar', pattern: written };
}

/** The numbers of each field of a valid pattern: minutes, hours, days, months and weekdays from 0 to 7. */
export function fieldsOf(pattern: string): readonly (readonly number[])[] {
  const texts = pattern.split(/\s+/);
  return fields.map((field, i) => {
    const read = readField(texts[i] ?? '', field);
    return typeof read === 'string' ? [] : read;
  });
}

/** Whether it has a step of more than two digits, which programs below `CRON_LEVEL` cannot read. */
export function hasLongStep(schedule: string): boolean {
  return /\/\d{3}/.test(schedule);
}

/** Every number that a field names, or what is wrong with it. */
function readField(text: string, field: Field): readonly number[] | string {
  const found: number[] = [];
  for (const part of text.split(',')) {
    const match = /^(?:(\*)|([a-z]+|\d{1,2})(?:-([a-z]+|\d{1,2}))?)(?:\/(\d{1,4}))?$/.exec(part);
    const [, star, from, to, stepText] = match ?? [];
    if (match === null) return `'${part}' is not a ${field.name}`;
    const low = star === undefined ? numberOf(from, field) : field.min;
    const high = star === undefined ? numberOf(to ?? from, field) : field.max;
    const step = Number(stepText ?? 1);
    if (low === undefined || high === undefined) {
      return `'${part}' is not a ${field.name} (${field.min} to ${field.max})`;
    }
    if (low > high)
      return `the range '${part}' is empty: write '${from}-${field.max},${field.min}-${to}'`;
    if (step < 1) return `the step of '${part}' must be at least 1`;
    if (stepText !== undefined && star === undefined && to === undefined) {
      return `a step needs a range: write '${from}-${field.max}/${step}'`;
    }
    for (let value = low; value <= high; value += step) found.push(value);
  }
  return found;
}

function numberOf(text: string | undefined, { min, max, names }: Field): number | undefined {
  if (text === undefined) return undefined;
  const named = names.indexOf(text);
  const value = named >= 0 ? min + named : /^\d+$/.test(text) ? Number(text) : -1;
  return value >= min && value <= max ? value : undefined;
}

/** Multiples of the interval since 1970: the same on every node, without drift. */
export function nextOfInterval(everyMs: number, afterMs: number): number {
  return (Math.floor(afterMs / everyMs) + 1) * everyMs;
}
