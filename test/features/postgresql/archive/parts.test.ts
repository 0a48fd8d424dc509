import { expect, test } from 'vitest';
import { Prng } from '../../../../src/base/prng.ts';
import { stallOf } from '../../../../src/features/postgresql/host/archive/archive-host.ts';
import { slotQuery } from '../../../../src/features/postgresql/host/archive/archive-queries.ts';
import {
  expanded,
  exportsIn,
  testedWord,
} from '../../../../src/features/postgresql/host/archive/commands.ts';
import { timelinesIn } from '../../../../src/features/postgresql/host/archive/stock-taking.ts';
import {
  common,
  includes,
  rangesOf,
  sizeOf,
  union,
  without,
} from '../../../../src/features/postgresql/model/archive/ranges.ts';
import { nameOf, numberOf } from '../../../../src/features/postgresql/model/archive/wal-names.ts';

test('ranges behave as sets of numbers, and equal sets have equal ranges', () => {
  const prng = new Prng(1);
  const all = Array.from({ length: 16 }, (_, at) => at - 4);
  for (let round = 0; round < 500; round += 1) {
    const some = () => new Set(all.filter(() => prng.chance(0.5)));
    const one = some();
    const other = some();
    const a = rangesOf(prng.shuffle([...one]));
    const b = rangesOf([...other]);
    expect(all.filter((it) => includes(a, it))).toEqual([...one]);
    expect(sizeOf(a)).toBe(one.size);
    expect(union(a, b)).toEqual(rangesOf([...one.union(other)]));
    expect(common(a, b)).toEqual(rangesOf([...one.intersection(other)]));
    expect(without(a, b)).toEqual(rangesOf([...one.difference(other)]));
  }
});

test('a segment has the name of the timeline in which it ends', () => {
  const history = ['1\t0/3000148\tno recovery target specified', '# a comment', '3\t1/0\tby hand'];
  const layout = { segmentBytes: 2 ** 24, timelines: timelinesIn(history, '0000000A') };
  const names = {
    '0000000A.history': -10,
    '000000010000000000000002': 2,
    '000000030000000000000003': 3,
    '0000000300000000000000FF': 255,
    '0000000A0000000100000000': 256,
  };
  for (const [name, file] of Object.entries(names))
    expect([nameOf(layout, file), numberOf(layout, name)]).toEqual([name, file]);
  expect(nameOf({ ...layout, segmentBytes: 2 ** 30 }, 5)).toBe('0000000A0000000100000001');
  expect(numberOf(layout, '000000010000000000000002.partial')).toBeUndefined();
});

test.each([
  ['test ! -f /wal/%f && cp %p /wal/%f', '/wal/%f'],
  ['[ ! -e "/my wal"/%f ]&&cp %p "/my wal"', '"/my wal"/%f'],
  ['ssh vault test ! -f /wal/%f && scp %p vault:/wal', undefined],
  ['test ! -f /wal/%f || exit 0', undefined],
])('the file in the archive is found in %s', (command, word) => {
  expect(testedWord(command)).toBe(word);
});

test('commands and their variables are read as PostgreSQL and Debian read them', () => {
  expect(expanded('put %p %f.%%f', '/a/$&', 'N')).toBe('put /a/$& N.%f');
  expect(exportsIn("# A = 1\nB = 'it''s $x' # why\nC=plain\n")).toBe(
    "export B='it'\\''s $x'\nexport C='plain'\n",
  );
});

test('an archiver is stuck if it fails or finishes nothing, but not if it is slow', () => {
  const ready = new Map([
    ['B', 120],
    ['A', 100],
  ]);
  expect(stallOf({ failedFile: 'A', succeededAt: 0 }, ready, 105)).toBeUndefined();
  expect(stallOf({ failedFile: 'A', succeededAt: 0 }, ready, 130)).toEqual({
    kind: 'fails',
    file: 'A',
  });
  expect(stallOf({ failedFile: null, succeededAt: 0 }, ready, 200)).toEqual({
    kind: 'hangs',
    file: 'A',
  });
  expect(stallOf({ failedFile: null, succeededAt: 190 }, ready, 200)).toBeUndefined();
  expect(stallOf({ failedFile: 'A', succeededAt: 0 }, new Map(), 200)).toBeUndefined();
});

test('the slot never moves back or beyond the server, and a lost one is made again', () => {
  expect(slotQuery({ slot: { position: 16 }, position: 64 }, 8)).toBeUndefined();
  expect(slotQuery({ slot: { position: 16 }, position: 64 }, 128)).toContain('00000000/00000040');
  expect(slotQuery({ slot: { position: null }, position: 64 }, 8)).toMatch(/drop.*create/);
  expect(slotQuery({ slot: null, position: 64 }, undefined)).toBeUndefined();
});
