import { expect, test } from 'vitest';
import { manualPages } from '../../build/package/installed-page.ts';
import { read, root } from '../tidy/source-tree.ts';

const index = 'docs/README.md';
const pages = manualPages(root).filter((page) => page !== index);

test('the index links to each page of the manual', () => {
  const text = read(index);
  expect(pages.length).toBeGreaterThan(40);
  expect(pages.filter((page) => !text.includes(page.replace('docs/', '](')))).toEqual([]);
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
