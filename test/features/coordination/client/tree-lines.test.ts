import { describe, expect, test } from 'vitest';
import { openAcl } from '../../../../src/features/coordination/client/tree-client.ts';
import { lineOf, nodeOf } from '../../../../src/features/coordination/client/tree-lines.ts';

describe('a line of an export', () => {
  test('is the node again', () => {
    const acl = [
      { rights: 31, scheme: 'digest', id: 'ann:x:y' },
      { rights: 1, scheme: 'world', id: 'anyone' },
    ];
    for (const node of [
      { path: '/a', data: undefined, acl: openAcl },
      { path: '/a', data: Buffer.alloc(0), acl: openAcl },
      { path: '/ä b', data: Buffer.from('grün\n'), acl },
      { path: '/a', data: Buffer.from([0, 255, 128]), acl: openAcl },
    ]) {
      expect(nodeOf(lineOf(node))).toEqual(node);
    }
  });

  test('is short where a node has nothing special', () => {
    expect(lineOf({ path: '/a', data: Buffer.from('x'), acl: openAcl })).toBe(
      '{"path":"/a","data":"x"}',
    );
  });

  test('that is wrong is refused with the reason', () => {
    expect(nodeOf('{')).toBe('is not JSON');
    expect(nodeOf('{"data":"x"}')).toBe('has no path');
    expect(nodeOf('{"path":"/a","data":1}')).toBe('has data that is no text');
    expect(nodeOf('{"path":"/a","acl":["everybody"]}')).toBe('has an ACL that is not valid');
  });
});
