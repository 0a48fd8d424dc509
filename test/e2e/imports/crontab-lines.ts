import fc from 'fast-check';

interface Field {
  readonly min: number;
  readonly max: number;
  readonly names?: string;
  /** Values at which mistakes are likely, because the chosen days have them. */
  readonly edges: readonly number[];
}

/** The text of a field and about how many values it has. */
type Written = readonly [text: string, values: number];

function spelled({ min, names }: Field, value: number, style: number): string {
  const name = names?.split(' ')[value - min];
  if (style === 0) return String(value).padStart(2, '0');
  if (name === undefined || style > 2) return String(value);
  return style === 1 ? name : name.toUpperCase();
}

function written(field: Field, stars: number): fc.Arbitrary<Written> {
  const { min, max, edges } = field;
  const value = fc.oneof(fc.integer({ min, max }), fc.constantFrom(...edges));
  const style = fc.nat(5);
  const step = fc.oneof(fc.integer({ min: 1, max }), fc.constantFrom(2, 3, 60, 100));
  const range = fc.tuple(value, value, style).map(([a, b, how]): Written => {
    const ends = [Math.min(a, b), Math.max(a, b)].map((end) => spelled(field, end, how));
    return [ends.join('-'), Math.abs(a - b) + 1];
  });
  const star = fc.constant<Written>(['*', max - min + 1]);
  const part = fc.oneof(
    {
      weight: 3,
      arbitrary: fc.tuple(value, style).map(([at, how]): Written => [spelled(field, at, how), 1]),
    },
    range,
    fc
      .tuple(fc.oneof(range, star), step)
      .map(([[text, values], by]): Written => [`${text}/${by}`, Math.ceil(values / by)]),
  );
  const list = fc
    .array(part, { minLength: 2, maxLength: 3 })
    .map(
      (parts): Written => [
        parts.map(([text]) => text).join(','),
        parts.reduce((sum, [, values]) => sum + values, 0),
      ],
    );
  return fc.oneof(
    { weight: stars, arbitrary: star },
    { weight: 4, arbitrary: part },
    { weight: 2, arbitrary: list },
  );
}

const months = 'jan feb mar apr may jun jul aug sep oct nov dec';
const fields = fc.tuple(
  written({ min: 0, max: 59, edges: [0, 1, 30, 59] }, 1),
  written({ min: 0, max: 23, edges: [0, 1, 2, 3, 23] }, 1),
  written({ min: 1, max: 31, edges: [1, 28, 29, 30, 31] }, 4),
  written({ min: 1, max: 12, names: months, edges: [2, 3, 10] }, 6),
  written({ min: 0, max: 7, names: 'sun mon tue wed thu fri sat', edges: [0, 7] }, 4),
);

const nicknames = '@yearly @annually @monthly @weekly @daily @midnight @hourly'.split(' ');
/** Each run costs a process, so schedules with more runs on a day are made rarer. */
const USUAL_RUNS = 2;

/** Schedules that Debian's cron accepts, always the same for one seed. */
export function schedules(count: number, seed: number): readonly string[] {
  const schedule = fc
    .tuple(fields, fc.noBias(fc.nat(1439)))
    .filter(([[[, minutes], [, hours]], dice]) => dice * minutes * hours < USUAL_RUNS * 1440)
    .map(([all]) => all.map(([text]) => text).join(' '));
  const fixed = [...nicknames, '* * * * *', '*/5 * * * *'];
  return [...fixed, ...fc.sample(fc.noBias(schedule), { seed, numRuns: count - fixed.length })];
}
