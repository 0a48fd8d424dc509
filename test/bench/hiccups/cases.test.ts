import { expect, test } from 'vitest';
import { choose } from './cases.ts';
import { catalogue } from './catalogue.ts';

const chosen = (setUps: string[], events: string[]) =>
  choose(setUps, events).flatMap(({ name, cases }) =>
    cases.map((it) => `${name} ${it.name} ${it.expected}`),
  );

test('without flags, each event of the catalogue runs in some set-up', () => {
  const used = choose([], []).flatMap(({ cases }) => cases.map(({ hiccup }) => hiccup));
  expect(new Set(used).size).toBe(Object.keys(catalogue).length);
});

test('an event runs in the set-ups that have it, with the length that is asked for', () => {
  expect(chosen([], ['snapshot'])).toEqual([
    'application snapshot:1 continues',
    'cheap snapshot:1 takeover',
  ]);
  expect(chosen(['application', 'redis'], ['cut-owner:7'])).toEqual([
    'application cut-owner:7 takeover',
    'redis cut-owner:7 recovers',
  ]);
});

test('wrong names and lengths are refused', () => {
  expect(() => choose(['nginx'], [])).toThrow('--set-up nginx: choose from pair, ');
  expect(() => choose(['redis'], ['hang'])).toThrow('--event hang: choose from cut-all, ');
  expect(() => choose([], ['pause:2s'])).toThrow('--event pause:2s: write EVENT or EVENT:SECONDS');
});
