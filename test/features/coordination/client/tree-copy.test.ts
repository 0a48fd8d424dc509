import { setTimeout as pause } from 'node:timers/promises';
import { expect, test } from 'vitest';
import {
  openAcl,
  type TreeClient,
} from '../../../../src/features/coordination/client/tree-client.ts';
import {
  type CopiedNode,
  writeNodes,
} from '../../../../src/features/coordination/client/tree-copy.ts';
import { TreeError } from '../../../../src/features/coordination/client/tree-error.ts';
import { code } from '../../../../src/features/coordination/tree/operations.ts';

test('a refusal that comes while the next node is read is reported, and ends nothing else', async () => {
  const client = {
    create: (path: string) => Promise.reject(new TreeError(code.notAllowed, path)),
  } as unknown as TreeClient;
  async function* nodes(): AsyncGenerator<CopiedNode> {
    yield { path: '/a', data: undefined, acl: openAcl };
    await pause(1);
  }
  const unhandled: unknown[] = [];
  const note = (error: unknown): void => void unhandled.push(error);
  process.on('unhandledRejection', note);
  try {
    await expect(writeNodes(client, nodes())).rejects.toThrow('the ACL of /a does not allow this');
  } finally {
    process.off('unhandledRejection', note);
  }
  expect(unhandled).toEqual([]);
});
