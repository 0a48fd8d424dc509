import { expect, test } from 'vitest';
import { type Page, readPage } from '../../../src/features/mirrors/model/pages.ts';

function pageWith(rights: unknown): Page | undefined {
  const nodes = [{ path: '/a/b', acl: [{ rights, scheme: 'world', id: 'anyone' }] }];
  return readPage({ nodes, deleted: [] }, { root: '/a', except: [] });
}

test('the rights in a page must be a number of 32 bits', () => {
  expect(pageWith(31)).toBeDefined();
  for (const rights of [2 ** 32, '31', { toString: 1 }, [{ toString: 1 }]]) {
    expect(pageWith(rights)).toBeUndefined();
  }
});
