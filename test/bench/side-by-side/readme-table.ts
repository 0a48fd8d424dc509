import type { Measurement } from '../measurement.ts';

const products: readonly string[] = ['holdfast', 'Pacemaker', 'keepalived', 'Patroni'];

/** The title of each row, and how the metrics of its figures end. */
const rows: Readonly<Record<string, RegExp>> = {
  "nginx's host loses its power": /nginx: power-off$/,
  'nginx is killed': /nginx: kill$/,
  'nginx is moved': /nginx: move$/,
  "PostgreSQL's primary loses its power": /PostgreSQL \d+: power-off$/,
  'memory of an idle node': /: memory$/,
  'its use of a core': /: CPU$/,
};

/** README with the medians of one run in its table. */
export function withFigures(readme: string, found: readonly Measurement[]): string {
  const lines = Object.entries(rows).map(([title, ending]) => {
    const cells = products.map((product) => {
      const own = found.filter(({ metric }) =>
        metric.toLowerCase().startsWith(product.toLowerCase()),
      );
      return cellOf(own.find(({ metric }) => ending.test(metric)));
    });
    return `| ${[title, ...cells].join(' | ')} |\n`.replaceAll('  ', ' ');
  });
  const head = `| | ${products.join(' | ')} |\n${'|---'.repeat(products.length + 1)}|\n`;
  return readme.replace(/^\| \| holdfast \|.*\n(?:\|.*\n)+/m, () => head + lines.join(''));
}

function cellOf(figure: Measurement | undefined): string {
  if (figure === undefined) return '';
  const [value, unit] =
    figure.unit === 'ms' ? [figure.median / 1000, 's'] : [figure.median, figure.unit];
  return `${value >= 10 ? Math.round(value) : Number(value.toPrecision(2))} ${unit}`;
}
