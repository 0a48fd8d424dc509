import { createHash } from 'node:crypto';
import { describe, expect, test } from 'vitest';
import { code, op } from '../../../../src/features/coordination/tree/operations.ts';
import type { NodeId } from '../../../../src/model/ids.ts';
import {
  connectFrame,
  createRecord,
  eventXid,
  noRecord,
  pathRecord,
  pingXid,
  readRecord,
  setDataRecord,
} from '../../../sim/coordination/client-codec.ts';
import { SoloServer, testSettings } from './support/solo-server.ts';

const noPassword = '\0'.repeat(16);

function xids(server: SoloServer, connection: number): readonly number[] {
  return server.answers(connection).map(({ xid }) => xid);
}

describe('a connect request', () => {
  test('gets a session with a timeout within the limits', () => {
    const server = new SoloServer();
    const short = server.connect(0, noPassword, 10);
    const long = server.connect(0, noPassword, 1e6);
    const first = server.connected(short);
    expect(first).toMatchObject({ timeoutMs: 4000, password: 'password-1......', bytes: 37 });
    expect(first.session).toBeGreaterThan(0);
    expect(server.connected(long).timeoutMs).toBe(40_000);
  });

  test('of an older client gets an answer without the last field', () => {
    const server = new SoloServer();
    const connection = server.open();
    server.frame(connection, connectFrame(0, 5000, 0, noPassword).subarray(0, -1));
    server.settle();
    expect(server.connected(connection).bytes).toBe(36);
  });

  test('for a session that does not exist, or with another password, is answered as expired', () => {
    const server = new SoloServer();
    const { session } = server.connected(server.connect());
    const refused = [server.connect(12_345), server.connect(session)];
    for (const connection of refused) {
      expect(server.connected(connection)).toMatchObject({ timeoutMs: 0, session: 0 });
    }
    expect(server.closed).toEqual(refused);
  });

  test('takes the session from its former connection', () => {
    const server = new SoloServer();
    const first = server.connect();
    const { session, password } = server.connected(first);
    const second = server.connect(session, password);
    expect(server.connected(second)).toMatchObject({ session, password });
    expect(server.closed).toEqual([first]);
  });

  test('beyond the limit of sessions is refused', () => {
    const server = new SoloServer();
    for (let count = 0; count < testSettings.sessionsMax; count += 1) server.connect();
    const connection = server.connect();
    expect(server.closed).toEqual([connection]);
    expect(server.notes).toContainEqual({
      kind: 'client',
      address: '192.0.2.7',
      what: 'sessions-full',
    });
  });

  test('of another protocol closes the connection', () => {
    const server = new SoloServer();
    const connection = server.open();
    server.frame(connection, Buffer.from('GET / HTTP/1.1\r\nHost: x\r\n\r\n'));
    server.settle();
    expect(server.closed).toEqual([connection]);
    expect(server.answers(connection)).toEqual([]);
  });
});

describe('requests', () => {
  test('that come before the session stands are answered after it', () => {
    const server = new SoloServer();
    const connection = server.open();
    server.frame(connection, connectFrame(0, 5000, 0, noPassword));
    server.send(connection, 1, op.create, createRecord('/a', 'x', 0));
    server.send(connection, 2, op.getData, readRecord('/a', false));
    server.settle();
    expect(server.connected(connection).session).toBeGreaterThan(0);
    const [created, read] = server.answers(connection);
    expect(created).toMatchObject({ xid: 1, error: 0 });
    expect(read).toMatchObject({ xid: 2, error: 0 });
    expect(read?.record.data()).toBe('x');
  });

  test('are answered in order, and a read sees exactly the writes before it', () => {
    const server = new SoloServer();
    const connection = server.connect();
    server.connected(connection);
    server.send(connection, 1, op.create, createRecord('/a', 'first', 0));
    server.send(connection, 2, op.getData, readRecord('/a', false));
    server.send(connection, 3, op.setData, setDataRecord('/a', 'second', -1));
    server.send(connection, 4, op.getData, readRecord('/a', false));
    server.settle();
    const answers = server.answers(connection);
    expect(answers.map(({ xid }) => xid)).toEqual([1, 2, 3, 4]);
    expect(answers[1]?.record.data()).toBe('first');
    expect(answers[3]?.record.data()).toBe('second');
  });

  test('get the event of a watch before the answer to the write that caused it', () => {
    const server = new SoloServer();
    const connection = server.connect();
    server.connected(connection);
    server.send(connection, 1, op.exists, readRecord('/a', true));
    server.settle();
    server.send(connection, 2, op.create, createRecord('/a', '', 0));
    server.settle();
    expect(xids(server, connection)).toEqual([1, eventXid, 2]);
  });

  test('wait for the disk, but pings do not', () => {
    const server = new SoloServer();
    const connection = server.connect();
    server.connected(connection);
    server.send(connection, 1, op.create, createRecord('/a', '', 0));
    server.send(connection, pingXid, op.ping, noRecord);
    server.endTurn();
    expect(xids(server, connection)).toEqual([pingXid]);
    server.settle();
    expect(xids(server, connection)).toEqual([1]);
  });

  test('that the service does not have are refused with their codes', () => {
    const server = new SoloServer();
    const connection = server.connect();
    server.connected(connection);
    server.send(connection, 1, op.reconfig, noRecord);
    server.send(connection, 2, 4711, noRecord);
    server.send(connection, 3, op.create, createRecord('/late', '', 0));
    server.settle();
    expect(server.answers(connection).map(({ xid, error }) => [xid, error])).toEqual([
      [1, code.reconfigDisabled],
      [2, code.unknownOperation],
    ]);
    expect(server.closed).toEqual([connection]);
  });

  test('keep the xid that the client chose', () => {
    const server = new SoloServer();
    const connection = server.connect();
    server.connected(connection);
    const chosen = [0, 2_147_483_647, -2_147_483_648, -5];
    for (const xid of chosen) server.send(connection, xid, op.sync, pathRecord('/'));
    server.settle();
    expect(xids(server, connection)).toEqual(chosen);
  });
});

describe('auth', () => {
  const credential = 'anna:secret';
  const digest = `anna:${createHash('sha1').update(credential).digest('base64')}`;

  test('of the super user allows everything', () => {
    const server = new SoloServer({ ...testSettings, superDigest: digest });
    const owner = server.connect();
    const other = server.connect();
    for (const connection of [owner, other]) server.connected(connection);
    server.send(owner, 1, op.create, (out) => {
      out.data('/closed');
      out.data('x');
      out.int(1);
      out.int(31);
      out.data('digest');
      out.data('nobody:x');
      out.int(0);
    });
    server.settle();
    server.send(other, 1, op.getData, readRecord('/closed', false));
    server.send(other, -4, op.auth, (out) => {
      out.int(0);
      out.data('digest');
      out.data(credential);
    });
    server.send(other, 2, op.getData, readRecord('/closed', false));
    server.settle();
    expect(server.answers(other).map(({ xid, error }) => [xid, error])).toEqual([
      [1, code.notAllowed],
      [-4, 0],
      [2, 0],
    ]);
  });

  test('with an unknown scheme fails, and closes the connection', () => {
    const server = new SoloServer();
    const connection = server.connect();
    server.connected(connection);
    server.send(connection, -4, op.auth, (out) => {
      out.int(0);
      out.data('kerberos');
      out.data('x');
    });
    server.settle();
    expect(server.answers(connection)).toMatchObject([
      { xid: -4, error: code.authenticationFailed },
    ]);
    expect(server.closed).toEqual([connection]);
  });
});

describe('a session', () => {
  test('ends with closeSession, and its ephemeral nodes with it', () => {
    const server = new SoloServer();
    const leaver = server.connect();
    const other = server.connect();
    for (const connection of [leaver, other]) server.connected(connection);
    server.send(leaver, 1, op.create, createRecord('/e', '', 1));
    server.settle();
    server.send(other, 1, op.exists, readRecord('/e', true));
    server.send(leaver, 2, op.closeSession, noRecord);
    server.settle();
    expect(xids(server, leaver)).toEqual([1, 2]);
    expect(server.closed).toEqual([leaver]);
    expect(xids(server, other)).toEqual([1, eventXid]);
  });

  test('ends when its client is silent for its timeout, connected or not', () => {
    const server = new SoloServer();
    const silent = server.connect();
    const gone = server.connect();
    const lively = server.connect();
    server.feed({ kind: 'client-closed', connection: gone });
    for (let second = 0; second < 12; second += 1) {
      server.pass(1000);
      server.send(lively, pingXid, op.ping, noRecord);
      if (second === 8) expect([...server.machine.state.tree.sessions()]).toHaveLength(3);
    }
    expect([...server.machine.state.tree.sessions()]).toHaveLength(1);
    expect(server.closed).toEqual([silent]);
  });
});

test('without a leader, clients are sent away after two seconds', () => {
  const members = ['alpha', 'bravo', 'charlie'].map((name) => ({
    node: name as NodeId,
    votes: true,
  }));
  const server = new SoloServer({ ...testSettings, members });
  const connection = server.connect();
  server.pass(1900);
  expect(server.closed).toEqual([]);
  server.pass(200);
  expect(server.closed).toEqual([connection]);
  const late = server.connect();
  expect(server.closed).toEqual([connection, late]);
});
