import { expect, test } from 'vitest';
import { importCib } from '../../../src/import/pacemaker/import-cib.ts';
import { cibText, pairs } from './support.ts';

test.each([
  ['3', 3],
  ['-1', 1000],
])('migration-limit=%s becomes migrations-at-once: %d', (limit, wanted) => {
  const { text } = importCib(cibText({ options: pairs({ 'migration-limit': limit }) }), 0);
  expect(text).toContain(`migrations-at-once: ${wanted}`);
});
