import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { importedText } from '../../../src/import/import-text.ts';
import { importConfig } from '../../../src/import/pacemaker/import-config.ts';
import { NotCib } from '../../../src/import/pacemaker/not-cib.ts';
import { parseCib } from '../../../src/import/pacemaker/parse-cib.ts';
import { problemText } from '../../../src/model/config-file/config-problem.ts';
import { readConfig } from '../../../src/model/config-file/read-config.ts';
import { fc, runs } from '../../properties.ts';

const xml = readFileSync(join(import.meta.dirname, 'testdata/everything.xml'), 'utf8');
const spots = [...xml.matchAll(/ [\w-]+="([^"]*)"/g)].filter(
  ({ index }) => index > xml.indexOf('<configuration'),
);

/** What people and programs have left where something else belongs. */
const oddValues = [
  ...['', ' ', '0', '-1', '99999999999999999999', '1e3', '0.5', 'INFINITY', '-INFINITY'],
  ...['x y', "it's", '&quot;q&quot;', 'a&#10;b', '&lt;x&gt;', '/a/b', 'a:b', 'a=b', '#x', '%1'],
  ...['~', '*a', '- x', '{a', '[', '10s', '2026-99-99', '.', '-', '$(x)', '\\', '\u200b', '\u00fc'],
  ...['constructor', '__proto__', 'node', 'and', 'yes', 'null', '192.0.2.1', 'a'.repeat(200)],
];

const change = fc.record({
  spot: fc.nat(spots.length - 1),
  value: fc.constantFrom(...oddValues),
});

test('whatever stands in the values of a configuration, its import can be read again', () => {
  const property = fc.property(fc.array(change, { minLength: 1, maxLength: 4 }), (changes) => {
    // From the end, so that the places of the others stay right.
    const text = changes
      .toSorted((a, b) => b.spot - a.spot)
      .filter(({ spot }, i, all) => all[i - 1]?.spot !== spot)
      .reduce((before, { spot, value }) => {
        const found = spots[spot];
        if (found === undefined) return before;
        const start = found.index + found[0].indexOf('"') + 1;
        return before.slice(0, start) + value + before.slice(start + (found[1] ?? '').length);
      }, xml);
    const read = readConfig(importedText(importConfig(parseCib(text), 0, 'cluster')));
    expect(read.kind === 'valid' ? [] : read.problems.map(problemText)).toEqual([]);
  });
  fc.assert(property, runs(25));
});

test.each([
  ['image', 'a=b', "'a=b' is not the name of an image"],
  ['options', '--init x y', "'y' is not an option"],
  ['host-netmask', '33', 'host-netmask=33 is not a netmask'],
  ['replicas', '200', 'the host names of more than 128 replicas'],
])('a bundle with %s="%s" gives a note and a valid file', (name, value, note) => {
  const odd = xml.replace(new RegExp(` ${name}="[^"]*"`), ` ${name}="${value}"`);
  const text = importedText(importConfig(parseCib(odd), 0, 'cluster'));
  expect(readConfig(text).kind).toBe('valid');
  expect(text).toContain(note);
});

test('a value that is named like a property of every object is a value', () => {
  const hostile = xml
    .replace('value="stop_only"', 'value="constructor"')
    .replaceAll('name="pcmk_host_list" value="alpha"', 'name="pcmk_host_list" value="toString"');
  expect(hostile.length).not.toBe(xml.length);
  const { kind } = readConfig(importedText(importConfig(parseCib(hostile), 0, 'cluster')));
  expect(kind).toBe('valid');
});

test('a configuration that is cut off anywhere is refused in words', () => {
  const refuse = (end: number): void => {
    expect(() => parseCib(xml.slice(0, end))).toThrow(NotCib);
  };
  fc.assert(fc.property(fc.nat(xml.lastIndexOf('</configuration>')), refuse), runs(60));
});
