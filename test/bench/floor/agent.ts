/**
 * The least that an agent in Node.js does: it answers its heart, and the first host sends the heartbeats of Raft over TLS, which
 * the others answer. It has no state and no log. Arguments: those of its heart.
 */
import { setTimeout as pause } from 'node:timers/promises';
import { connect, createServer } from 'node:tls';

const PORT = 7790;
const HEARTBEAT_MS = 400;
/** The other hosts listen by then. */
const START_MS = 3000;

const [secret = '', own = '', ...addresses] = process.argv.slice(2);
const psk = Buffer.from(secret, 'hex');
const hosts = addresses.map((links) => links.split(',')[0] ?? '');
const message = Buffer.alloc(80);

process.stdin.on('data', () => process.stdout.write('pong'));
if (own === '0') {
  await pause(START_MS);
  const options = {
    port: PORT,
    pskCallback: () => ({ psk, identity: 'floor' }),
    checkServerIdentity: () => undefined,
  };
  const streams = hosts.slice(1).map((host) =>
    connect({ ...options, host })
      .setNoDelay()
      .resume(),
  );
  setInterval(() => {
    for (const stream of streams) stream.write(message);
  }, HEARTBEAT_MS);
} else {
  createServer({ pskCallback: () => psk, noDelay: true }, (stream) =>
    stream.on('data', () => stream.write(message)),
  ).listen(PORT, hosts[Number(own)]);
}
