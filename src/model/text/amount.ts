import { parseDuration } from './duration.ts';

/** The kinds of amounts: a part of the whole, a size and a time. */
export type AmountUnit = 'share' | 'size' | 'time';

export type Amount =
  /** 0 to 1. */
  | { readonly unit: 'share'; readonly share: number }
  | { readonly unit: 'size'; readonly bytes: number }
  | { readonly unit: 'time'; readonly ms: number };

const patterns: Readonly<Record<AmountUnit, string>> = {
  share: '\\d{1,2}(?:\\.\\d{1,2})?\\s*%',
  size: '\\d{1,9}(?:\\.\\d{1,3})?\\s*(?:kB|MB|GB|TB)',
  time: '\\d{1,9}(?:\\.\\d{1,3})?\\s*(?:ms|s|min|m|h|d)',
};
const examples: Readonly<Record<AmountUnit, string>> = { share: '5%', size: '16MB', time: '10s' };

/** The factor as PostgreSQL counts them: 1 MB is 1024 kB. */
const KILO = 1024;
const sizes: readonly string[] = ['kB', 'MB', 'GB', 'TB'];

/** What an amount in one of these units looks like, for schemas. */
export function amountPattern(units: readonly AmountUnit[]): RegExp {
  return new RegExp(`^(?:${units.map((unit) => patterns[unit]).join('|')})$`);
}

export function amountHint(units: readonly AmountUnit[]): string {
  return `an amount with its unit, such as ${units.map((unit) => examples[unit]).join(' or ')}`;
}

/** The amount in a text that matches a pattern: `5%`, `16MB` or `10s`. */
export function parseAmount(text: string): Amount {
  const [, number = '', word = ''] = /^([\d.]+)\s*(.*)$/.exec(text) ?? [];
  if (word === '%') return { unit: 'share', share: Number(number) / 100 };
  const size = sizes.indexOf(word);
  if (size >= 0) return { unit: 'size', bytes: Math.round(Number(number) * KILO ** (size + 1)) };
  return { unit: 'time', ms: parseDuration(text) ?? 0 };
}

/** An amount for people: `24 MB`, `1.5 GB`. */
export function bytesText(bytes: number): string {
  let amount = bytes / KILO;
  let size = 0;
  while (amount >= KILO && size < sizes.length - 1) {
    amount /= KILO;
    size += 1;
  }
  return `${Number(amount.toPrecision(amount < 10 ? 2 : 3))} ${sizes[size]}`;
}
