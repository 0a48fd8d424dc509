import { readFileSync } from 'node:fs';
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import { type SecureContext, TLSSocket } from 'node:tls';
import type { AccessRole } from '../../../../model/security/access.ts';
import { httpRefusal, type OwnNames } from '../../../../model/security/http-guard.ts';
import type { LegacyUse } from '../../../../model/security/legacy-http.ts';
import {
  Admission,
  type Guest,
  type Places,
  WAITING_BYTES,
} from '../../../../runtime/service/admission.ts';
import { HandshakePace } from '../../../../runtime/service/handshake-pace.ts';
import type { RareJournal } from '../../../../runtime/service/rare-journal.ts';
import { type DiscoveryRules, formerRules, type TokenRole } from '../../model/discovery.ts';
import { isLocalWriter } from '../local-writers.ts';
import { hasToken, isPythonClient, mayBeBrowser, roleByToken, roleOf } from './access.ts';
import type { HttpAnswer, HttpCall, HttpPart } from './call.ts';
import { Turns } from './turns.ts';
import { type BeginWait, WaitingRoom } from './waiting-room.ts';

/** What a connection holds until its handshake of TLS is complete. */
export const HANDSHAKE_BYTES: number = 64 << 10;
const BODY_MAX_BYTES: number = 1 << 20;
/** A larger body is not even read. */
const READ_MAX_BYTES = 1 << 24;

/**
 * Reads the body of a request within the memory budget of its client. `take` gets the body, or its size if that is above the
 * limit. A body that is not needed is read and dropped.
 */
export function readBody(
  request: IncomingMessage,
  guest: Guest,
  isNeeded: boolean,
  take: (body: Buffer | number) => void,
): void {
  const chunks: Buffer[] = [];
  let size = 0;
  request.on('data', (chunk: Buffer) => {
    size += chunk.length;
    // Clients read the answer only after they have sent everything.
    if (size > READ_MAX_BYTES) request.destroy();
    if (size > BODY_MAX_BYTES) return;
    if (isNeeded) chunks.push(chunk);
    // What is dropped counts too: it takes memory until the next garbage collection.
    guest.hold(WAITING_BYTES + size);
  });
  request.on('end', () => take(size > BODY_MAX_BYTES ? size : Buffer.concat(chunks.splice(0))));
}

/** Connections, and as many requests that wait for their answer, such as blocking queries. */
const httpPlaces: Places = { all: 20_000, address: 1000 };

/** Counts the requests of each client that wait for their answer. One connection can carry many of them. */
export class ClientLoad {
  readonly #counts = new Map<string, number>();

  /** False if the limit is reached; otherwise one more is open until `leave`. */
  enter(client: string, limit: number): boolean {
    const count = this.#counts.get(client) ?? 0;
    if (count >= limit) return false;
    this.#counts.set(client, count + 1);
    return true;
  }

  leave(client: string): void {
    const count = (this.#counts.get(client) ?? 1) - 1;
    if (count <= 0) this.#counts.delete(client);
    else this.#counts.set(client, count);
  }
}

export interface DiscoveryHttpOptions {
  readonly parts: readonly HttpPart[];
  /** The tokens that are valid now. */
  readonly tokens: () => readonly TokenRole[];
  /** Without them, those of a cluster below `SAFE_DEFAULTS_LEVEL`. */
  readonly rules?: (() => DiscoveryRules | undefined) | undefined;
  readonly names: () => Omit<OwnNames, 'read'>;
  /** Whether a client may rely on a behaviour of an older release. */
  readonly acceptsLegacy?: ((use: LegacyUse) => boolean) | undefined;
  readonly journal: RareJournal;
  /** Begins the wait for requests that wait for news. */
  readonly begin?: BeginWait;
  /** Why other machines may not ask for a path at an address of this host without a token. */
  readonly closedText?: (path: string, address: string) => string | undefined;
  readonly isMember?: (address: string) => boolean;
  readonly places?: Places;
}

/** Where a request comes from. */
interface Origin {
  readonly guest: Guest;
  /** The request came by the Unix socket. */
  readonly isSocket: boolean;
  readonly isEncrypted: boolean;
}

/** What the checks of a request without a token have found. */
interface Check {
  /** Undefined: it may pass. */
  readonly refusal: string | undefined;
  /** Its host name is not known. It can pass only as a read, by `legacy-http`. */
  readonly isUnknownHost: boolean;
}

const passed: Check = { refusal: undefined, isUnknownHost: false };

const clearTextRefusal =
  'Permission denied: this token has crossed the network without TLS. Use HTTPS at the port of `tls` in `discovery:`, or set `clear-text-passwords: true` there';

/** Clients keep connections for their next question. */
const IDLE_MS = 60_000;
/** A client that sends slowly holds its place for at most this time. */
const SENDING_MS = 20_000;
/** Time for a client to read why its connection is refused. */
const REFUSED_MS = 1000;
/** Further refused connections at the same time are closed without a reason. */
const REFUSED_MAX = 100;
/** A change waits for at most this time behind others of its client. */
const TURN_MS = 10_000;
/** Requests that change the catalog. Heartbeats do that only when their status changes. */
const changePath = /^\/v1\/agent\/(?:service|check)\/(?:register|deregister|maintenance)\b/;

/** Reads requests, hands them to the parts of the service, and writes their answers. */
export class DiscoveryHttp {
  readonly #options: DiscoveryHttpOptions;
  readonly #places: Places;
  readonly #admission: Admission;
  readonly #requests = new ClientLoad();
  readonly #turns = new Turns(TURN_MS);
  readonly #room: WaitingRoom;
  readonly #origins = new WeakMap<Socket, Origin>();
  readonly #handshakes = new HandshakePace();
  #refused = 0;

  constructor(options: DiscoveryHttpOptions) {
    this.#options = options;
    const { places = httpPlaces, begin = (): undefined => undefined } = options;
    const { journal, isMember = (): boolean => false } = options;
    this.#places = places;
    this.#room = new WaitingRoom(begin);
    this.#admission = new Admission({ name: 'HTTP', places: () => places, journal, isMember });
  }

  /** A server that does not listen yet. `isSocket`: it will listen on a Unix socket. `tls`: gives the present certificate for HTTPS. */
  server(isSocket = false, tls?: () => SecureContext | undefined): Server {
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
      const guest = this.#admission.admit(socket, isSocket);
      if (typeof guest === 'string') return this.#refuseConnection(socket, `${guest}\n`);
      const receive = (ready: Socket): void => {
        this.#origins.set(ready, { guest, isSocket, isEncrypted: tls !== undefined });
        this.#room.receive(ready, toHttp, () => guest.hold(0));
      };
      if (tls === undefined) return receive(socket);
      socket.on('error', () => socket.destroy());
      this.#handshakes.add(guest, () => {
        const secureContext = tls();
        if (secureContext === undefined) return guest.close();
        guest.hold(HANDSHAKE_BYTES);
        if (!socket.destroyed) receive(new TLSSocket(socket, { isServer: true, secureContext }));
      });
    });
    server.on('request', (request, response) => this.#receive(request, response));
    server.on('clientError', (_, socket) => {
      if (socket.writable) socket.end('HTTP/1.1 400 Bad Request\r\nconnection: close\r\n\r\n');
      else socket.destroy();
    });
    return server;
  }

  #refuseConnection(socket: Socket, text: string): void {
    if (this.#refused >= REFUSED_MAX) {
      socket.destroy();
      return;
    }
    this.#refused += 1;
    socket.once('close', () => {
      this.#refused -= 1;
    });
    socket.on('error', () => socket.destroy());
    // What the client sends must be read, or it would not see the answer.
    socket.resume();
    // A client that does not close it would hold it for ever.
    setTimeout(() => socket.destroy(), REFUSED_MS).unref();
    socket.end(
      `HTTP/1.1 429 Too Many Requests\r\nconnection: close\r\ncontent-type: text/plain\r\ncontent-length: ${text.length}\r\n\r\n${text}`,
    );
  }

  #receive(request: IncomingMessage, response: ServerResponse): void {
    const origin = this.#origins.get(request.socket);
    if (origin === undefined || !this.#enter(origin.guest, response)) return;
    const { guest } = origin;
    const { method = 'GET', headers, url = '/' } = request;
    const path = decoded(url.split('?')[0] ?? '/');
    const query = new URLSearchParams(url.split('?').slice(1).join('?'));
    const tokens = this.#options.tokens();
    // A web page has neither.
    const isProgram = origin.isSocket || roleByToken({ headers, query }, tokens) !== undefined;
    const { localWrites, clearTextPasswords } = this.#options.rules?.() ?? formerRules;
    const isExposed = !guest.isLocal && !origin.isEncrypted && !clearTextPasswords;
    const exposesToken = isExposed && tokens.length > 0 && hasToken({ headers, query });
    const checked = isProgram ? passed : this.#check(request, path ?? '', guest);
    const { isUnknownHost } = checked;
    const refusal = exposesToken ? clearTextRefusal : checked.refusal;
    if (refusal !== undefined) {
      this.#options.journal.warn('guard', `refused a request of ${guest.client}: ${refusal}`);
      request.resume();
      refuse(response, 403, refusal);
      return;
    }
    const role = roleOf({ isLocal: guest.isLocal, headers, query }, tokens);
    const leastRole = localWrites ? role : roleOf({ isLocal: false, headers, query }, tokens);
    // Under a name of its own a page can send any header.
    const mayWriteByGet = isProgram || (isPythonClient(headers) && !isUnknownHost);
    const mayBePage = isUnknownHost || mayBeBrowser(headers);
    const acceptsLegacy = (use: LegacyUse): boolean =>
      !(use.kind === 'get-change' && mayBePage) && this.#options.acceptsLegacy?.(use) === true;
    // No request of a client that may only read has a body.
    readBody(request, guest, role !== 'view', (body) => {
      if (typeof body === 'number') {
        refuse(response, 413, `the body has ${body} bytes, and the limit is ${BODY_MAX_BYTES}`);
      } else if (path === undefined) refuse(response, 400, 'the path has a broken escape (%)');
      else {
        const asked = { method, path, query, headers, body, role, mayWriteByGet, acceptsLegacy };
        const call = new Call({ ...asked, role: leastRole }, response);
        const asWriter = leastRole === role ? undefined : () => new Call(asked, response);
        void this.#answer(call, asWriter, response, guest);
      }
    });
  }

  /** Counts a request until it is answered. False: its client has too many, and it is refused. */
  #enter(guest: Guest, response: ServerResponse): boolean {
    const { client, isLocal } = guest;
    const limit = isLocal ? this.#places.all : this.#places.address;
    if (!this.#requests.enter(client, limit)) {
      const text = `${client} already waits for ${limit} answers, which is the limit`;
      this.#options.journal.warn('requests', text);
      refuse(response, 429, text);
      return false;
    }
    response.once('close', () => {
      this.#requests.leave(client);
      // It may stay for the next request.
      if (guest.socket.writable) guest.hold(WAITING_BYTES);
    });
    return true;
  }

  #check({ method, headers, socket }: IncomingMessage, path: string, guest: Guest): Check {
    const { names, closedText, acceptsLegacy } = this.#options;
    const asked = socket.localAddress?.replace(/^::ffff:/, '') ?? '';
    const closed = guest.isLocal ? undefined : closedText?.(path, asked);
    let isUnknownHost = false;
    const refusal = httpRefusal(headers, { ...names(), read }, (name) => {
      isUnknownHost = true;
      // The name of a refused change is listed too: its client needs it in `http-names` most.
      return (
        acceptsLegacy?.({ kind: 'host', name }) === true && (method === 'GET' || method === 'HEAD')
      );
    });
    return { refusal: refusal ?? closed, isUnknownHost };
  }

  /** `asWriter`: the same call for a local user who may write. The user is looked up only if `call` is denied, so reads do not wait. */
  async #answer(
    call: HttpCall,
    asWriter: (() => HttpCall) | undefined,
    response: ServerResponse,
    guest: Guest,
  ): Promise<void> {
    const { method, path } = call;
    const ask = async (): Promise<HttpAnswer> => {
      guest.hold(0);
      const answer = await this.#ask(call);
      if (answer.status !== 403 || asWriter === undefined) return answer;
      return (await isLocalWriter(guest.socket)) ? await this.#ask(asWriter()) : answer;
    };
    try {
      const answer = await (changePath.test(path) ? this.#inTurn(guest, ask) : ask());
      send(response, answer, method === 'HEAD');
    } catch (error) {
      const text = error instanceof Error ? (error.stack ?? error.message) : String(error);
      this.#options.journal.warn('bug', `${method} ${path}: ${text}`);
      refuse(response, 500, 'this is a bug of holdfast: see the journal of the node');
    }
  }

  /** The user of a local program is looked up only while other changes are in progress. */
  async #inTurn(guest: Guest, ask: () => Promise<HttpAnswer>): Promise<HttpAnswer> {
    const client = this.#turns.isIdle ? guest.client : await this.#admission.userOf(guest);
    const body = `${client} has too many changes in progress: this one waited for ${TURN_MS / 1000} s, and was not made`;
    return (await this.#turns.take(client, ask)) ?? { status: 429, body };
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
  readonly acceptsLegacy: HttpCall['acceptsLegacy'];
  readonly #response: ServerResponse;
  #controller: AbortController | undefined;

  constructor(
    { method, path, query, headers, body, role, mayWriteByGet, acceptsLegacy }: Read,
    response: ServerResponse,
  ) {
    this.method = method;
    this.path = path;
    this.query = query;
    this.headers = headers;
    this.body = body;
    this.role = role;
    this.mayWriteByGet = mayWriteByGet;
    this.acceptsLegacy = acceptsLegacy;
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
