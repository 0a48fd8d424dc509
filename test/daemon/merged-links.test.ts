import { expect, test } from 'vitest';
import { apiError } from '../../src/api/api-error.ts';
import type { ApiResponse, NodeLinks } from '../../src/api/requests.ts';
import { mergedLinks } from '../../src/daemon/peer-requests.ts';
import { linkId, type NodeId, nodeId } from '../../src/model/ids.ts';

test('the paths of all nodes stand together, and a node without an answer has the reason', () => {
  const alpha = nodeId('alpha');
  const bravo = nodeId('bravo');
  const path = { peer: bravo, link: linkId('net0'), up: false, forMs: 5 };
  const own: NodeLinks = { node: alpha, links: [{ ...path, rttMs: undefined, lossPercent: 0 }] };
  const answers = new Map<NodeId, ApiResponse>([
    [alpha, { kind: 'links', nodes: [own] }],
    [bravo, apiError('timeout', 'bravo does not answer')],
  ]);
  expect(mergedLinks(answers)).toEqual({
    kind: 'links',
    nodes: [own, { node: bravo, links: [], silent: 'bravo does not answer' }],
  });
});
