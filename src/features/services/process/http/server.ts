import { readFileSync } from 'node:fs';
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import type { AccessRole } from '../../../../model/access.ts';
import { httpRefusal, type OwnNames } from '../../../../model/http-guard.ts';
import type { RareJournal } from '../../../../runtime/service/rare-journal.ts';
import type { TokenRole } from '../../model/discovery.ts';
import { isPythonClient, roleByToken, roleOf } from './access.ts';
import type { HttpAnswer, HttpCall, HttpPart } from './call.ts';
import { ClientLoad, type LoadLimits, loadLimits, type Origin, originOf } from './client-load.ts';
import { type BeginWait, WaitingRoom } from './waiting-room.ts';

export interface DiscoveryHttpOptions {
  readonly parts: readonly HttpPart[];
  /** Those that are valid now. */
  readonly tokens: () => readonly TokenRole[];
  readonly names: () => Omit<OwnNames, 'read'>;
  readonly journal: RareJournal;
  /** For requests that wait for news. */
  readonly begin?: BeginWait;
  readonly limits?: LoadLimits;
}

const BODY_MAX_BYTES = 1 << 20;
/** A larger body is not even read. */
const READ_MAX_BYTES = 1 << 24;
/** Clients keep connections for their next question. */
const IDLE_MS = 60_000;
/** A client that sends slowly holds its place for at most this time. */
const SENDING_MS = 20_000;
/** Time for a client to read why its connection is refused. */
const REFUSED_MS = 1000;

/** Reads requests, hands them to the parts of the service, and writes their answers. */
export class DiscoveryHttp {
  readonly #options: DiscoveryHttpOptions;
  readonly #connections: ClientLoad;
  readonly #requests: ClientLoad;
  readonly #room: WaitingRoom;
  readonly #origins = new WeakMap<Socket, Origin>();

  constructor(options: DiscoveryHttpOptions) {
    this.#options = options;
    const { limits = loadLimits, begin = (): undefined => undefined } = options;
    this.#room = new WaitingRoom(begin);
    this.#connections = new ClientLoad(limits);
    this.#requests = new ClientLoad(limits);
  }

  /** A server that does not listen yet. `isSocket`: it will listen on a Unix socket. */
  server(isSocket = false): Server {
    const server = createServer({
      keepAliveTimeout: IDLE_MS,
      requestTimeout: SENDING_MS,
      headersTimeout: SENDING_MS,
    });
    // Node's own listener, which reads the requests.
    const [readRequests] = server.listeners('connection');
    const toHttp = (socket: Socket): void => void readRequests?.call(server, socket);
    server.removeAllListeners('connection');
    server.on('connection', (socket) => {
      if (this.#connected(socket, isSocket)) this.#room.receive(socket, toHttp);
    });
    server.on('request', (request, response) => this.#receive(request, response));
    server.on('clientError', (_, socket) => {
      if (socket.writable) socket.end('HTTP/1.1 400 Bad Request\r\nconnection: close\r\n\r\n');
      else socket.destroy();
    });
    return server;
  }

  /** False: the client has too many connections, and is refused. */
  #connected(socket: Socket, isSocket: boolean): boolean {
    const origin = originOf(socket, isSocket);
    const limit = this.#connections.enter(origin);
    if (limit === undefined) {
      this.#origins.set(socket, origin);
      socket.once('close', () => this.#connections.leave(origin));
      return true;
    }
    const text = `${origin.client} already has ${limit} connections to this service, which is the limit\n`;
    this.#options.journal.warn('connections', text.trim());
    socket.on('error', () => socket.destroy());
    // What the client sends must be read, or it would not see the answer.
    socket.resume();
    // A client that does not close it would hold it for ever.
    setTimeout(() => socket.destroy(), REFUSED_MS).unref();
    socket.end(
      `HTTP/1.1 429 Too Many Requests\r\nconnection: close\r\ncontent-type: text/plain\r\ncontent-length: ${text.length}\r\n\r\n${text}`,
    );
    return false;
  }

  #receive(request: IncomingMessage, response: ServerResponse): void {
    const origin = this.#origins.get(request.socket);
    if (origin === undefined) return;
    const limit = this.#requests.enter(origin);
    if (limit !== undefined) {
      const text = `${origin.client} already waits for ${limit} answers, which is the limit`;
      this.#options.journal.warn('requests', text);
      refuse(response, 429, text);
      return;
    }
    response.once('close', () => this.#requests.leave(origin));
    const { headers, url = '/' } = request;
    const query = new URLSearchParams(url.split('?').slice(1).join('?'));
    const tokens = this.#options.tokens();
    // A web page has neither.
    const isProgram = origin.isSocket || roleByToken({ headers, query }, tokens) !== undefined;
    const refusal = isProgram
      ? undefined
      : httpRefusal(headers, { ...this.#options.names(), read });
    if (refusal !== undefined) {
      this.#options.journal.warn('guard', `refused a request of ${origin.client}: ${refusal}`);
      request.resume();
      refuse(response, 403, refusal);
      return;
    }
    const role = roleOf({ isLocal: origin.isLocal, headers, query }, tokens);
    const mayWriteByGet = isProgram || isPythonClient(headers);
    readBody(request, response, role, (body) => {
      void this.#answer(request, response, { query, headers, body, role, mayWriteByGet });
    });
  }

  async #answer(
    { method = 'GET', url = '/' }: IncomingMessage,
    response: ServerResponse,
    asked: Omit<Read, 'method' | 'path'>,
  ): Promise<void> {
    const path = decoded(url.split('?')[0] ?? '/');
    if (path === undefined) return refuse(response, 400, 'the path has a broken escape (%)');
    const call = new Call({ method, path, ...asked }, response);
    try {
      send(response, await this.#ask(call), method === 'HEAD');
    } catch (error) {
      const text = error instanceof Error ? (error.stack ?? error.message) : String(error);
      this.#options.journal.warn('bug', `${method} ${path}: ${text}`);
      refuse(response, 500, 'this is a bug of holdfast: see the journal of the node');
    }
  }

  #ask(call: HttpCall): Promise<HttpAnswer> {
    for (const part of this.#options.parts) {
      const answer = part(call);
      if (answer !== undefined) return answer;
    }
    const body = `this service has no ${call.path}`;
    return Promise.resolve({ status: 404, body });
  }
}

function read(path: string): string {
  return readFileSync(path, 'utf8');
}

/** The body of a client that may only read is not kept: no such request has one, and it would cost memory. */
function readBody(
  request: IncomingMessage,
  response: ServerResponse,
  role: AccessRole,
  take: (body: Buffer) => void,
): void {
  const chunks: Buffer[] = [];
  let size = 0;
  request.on('data', (chunk: Buffer) => {
    size += chunk.length;
    // Clients read the answer only after they have sent everything.
    if (size > READ_MAX_BYTES) request.destroy();
    else if (size <= BODY_MAX_BYTES && role !== 'view') chunks.push(chunk);
  });
  request.on('end', () => {
    if (size <= BODY_MAX_BYTES) take(Buffer.concat(chunks));
    else refuse(response, 413, `the body has ${size} bytes, and the limit is ${BODY_MAX_BYTES}`);
  });
}

type Read = Required<Omit<HttpCall, 'signal'>>;

/** Thousands of clients wait without a signal, which is made when a part asks for it. */
class Call implements HttpCall {
  readonly method: string;
  readonly path: string;
  readonly query: URLSearchParams;
  readonly headers: HttpCall['headers'];
  readonly body: Buffer;
  readonly role: AccessRole;
  readonly mayWriteByGet: boolean;
  readonly #response: ServerResponse;
  #controller: AbortController | undefined;

  constructor(
    { method, path, query, headers, body, role, mayWriteByGet }: Read,
    response: ServerResponse,
  ) {
    this.method = method;
    this.path = path;
    this.query = query;
    this.headers = headers;
    this.body = body;
    this.role = role;
    this.mayWriteByGet = mayWriteByGet;
    this.#response = response;
  }

  get signal(): AbortSignal {
    if (this.#controller !== undefined) return this.#controller.signal;
    const controller = new AbortController();
    this.#controller = controller;
    if (this.#response.destroyed) controller.abort();
    else this.#response.once('close', () => controller.abort());
    return controller.signal;
  }
}

function decoded(path: string): string | undefined {
  try {
    return decodeURIComponent(path);
  } catch {
    return undefined;
  }
}

function refuse(response: ServerResponse, status: number, body: string): void {
  send(response, { status, headers: { connection: 'close' }, body }, false);
}

/** Browsers must not take a text for a page: names in it come from anywhere. */
function send(
  response: ServerResponse,
  { status, headers, body = '' }: HttpAnswer,
  isHead: boolean,
): void {
  if (response.destroyed || response.headersSent) return;
  const isText = typeof body === 'string' || Buffer.isBuffer(body);
  const content = isText ? body : JSON.stringify(body);
  response.setHeader('content-type', isText ? 'text/plain; charset=utf-8' : 'application/json');
  response.setHeader('x-content-type-options', 'nosniff');
  for (const [name, value] of Object.entries(headers ?? {})) response.setHeader(name, value);
  response.writeHead(status, { 'content-length': Buffer.byteLength(content) });
  response.end(isHead ? undefined : content);
}
