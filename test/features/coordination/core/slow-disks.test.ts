import { expect, test } from 'vitest';
import { op } from '../../../../src/features/coordination/tree/operations.ts';
import { createRecord, readRecord } from '../../../sim/coordination/client-codec.ts';
import { alpha, bravo, charlie, SmallGroup } from './support/small-group.ts';

test.each([
  [alpha, bravo],
  [bravo, charlie],
  [charlie, alpha],
])('a write that %s has confirmed is read at %s, before its slow disk has it', (one, other) => {
  const group = new SmallGroup(false);
  const writer = group.connect({ server: one });
  const reader = group.connect({ server: other });
  group.slowDisk(other, 1000);
  expect(writer.ask(op.create, createRecord('/a', 'x', 0))?.error).toBe(0);
  expect(reader.ask(op.getData, readRecord('/a', false))?.error).toBe(0);
});

test('a proof is answered before the disks have it, and the next request waits for them', () => {
  const group = new SmallGroup(false);
  const client = group.connect();
  for (const node of [alpha, bravo, charlie]) group.slowDisk(node, 1000);
  const proof = client.ask(op.auth, (out) => {
    out.int(0);
    out.data('digest');
    out.data('ann:secret');
  });
  expect(proof?.error).toBe(0);
  expect(client.ask(op.getData, readRecord('/', false)), 'while it is not logged').toBeUndefined();
});
