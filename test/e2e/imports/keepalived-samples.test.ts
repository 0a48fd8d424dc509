import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { importKeepalived } from '../../../src/import/keepalived/import-keepalived.ts';
import { projectRoot } from '../../lab/project.ts';

/** Of Debian's package. */
const directory = '/usr/share/doc/keepalived/samples';
const samples = readdirSync(directory).filter((name) => name.startsWith('keepalived.conf'));

const manual = readFileSync(join(projectRoot, 'docs/start/coming-from-keepalived.md'), 'utf8');
const reasons = /^## Left out\n([\s\S]*?)^## /m.exec(manual)?.[1] ?? '';

test("Debian's package has the samples of keepalived", () => {
  expect(samples.length).toBeGreaterThanOrEqual(25);
});

test.each(samples)(
  '%s is imported, and the manual has the reason for all that is left out',
  (name) => {
    const path = join(directory, name);
    // One sample has lines for these two nodes.
    const files = ['high', 'low'].map((node) => ({ node, path, bytes: readFileSync(path) }));
    const { problems, notes } = importKeepalived(files);
    expect(problems).toEqual([]);
    const settings = notes
      .filter(({ kind }) => kind === 'left-out')
      .flatMap(({ text }) => text.replace(/: .*/, '').split(', '))
      .map((words) => words.replace(/ .*/, ''));
    expect(settings.filter((setting) => !reasons.includes(`\`${setting}\``))).toEqual([]);
  },
);
