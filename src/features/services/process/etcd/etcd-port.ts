import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import { createServer as createTlsServer, type Server as TlsServer } from 'node:tls';
import {
  Admission,
  type Guest,
  type Places,
  WAITING_BYTES,
} from '../../../../runtime/service/admission.ts';
import { HandshakePace } from '../../../../runtime/service/handshake-pace.ts';
import type { RareJournal } from '../../../../runtime/service/rare-journal.ts';
import type { EtcdTls } from '../../model/etcd.ts';
import { ClientLoad, HANDSHAKE_BYTES, readBody } from '../http/server.ts';
import { EtcdError } from './etcd-error.ts';

/** Connections, and as many requests that wait for their answer. Each watch is one. */
const places: Places = { all: 2000, address: 200 };
/** Time for the first bytes, for a handshake of TLS, and for a request. */
const SENDING_MS = 20_000;
/** Longer than the `loop_wait` of Patroni, so that it keeps its connection. */
const IDLE_MS = 120_000;
/** The first byte of a client that speaks TLS. */
const HANDSHAKE_RECORD = 0x16;

export interface Exchange {
  readonly request: IncomingMessage;
  readonly body: Buffer;
  readonly response: ServerResponse;
  readonly guest: Guest;
}

export interface EtcdPortOptions {
  readonly journal: Pick<RareJournal, 'warn'>;
  readonly isMember: (address: string) => boolean;
  /** Writes the answer, or rejects with an `EtcdError`. */
  readonly answer: (exchange: Exchange) => Promise<void>;
}

/** The connections of etcd's clients: their limits, TLS, and whole requests. */
export class EtcdPort {
  readonly #options: EtcdPortOptions;
  readonly #admission: Admission;
  readonly #requests = new ClientLoad();
  readonly #handshakes = new HandshakePace();
  /** By the ends of their connections: with TLS, requests come on another object than the one that was accepted. */
  readonly #guests = new Map<string, { readonly guest: Guest; readonly toHttp: ToHttp }>();
  #tls: TlsServer | undefined;

  constructor(options: EtcdPortOptions) {
    this.#options = options;
    this.#admission = new Admission({ ...options, name: 'etcd', places: () => places });
  }

  /** For connections to come; undefined: they use no TLS. */
  setTls(tls: EtcdTls | undefined): void {
    this.#tls = undefined;
    if (tls === undefined) return;
    const { certificate: cert, key, authority: ca } = tls;
    const clients = { ca, requestCert: ca !== undefined, rejectUnauthorized: false };
    this.#tls = createTlsServer({ cert, key, ...clients, handshakeTimeout: SENDING_MS });
    this.#tls.on('tlsClientError', (_, socket) => socket.destroy());
    this.#tls.on('secureConnection', (socket) => {
      const known = this.#guests.get(endsOf(socket));
      if (known !== undefined && (ca === undefined || socket.authorized)) {
        known.guest.hold(WAITING_BYTES);
        known.toHttp(socket);
        return;
      }
      const why = `has no certificate of \`tls.authority\` (${socket.authorizationError})`;
      if (known !== undefined) this.#report(known.guest, why);
      // Not `guest.close()`: Node.js crashes if the socket below TLS is destroyed during this event.
      socket.destroy();
    });
  }

  /** A server that does not listen yet. */
  server(): Server {
    const server = createServer({
      keepAliveTimeout: IDLE_MS,
      requestTimeout: SENDING_MS,
      headersTimeout: SENDING_MS,
      // Finds the watches of machines that are gone.
      keepAlive: true,
      keepAliveInitialDelay: IDLE_MS,
    });
    // Node's own listener, which reads the requests.
    const [readRequests] = server.listeners('connection');
    server.removeAllListeners('connection');
    server.on('connection', (socket) =>
      this.#accept(socket, (ready) => void readRequests?.call(server, ready)),
    );
    server.on('request', (request, response) => this.#receive(request, response));
    return server;
  }

  closeAll(): void {
    this.#admission.closeAll();
  }

  #accept(socket: Socket, toHttp: ToHttp): void {
    const close = (): void => void socket.destroy();
    const guest = this.#admission.admit(socket);
    if (typeof guest === 'string') return close();
    const ends = endsOf(socket);
    this.#guests.set(ends, { guest, toHttp });
    socket.once('close', () => this.#guests.delete(ends));
    socket.on('error', close).once('end', close).setTimeout(SENDING_MS, close);
    socket.once('data', (first: Buffer) => {
      socket.off('end', close).off('timeout', close).setTimeout(0).pause();
      const tls = this.#tls;
      const mismatch = mismatchOf(first, tls !== undefined);
      if (mismatch !== undefined) {
        this.#report(guest, mismatch);
        return close();
      }
      if (tls === undefined) {
        toHttp(socket);
        socket.unshift(first);
        socket.resume();
        return;
      }
      socket.unshift(first);
      guest.hold(HANDSHAKE_BYTES);
      this.#handshakes.add(guest, () => tls.emit('connection', socket));
    });
  }

  /** The client cannot read an answer, so the journal has the reason. */
  #report(guest: Guest, why: string): void {
    this.#options.journal.warn(`etcd ${why}`, `a client of etcd on ${guest.client} ${why}`);
  }

  #receive(request: IncomingMessage, response: ServerResponse): void {
    const guest = this.#guests.get(endsOf(request.socket))?.guest;
    if (guest === undefined) return void request.destroy();
    const { client, isLocal } = guest;
    const limit = isLocal ? places.all : places.address;
    if (!this.#requests.enter(client, limit)) {
      const text = `${client} already waits for ${limit} answers, which is the limit`;
      response.setHeader('connection', 'close');
      return this.#refuse(response, new EtcdError('exhausted', text));
    }
    response.once('close', () => {
      this.#requests.leave(client);
      if (guest.socket.writable) guest.hold(WAITING_BYTES);
    });
    readBody(request, guest, true, (body) => {
      if (typeof body === 'number') {
        return this.#refuse(response, new EtcdError('invalid', 'etcdserver: request is too large'));
      }
      guest.hold(0);
      this.#options
        .answer({ request, body, response, guest })
        .catch((error: unknown) => this.#refuse(response, error));
    });
  }

  #refuse(response: ServerResponse, error: unknown): void {
    if (error instanceof EtcdError)
      return sendJson(response, error.status, JSON.stringify(error.body));
    const text = error instanceof Error ? (error.stack ?? error.message) : String(error);
    this.#options.journal.warn('bug', `${response.req.url}: ${text}`);
    const bug = 'this is a bug of holdfast: see the journal of the node';
    this.#refuse(response, new EtcdError('internal', bug));
  }
}

type ToHttp = (socket: Socket) => void;

export function sendJson(response: ServerResponse, status: number, text: string): void {
  if (response.destroyed || response.headersSent) return;
  const length = Buffer.byteLength(text);
  response.writeHead(status, { 'content-type': 'application/json', 'content-length': length });
  response.end(text);
}

/** What is wrong with a client that begins with these bytes. */
function mismatchOf(first: Buffer, hasTls: boolean): string | undefined {
  if (first.toString('latin1', 0, 14) === 'PRI * HTTP/2.0') {
    return 'speaks gRPC, as etcdctl does; holdfast has only the JSON interface';
  }
  if ((first[0] === HANDSHAKE_RECORD) === hasTls) return undefined;
  return hasTls
    ? 'uses no TLS: give it `protocol: https`'
    : 'uses TLS: set `tls` in `discovery.etcd` of the cluster, or give the client `protocol: http`';
}

function endsOf({ remoteAddress, remotePort, localAddress, localPort }: Socket): string {
  return `${remoteAddress} ${remotePort} ${localAddress} ${localPort}`;
}
