import { describe, expect, test } from 'vitest';
import {
  readStat,
  type TreeStat,
} from '../../../../src/features/coordination/client/tree-client.ts';
import { code, op } from '../../../../src/features/coordination/tree/operations.ts';
import { textOf, WireReader } from '../../../../src/features/coordination/tree/wire.ts';
import {
  create,
  createContainer,
  createTtl,
  everyone,
  flag,
  read,
  remove,
  setData,
} from './requests.ts';
import { type Answer, type TestClient, TestServer } from './test-server.ts';

/** The path and the Stat that `create2` answers. */
function created({ record }: Answer): { readonly path: string; readonly stat: TreeStat } {
  const input = new WireReader().reset(record);
  return { path: textOf(input.text()), stat: readStat(input) };
}

function statOf(client: TestClient, path: string): TreeStat {
  return readStat(new WireReader().reset(client.send(read(op.exists, path)).record));
}

function childrenOf(client: TestClient, path: string): readonly string[] {
  const input = new WireReader().reset(client.send(read(op.getChildren, path)).record);
  return Array.from({ length: input.int() }, () => textOf(input.text())).toSorted();
}

describe('creating nodes', () => {
  test('errors come in the order that clients know from ZooKeeper', () => {
    const client = new TestServer().open();
    client.send(create('/here'));
    client.send(create('/closed', { acl: [{ rights: 1, scheme: 'world', id: 'anyone' }] }));
    client.send(create('/brief', { flags: flag.ephemeral }));
    const noAcl = { acl: [] };
    expect(
      client.errors(
        create('/no/a', { flags: 7, ...noAcl }),
        create('name', noAcl),
        create('/no/a', noAcl),
        create('/no/'),
        create('/closed/'),
        create('/here/'),
        create('/here'),
        create('/brief/a'),
      ),
    ).toEqual([
      ...[code.badArguments, code.badArguments, code.badAcl, code.noNode],
      ...[code.notAllowed, code.badArguments, code.exists, code.parentIsEphemeral],
    ]);
  });

  test('a sequential name has the number of children ever created', () => {
    const client = new TestServer().open();
    client.send(create('/a'));
    client.send(create('/a/x'));
    client.send(remove('/a/x'));
    const options = { flags: flag.sequential };
    const names = ['/a/', '/a/n-'].map((path) => created(client.send(create(path, options))).path);
    expect(names).toEqual(['/a/0000000001', '/a/n-0000000002']);
    expect(created(client.send(create('/first-', options))).path).toBe('/first-0000000001');
  });

  test('cversion grows with each create and delete, and pzxid is that of the last one', () => {
    const client = new TestServer().open();
    const { stat } = created(client.send(create('/a', { data: 'abc' })));
    expect(stat).toMatchObject({ version: 0, cversion: 0, aversion: 0, dataLength: 3 });
    expect([stat.mzxid, stat.pzxid]).toEqual([stat.czxid, stat.czxid]);
    client.send(create('/a/b'));
    client.send(create('/a/c'));
    const { zxid } = client.send(remove('/a/b'));
    client.send(setData('/a', 'abcd', 0));
    const after = statOf(client, '/a');
    expect(after).toMatchObject({ version: 1, cversion: 3, numChildren: 1, pzxid: zxid });
    expect(after).toMatchObject({ czxid: stat.czxid, mzxid: zxid + 1, dataLength: 4 });
    expect(childrenOf(client, '/a')).toEqual(['c']);
  });

  test('a new tree looks like one of ZooKeeper', () => {
    const client = new TestServer().open();
    expect(childrenOf(client, '/')).toEqual(['zookeeper']);
    expect(childrenOf(client, '/zookeeper')).toEqual(['config', 'quota']);
    expect(statOf(client, '/')).toMatchObject({ cversion: -1, numChildren: 1, czxid: 0 });
    expect(client.errors(remove('/'), remove('/zookeeper'), remove('/zookeeper/config'))).toEqual([
      ...Array(3).fill(code.badArguments),
    ]);
  });

  test('missing data and empty data are different', () => {
    const client = new TestServer().open();
    client.send(create('/null', { data: undefined }));
    client.send(create('/empty', { data: '' }));
    const length = (path: string): number | undefined =>
      client.send(read(op.getData, path)).record.readInt32BE();
    expect([length('/null'), length('/empty')]).toEqual([-1, 0]);
  });

  test('paths are UTF-8, and refused where ZooKeeper refuses them', () => {
    const client = new TestServer().open();
    const good = ['/é', '/日本', '/...', '/.a', '/a b', '/\u{f900}'];
    const bad = ['//a', '/.', '/..', '/a\u0001', '/\u007f', '/\u0085', '/\ue000', '/😀', '/\ufffd'];
    expect(good.map((path) => client.send(create(path)).error)).toEqual(good.map(() => 0));
    expect(bad.map((path) => client.send(create(path)).error)).toEqual(
      bad.map(() => code.badArguments),
    );
    expect(childrenOf(client, '/')).toContain('日本');
    expect(client.errors(read(op.exists, '/a//b'), read(op.getData, 'x'))).toEqual([-101, -101]);
  });
});

describe('nodes that end by themselves', () => {
  test('ephemeral nodes end with their session, all with one zxid', () => {
    const server = new TestServer();
    const owner = server.open();
    const other = server.open();
    for (const path of ['/a', '/b']) owner.send(create(path, { flags: flag.ephemeral }));
    expect(statOf(other, '/a').ephemeralOwner).toBe(owner.session.id);
    const { zxid } = server.tree;
    owner.close();
    expect(server.tree.zxid).toBe(zxid + 1);
    expect(childrenOf(other, '/')).toEqual(['zookeeper']);
    expect(statOf(other, '/').pzxid).toBe(zxid + 1);
    expect(server.tree.counts()).toMatchObject({ ephemerals: 0, sessions: 1, nodes: 4 });
  });

  test('a container goes after its last child, and not before it had one', () => {
    const server = new TestServer();
    const client = server.open();
    expect(created(client.send(createContainer('/locks'))).stat.ephemeralOwner).toBe(0);
    expect(server.tree.tidyInMs).toBeUndefined();
    client.send(create('/locks/a'));
    client.send(remove('/locks/a'));
    expect(server.tree.tidyInMs).toBe(10_000);
    tidy(server, 9_999);
    expect(client.send(read(op.exists, '/locks')).error).toBe(0);
    tidy(server, 1);
    expect(client.send(read(op.exists, '/locks')).error).toBe(code.noNode);
  });

  test('the flag of a container with another operation makes a persistent node, as in ZooKeeper', () => {
    const server = new TestServer();
    const client = server.open();
    for (const operation of [op.create, op.create2]) {
      const path = `/by-${operation}`;
      expect(client.send(create(path, { operation, flags: flag.container })).error).toBe(0);
      client.send(create(`${path}/a`));
      client.send(remove(`${path}/a`));
    }
    expect(server.tree.tidyInMs).toBeUndefined();
  });

  test('a TTL node goes when it was not changed for its time and has no children', () => {
    const server = new TestServer();
    const client = server.open();
    client.send(createTtl('/t', 1000));
    client.send(create('/t/child'));
    expect(server.tree.tidyInMs).toBeUndefined();
    tidy(server, 900);
    client.send(setData('/t', 'new'));
    client.send(remove('/t/child'));
    expect(server.tree.tidyInMs).toBe(999);
    server.clockMs += 1_000_000;
    tidy(server, 998);
    expect(client.send(read(op.exists, '/t')).error).toBe(0);
    tidy(server, 1);
    expect(client.send(read(op.exists, '/t')).error).toBe(code.noNode);
  });

  test('a TTL needs its own operation and a time that ZooKeeper can keep', () => {
    const client = new TestServer().open();
    const acl = everyone;
    expect(
      client.errors(
        createTtl('/t', 0),
        createTtl('/t', 2 ** 40),
        createTtl('/t', 5, flag.persistent),
        create('/t', { acl, flags: flag.ttl }),
        createTtl('/t', 2 ** 40 - 1),
      ),
    ).toEqual([-8, -8, -8, -8, 0]);
  });

  function tidy(server: TestServer, passedMs: number): void {
    server.batch.addTidy();
    server.apply(passedMs);
  }
});

describe('limits', () => {
  test('beyond them only what makes the tree larger is refused', () => {
    const server = new TestServer();
    const client = server.open();
    client.send(create('/a', { data: 'x'.repeat(100) }));
    const settings = { nodesMax: 6, bytesMax: 1000, nodeBytesMax: 200, members: '' };
    server.batch.addSettings(settings);
    server.apply();
    expect(
      client.errors(
        create('/b'),
        create('/c'),
        setData('/a', 'x'.repeat(201)),
        setData('/a', 'x'.repeat(200)),
      ),
    ).toEqual([0, code.quotaExceeded, code.quotaExceeded, 0]);
    server.batch.addSettings({ ...settings, bytesMax: 10 });
    server.apply();
    expect(client.errors(setData('/a', 'x'.repeat(200)), setData('/a', ''), remove('/b'))).toEqual([
      0, 0, 0,
    ]);
    expect(client.send(create('/b')).error).toBe(code.quotaExceeded);
  });

  test('a quota counts the nodes and bytes below its path and refuses more', () => {
    const server = new TestServer();
    const client = server.open();
    const quota = '/zookeeper/quota/app';
    for (const path of ['/app', '/app/a', quota]) client.send(create(path, { data: 'xx' }));
    const limits = 'count=-1,bytes=-1=;byteHardLimit=10;countHardLimit=3';
    client.send(create(`${quota}/zookeeper_limits`, { data: limits }));
    client.send(create(`${quota}/zookeeper_stats`, { data: 'count=0,bytes=0' }));
    const stats = (): string => {
      const { record } = client.send(read(op.getData, `${quota}/zookeeper_stats`));
      return new WireReader().reset(record).text();
    };
    expect(stats()).toBe('count=2,bytes=4');
    expect(
      client.errors(
        create('/app/b', { data: 'x'.repeat(7) }),
        create('/app/b', { data: 'x'.repeat(6) }),
        create('/app/c', { data: '' }),
        setData('/app/a', 'xxx'),
        create('/apple'),
      ),
    ).toEqual([-125, 0, -125, -125, 0]);
    expect(stats()).toBe('count=3,bytes=10');
    server.restart();
    const again = server.open();
    expect(again.errors(create('/app/c'), remove('/app/b'), create('/app/c'))).toEqual([
      -125, 0, 0,
    ]);
    expect(again.send(setData(`${quota}/zookeeper_limits`, 'lots')).error).toBe(code.badArguments);
  });

  test('the members of the cluster are in /zookeeper/config', () => {
    const server = new TestServer();
    const client = server.open();
    const members = 'server.1=alpha:2888:3888:participant;0.0.0.0:2181';
    client.send(read(op.getData, '/zookeeper/config', true));
    server.batch.addSettings({ ...server.tree.settings, members });
    const zxid = server.apply()[0]?.zxid ?? 0;
    expect(client.takeEvents()).toEqual(['data /zookeeper/config']);
    const { record } = client.send(read(op.getData, '/zookeeper/config'));
    expect(new WireReader().reset(record).text()).toBe(`${members}\nversion=${zxid.toString(16)}`);
    expect(client.send(setData('/zookeeper/config', 'x')).error).toBe(code.notAllowed);
  });
});
