/**
 * The clients of `Clients`, in the network outside the cluster. The argument is a list of `Endpoint` as JSON, and each line of the
 * output a `Reply`. One request to each endpoint is held: it begins immediately, and is completed at a line of the input.
 */
import { once } from 'node:events';
import { connect } from 'node:net';
import { monotonicMs } from '../../chaos/freezes.ts';
import type { Endpoint, Protocol, Reply } from './clients.ts';

const timeoutMs = 5000;

interface Dialogue {
  readonly opening: string;
  readonly rest: (id: string) => string;
  readonly success: RegExp;
}

/** A message of PostgreSQL's protocol, of less than 124 bytes. */
function message(type: string, body: string): string {
  return `${type}\0\0\0${String.fromCharCode(body.length + 4)}${body}`;
}

const dialogues: Readonly<Record<Protocol, Dialogue>> = {
  http: { opening: 'GET / HTTP/1.0\r\n', rest: () => '\r\n', success: /^HTTP\S+ 200/ },
  redis: { opening: 'PING\r\n', rest: (id) => `SADD entries ${id}\r\nQUIT\r\n`, success: /^:1/m },
  postgresql: {
    opening: message('', '\0\x03\0\0user\0postgres\0\0'),
    rest: (id) => message('Q', `insert into entries values ('${id}', 0)\0`) + message('X', ''),
    success: /INSERT 0 1.Z/,
  },
};

async function ask(endpoint: Endpoint, release?: Promise<unknown>): Promise<void> {
  const { opening, rest, success } = dialogues[endpoint.protocol];
  const id = crypto.randomUUID();
  const sentMs = monotonicMs();
  const socket = connect(endpoint.port, endpoint.address);
  let answer = '';
  socket.on('data', (bytes) => {
    answer += bytes;
  });
  socket.on('error', () => {});
  socket.on('close', () => {
    const isGood = success.test(answer);
    const isHeld = release !== undefined;
    const reply: Reply = { name: endpoint.name, id, sentMs, atMs: monotonicMs(), isGood, isHeld };
    process.stdout.write(`${JSON.stringify(reply)}\n`);
  });
  socket.write(opening);
  await release;
  socket.write(rest(id));
  setTimeout(() => socket.destroy(), timeoutMs);
}

const released = once(process.stdin, 'data');
process.stdin.on('end', () => process.exit());
for (const endpoint of JSON.parse(process.argv[2] ?? '') as readonly Endpoint[]) {
  void ask(endpoint, released);
  setInterval(() => ask(endpoint), endpoint.everyMs);
}
