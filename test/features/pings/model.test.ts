import { expect, test } from 'vitest';
import type { Echo } from '../../../src/features/pings/model.ts';
import { Pinged } from '../../../src/features/pings/port/pinged.ts';

/** The seconds at which it has asked, each with its verdict. */
function course(...echoes: Echo[]): string {
  const pinged = new Pinged(0);
  const steps: string[] = [];
  for (let second = 1; steps.length < echoes.length; second += 1) {
    if (!pinged.begins(second * 1000)) continue;
    pinged.heard(echoes[steps.length] ?? 'unknown');
    steps.push(`${second} ${pinged.echo ?? '-'}`);
  }
  return steps.join(', ');
}

test('two lost pings are no verdict', () => {
  expect(course('no-ping', 'no-ping', 'answers', 'no-ping')).toBe('3 -, 6 -, 9 answers, 19 -');
});

test('three are one, and the next answer ends it', () => {
  expect(course('answers', 'no-ping', 'no-ping', 'no-neighbour', 'answers')).toBe(
    '3 answers, 13 -, 16 -, 19 no-neighbour, 29 answers',
  );
});

test('an address whose pings are dropped on purpose is asked seldom', () => {
  expect(course('unknown', 'unknown')).toBe('3 unknown, 33 unknown');
});
