import { expect, test } from 'vitest';
import { FEATURE_LEVEL, nodeLevel } from '../../src/model/version.ts';

test('a new agent under an old heart keeps the feature level down', () => {
  expect(nodeLevel(undefined)).toBe(10);
  expect(nodeLevel(String(FEATURE_LEVEL))).toBe(FEATURE_LEVEL);
  expect(nodeLevel(String(FEATURE_LEVEL + 1))).toBe(FEATURE_LEVEL);
});
