/**
 * The two ends of a download, and of datagrams beside it.
 *
 *     stream-peers.ts serve ADDRESS
 *     stream-peers.ts fetch ADDRESS
 *
 * For each line of its input, `fetch` prints a `StreamReport` about the time since the last one, as soon as both arrive.
 */
import { createSocket } from 'node:dgram';
import { connect, createServer, isIPv6 } from 'node:net';
import { createInterface } from 'node:readline';

export interface StreamReport {
  /** The address at which the server sees the client. */
  readonly seenAs: string;
  /** The longest times without data of the download, and without an answer to a datagram. */
  readonly downloadGapMs: number;
  readonly datagramGapMs: number;
  /** Why the download has ended. */
  readonly error?: string | undefined;
}

const PORT = 9000;
const EVERY_MS = 5;
const PATIENCE_MS = 30_000;

function serve(address: string): void {
  createServer({ noDelay: true }, (connection) => {
    const line = `${connection.remoteAddress}\n`.padEnd(1000);
    const timer = setInterval(() => connection.write(line), EVERY_MS);
    connection.on('error', () => {}).on('close', () => clearInterval(timer));
  }).listen(PORT, address);
  const socket = createSocket(isIPv6(address) ? 'udp6' : 'udp4').bind(PORT, address);
  socket.on('message', (message, from) => socket.send(message, from.port, from.address));
}

class Gaps {
  lastMs: number = performance.now();
  #longestMs = 0;

  arrived(): void {
    const now = performance.now();
    this.#longestMs = Math.max(this.#longestMs, now - this.lastMs);
    this.lastMs = now;
  }

  take(): number {
    const longestMs = Math.round(this.#longestMs);
    this.#longestMs = 0;
    return longestMs;
  }
}

function fetch(address: string): void {
  const download = new Gaps();
  const datagrams = new Gaps();
  let seenAs = '';
  let error: string | undefined;
  let askedMs: number | undefined;
  connect(PORT, address)
    .on('data', (data) => {
      seenAs ||= String(data).split('\n')[0] ?? '';
      download.arrived();
    })
    .on('error', ({ message }) => {
      error = message;
    });
  const socket = createSocket(isIPv6(address) ? 'udp6' : 'udp4').on('message', () =>
    datagrams.arrived(),
  );
  setInterval(() => {
    socket.send('?', PORT, address, () => {});
    if (askedMs === undefined) return;
    if (performance.now() - askedMs > PATIENCE_MS) error ??= 'nothing arrives';
    if (error === undefined && Math.min(download.lastMs, datagrams.lastMs) < askedMs) return;
    askedMs = undefined;
    const gaps = { downloadGapMs: download.take(), datagramGapMs: datagrams.take() };
    console.log(JSON.stringify({ seenAs, ...gaps, error } satisfies StreamReport));
  }, EVERY_MS);
  createInterface({ input: process.stdin })
    .on('line', () => {
      askedMs = performance.now();
    })
    .on('close', () => process.exit());
}

if (import.meta.main) {
  const [role, address = ''] = process.argv.slice(2);
  if (role === 'serve') serve(address);
  else fetch(address);
}
