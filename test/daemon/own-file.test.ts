import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { OwnFile } from '../../src/daemon/own-file.ts';
import { linkId, nodeId } from '../../src/model/ids.ts';
import type { NodeDirectories } from '../../src/model/nodes/node-directories.ts';
import type { MemberAddress } from '../../src/model/status.ts';
import {
  loadNodeFile,
  type NodeFile,
  storeNodeFile,
} from '../../src/runtime/identity/node-file.ts';

function at(host: string): MemberAddress {
  return { link: linkId('net0'), host, port: 7400 };
}

const node: NodeFile = {
  format: 1,
  clusterId: 'c',
  node: nodeId('alpha'),
  number: 1,
  links: [at('10.0.0.1')],
  moved: [{ node: nodeId('beta'), addresses: [at('10.0.0.9')] }],
  seeds: [],
  secrets: { datagramKeys: [] },
};

let directories: NodeDirectories;
beforeEach(() => {
  const root = mkdtempSync(join(tmpdir(), 'own-file-'));
  directories = { etc: root, state: root, run: root };
  storeNodeFile(directories, node);
});
afterEach(() => rmSync(directories.etc, { recursive: true }));

it('the next agent listens where the log said last', () => {
  const file = new OwnFile(directories, node);
  file.linksChanged([at('10.0.0.7')], 12);
  expect(file.links).toEqual([at('10.0.0.7')]);
  expect(loadNodeFile(directories)).toEqual({ ...node, links: [at('10.0.0.7')], linksAt: 12 });
});

it('what a person said of the others is forgotten once this node is a member', () => {
  new OwnFile(directories, node).joined();
  expect(loadNodeFile(directories).moved).toBeUndefined();
});
