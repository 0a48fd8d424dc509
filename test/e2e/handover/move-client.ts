// usage: move-client.ts URL LOAD-AS-JSON
// Clients of move-server.ts that never retry. Says "ready", works until its input has a line, and then prints a MoveReport.

import { once } from 'node:events';
import http, { type ClientRequest, type IncomingMessage } from 'node:http';
import https from 'node:https';
import type { Socket } from 'node:net';
import { setTimeout as pause } from 'node:timers/promises';

export interface MoveLoad {
  /** Short requests, each on a new connection. */
  readonly perSecond: number;
  /** Numbers of clients. Each uses a connection for `lifeMs`, and then opens another one. */
  readonly kept: number;
  readonly download: number;
  readonly upload: number;
  readonly websocket: number;
  readonly lifeMs: number;
  /** Connections that make one request at the beginning and one at the end. */
  readonly idle: number;
}

type Kind = 'short' | Exclude<keyof MoveLoad, 'perSecond' | 'lifeMs'>;

export interface MoveReport {
  readonly done: Partial<Record<Kind, number>>;
  /** By kind and error. */
  readonly failed: Record<string, number>;
  /** The longest wait for the beginning of an answer. */
  readonly slowestMs: number;
  readonly hosts: readonly string[];
}

const [url = '', text = ''] = process.argv.slice(2);
const load: MoveLoad = JSON.parse(text);
const protocol = url.startsWith('https') ? https : http;
const PATIENCE_MS = 20_000;
const report = { done: {}, failed: {}, slowestMs: 0 } as {
  -readonly [Key in Exclude<keyof MoveReport, 'hosts'>]: MoveReport[Key];
};
const hosts = new Set<string>();
let isOver = false;

function begin(path: string, options: http.RequestOptions = {}): ClientRequest {
  const fixed = { agent: false, rejectUnauthorized: false, timeout: PATIENCE_MS };
  const request = protocol.request(url + path, { ...fixed, ...options });
  // After the head of an answer, an error also arrives through its body.
  return request
    .on('error', () => {})
    .on('timeout', () => request.destroy(new Error('timeout')))
    .on('response', ({ statusCode }) => {
      if (statusCode !== 200) request.destroy(new Error(`status ${statusCode}`));
    });
}

async function timed<T>(waiting: Promise<T>): Promise<T> {
  const beganMs = performance.now();
  const result = await waiting;
  report.slowestMs = Math.max(report.slowestMs, Math.round(performance.now() - beganMs));
  return result;
}

async function answerTo(request: ClientRequest): Promise<Buffer> {
  const [response] = (await timed(once(request.end(), 'response'))) as [IncomingMessage];
  if (response.statusCode !== 200) throw new Error(`status ${response.statusCode}`);
  hosts.add(String(response.headers['x-host']));
  return Buffer.concat(await response.toArray());
}

/** Repeats a step for the life of a connection. */
async function living(step: () => Promise<unknown>): Promise<void> {
  const endMs = performance.now() + load.lifeMs;
  while (performance.now() < endMs && !isOver) await Promise.all([step(), pause(100)]);
}

/** A connection that the server has closed between two requests counts as broken too. */
function connection(): { ask(): Promise<void>; close(): void } {
  const agent = new protocol.Agent({ keepAlive: true, maxSockets: 1 });
  let isFirst = true;
  return {
    async ask() {
      const request = begin('/', { agent });
      await answerTo(request);
      if (!isFirst && !request.reusedSocket) throw new Error('closed');
      isFirst = false;
    },
    close: () => agent.destroy(),
  };
}

const works = {
  async kept() {
    const { ask, close } = connection();
    await living(ask).finally(close);
  },
  download: () => answerTo(begin(`/download/${Math.ceil(load.lifeMs / 50)}`)),
  async upload() {
    const request = begin('/upload', { method: 'POST' });
    const piece = Buffer.alloc(60_000);
    let bytes = 0;
    const broken = once(request, 'never');
    broken.catch(() => {});
    const write = () => {
      bytes += piece.length;
      return Promise.race([broken, new Promise((resolve) => request.write(piece, resolve))]);
    };
    await living(write);
    const counted = await Promise.race([broken, answerTo(request)]);
    if (Number(counted) !== bytes) throw new Error('bytes are missing');
  },
  async websocket() {
    const headers = {
      Connection: 'Upgrade',
      Upgrade: 'websocket',
      'Sec-WebSocket-Key': 'dGhlIHNhbXBsZSBub25jZQ==',
    };
    const request = begin('/socket', { headers }).end();
    const [, socket] = (await timed(once(request, 'upgrade'))) as [unknown, Socket];
    socket.on('timeout', () => socket.destroy(new Error('timeout')));
    const echoes = socket[Symbol.asyncIterator]();
    const echo = async () => {
      socket.write('x');
      if ((await timed(echoes.next())).done) throw new Error('closed');
    };
    await living(echo).finally(() => socket.destroy());
  },
};

async function counted(kind: Kind, work: () => Promise<unknown>): Promise<void> {
  try {
    await work();
    report.done[kind] = (report.done[kind] ?? 0) + 1;
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    const key = `${kind} ${code ?? message}`;
    report.failed[key] = (report.failed[key] ?? 0) + 1;
    await pause(kind === 'idle' ? 0 : 100);
  }
}

/** A hundred at a time, and outside the times of the report. */
async function askIdle(all: readonly ReturnType<typeof connection>[]): Promise<void> {
  const { slowestMs } = report;
  for (let at = 0; at < all.length; at += 100)
    await Promise.all(all.slice(at, at + 100).map(({ ask }) => counted('idle', ask)));
  report.slowestMs = slowestMs;
}

const idle = Array.from({ length: load.idle }, connection);
await askIdle(idle);
const running = new Set<Promise<void>>();
for (const [kind, work] of Object.entries(works) as [keyof typeof works, () => Promise<void>][]) {
  const loop = async (): Promise<void> => {
    while (!isOver) await counted(kind, work);
  };
  for (let number = 0; number < load[kind]; number += 1) running.add(loop());
}
const askOnce = (): void => {
  const request = counted('short', () => answerTo(begin('/')));
  running.add(request);
  void request.then(() => running.delete(request));
};
const timer = load.perSecond === 0 ? undefined : setInterval(askOnce, 1000 / load.perSecond);
await counted('short', () => answerTo(begin('/')));
report.slowestMs = 0;
console.log('ready');
await once(process.stdin, 'data');
isOver = true;
clearInterval(timer);
await Promise.all(running);
await askIdle(idle);
console.log(JSON.stringify({ ...report, hosts: [...hosts].sort() }));
process.exit(0);
