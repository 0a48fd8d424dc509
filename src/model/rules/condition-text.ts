import { utcText } from '../text/utc-time.ts';
import type { Comparison, Condition, DatePattern, NumberRange } from './condition.ts';

/** A condition as people write it: reading it gives the same again. */
export function conditionText(condition: Condition): string {
  switch (condition.kind) {
    case 'all':
    case 'any': {
      const word = condition.kind === 'all' ? ' and ' : ' or ';
      return condition.of.map((item) => inner(item, condition.kind)).join(word);
    }
    case 'not':
      return condition.of.kind === 'defined'
        ? `undefined ${nameText(condition.of.name)}`
        : `not ${inner(condition.of, 'not')}`;
    case 'defined':
      return `defined ${nameText(condition.name)}`;
    case 'compare':
      return comparisonText(condition);
    case 'range': {
      const { fromMs, untilMs } = condition;
      const from = fromMs === undefined ? '' : ` from ${utcText(fromMs)}`;
      return `date${from}${untilMs === undefined ? '' : ` until ${utcText(untilMs)}`}`;
    }
    case 'pattern':
      return patternText(condition);
  }
}

function inner(condition: Condition, above: 'all' | 'any' | 'not'): string {
  const isList = condition.kind === 'all' || condition.kind === 'any';
  const text = conditionText(condition);
  return isList && !(condition.kind === 'all' && above === 'any') ? `(${text})` : text;
}

function comparisonText({ name, sign, value, from, as }: Comparison): string {
  const right = from === 'text' ? valueText(value) : `${from}.${value}`;
  return `${nameText(name)} ${sign} ${right}${as === undefined ? '' : ` as ${as}`}`;
}

const words = ['and', 'or', 'not', 'as', 'defined', 'undefined', 'date', 'node'];

function nameText(name: string): string {
  if (name === '#uname') return 'node';
  const isPlain = /^[\w#][\w#.:-]*$/.test(name) && !words.includes(name);
  return isPlain ? name : quoted(name);
}

function valueText(value: string): string {
  const isPlain = /^[^\s()'"=<>!]+$/.test(value) && !/^(with|meta)\./.test(value);
  return isPlain && !words.includes(value) ? value : quoted(value);
}

function quoted(text: string): string {
  return `'${text.replaceAll("'", "''")}'`;
}

function patternText({ parts }: DatePattern): string {
  const texts = Object.entries(parts).map(([unit, range]) => `${unit}=${rangeText(range)}`);
  return `date in ${texts.join(' ')}`;
}

function rangeText({ low, high }: NumberRange): string {
  if (high === undefined) return `${low}-`;
  return high === low ? String(low) : `${low}-${high}`;
}
