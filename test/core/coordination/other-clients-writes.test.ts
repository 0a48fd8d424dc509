import { expect, test } from 'vitest';
import { op } from '../../../src/features/coordination/tree/operations.ts';
import { createRecord, readRecord } from '../../sim/coordination/client-codec.ts';
import { alpha, bravo, charlie, SmallGroup } from './support/small-group.ts';

test.each([
  [alpha, bravo],
  [bravo, charlie],
  [charlie, alpha],
])('a write that %s has confirmed is read at %s, before its slow disk has it', (one, other) => {
  const group = new SmallGroup(false);
  const [writer, reader] = [group.connect({ server: one }), group.connect({ server: other })];
  group.slowDisk(other, 1000);
  expect(writer.ask(op.create, createRecord('/a', 'x', 0))?.error).toBe(0);
  expect(reader.ask(op.getData, readRecord('/a', false))?.error).toBe(0);
});
