/**
 * The least that a heart in Node.js does: the sealed heartbeats and acks of the default profile on two links in turns, a word
 * with its agent each second, and on the first host the renewals of an address. It has no lease and notices no failure.
 * Arguments: a key in hexadecimal, the number of this host, and `LINK0,LINK1` for each host.
 */
import { spawn } from 'node:child_process';
import { createCipheriv, createDecipheriv, createSecretKey } from 'node:crypto';
import { createSocket } from 'node:dgram';

const PORT = 7790;
const INTERVAL_MS = 125;
const HEARTBEAT = 1;
const ACK = 2;

const [secret = '', own = '', ...addresses] = process.argv.slice(2);
const key = createSecretKey(Buffer.from(secret, 'hex'));
const self = Number(own);
const hosts = addresses.map((links) => links.split(','));
const sockets = (hosts[self] ?? []).map((address, link) =>
  createSocket({ type: 'udp4', lookup: (host, _options, done) => done(null, host, 4) })
    .on('message', (datagram) => receive(datagram, link))
    .bind(PORT, address),
);
const program = [
  process.execPath,
  ...process.execArgv,
  '--max-semi-space-size=2',
  `${import.meta.dirname}/agent.js`,
];
const agent = spawn('chrt', ['--other', '0', ...program, ...process.argv.slice(2)]);
agent.stdout.resume();
// In a network of its own, so that the real agent of this host gets no events.
const ip = self === 0 ? spawn('unshare', ['--net', 'ip', '-force', '-batch', '-']) : undefined;
const plain = Buffer.alloc(36);
/** Header 24 | text 36 | tag 16; the last 12 bytes of the header are the nonce. */
const out = Buffer.alloc(76);
let counter = 0;
let rounds = 0;

function send(kind: number, to: number, link: number): void {
  counter += 1;
  out[12] = self;
  out.writeUInt32BE(counter, 20);
  plain[0] = kind;
  const cipher = createCipheriv('aes-256-gcm', key, out.subarray(12, 24));
  cipher.setAAD(out.subarray(0, 24));
  cipher.update(plain).copy(out, 24);
  cipher.final();
  cipher.getAuthTag().copy(out, 60);
  sockets[link]?.send(out, PORT, hosts[to]?.[link]);
}

function receive(datagram: Buffer, link: number): void {
  const decipher = createDecipheriv('aes-256-gcm', key, datagram.subarray(12, 24));
  decipher.setAAD(datagram.subarray(0, 24));
  decipher.setAuthTag(datagram.subarray(60));
  const kind = decipher.update(datagram.subarray(24, 60))[0];
  decipher.final();
  if (kind !== HEARTBEAT) return;
  const from = datagram[12] ?? 0;
  send(ACK, from, link);
  if (from === 0) round();
}

function round(): void {
  rounds += 1;
  for (let to = 0; to < hosts.length; to += 1) if (to !== self) send(HEARTBEAT, to, rounds % 2);
  if (rounds % 2 === 0)
    ip?.stdin.write('addr replace 192.0.2.1/24 dev lo valid_lft 1 preferred_lft 1\n');
  if (rounds % 8 === 0) agent.stdin.write('ping');
}

if (self === 0) setInterval(round, INTERVAL_MS);
