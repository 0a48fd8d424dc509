import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { PartRunner } from '../../build/parts.ts';
import { estimateMinutes, hoursText } from '../../build/soak/estimate.ts';
import type { Attempt, Piece } from '../../build/soak/pieces.ts';
import { SoakRecord } from '../../build/soak/record.ts';
import { SoakRun, type SoakRunOptions } from '../../build/soak/soak-run.ts';

let record: SoakRecord;
let attempts: (Attempt & { name: string })[];

beforeEach(() => {
  record = new SoakRecord(mkdtempSync(join(tmpdir(), 'holdfast-soak-')));
});
afterEach(() => rmSync(record.directory, { recursive: true }));

const timed = { isTimed: true, isRandom: true, minutes: 10 };
const names = (items: readonly { name: string }[]) => items.map(({ name }) => name);

function piece(name: string, script = 'true', more: Partial<Piece> = {}): Piece {
  const command = (attempt: Attempt) => {
    attempts.push({ ...attempt, name });
    return { argv: ['sh', '-c', script], minutesMax: 60 };
  };
  return {
    name,
    part: name.replace(/\/.*/, ''),
    files: [],
    packages: [],
    minutes: 1,
    command,
    ...more,
  };
}

/** One call with real programs. Each attempt takes a minute of its time. */
async function call(pieces: Piece[], minutes = Infinity, more: Partial<SoakRunOptions> = {}) {
  attempts = [];
  const runner = new PartRunner(record.directory);
  const run = new SoakRun({
    record: new SoakRecord(record.directory),
    commit: 'abc',
    lanes: 1,
    minutesLeft: () => minutes - attempts.length,
    prepare: async () => {},
    perform: (part) => runner.perform(part, () => {}),
    report: () => {},
    ...more,
  });
  await run.run(pieces);
  return run;
}

test('a call continues with the pieces that never ran, then with the oldest', async () => {
  const pieces = [piece('a'), piece('b'), piece('c')];
  expect(names((await call(pieces, 2.5)).postponed)).toEqual(['c']);
  expect(record.totals(pieces)).toContain('2 passed, 0 failed, 1 not run');
  expect(names((await call(pieces)).results)).toEqual(['c', 'a', 'b']);
  expect(record.line(piece('a'))).toMatch(/^passed +abc +[\d-]{10} \d\d:\d\d +0:\d\d {2}a$/);
});

test('a result is on the disk before the next piece starts', async () => {
  const look = `grep passed '${record.directory}/a.result.json'`;
  const { results } = await call([piece('a'), piece('b', look)]);
  expect(results.map(({ failed }) => failed)).toEqual([0, 0]);
});

test('a piece that does not fit is passed over, and keeps its turn', async () => {
  const pieces = [piece('long', 'true', { minutes: 20 }), piece('short')];
  expect(names((await call(pieces, 5)).results)).toEqual(['short']);
  expect(names(record.inTurn(pieces))).toEqual(['long', 'short']);
});

test('a piece that overruns the call has not failed, and waits for a longer call', async () => {
  const pieces = [piece('a', 'sleep 600', { minutes: 0 })];
  const run = await call(pieces, 0.002);
  expect([run.results, run.postponed, record.failed(pieces)]).toEqual([[], pieces, []]);
  expect(names(attempts)).toEqual(['a']);
  await call(pieces, 0.002);
  expect(attempts).toEqual([]);
});

test('a piece that overruns its own limit has failed', async () => {
  const pieces = [
    piece('a', '', { command: () => ({ argv: ['sleep', '600'], minutesMax: 0.002 }) }),
  ];
  await call(pieces, 5);
  expect(record.failed(pieces)).toEqual(pieces);
});

test('a failure stays until its piece passes', async () => {
  await call([piece('a', 'echo broken; false')]);
  await call([piece('b')]);
  expect(record.read(piece('a')).last).toMatchObject({ result: 'failed', details: 'broken' });
  await call([piece('a')]);
  expect(record.failed([piece('a')])).toEqual([]);
});

test('neither new seeds nor a shorter run clear the failure of a random piece', async () => {
  await call([piece('seeds', 'echo "FAIL x | replay: sim --seed 77 --trace"; false', timed)]);
  const repaired = [piece('seeds', 'true', timed)];
  await call(repaired, 2);
  expect(record.failed(repaired)).toEqual(repaired);
  await call(repaired);
  expect(attempts).toMatchObject([{ seed: 77, minutes: 10 }]);
  expect(record.failed(repaired)).toEqual([]);
  await call(repaired);
  expect(attempts[0]?.seed).not.toBe(77);
});

test('timed parts share all the time, and beside other pieces they get at most the rest', async () => {
  await call(
    ['seeds/1', 'seeds/2', 'chaos'].map((name) => piece(name, 'true', timed)),
    90,
  );
  expect(attempts).toMatchObject([
    { name: 'seeds/1', minutes: 45 },
    { name: 'chaos', minutes: 45 },
  ]);
  await call([piece('a'), piece('seeds/2', 'true', timed)], 4);
  expect(attempts[1]).toMatchObject({ name: 'seeds/2', minutes: 3 });
});

test('lanes are filled, except beside a piece that must run alone', async () => {
  const running = new Set<string>();
  const seen: string[] = [];
  const pieces = [...'abcXde'].map((name) => piece(name, '', { isAlone: name === 'X' }));
  await call(pieces, Infinity, {
    lanes: 2,
    perform: async ({ name }) => {
      seen.push([...running.add(name)].join(''));
      await nextTurn();
      running.delete(name);
      return { name, seconds: 0, passed: 1, failed: 0 };
    },
  });
  expect(seen).toEqual(['a', 'ab', 'bc', 'X', 'd', 'de']);
});

test('the estimate fills the lanes too, and prefers the duration of a passed run', () => {
  const minutes = { a: 6, b: 2, c: 3, X: 60, d: 1 };
  const pieces = Object.entries(minutes).map(([name, minutes]) =>
    piece(name, '', { minutes, isAlone: name === 'X' }),
  );
  expect([1, 2].map((lanes) => estimateMinutes(pieces, record, lanes))).toEqual([72, 67]);
  const last = { commit: 'abc', endedAt: '2026-01-01T00:00:00Z', seconds: 180 };
  record.write(piece('d'), { last: { ...last, result: 'passed' } });
  record.write(piece('X'), { last: { ...last, result: 'failed' } });
  expect(hoursText(estimateMinutes(pieces, record, 1))).toBe('1 h 14 min');
});

test.each(['{"last', '{"last":{"result":"good"}}'])('the damaged result %s is named', (text) => {
  writeFileSync(join(record.directory, 'a.result.json'), text);
  expect(() => record.read(piece('a'))).toThrow(/a\.result\.json; remove the file/);
});
