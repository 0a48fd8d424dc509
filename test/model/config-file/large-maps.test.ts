import { expect, onTestFinished, test, vi } from 'vitest';
import { YAMLMap } from 'yaml';
import { readConfig } from '../../../src/model/config-file/read-config.ts';

const COUNT = 30_000;
const head = 'cluster: a\nresources:\n  app:\n    agent: ocf:heartbeat:Dummy\n    with:\n';
const text = head + Array.from({ length: COUNT }, (_, at) => `      s${at}: 0${at}\n`).join('');

test('a map of 30 000 keys is read without a search for each key', () => {
  const get = vi.spyOn(YAMLMap.prototype, 'get');
  onTestFinished(() => get.mockRestore());
  expect(JSON.stringify(readConfig(text))).toContain('"s29999":"029999"');
  expect(get.mock.contexts.filter(({ items }) => items.length === COUNT)).toHaveLength(0);
});

test('a problem in such a map has its line', () => {
  expect(readConfig(`${text}      empty:\n      "a b": 1\n`).problems).toMatchObject([
    { line: COUNT + 6, message: 'has no value' },
    { line: COUNT + 7, column: 7 },
  ]);
});
