import { shellWord } from '../../../src/model/text/shell-words.ts';
import type { Measurement } from '../measurement.ts';
import { figure, targetText } from '../table.ts';
import type { Step } from './rows.ts';

/** The lines of the table for one step. Throws if a figure is missing: the page never mixes two runs. */
export function linesOf(
  { title, argv, rows }: Step,
  found: readonly Measurement[],
): readonly string[] {
  const named = (metric: string): Measurement => {
    const it = found.find((other) => other.metric === metric);
    if (it === undefined) throw new Error(`${argv[0]} has not measured "${metric}"`);
    return it;
  };
  const lines = rows.map(({ what, metric, beside = {} }) => {
    const { target, reached } = named(metric);
    const goal =
      target === undefined ? '' : `${targetText(target)}${reached ? '' : ', **missed**'}`;
    const others = Object.entries(beside).map(([label, it]) => `${label}: ${valueText(named(it))}`);
    return `| ${what} | ${valueText(named(metric))} | ${goal} | ${others.join('; ')} |`;
  });
  return [`| **${title}**: \`${argv.map(shellWord).join(' ')}\` | | | |`, ...lines];
}

function valueText({ median, min, max, n, unit }: Measurement): string {
  const shown = (value: number): string => figure(value >= 10 ? Math.round(value) : value);
  const range = n === 1 ? '' : ` (${shown(min)}–${shown(max)})`;
  return `${shown(median)} ${unit.replace('1/s', 'a second')}`.trimEnd() + range;
}

/** The page with another table. */
export function withTable(page: string, conditions: string, lines: readonly string[]): string {
  const head = ['| | holdfast | target | beside it |', '|---|---|---|---|'];
  const text = [conditions, '', ...head, ...lines, ''].join('\n');
  return page.replace(/(?<=<!-- overview -->\n).*?(?=<!-- end -->)/s, () => text);
}
