import { INFINITE, scoreOf } from './scores.ts';

/** Compares names with their numbers as numbers, so that node2 comes before node10. */
export function compareNames(a: string, b: string): number {
  const left = a.toLowerCase().match(/\d+|\D+/g) ?? [];
  const right = b.toLowerCase().match(/\d+|\D+/g) ?? [];
  for (let i = 0; i < Math.min(left.length, right.length); i += 1) {
    const x = left[i] ?? '';
    const y = right[i] ?? '';
    if (x === y) continue;
    const byNumber = Number(x) - Number(y);
    if (!Number.isNaN(byNumber) && byNumber !== 0) return byNumber;
    return x < y ? -1 : 1;
  }
  return left.length - right.length;
}

export function isTrue(text: string | undefined): boolean {
  return text !== undefined && /^(?:true|on|yes|y|1)$/i.test(text);
}

export function isFalse(text: string | undefined): boolean {
  return text !== undefined && /^(?:false|off|no|n|0)$/i.test(text);
}

/** Milliseconds of `10s`, `5min`, `100ms`; a bare number is seconds. */
export function intervalMs(text: string | undefined, otherwise = 0): number {
  if (text === undefined) return otherwise;
  const iso = /^P(?:(\d+)D)?T?(?:(\d+)H)?(?:(\d+)M)?(?:(\d+)S)?$/.exec(text);
  if (iso !== null) {
    const [, d = '0', h = '0', m = '0', s = '0'] = iso;
    return (((Number(d) * 24 + Number(h)) * 60 + Number(m)) * 60 + Number(s)) * 1000;
  }
  const match = /^\s*(\d+)\s*([a-z]*)\s*$/i.exec(text);
  if (match === null) return scoreOf(text) === INFINITE ? INFINITE * 1000 : otherwise;
  const factors: Record<string, number> = {
    '': 1000,
    s: 1000,
    sec: 1000,
    ms: 1,
    msec: 1,
    us: 0.001,
    usec: 0.001,
    m: 60_000,
    min: 60_000,
    h: 3_600_000,
    hr: 3_600_000,
  };
  return Number(match[1]) * (factors[(match[2] ?? '').toLowerCase()] ?? 1000);
}
