import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';

/** The newest release of Node.js 24 that is known to have security fixes. */
const oldestSafe = '24.22.1';

test('both architectures bundle the same Node.js, which has the known security fixes', () => {
  const lock = JSON.parse(
    readFileSync(new URL('../../package-lock.json', import.meta.url), 'utf8'),
  );
  const [x64, arm64] = ['x64', 'arm64'].map(
    (name) => lock.packages[`node_modules/node-linux-${name}`].version,
  );
  expect(arm64).toBe(x64);
  expect(x64.localeCompare(oldestSafe, 'en', { numeric: true })).toBeGreaterThanOrEqual(0);
});
