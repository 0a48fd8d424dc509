import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { surfaces } from './present-surface.ts';

/*
 * Every commit on main is a release, so whatever it accepts is recorded in testdata/surface and stays. A rewrite only adds lines.
 */
test.each(Object.entries(surfaces))(
  'the recorded %s are all still there, and nothing is missing from the record',
  async (name, present) => {
    const file = join(import.meta.dirname, 'testdata/surface', `${name}.txt`);
    const read = (): ReadonlySet<string> => new Set(readFileSync(file, 'utf8').trim().split('\n'));
    const now = new Set(await present());
    if (process.env.HOLDFAST_REWRITE === '1')
      writeFileSync(file, `${[...read().union(now)].toSorted().join('\n')}\n`);
    expect([...read().difference(now)], 'released, and no longer accepted').toEqual([]);
    const advice = 'new: record it with HOLDFAST_REWRITE=1 npm run unit -- test/compatibility';
    expect([...now.difference(read())], advice).toEqual([]);
  },
  60_000,
);
