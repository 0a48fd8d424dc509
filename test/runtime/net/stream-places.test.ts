import { connect, type Socket } from 'node:net';
import { connect as connectTls } from 'node:tls';
import { afterEach, beforeAll, describe, expect, it } from 'vitest';
import { type CertificateAndKey, createAuthority } from '../../../src/runtime/pki/authority.ts';
import { clusterUuid, introduce, makeCredentials, StreamHost } from './stream-hosts.ts';
import { until } from './until.ts';

let authority: CertificateAndKey;
const hosts: StreamHost[] = [];
const sockets: Socket[] = [];

beforeAll(async () => {
  authority = await createAuthority(clusterUuid);
});

afterEach(async () => {
  for (const socket of sockets.splice(0)) socket.destroy();
  await Promise.all(hosts.splice(0).map(({ streams }) => streams.close()));
});

/** Silent connections keep their places for the whole test. */
async function start(name: string): Promise<StreamHost> {
  const limits = { handshakeMs: 600_000, strangersMax: 20 };
  const host = await StreamHost.start(name, await makeCredentials(authority, name), limits);
  hosts.push(host);
  return host;
}

function call({ links }: StreamHost, localAddress: string, link = 0): Socket {
  const { host = '', port = 0 } = links[link] ?? {};
  const socket = connect({ host, port, localAddress }).on('error', () => {});
  sockets.push(socket.resume());
  return socket;
}

function open(): number {
  return sockets.filter(({ closed }) => !closed).length;
}

describe('places on the port of a member', () => {
  it('are few for one strange address, so that another one can join', async () => {
    const alpha = await start('alpha');
    for (let count = 0; count < 300; count += 1) call(alpha, '127.0.9.1');
    await until(() => open() === 8);
    const other = connectTls({ socket: call(alpha, '127.0.9.2'), rejectUnauthorized: false });
    const isGreeted = await new Promise((resolve) => {
      other.on('error', () => {});
      other.on('secureConnect', () => resolve(true)).on('close', () => resolve(false));
    });
    expect(isGreeted).toBe(true);
  });

  it('stay free for members when strangers have all of theirs', async () => {
    const alpha = await start('alpha');
    const beta = await start('beta');
    for (let count = 0; count < 60; count += 1) {
      for (const host of hosts) call(host, `127.0.9.${count + 1}`, count % 2);
    }
    // A tenth of the places is never given to strangers.
    await until(() => open() === 2 * 18);
    introduce(alpha, beta);
    await until(() => alpha.streams.linkOf(beta.node) && beta.streams.linkOf(alpha.node));
    expect(open()).toBe(2 * 18);
  });

  it('are enough for more than eight members that call from one strange address', async () => {
    const zeta = await start('zeta');
    const callers = await Promise.all(Array.from({ length: 10 }, (_, at) => start(`node${at}`)));
    // As behind NAT, their calls come from an address that is not theirs.
    zeta.streams.configure(callers.map(({ node }) => ({ node, addresses: [] })));
    const addresses = zeta.links.slice(0, 1);
    for (const { streams } of callers) streams.configure([{ node: zeta.node, addresses }]);
    await until(() => callers.every(({ node }) => zeta.streams.linkOf(node) !== undefined));
    expect(zeta.refused).toEqual([]);
  });

  it('cost few handshakes however fast a stranger connects', async () => {
    const alpha = await start('alpha');
    const beganMs = performance.now();
    for (let count = 0; count < 300; count += 1) {
      const socket = call(alpha, '127.0.9.1').end('no TLS');
      await new Promise((resolve) => socket.on('close', resolve));
    }
    const seconds = Math.ceil((performance.now() - beganMs) / 1000) + 1;
    expect(alpha.streams.counters().handshakeFailed).toBeLessThanOrEqual(32 * seconds);
  });
});
