/** Days from 1970-01-01 to a date of the proleptic Gregorian calendar (Howard Hinnant's algorithm). */
function daysFromCivil(year: number, month: number, day: number): number {
  const y = month <= 2 ? year - 1 : year;
  const era = Math.floor(y / 400);
  const yearOfEra = y - era * 400;
  const dayOfYear = Math.floor((153 * (month + (month > 2 ? -3 : 9)) + 2) / 5) + day - 1;
  const dayOfEra =
    yearOfEra * 365 + Math.floor(yearOfEra / 4) - Math.floor(yearOfEra / 100) + dayOfYear;
  return era * 146_097 + dayOfEra - 719_468;
}

function civilFromDays(days: number): readonly [year: number, month: number, day: number] {
  const shifted = days + 719_468;
  const era = Math.floor(shifted / 146_097);
  const dayOfEra = shifted - era * 146_097;
  const yearOfEra = Math.floor(
    (dayOfEra -
      Math.floor(dayOfEra / 1460) +
      Math.floor(dayOfEra / 36_524) -
      Math.floor(dayOfEra / 146_096)) /
      365,
  );
  const dayOfYear =
    dayOfEra - (365 * yearOfEra + Math.floor(yearOfEra / 4) - Math.floor(yearOfEra / 100));
  const shiftedMonth = Math.floor((5 * dayOfYear + 2) / 153);
  const day = dayOfYear - Math.floor((153 * shiftedMonth + 2) / 5) + 1;
  const month = shiftedMonth < 10 ? shiftedMonth + 3 : shiftedMonth - 9;
  return [yearOfEra + era * 400 + (month <= 2 ? 1 : 0), month, day];
}

const utcPattern = /^(\d{4})-(\d{2})-(\d{2})T(\d{2}):(\d{2})(?::(\d{2})(?:\.(\d{1,3}))?)?Z$/;

/** Milliseconds since 1970 of `2026-11-20T14:00:00Z`; undefined for anything else. */
export function parseUtc(text: string): number | undefined {
  const match = utcPattern.exec(text);
  if (!match) return undefined;
  const [year, month, day, hour, minute, second] = match.slice(1, 7).map((n) => Number(n ?? 0));
  if (year === undefined || month === undefined || day === undefined) return undefined;
  if (hour === undefined || minute === undefined) return undefined;
  const days = daysFromCivil(year, month, day);
  const [y, m, d] = civilFromDays(days);
  const real = y === year && m === month && d === day;
  if (!real || hour > 23 || minute > 59 || (second ?? 0) > 59) return undefined;
  const ms = Number((match[7] ?? '').padEnd(3, '0'));
  return (((days * 24 + hour) * 60 + minute) * 60 + (second ?? 0)) * 1000 + ms;
}

function two(n: number): string {
  return String(n).padStart(2, '0');
}

/** `2026-11-20T14:00:00Z`, with milliseconds only where they are not zero. */
export function utcText(ms: number): string {
  const days = Math.floor(ms / 86_400_000);
  const [year, month, day] = civilFromDays(days);
  const left = ms - days * 86_400_000;
  const seconds = Math.floor(left / 1000);
  const rest = left % 1000;
  const fraction = rest === 0 ? '' : `.${String(rest).padStart(3, '0')}`;
  const date = `${String(year).padStart(4, '0')}-${two(month)}-${two(day)}`;
  const hour = Math.floor(seconds / 3600);
  const minute = Math.floor(seconds / 60) % 60;
  return `${date}T${two(hour)}:${two(minute)}:${two(seconds % 60)}${fraction}Z`;
}

/** The parts of a moment (UTC) by which recurring times are written; Monday is weekday 1. */
export interface CivilTime {
  readonly years: number;
  readonly months: number;
  readonly monthdays: number;
  /** ISO 8601 week, and the year that it belongs to. */
  readonly weekyears: number;
  readonly weeks: number;
  readonly weekdays: number;
  readonly yeardays: number;
  readonly hours: number;
  readonly minutes: number;
  readonly seconds: number;
}

/** A moment, ms since 1970, in its parts. */
export function civilTime(ms: number): CivilTime {
  const days = Math.floor(ms / 86_400_000);
  const seconds = Math.floor((ms - days * 86_400_000) / 1000);
  const [years, months, monthdays] = civilFromDays(days);
  const weekdays = ((((days + 3) % 7) + 7) % 7) + 1;
  const [weekyears] = civilFromDays(days + 4 - weekdays);
  const weeks = Math.floor((days + 4 - weekdays - daysFromCivil(weekyears, 1, 1)) / 7) + 1;
  return {
    years,
    months,
    monthdays,
    weekyears,
    weeks,
    weekdays,
    yeardays: days - daysFromCivil(years, 1, 1) + 1,
    hours: Math.floor(seconds / 3600),
    minutes: Math.floor(seconds / 60) % 60,
    seconds: seconds % 60,
  };
}
