import { describe, expect, test } from 'vitest';
import { readStat } from '../../../../src/features/coordination/client/tree-client.ts';
import { entryOf } from '../../../../src/features/coordination/tree/entry.ts';
import {
  addressIdentity,
  digestIdentities,
} from '../../../../src/features/coordination/tree/identities.ts';
import { code, op } from '../../../../src/features/coordination/tree/operations.ts';
import { Tree } from '../../../../src/features/coordination/tree/tree.ts';
import { WireReader } from '../../../../src/features/coordination/tree/wire.ts';
import { create, flag, read, setData } from './requests.ts';
import { TestServer } from './test-server.ts';

describe('sessions', () => {
  test('a request of a former connection has no effect', () => {
    const server = new TestServer();
    const client = server.open();
    const { id, attachment, password } = client.session;
    server.batch.addAttach(id, password, 5000, [addressIdentity('192.0.2.8')]);
    const late = create('/late').record;
    server.batch.addRequest(id, attachment, op.create, late, 0, late.length);
    server.batch.addExpire(id, attachment);
    const answers = server.apply();
    expect(answers.map(({ error }) => error)).toEqual([0, code.sessionMoved, code.sessionMoved]);
    expect(server.detached).toEqual([`${attachment} moved`]);
    expect(server.tree.session(id)).toMatchObject({ timeoutMs: 5000, attachment: attachment + 1 });
  });

  test('a wrong password or an unknown session is an expired one', () => {
    const server = new TestServer();
    const { id, password } = server.open().session;
    server.batch.addAttach(id, 'q'.repeat(16), 5000, []);
    server.batch.addAttach(id + 1000, password, 5000, []);
    expect(server.apply().map(({ error }) => error)).toEqual([-112, -112]);
    expect(server.detached).toEqual([]);
  });

  test('an expired session takes its ephemeral nodes with it and refuses late requests', () => {
    const server = new TestServer();
    const client = server.open();
    const other = server.open();
    const { id, attachment } = client.session;
    client.send(create('/lock', { flags: flag.ephemeral }));
    other.send(read(op.exists, '/lock', true));
    server.batch.addExpire(id, attachment);
    server.apply();
    expect(other.takeEvents()).toEqual(['deleted /lock']);
    expect(server.detached).toEqual([`${attachment} ended`]);
    expect(client.send(create('/lock', { flags: flag.ephemeral })).error).toBe(-112);
    expect(server.tree.counts().ephemerals).toBe(0);
  });

  test('a batch that comes again is applied once, and a later one waits for its turn', () => {
    const server = new TestServer();
    const client = server.open();
    const { id, attachment } = client.session;
    const add = (): void => {
      const { record } = create('/n', { flags: flag.sequential });
      server.batch.addRequest(id, attachment, op.create, record, 0, record.length);
    };
    add();
    const second = server.batch.take(2);
    add();
    const third = server.batch.take(3);
    const nodes = (): number => server.tree.counts().nodes - 4;
    const counts = [[third], [second, second], [second, third], [third]].map((groups) => {
      server.tree.apply(entryOf(1, 0, groups));
      return nodes();
    });
    expect(counts).toEqual([0, 1, 2, 2]);
    expect(server.tree.lastBatch('alpha', 1)).toBe(3);
    expect(server.tree.lastBatch('alpha', 2)).toBe(0);
  });

  test('all servers have the same state, and one that restarts gets it from a snapshot', () => {
    const server = new TestServer();
    const client = server.open(digestIdentities('ann:secret', undefined));
    client.send(create('/a', { flags: flag.ephemeral, data: 'x' }));
    client.send(create('/é', { acl: [{ rights: 31, scheme: 'auth', id: '' }] }));
    const outcomes = { applied: () => {}, detached: () => {} };
    const follower = new Tree({ server: 'beta', run: 9, outcomes });
    for (const entry of server.entries) follower.apply(entry);
    expect(follower.hash()).toBe(server.tree.hash());
    for (const size of [1, 7, 100_000]) {
      server.restart(size);
      expect(server.tree.hash()).toBe(follower.hash());
    }
    client.close();
    expect(server.tree.hash()).not.toBe(follower.hash());
    follower.apply(server.entries.at(-1) ?? Buffer.alloc(0));
    expect(server.tree.hash()).toBe(follower.hash());
  });

  test('a restored backup begins far ahead, without sessions', () => {
    const server = new TestServer();
    const client = server.open();
    client.send(create('/kept'));
    client.send(create('/brief', { flags: flag.ephemeral }));
    const { zxid } = server.tree;
    server.tree.beginAgain();
    expect(server.tree.zxid).toBeGreaterThan(zxid + 2 ** 39);
    expect(server.tree.counts()).toMatchObject({ sessions: 0, ephemerals: 0, nodes: 5 });
    const second = new TestServer();
    second.tree = server.tree;
    expect(second.tree.lastBatch('alpha', 1)).toBe(0);
  });

  test('a zxid has no lower half that could overflow', () => {
    const server = new TestServer();
    server.tree.beginAgain();
    const client = server.open();
    const { zxid } = client.send(create('/a'));
    expect(zxid).toBeGreaterThan(2 ** 40);
    const stat = readStat(new WireReader().reset(client.send(read(op.exists, '/a')).record));
    expect([stat.czxid, stat.pzxid]).toEqual([zxid, zxid]);
    expect(client.send(setData('/a', 'x')).zxid).toBe(zxid + 1);
  });
});
