import type { Socket } from 'node:net';

/**
 * Begins to wait for news about a request, and returns how to end that. Undefined: the request gets its answer immediately.
 */
export type BeginWait = (
  path: string,
  query: URLSearchParams,
  resume: () => void,
) => (() => void) | undefined;

/** Marks a request that has waited, so that it does not wait again. */
export const waitedHeader = 'holdfast-waited';

type ToHttp = (socket: Socket) => void;

const REQUEST_MAX = 4096;
/** A client that is connected must send something within this time. */
const SILENT_MS = 20_000;
/** A change wakes thousands: this number of them is answered before others are heard. */
const AT_A_TIME = 100;

/**
 * Blocking queries wait here as a bare connection and the text of their request, and reach Node's HTTP server when there is an
 * answer. That server would need 12 kB for each, and thousands may wait.
 */
export class WaitingRoom {
  readonly #begin: BeginWait;
  #ready: WaitingClient[] = [];

  constructor(begin: BeginWait) {
    this.#begin = begin;
  }

  /** Takes a new connection. `toHttp` passes it on; `onWait` is called if its request is complete and waits here. */
  receive(socket: Socket, toHttp: ToHttp, onWait: () => void): void {
    socket.setTimeout(SILENT_MS);
    socket.once('timeout', destroy);
    socket.once('error', destroy);
    socket.once('end', destroy);
    socket.once('data', (chunk: Buffer) => {
      socket.off('timeout', destroy);
      socket.off('error', destroy);
      socket.off('end', destroy);
      socket.setTimeout(0);
      const text = chunk.toString('latin1');
      if (this.#wait(socket, text, toHttp)) onWait();
      else pass(socket, text, toHttp);
    });
  }

  /** False: there is no need to wait. */
  #wait(socket: Socket, text: string, toHttp: ToHttp): boolean {
    const target = targetOf(text);
    if (target === undefined) return false;
    const end = this.#begin(target.path, target.query, () => this.#resume(client));
    if (end === undefined) return false;
    const client = new WaitingClient(socket, text, toHttp, end);
    return true;
  }

  #resume(client: WaitingClient): void {
    this.#ready.push(client);
    if (this.#ready.length === 1) setImmediate(() => this.#next());
  }

  #next(): void {
    for (const client of this.#ready.splice(0, AT_A_TIME)) client.answer();
    if (this.#ready.length > 0) setImmediate(() => this.#next());
  }
}

/** A connection whose request waits. */
class WaitingClient {
  readonly #socket: Socket;
  readonly #text: string;
  readonly #toHttp: ToHttp;
  readonly #end: () => void;
  #isWaiting = true;

  constructor(socket: Socket, text: string, toHttp: ToHttp, end: () => void) {
    this.#socket = socket;
    this.#text = text;
    this.#toHttp = toHttp;
    this.#end = end;
    socket.on('data', this.#more);
    socket.on('close', this.#leave);
    socket.on('end', destroy);
    socket.on('error', destroy);
  }

  answer(): void {
    if (!this.#isWaiting) return;
    this.#leave();
    pass(this.#socket, `${this.#text.slice(0, -2)}${waitedHeader}: 1\r\n\r\n`, this.#toHttp);
  }

  /** The next request came before the answer to this one: Node's server brings them into order. */
  readonly #more = (chunk: Buffer): void => {
    this.#leave();
    pass(this.#socket, this.#text + chunk.toString('latin1'), this.#toHttp);
  };

  readonly #leave = (): void => {
    this.#isWaiting = false;
    this.#end();
    this.#socket.off('data', this.#more);
    this.#socket.off('close', this.#leave);
    this.#socket.off('end', destroy);
    this.#socket.off('error', destroy);
  };
}

/** Path and query of a request that may wait: one whole GET without a body. */
function targetOf(
  text: string,
): { readonly path: string; readonly query: URLSearchParams } | undefined {
  const [, rawPath, query] = /^GET (\/[^ ?]*)\?([^ ]+) HTTP\/1\.1\r\n/.exec(text) ?? [];
  const isWhole = text.length <= REQUEST_MAX && text.indexOf('\r\n\r\n') === text.length - 4;
  if (rawPath === undefined || !isWhole) return undefined;
  if (/\r\n(?:content-length|transfer-encoding|expect|upgrade):/i.test(text)) return undefined;
  try {
    return { path: decodeURIComponent(rawPath), query: new URLSearchParams(query) };
  } catch {
    return undefined; // The server refuses the broken escape.
  }
}

/** Gives what was read back to the connection, for its next reader. */
function pass(socket: Socket, text: string, toHttp: ToHttp): void {
  if (socket.destroyed) return;
  socket.pause();
  toHttp(socket);
  socket.unshift(Buffer.from(text, 'latin1'));
  socket.resume();
}

function destroy(this: Socket): void {
  this.destroy();
}
