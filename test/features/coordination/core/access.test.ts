import { expect, test } from 'vitest';
import type { ClientOrigin } from '../../../../src/features/coordination/core/contract.ts';
import {
  type AccessRules,
  accessKey,
  accessProof,
  type Clearance,
} from '../../../../src/features/coordination/model/access.ts';
import type { Identity } from '../../../../src/features/coordination/tree/contract.ts';
import { digestOf } from '../../../../src/features/coordination/tree/identities.ts';
import { code, op } from '../../../../src/features/coordination/tree/operations.ts';
import { connectFrame, eventXid } from '../../../sim/coordination/client-codec.ts';
import {
  addWatch,
  check,
  create,
  createContainer,
  createTtl,
  everyone,
  multi,
  type Request,
  read,
  remove,
  setAcl,
  setData,
  setWatches,
} from '../tree/requests.ts';
import { SoloServer, testSettings } from './support/solo-server.ts';

const secret = 'of the cluster';
const usual: AccessRules = {
  remoteWrites: false,
  localWrites: false,
  clearTextPasswords: false,
  secret,
};
const settings = { ...testSettings, sessionsMax: 20, superDigest: digestOf('super:word') };
const paths = ['/app', '/etcd', '/consul', '/holdfast-locks'];

class Client {
  readonly connection: number;
  readonly session: number;
  readonly password: string;
  readonly #server: SoloServer;

  constructor(
    server: SoloServer,
    origin: ClientOrigin,
    more: { user?: Clearance; identity?: Identity; resumes?: Client } = {},
  ) {
    const { user: clearance, identity, resumes } = more;
    const connection = server.open(identity && [identity], origin);
    if (clearance !== undefined) server.feed({ kind: 'client-user', connection, clearance });
    const password = resumes?.password ?? '\0'.repeat(16);
    server.frame(connection, connectFrame(0, 10_000, resumes?.session ?? 0, password));
    server.settle();
    ({ session: this.session, password: this.password } = server.connected(connection));
    [this.#server, this.connection] = [server, connection];
  }

  logIn(user: string): this {
    this.#server.send(this.connection, -4, op.auth, (out) => {
      out.int(0);
      out.data('digest');
      out.data(user);
    });
    return this;
  }

  /** Sends the requests without waiting for an answer in between, and returns their errors. */
  ask(...requests: readonly Request[]): readonly number[] {
    for (const { operation, record } of requests) {
      this.#server.send(this.connection, 1, operation, (out) => out.raw(record.toString('latin1')));
    }
    this.#server.settle();
    const answers = this.#server.answers(this.connection);
    return answers.filter(({ xid }) => xid === 1).map(({ error }) => error);
  }

  events(): readonly string[] {
    const events = this.#server.answers(this.connection).filter(({ xid }) => xid === eventXid);
    return events.map(({ record }) => (record.skip(8) ? record.text() : ''));
  }

  get writable(): readonly string[] {
    return paths.filter((path) => this.ask(setData(`${path}/a`, 'x'))[0] === code.ok);
  }
}

/** A tree that was filled before there were rules, with ACLs that allow everything. */
function existingTree(): SoloServer {
  const server = new SoloServer(settings);
  const all = paths.flatMap((path) => [create(path), create(`${path}/a`)]);
  new Client(server, 'network').ask(...all);
  return server;
}

function guarded(more: Partial<AccessRules> = {}, server = existingTree()): SoloServer {
  server.feed({ kind: 'settings', settings: { ...settings, access: { ...usual, ...more } } });
  return server;
}

test.each(paths.slice(1))('no request of an anonymous client reaches %s', (root) => {
  const client = new Client(guarded({ remoteWrites: true }), 'network');
  const path = `${root}/a`;
  const reads = [op.exists, op.getData, op.getAcl, op.getChildren, op.getChildren2];
  const requests = [
    ...[...reads, op.getAllChildrenNumber].flatMap((it) => [read(it, root), read(it, path)]),
    read(op.exists, `${root}/missing`, true),
    addWatch(root, true),
    ...[create(`${root}/b`), createContainer(`${root}/b`), createTtl(`${root}/b`, 1000)],
    ...[setData(path, 'x'), remove(path), setAcl(root, everyone)],
    multi([setData('/app/a', 'x'), setData(path, 'x')]),
    multi([check(path, 0)]),
    multi([read(op.getChildren, '/app'), read(op.getData, path)], op.multiRead),
    create(`/zookeeper/quota${root}`),
  ];
  expect(client.ask(...requests)).toEqual(requests.map(() => code.notAllowed));
  expect(client.ask(create(`${root}-of-mine`))).toEqual([code.ok]);
});

test('watches show no change of the keys: not from above, from before, or after a new connection', () => {
  const server = existingTree();
  const above = new Client(server, 'network');
  const before = new Client(server, 'network');
  before.ask(read(op.getData, '/etcd/a', true), addWatch('/consul', true));
  guarded({}, server);
  above.ask(addWatch('/', true));
  const back = new Client(server, 'network');
  back.ask(setWatches(2 ** 40, [['/etcd/a', '/app/a'], [], ['/consul']]));
  expect(new Client(server, 'this-host', { user: 'keys' }).writable).toEqual(paths);
  expect([above, before, back].map((it) => it.events())).toEqual([['/app/a'], [], ['/app/a']]);
});

test.each<[ClientOrigin, ConstructorParameters<typeof Client>[2], Partial<AccessRules>, string]>([
  ['network', {}, {}, ''],
  ['tls', {}, {}, ''],
  ['this-host', { user: 'reads' }, {}, ''],
  ['network', {}, { localWrites: true }, ''],
  ['network', {}, { remoteWrites: true }, '/app'],
  ['this-host', {}, { remoteWrites: true }, '/app'],
  ['network', { identity: { scheme: 'sasl', id: 'ann' } }, {}, '/app'],
  ['tls', { identity: { scheme: 'x509', id: 'CN=ann' } }, {}, '/app'],
  ['this-host', {}, { localWrites: true }, '/app /holdfast-locks'],
  ['this-host', { user: 'locks' }, {}, '/app /holdfast-locks'],
])('a client by %s with %j and the rules %j may write "%s"', (origin, about, rules, writable) => {
  const client = new Client(guarded(rules), origin, about);
  expect(client.writable.join(' ')).toBe(writable);
  expect(client.ask(read(op.getData, '/app/a'))).toEqual([code.ok]);
});

test('a password from another machine needs TLS, and only a known one gives a right to write', () => {
  const server = guarded();
  const { connection } = new Client(server, 'network').logIn('super:word');
  server.settle();
  expect(server.answers(connection)).toMatchObject([{ error: code.authenticationFailed }]);
  expect(server.notes.at(-1)).toMatchObject({ what: 'clear-text' });
  expect(new Client(server, 'tls').logIn('super:word').writable).toEqual(paths);
  expect(new Client(server, 'tls').logIn('ann:invented').writable).toEqual([]);
  guarded({ clearTextPasswords: true }, server);
  expect(new Client(server, 'network').logIn('super:word').writable).toEqual(paths);
});

test('a proof of a key counts only on its own connection, also if it is older than the rules', () => {
  const server = existingTree();
  const proofOf = ({ password }: Client, clearance: Clearance): string =>
    accessProof(accessKey(secret, clearance), password);
  const keys = new Client(server, 'network');
  keys.logIn(proofOf(keys, 'keys')).ask();
  guarded({}, server);
  expect(keys.writable).toEqual(paths);
  const locks = new Client(server, 'network');
  expect(locks.logIn(proofOf(locks, 'locks')).writable).toEqual(['/app', '/holdfast-locks']);
  expect(new Client(server, 'network').logIn(proofOf(keys, 'keys')).writable).toEqual([]);
  guarded({ secret: 'another' }, server);
  expect(keys.writable).toEqual(paths);
  guarded({}, server);
  const resumed = new Client(server, 'network', { resumes: keys });
  expect(resumed.logIn(proofOf(keys, 'keys')).writable).toEqual([]);
});

test('refused requests keep their place among the answers', () => {
  const client = new Client(guarded({ remoteWrites: true }), 'network');
  const allowed = setData('/app/a', 'x');
  const refused = setData('/etcd/a', 'x');
  expect(client.ask(allowed, refused, allowed, refused)).toEqual([0, -102, 0, -102]);
});
