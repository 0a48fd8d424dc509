import type { Measurement } from '../measurement.ts';

/** The title of a row, the metric of holdfast, and the name and the metric of the program beside it. */
type Headline = readonly [title: string, own: string, other: string, theirs: string];

const pair = (title: string, figure: string): Headline => [
  title,
  `pair, nginx: ${figure}`,
  'keepalived',
  `keepalived, nginx: ${figure}`,
];
const three = (title: string, figure: string): Headline => [
  title,
  `holdfast, nginx: ${figure}`,
  'Pacemaker',
  `Pacemaker, nginx: ${figure}`,
];

const headlines: readonly Headline[] = [
  pair('**The pair above:** a host loses its power', 'power-off'),
  pair('nginx is killed', 'kill'),
  pair('memory of an idle node', 'memory'),
  three('**One nginx on three hosts:** its host loses its power', 'power-off'),
  three('nginx is killed', 'kill'),
  three('nginx is moved', 'move'),
  three('memory of an idle node', 'memory'),
  three('its use of a core', 'CPU'),
  [
    '**PostgreSQL:** the primary loses its power',
    'holdfast, PostgreSQL 15: power-off',
    'Patroni',
    'patroni, PostgreSQL 15: power-off',
  ],
  [
    '**A replicated directory:** its host loses its power',
    'power-off: holdfast',
    'Pacemaker',
    'power-off: Pacemaker',
  ],
];

/** README with the medians of one run in its table. */
export function withFigures(readme: string, found: readonly Measurement[]): string {
  const cell = (metric: string): string => {
    const figure = found.find((it) => it.metric === metric);
    if (figure === undefined) throw new Error(`README needs "${metric}"`);
    return cellOf(figure);
  };
  const lines = headlines.map(
    ([title, own, other, theirs]) => `| ${title} | ${cell(own)} | ${other}: ${cell(theirs)} |\n`,
  );
  const head = '| | holdfast | beside it |\n|---|---|---|\n';
  return readme.replace(/^\| \| holdfast \|.*\n(?:\|.*\n)+/m, () => head + lines.join(''));
}

function cellOf({ unit, median }: Measurement): string {
  const [value, shown] = unit === 'ms' ? [median / 1000, 's'] : [median, unit];
  return `${value >= 10 ? Math.round(value) : Number(value.toPrecision(2))} ${shown}`;
}
