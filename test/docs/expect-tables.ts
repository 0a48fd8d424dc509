import { readFileSync, writeFileSync } from 'node:fs';
import { expect } from 'vitest';

/** Compares the blocks `<!-- table: NAME -->` of a page below `docs/` with these lines. HOLDFAST_REWRITE=1 writes them. */
export function expectTables(
  page: string,
  tables: Iterable<readonly [name: string, lines: readonly string[]]>,
): void {
  const file = new URL(`../../docs/${page}`, import.meta.url);
  let made = readFileSync(file, 'utf8');
  for (const [name, lines] of tables) {
    const place = new RegExp(`<!-- table: ${name} -->\\n[\\s\\S]*?<!-- end -->`);
    expect(made).toMatch(place);
    made = made.replace(
      place,
      () => `<!-- table: ${name} -->\n\n${lines.join('\n')}\n\n<!-- end -->`,
    );
  }
  if (process.env.HOLDFAST_REWRITE === '1') writeFileSync(file, made);
  expect(made).toBe(readFileSync(file, 'utf8'));
}
