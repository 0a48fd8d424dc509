import { createHash } from 'node:crypto';
import { describe, expect, test } from 'vitest';
import { digestHash } from '../../../../src/features/coordination/core/digest-md5.ts';
import { code, op } from '../../../../src/features/coordination/tree/operations.ts';
import { readRecord } from '../../../sim/coordination/client-codec.ts';
import { create } from '../tree/requests.ts';
import { SoloServer, testSettings } from './support/solo-server.ts';

const hash = (text: string): string => createHash('md5').update(text, 'latin1').digest('hex');

test('both hashes of the example in RFC 2831 are right', () => {
  const secret = hash('chris:elwood.innosoft.com:secret');
  const exchange = {
    nonce: 'OA6MG9tEQGm2hh',
    cnonce: 'OA6MHXh6VqTrRk',
    uri: 'imap/elwood.innosoft.com',
  };
  expect(digestHash('client', secret, exchange)).toBe('d388dad90d4bbd760a152321f2143af7');
  expect(digestHash('server', secret, exchange)).toBe('ea40f60335c427b5527b84dbabcdfffd');
});

describe('a client with SASL', () => {
  const saslUsers = new Map([['ann', hash('ann:zk-sasl-md5:secret')]]);
  const settings = { ...testSettings, saslUsers };

  function send(server: SoloServer, connection: number, token: string): void {
    server.send(connection, 1, op.sasl, (out) => out.data(token));
    server.settle();
  }

  /** The nonce in the answer to an empty token. */
  function challenged(server: SoloServer, connection: number): string {
    send(server, connection, '');
    const [answer] = server.answers(connection);
    expect(answer).toMatchObject({ error: 0, zxid: 0 });
    const form = /^realm="zk-sasl-md5",nonce="(\w+)",qop="auth",algorithm=md5-sess$/;
    return form.exec(answer?.record.data() ?? '')?.[1] ?? '';
  }

  interface Response {
    readonly password?: string;
    readonly authzid?: string;
    readonly qop?: string;
  }

  /** As a client makes it, with another implementation of the hash. */
  function response(nonce: string, { password = 'secret', authzid, qop = 'auth' }: Response = {}) {
    const uri = 'zookeeper/zk-sasl-md5';
    const secret = Buffer.from(hash(`ann:zk-sasl-md5:${password}`), 'hex').toString('latin1');
    const key = hash(`${secret}:${nonce}:mine${authzid === undefined ? '' : `:${authzid}`}`);
    const proof = hash(`${key}:${nonce}:00000001:mine:${qop}:${hash(`AUTHENTICATE:${uri}`)}`);
    const start = `charset=utf-8,username="a\\nn",realm="zk-sasl-md5",nonce="${nonce}",nc=00000001`;
    const end = authzid === undefined ? '' : `,authzid="${authzid}"`;
    return `${start}, cnonce="mine",digest-uri="${uri}",response=${proof},qop=${qop}${end}`;
  }

  test('has the rights of its user once both sides have proved the password', () => {
    const server = new SoloServer(settings);
    const ann = server.connect();
    const other = server.connect();
    for (const connection of [ann, other]) server.connected(connection);
    const nonce = challenged(server, ann);
    send(server, ann, response(nonce, { authzid: 'ann' }));
    const [proved] = server.answers(ann);
    expect(proved).toMatchObject({ error: 0, zxid: 0 });
    expect(proved?.record.data()).toMatch(/^rspauth=[0-9a-f]{32}$/);
    const { operation, record } = create('/a', {
      acl: [{ rights: 31, scheme: 'sasl', id: 'ann' }],
    });
    server.send(ann, 2, operation, (out) => out.copy(record));
    server.settle();
    for (const connection of [ann, other]) {
      server.send(connection, 3, op.getData, readRecord('/a', false));
    }
    server.settle();
    expect(server.answers(ann).map(({ error }) => error)).toEqual([0, 0]);
    expect(server.answers(other).map(({ error }) => error)).toEqual([code.notAllowed]);
  });

  test.each<[string, (nonce: string) => string]>([
    ['a wrong password', (nonce) => response(nonce, { password: 'guess' })],
    ['the nonce of another connection', () => response('0'.repeat(32))],
    ['the name of another user to act as', (nonce) => response(nonce, { authzid: 'bob' })],
    [
      'a protection that the server does not offer',
      (nonce) => response(nonce, { qop: 'auth-int' }),
    ],
    ['an unknown user', (nonce) => response(nonce).replace('a\\nn', 'constructor')],
    ['the same part twice', (nonce) => `${response(nonce)},nc=00000001`],
    ['a token of Kerberos', () => '`\x82\x02\x1f\x06\t*\x86H\x86\xf7\x12\x01\x02\x02\x01'],
    ['a very long token', (nonce) => `${response(nonce)},x="${'\\"'.repeat(100_000)}"`],
  ])('is refused with %s', (_, token) => {
    const server = new SoloServer(settings);
    const connection = server.connect();
    server.connected(connection);
    send(server, connection, token(challenged(server, connection)));
    expect(server.answers(connection)).toMatchObject([{ error: code.authenticationFailed }]);
    expect(server.closed).toEqual([connection]);
    expect(server.notes.at(-1)).toMatchObject({ what: 'sasl-failed' });
  });

  test('is refused where no users are configured', () => {
    const server = new SoloServer();
    const connection = server.connect();
    server.connected(connection);
    send(server, connection, '');
    expect(server.answers(connection)).toMatchObject([{ error: code.authenticationFailed }]);
    expect(server.closed).toEqual([connection]);
    expect(server.notes.at(-1)).toMatchObject({ what: 'sasl-off' });
  });
});
