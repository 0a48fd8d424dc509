import { parseDuration } from '../../model/text/duration.ts';
import type { Element } from './element.ts';

/** Pacemaker looks only at the beginning of a unit, in this order. It has no unit for days or weeks. */
const units: readonly (readonly [start: string, ms: number])[] = [
  ['s', 1000],
  ['ms', 1],
  ['us', 0.001],
  ['m', 60_000],
  ['h', 3_600_000],
];

/**
 * Milliseconds of `10s`, `5min`, `PT1M`; a bare number is seconds, and a fraction is dropped. Undefined where Pacemaker
 * understands none.
 */
export function readDuration(text: string | undefined): number | undefined {
  if (text === undefined) return undefined;
  const iso = /^P(?:(\d+)W)?(?:(\d+)D)?T?(?:(\d+)H)?(?:(\d+)M)?(?:(\d+)S)?$/.exec(text);
  if (iso !== null) {
    const [, w = '0', d = '0', h = '0', m = '0', s = '0'] = iso;
    const days = Number(w) * 7 + Number(d);
    return (((days * 24 + Number(h)) * 60 + Number(m)) * 60 + Number(s)) * 1000;
  }
  const [, number, unit = ''] = /^\s*\+?(\d+)[\d.]*\s*(.*)/.exec(text.toLowerCase()) ?? [];
  const [, ms] = units.find(([start]) => (unit || 's').startsWith(start)) ?? [];
  return number === undefined || ms === undefined ? undefined : Math.round(Number(number) * ms);
}

/** The nearest duration that a setting can have here. */
export function allowedMs(
  { duration: [min, max] }: { readonly duration: readonly [min: string, max: string] },
  ms: number,
): number {
  return Math.min(Math.max(ms, parseDuration(min) ?? ms), parseDuration(max) ?? ms);
}

export interface Moment {
  /** Seconds since 1970, read as UTC where no zone is written. */
  readonly atS: number;
  /** No zone is written: Pacemaker means the local time of the node that decides. */
  readonly isLocal: boolean;
}

/** ISO 8601: calendar dates, week dates and ordinal dates. Undefined: the text is invalid. */
export function readMoment(text: string): Moment | undefined {
  const trimmed = text.trim();
  const found = calendarDay(trimmed) ?? weekDay(trimmed) ?? ordinalDay(trimmed);
  if (found === undefined) return undefined;
  const time = timeOfDay(found.rest);
  return time === undefined ? undefined : { atS: found.dayS + time.s, isLocal: time.isLocal };
}

interface Day {
  readonly dayS: number;
  readonly rest: string;
}

function calendarDay(text: string): Day | undefined {
  const date = /^(\d{4})(-?)(\d{2})\2(\d{2})(?!\d)(.*)$/.exec(text);
  if (date === null) return undefined;
  const [, year, , month, day, rest = ''] = date;
  return { dayS: Date.UTC(Number(year), Number(month) - 1, Number(day)) / 1000, rest };
}

function weekDay(text: string): Day | undefined {
  const week = /^(\d{4})-W(\d{2})-(\d)(.*)$/.exec(text);
  if (week === null) return undefined;
  const jan4 = new Date(Date.UTC(Number(week[1]), 0, 4));
  const monday = jan4.getTime() - ((jan4.getUTCDay() + 6) % 7) * 86_400_000;
  const days = (Number(week[2]) - 1) * 7 + Number(week[3]) - 1;
  return { dayS: monday / 1000 + days * 86_400, rest: week[4] ?? '' };
}

function ordinalDay(text: string): Day | undefined {
  const ordinal = /^(\d{4})-(\d{3})(?!\d)(.*)$/.exec(text);
  if (ordinal === null) return undefined;
  return {
    dayS: Date.UTC(Number(ordinal[1]), 0, Number(ordinal[2])) / 1000,
    rest: ordinal[3] ?? '',
  };
}

function timeOfDay(text: string): { readonly s: number; readonly isLocal: boolean } | undefined {
  const pattern =
    /^(?:[T\s]+(\d{2})(?::?(\d{2}))?(?::?(\d{2})(?:\.\d+)?)?)?\s*(Z|[+-]\d{2}:?(?:\d{2})?)?\s*$/;
  const match = pattern.exec(text);
  if (match === null) return undefined;
  const [, h = '0', m = '0', s = '0', zone] = match;
  const offset = /^([+-])(\d{2}):?(\d{2})?$/.exec(zone ?? '');
  const offsetS =
    offset === null
      ? 0
      : (offset[1] === '-' ? -1 : 1) * (Number(offset[2]) * 3600 + Number(offset[3] ?? 0) * 60);
  const secondsS = Number(h) * 3600 + Number(m) * 60 + Number(s);
  return { s: secondsS - offsetS, isLocal: zone === undefined };
}

/** The moment after a `<duration>`. */
export function addDuration(fromS: number, { attributes }: Element): number {
  const at = new Date(fromS * 1000);
  const of = (name: string): number => Number.parseInt(attributes[name] ?? '0', 10) || 0;
  at.setUTCFullYear(at.getUTCFullYear() + of('years'));
  at.setUTCMonth(at.getUTCMonth() + of('months'));
  const days = of('weeks') * 7 + of('days');
  const seconds = of('hours') * 3600 + of('minutes') * 60 + of('seconds');
  return at.getTime() / 1000 + days * 86_400 + seconds;
}
