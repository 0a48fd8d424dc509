import { describe, expect, test } from 'vitest';
import { code, op } from '../../../../src/features/coordination/tree/operations.ts';
import { aboutWatch, addWatch, create, read, remove, setData, setWatches } from './requests.ts';
import { TestServer } from './test-server.ts';

const kind = { child: 1, data: 2, any: 3, persistent: 4, recursive: 5 } as const;

describe('watches', () => {
  test('one event for one change, and then no more', () => {
    const client = new TestServer().open();
    client.send(read(op.exists, '/a', true));
    client.send(read(op.getChildren, '/', true));
    client.send(create('/a'));
    expect(client.takeEvents()).toEqual(['created /a', 'children /']);
    client.send(read(op.getData, '/a', true));
    client.send(read(op.getChildren, '/a', true));
    client.send(setData('/a', 'x'));
    client.send(setData('/a', 'y'));
    expect(client.takeEvents()).toEqual(['data /a']);
    client.send(read(op.getData, '/a', true));
    client.send(remove('/a'));
    expect(client.takeEvents()).toEqual(['deleted /a']);
    client.send(create('/a'));
    expect(client.takeEvents()).toEqual([]);
  });

  test('reads of a missing node set none, but exists does', () => {
    const client = new TestServer().open();
    client.send(read(op.getData, '/a', true));
    client.send(read(op.getChildren, '/a', true));
    expect(client.send(aboutWatch(op.checkWatches, '/a', kind.any)).error).toBe(code.noWatch);
    client.send(read(op.exists, '/a', true));
    expect(client.send(aboutWatch(op.checkWatches, '/a', kind.any)).error).toBe(0);
  });

  test('persistent ones stay, recursive ones see all below but no lists of children', () => {
    const server = new TestServer();
    const plain = server.open();
    const deep = server.open();
    plain.send(addWatch('/a', false));
    deep.send(addWatch('/a', true));
    for (const path of ['/a', '/a/b', '/a/b/c', '/ab']) plain.send(create(path));
    plain.send(setData('/a', 'x'));
    plain.send(remove('/a/b/c'));
    expect(plain.takeEvents()).toEqual(['created /a', 'children /a', 'data /a']);
    expect(deep.takeEvents()).toEqual([
      ...['created /a', 'created /a/b', 'created /a/b/c', 'data /a', 'deleted /a/b/c'],
    ]);
  });

  test('one at the root sees the whole tree', () => {
    const client = new TestServer().open();
    client.send(addWatch('/', true));
    client.send(create('/a'));
    client.send(create('/a/b'));
    client.send(setData('/', 'x'));
    expect(client.takeEvents()).toEqual(['created /a', 'created /a/b', 'data /']);
  });

  test('a connection gets one event, however many of its watches fit', () => {
    const client = new TestServer().open();
    client.send(create('/a'));
    for (const request of [
      ...[addWatch('/', true), addWatch('/a', true), addWatch('/a', false)],
      ...[read(op.getData, '/a', true), read(op.getChildren, '/a', true)],
    ]) {
      client.send(request);
    }
    client.send(setData('/a', 'x'));
    client.send(remove('/a'));
    expect(client.takeEvents()).toEqual(['data /a', 'deleted /a']);
  });

  test('only clients that may read a node hear of it', () => {
    const server = new TestServer();
    const owner = server.open([{ scheme: 'sasl', id: 'ann' }]);
    const other = server.open();
    for (const client of [owner, other]) client.send(addWatch('/', true));
    owner.send(create('/mine', { acl: [{ rights: 31, scheme: 'sasl', id: 'ann' }] }));
    owner.send(setData('/mine', 'x'));
    owner.send(remove('/mine'));
    expect(owner.takeEvents()).toEqual(['created /mine', 'data /mine', 'deleted /mine']);
    expect(other.takeEvents()).toEqual([]);
  });

  test('can be removed by kind', () => {
    const client = new TestServer().open();
    client.send(create('/a'));
    client.send(read(op.getData, '/a', true));
    client.send(addWatch('/a', false));
    const removeKind = (number: number): number =>
      client.send(aboutWatch(op.removeWatches, '/a', number)).error;
    expect([kind.child, kind.data, kind.data, kind.recursive].map(removeKind)).toEqual([
      ...[-121, 0, -121, -121],
    ]);
    client.send(setData('/a', 'x'));
    expect(client.takeEvents()).toEqual(['data /a']);
    expect([kind.any, kind.persistent].map(removeKind)).toEqual([0, -121]);
    expect(removeKind(9)).toBe(code.unreadable);
  });

  test('after a reconnect clients learn what they missed, and keep the other watches', () => {
    const server = new TestServer();
    const client = server.open();
    for (const path of ['/same', '/changed', '/gone', '/grown']) client.send(create(path));
    const { zxid } = server.tree;
    client.reconnect();
    client.send(setData('/changed', 'x'));
    client.send(remove('/gone'));
    client.send(create('/grown/child'));
    client.send(create('/new'));
    const data = ['/same', '/changed', '/gone'];
    client.send(
      setWatches(zxid, [data, ['/new', '/later'], ['/same', '/grown', '/gone'], ['/p'], ['/r']]),
    );
    expect(client.takeEvents()).toEqual([
      ...['data /changed', 'deleted /gone', 'created /new', 'children /grown', 'deleted /gone'],
    ]);
    for (const path of ['/later', '/same/child', '/p', '/r', '/r/x']) client.send(create(path));
    client.send(setData('/same', 'x'));
    expect(client.takeEvents()).toEqual([
      ...['created /later', 'children /same', 'created /p', 'created /r', 'created /r/x'],
      'data /same',
    ]);
  });

  test('end with the connection and leave nothing behind', () => {
    const server = new TestServer();
    const clients = Array.from({ length: 50 }, () => server.open());
    for (const client of clients) {
      for (let at = 0; at < 60; at += 1) client.send(read(op.exists, `/n${at}`, true));
    }
    expect(server.tree.counts()).toMatchObject({ watches: 3000, watchedPaths: 60 });
    expect([...server.tree.watched()].every(([, sessions]) => sessions.length === 50)).toBe(true);
    clients[0]?.send(create('/n5'));
    expect(clients.flatMap((client) => client.takeEvents())).toEqual(Array(50).fill('created /n5'));
    for (const client of clients) client.reconnect();
    expect(server.tree.counts()).toMatchObject({ watches: 0, watchedPaths: 0, watchingClients: 0 });
  });
});
