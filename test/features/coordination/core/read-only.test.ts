import { createHash } from 'node:crypto';
import { describe, expect, test } from 'vitest';
import { code, op } from '../../../../src/features/coordination/tree/operations.ts';
import {
  createRecord,
  noRecord,
  pathRecord,
  readRecord,
  setDataRecord,
} from '../../../sim/coordination/client-codec.ts';
import { bravo, charlie, type GroupClient, SmallGroup } from './support/small-group.ts';

/** A group that has lost its majority, and a client that had a session before. */
function cutOff(readOnly: boolean = true): { group: SmallGroup; before: GroupClient } {
  const group = new SmallGroup(readOnly);
  const before = group.connect();
  expect(before.ask(op.create, createRecord('/a', 'x', 0))?.error).toBe(0);
  group.crash(bravo, charlie);
  expect(before.isClosed).toBe(true);
  return { group, before };
}

describe('a server without a majority, in read-only mode', () => {
  test('answers reads of clients that accept it, and refuses writes and sync', () => {
    const { group, before } = cutOff();
    const reader = group.connect({ ...before.connected, readOnly: true });
    expect(reader.connected).toEqual({ ...before.connected, readOnly: true });
    expect(reader.ask(op.getData, readRecord('/a', true))?.record.data()).toBe('x');
    expect(reader.ask(op.setData, setDataRecord('/a', 'y', -1))?.error).toBe(code.readOnly);
    expect(reader.ask(op.sync, pathRecord('/a'))?.error).toBe(code.readOnly);
    expect(reader.ask(op.getData, readRecord('/a', false))?.record.data()).toBe('x');
    expect(reader.ask(op.closeSession, noRecord)?.error).toBe(0);
    expect(reader.isClosed).toBe(true);
  });

  test('closes the connections of others, and of those that have seen more than it has', () => {
    const { group, before } = cutOff();
    const refused = [
      group.connect(),
      group.connect({ ...before.connected, readOnly: false }),
      group.connect({ readOnly: true, lastZxid: 1_000_000 }),
      group.connect({ readOnly: true, session: 1_000_000 }),
    ];
    for (const { connected, isClosed } of refused) {
      expect([connected, isClosed]).toEqual([undefined, true]);
    }
  });

  test('sends readers away once there is a majority, where they continue with their session', () => {
    const { group, before } = cutOff();
    const asked = { ...before.connected, readOnly: true };
    const reader = group.connect(asked);
    const fresh = group.connect({ readOnly: true });
    expect(fresh.connected).toMatchObject({ timeoutMs: 10_000, readOnly: true });
    group.start(bravo);
    expect([reader.isClosed, fresh.isClosed]).toEqual([true, true]);
    const writer = group.connect(asked);
    expect(writer.connected).toEqual(before.connected);
    expect(writer.ask(op.setData, setDataRecord('/a', 'y', -1))?.error).toBe(0);
    // A session that only the reading server knew is over.
    expect(group.connect({ ...fresh.connected }).connected).toMatchObject({ timeoutMs: 0 });
  });

  test('checks ACLs by what a reader proves there', () => {
    const group = new SmallGroup(true);
    const credential = 'anna:secret';
    const id = `anna:${createHash('sha1').update(credential).digest('base64')}`;
    const created = group.connect().ask(op.create, (out) => {
      for (const text of ['/closed', 'x']) out.data(text);
      for (const number of [1, 31]) out.int(number);
      for (const text of ['digest', id]) out.data(text);
      out.int(0);
    });
    expect(created?.error).toBe(0);
    group.crash(bravo, charlie);
    const reader = group.connect({ readOnly: true });
    expect(reader.ask(op.getData, readRecord('/closed', false))?.error).toBe(code.notAllowed);
    const proved = reader.ask(op.auth, (out) => {
      out.int(0);
      for (const text of ['digest', credential]) out.data(text);
    });
    expect(proved?.error).toBe(0);
    expect(reader.ask(op.getData, readRecord('/closed', false))?.record.data()).toBe('x');
  });
});

test('without read-only mode, a server without a majority serves no clients', () => {
  const { group, before } = cutOff(false);
  const reader = group.connect({ ...before.connected, readOnly: true });
  expect([reader.connected, reader.isClosed]).toEqual([undefined, true]);
});
