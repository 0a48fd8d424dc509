import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { parse, stringify } from 'yaml';
import { manualPages } from '../../build/package/installed-page.ts';
import { problemText } from '../../src/model/config-file/config-problem.ts';
import { configJsonSchema } from '../../src/model/config-file/json-schema.ts';
import { readConfig } from '../../src/model/config-file/read-config.ts';
import { schemaKeys } from '../compatibility/surface.ts';

const root = join(import.meta.dirname, '../..');

type Section = Readonly<Record<string, unknown>>;

/** What the short examples speak of. */
const base: Readonly<Record<string, Section>> = {
  resources: {
    ip: { agent: 'address', with: { ip: '192.0.2.10/24' } },
    web: { agent: 'systemd:nginx' },
    db: { agent: 'ocf:heartbeat:pgsql' },
    haproxy: { agent: 'systemd:haproxy' },
    member: { agent: 'systemd:member' },
  },
  groups: { site: { members: ['member'] } },
  clones: { postgres: { of: 'db', promotable: true } },
};

/** An example with what it speaks of; what it says itself counts. */
function whole(example: string): string {
  const said = parse(example) as Readonly<Record<string, unknown>>;
  if ('cluster' in said) return example;
  const sections: Record<string, unknown> = { cluster: 'demo', ...said };
  for (const [name, section] of Object.entries(base)) {
    sections[name] = { ...section, ...(said[name] as Section | undefined) };
  }
  // The agent `postgresql` makes its own clone.
  if (example.includes('agent: postgresql')) sections.clones = said.clones;
  return stringify(sections);
}

function examplesOf(file: string): readonly string[] {
  const text = readFileSync(join(root, file), 'utf8');
  return [...text.matchAll(/^```yaml\n(.*?)^```$/gms)].map((match) => match[1] ?? '');
}

function problemsOf(text: string): readonly string[] {
  const read = readConfig(text);
  return read.kind === 'valid' ? [] : read.problems.map(problemText);
}

describe('documented configurations', () => {
  for (const file of ['README.md', ...manualPages(root)]) {
    const examples = examplesOf(file);
    for (const [i, example] of examples.entries()) {
      test(`${file}, example ${i + 1}, is in order`, () => {
        expect(problemsOf(whole(example))).toEqual([]);
      });
    }
  }

  const files = readdirSync(join(root, 'examples'), { recursive: true, encoding: 'utf8' });
  for (const file of files.filter((name) => name.endsWith('.yaml'))) {
    test(`examples/${file} is in order`, () => {
      expect(problemsOf(readFileSync(join(root, 'examples', file), 'utf8'))).toEqual([]);
    });
  }

  test('every key of the language is documented', () => {
    const text = readFileSync(join(root, 'docs/reference/configuration.md'), 'utf8');
    const keys = schemaKeys(configJsonSchema())
      .filter((path) => !path.includes(' = '))
      .map((path) => /[a-z-]+$/.exec(path)?.[0] ?? '');
    expect(keys.length).toBeGreaterThan(100);
    const missing = [...new Set(keys)].filter((key) => !text.includes(key));
    expect(missing).toEqual([]);
  });
});
