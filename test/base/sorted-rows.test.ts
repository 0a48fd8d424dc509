import { expect, test } from 'vitest';
import { sortedEntries } from '../../src/base/order.ts';
import { Prng } from '../../src/base/prng.ts';
import { SortedRows } from '../../src/base/sorted-rows.ts';

test('the list follows any number of changes, and an earlier list stays as it was', () => {
  const prng = new Prng(1);
  const table = new Map([['first', 0]]);
  const rows = new SortedRows(table);
  for (let round = 0; round < 200; round += 1) {
    const before = rows.list;
    const copy = [...rows.list];
    for (let left = prng.uint32() % 150; left > 0; left -= 1) {
      const key = `key${prng.uint32() % 300}`;
      if (prng.fraction() < 0.4) table.delete(key);
      else table.set(key, prng.uint32());
      rows.touch(key);
    }
    expect(rows.list).toEqual(sortedEntries(table).map(([, row]) => row));
    expect(before).toEqual(copy);
  }
});
