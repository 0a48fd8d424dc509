import type { Measurement, Target } from './measurement.ts';

const numberWidth = 10;

/** The table that people read. */
export function tableOf(all: readonly Measurement[]): string {
  const nameWidth = Math.max(0, ...all.map((found) => nameOf(found).length));
  const head = row([''.padEnd(nameWidth), 'median', 'min', 'max', 'n'], 'to reach');
  return `${[head, ...all.map((found) => measurementLine(found, nameWidth))].join('\n')}\n`;
}

function nameOf({ metric, unit }: Measurement): string {
  return `${metric}, ${unit}`;
}

export function measurementLine(found: Measurement, nameWidth: number = 42): string {
  const { median, min, max, n, target, reached } = found;
  const numbers = [figure(median), figure(min), figure(max), String(n)];
  const verdict =
    target === undefined ? '' : `${targetText(target)}${reached === true ? '' : '  MISSED'}`;
  return row([nameOf(found).padEnd(nameWidth), ...numbers], verdict);
}

function row([first = '', ...numbers]: readonly string[], last: string): string {
  const cells = numbers.map((cell) => cell.padStart(numberWidth)).join('');
  return `${first}${cells}  ${last}`.trimEnd();
}

export function figure(value: number): string {
  return value >= 100 ? value.toFixed(0) : String(Math.round(value * 100) / 100);
}

export function targetText({ medianMost, maxMost, least }: Target): string {
  const parts = [
    medianMost === undefined ? [] : [`median ≤ ${medianMost}`],
    maxMost === undefined ? [] : [`max ≤ ${maxMost}`],
    least === undefined ? [] : [`≥ ${least}`],
  ];
  return parts.flat().join(', ');
}
