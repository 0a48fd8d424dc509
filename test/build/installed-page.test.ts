import { existsSync, globSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import { installedPage, manualPages } from '../../build/package/installed-page.ts';

const root = join(import.meta.dirname, '../..');

test('links between installed pages lead to installed files', () => {
  const pages = [...manualPages(root), ...globSync('examples/**/*.md', { cwd: root })];
  expect(pages.length).toBeGreaterThan(20);
  /** Where a file of the project lies below /usr/share/doc/holdfast, and back. */
  const installed = (path: string): string => path.replace(/^docs\//, '');
  const source = (path: string): string => (path.startsWith('examples') ? path : `docs/${path}`);
  const dead = pages.flatMap((page) => {
    const text = installedPage(readFileSync(join(root, page), 'utf8'));
    return [...text.matchAll(/\]\(([^)#\s:]+)(?:#[^)]*)?\)/g)]
      .map(([, target = '']) => join(dirname(installed(page)), target))
      .filter((target) => target.startsWith('..') || !existsSync(join(root, source(target))))
      .map((target) => `${page}: ${target}`);
  });
  expect(dead).toEqual([]);
});
