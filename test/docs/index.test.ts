import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import { manualPages } from '../../build/package/installed-page.ts';
import { read, root } from '../tidy/source-tree.ts';

const index = 'docs/README.md';
const pages = manualPages(root).filter((page) => page !== index);

function linkedBy(page: string): readonly string[] {
  const links = read(page).matchAll(/\]\(([^)#]+\.md)/g);
  return [...links].map(([, file = '']) => join(dirname(page), file));
}

test('an index links to each page of the manual', () => {
  const linked = [index, 'docs/more.md', 'docs/reference/special-cases.md'].flatMap(linkedBy);
  expect(pages.length).toBeGreaterThan(40);
  expect(pages.filter((page) => !linked.includes(page))).toEqual([]);
});

test('the first index numbers at most ten pages, and leaves applications to the second', () => {
  expect(read(index).match(/^\d+\. /gm)?.length).toBeLessThanOrEqual(10);
  expect(linkedBy(index).filter((page) => page.includes('/applications/'))).toEqual([]);
});

test('a guide ends with its limits', () => {
  const guides = pages.filter((page) => /guides\/(?!troubleshooting)/.test(page));
  expect(
    guides.filter(
      (page) =>
        read(page)
          .match(/^## .*/gm)
          ?.at(-1) !== '## Limits',
    ),
  ).toEqual([]);
});

test('the page of the benchmarks stays short', () => {
  expect(Buffer.byteLength(read('docs/dev/benchmarks.md'))).toBeLessThanOrEqual(12_000);
});
