import { describe, expect, test } from 'vitest';
import { code, op } from '../../../../src/features/coordination/tree/operations.ts';
import { WireReader } from '../../../../src/features/coordination/tree/wire.ts';
import {
  check,
  create,
  createContainer,
  createTtl,
  flag,
  multi,
  read,
  remove,
  setAcl,
  setData,
} from './requests.ts';
import { type Answer, TestServer } from './test-server.ts';

/** The error codes of an answer in which an operation failed. */
function errorsOf({ record }: Answer): readonly number[] {
  const input = new WireReader().reset(record);
  const errors: number[] = [];
  for (;;) {
    const operation = input.int();
    const isEnd = input.bool();
    input.int();
    if (isEnd) return errors;
    if (operation !== -1) throw new Error('an operation succeeded');
    errors.push(input.int());
  }
}

describe('a multi', () => {
  test('does all, each on top of those before it, with one zxid', () => {
    const server = new TestServer();
    const client = server.open();
    client.send(read(op.exists, '/a', true));
    const { zxid } = server.tree;
    const answer = client.send(
      multi([create('/a'), create('/a/b'), setData('/a', 'x', 0), check('/a', 1), remove('/a/b')]),
    );
    expect([answer.error, answer.zxid]).toEqual([0, zxid + 1]);
    expect(client.takeEvents()).toEqual(['created /a']);
    expect(client.send(read(op.getChildren, '/a')).record.readInt32BE()).toBe(0);
  });

  test('does nothing if one fails, and names it', () => {
    const server = new TestServer();
    const client = server.open();
    const quota = '/zookeeper/quota/a';
    for (const path of ['/a', '/a/old', quota]) client.send(create(path));
    client.send(create(`${quota}/zookeeper_limits`, { data: 'count=9,bytes=-1' }));
    client.send(create(`${quota}/zookeeper_stats`));
    client.send(createTtl('/a/ttl', 5000));
    client.send(createContainer('/a/container'));
    client.send(create('/a/container/x'));
    client.send(read(op.getChildren, '/a', true));
    const before = { counts: server.tree.counts(), hash: hashWithoutTime(server) };
    const answer = client.send(
      multi([
        remove('/a/old'),
        create('/a/new', { flags: flag.ephemeral, data: 'abc' }),
        create('/a/new2', { acl: [{ rights: 1, scheme: 'ip', id: '192.0.2.9' }] }),
        setData('/a/ttl', 'changed'),
        remove('/a/container/x'),
        remove('/a/container'),
        createContainer('/a/container'),
        remove('/a/ttl'),
        remove(`${quota}/zookeeper_limits`),
        remove('/a', 7),
        create('/later'),
      ]),
    );
    expect(answer.error).toBe(0);
    expect(errorsOf(answer)).toEqual([...Array(9).fill(0), code.wrongVersion, code.notTried]);
    expect(server.tree.counts()).toEqual(before.counts);
    expect(hashWithoutTime(server)).toBe(before.hash);
    expect(client.takeEvents()).toEqual([]);
    expect(client.send(create('/a/more')).error).toBe(0);
    expect(client.takeEvents()).toEqual(['children /a']);
  });

  /** The hash of the nodes: a snapshot of them, sorted, without their numbers. */
  function hashWithoutTime(server: TestServer): string {
    const nodes = Buffer.concat([...server.tree.snapshot()]);
    const found: string[] = [];
    for (let at = 0; at < nodes.length; at += 4 + nodes.readInt32BE(at)) {
      const kind = nodes[at + 4];
      // Without the number of the node, which is local to the server.
      if (kind === 6) found.push(nodes.toString('latin1', at + 9, at + 4 + nodes.readInt32BE(at)));
      if (kind === 5) found.push(nodes.toString('latin1', at + 9, at + 4 + nodes.readInt32BE(at)));
    }
    return found.toSorted().join('\n');
  }

  test('may be empty, but has no other operations and must be complete', () => {
    const client = new TestServer().open();
    expect(client.send(multi([])).record).toHaveLength(9);
    expect(client.send(multi([create('/a'), setAcl('/a', [])])).error).toBe(code.unreadable);
    const { operation, record } = multi([create('/a'), remove('/b')]);
    for (let length = 0; length < record.length; length += 1) {
      expect(client.send({ operation, record: record.subarray(0, length) }).error).toBe(-5);
    }
    expect(client.send(read(op.exists, '/a')).error).toBe(code.noNode);
  });

  test('of reads answers each alone', () => {
    const client = new TestServer().open();
    client.send(create('/a', { data: 'x' }));
    const reads = [read(op.getData, '/a'), read(op.getData, '/no'), read(op.getChildren, '/a')];
    const answer = client.send(multi(reads, op.multiRead));
    const input = new WireReader().reset(answer.record);
    const header = (): readonly unknown[] => [input.int(), input.bool(), input.int()];
    expect(header()).toEqual([op.getData, false, 0]);
    expect(input.text()).toBe('x');
    input.skip(68);
    expect([...header(), input.int()]).toEqual([-1, false, -101, -101]);
    expect([...header(), input.int()]).toEqual([op.getChildren, false, 0, 0]);
    expect(header()).toEqual([-1, true, -1]);
    expect(client.send(multi([read(op.exists, '/a')], op.multiRead)).error).toBe(-5);
  });
});
