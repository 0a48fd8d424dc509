import { createServer as createTcpServer, type Server as TcpServer } from 'node:net';
import {
  createSecureContext,
  createServer,
  type SecureContext,
  type Server,
  type TLSSocket,
} from 'node:tls';
import type { CertificateAndKey } from '../pki/authority.ts';
import type { NodeCredentials } from '../pki/node-credentials.ts';
import type { HandshakeTurns } from './handshake-turns.ts';
import { portError } from './port-error.ts';
import type { StreamCounters, StreamLimits, StreamLink } from './stream-contract.ts';
import type { StreamPlaces } from './stream-places.ts';

/** Connections that wait to be accepted. With fewer, a flood makes the kernel drop those of members too. */
const BACKLOG = 4096;

interface Protocol {
  /** For ALPN. */
  readonly name: string;
  /** The certificate for its clients, if that is not the one of the node. */
  readonly identity?: (() => CertificateAndKey | undefined) | undefined;
}

/** Listens for streams on one link. While the link's address is missing it tries again and again. */
export class StreamListener {
  readonly local: StreamLink;
  readonly #limits: StreamLimits;
  readonly #counters: StreamCounters;
  readonly #protocols: readonly Protocol[];
  readonly #onConnection: (socket: TLSSocket, link: StreamLink) => void;
  /** Gets only the connections that have a place: TLS takes memory before the first byte. */
  readonly #tls: Server;
  readonly #server: TcpServer;
  #retry: NodeJS.Timeout | undefined;
  #closed = false;

  constructor(
    local: StreamLink,
    credentials: NodeCredentials,
    limits: StreamLimits,
    counters: StreamCounters,
    protocols: readonly Protocol[],
    places: StreamPlaces,
    turns: HandshakeTurns,
    onConnection: (socket: TLSSocket, link: StreamLink) => void,
  ) {
    this.local = local;
    this.#limits = limits;
    this.#counters = counters;
    this.#protocols = protocols;
    this.#onConnection = onConnection;
    this.#tls = this.#makeServer(credentials);
    this.#server = createTcpServer({ pauseOnConnect: true }, (socket) => {
      if (!places.admit(socket)) return void socket.destroy();
      const sinceMs = performance.now();
      socket.on('error', () => socket.destroy());
      turns.take(() => {
        // By then the caller has given up, and the handshake would only delay the others.
        const isLate = performance.now() - sinceMs > limits.dialMs;
        if (isLate || this.#closed || socket.destroyed) socket.destroy();
        else this.#tls.emit('connection', socket);
      });
    });
  }

  /** Rejects with a `PortError` where the port is taken; a missing address is no error. */
  async start(): Promise<void> {
    const error = await this.#listen();
    if (error === undefined) return;
    const fatal = portError(error, 'TCP', this.local.host, this.local.port);
    if (fatal !== undefined) throw fatal;
    this.#retryLater();
  }

  /** Listens as soon as that is possible; whatever is in the way is trouble of this path only. */
  async begin(): Promise<void> {
    if ((await this.#listen()) !== undefined) this.#retryLater();
  }

  setCredentials(credentials: NodeCredentials): void {
    this.#tls.setSecureContext(secureOptions(credentials));
  }

  /** Takes no more connections. Those that are there are not this class's to end. */
  close(): void {
    this.#closed = true;
    clearTimeout(this.#retry);
    this.#server.close();
  }

  #makeServer(credentials: NodeCredentials): Server {
    const known = this.#protocols;
    const server = createServer({
      ...secureOptions(credentials),
      requestCert: true,
      rejectUnauthorized: false, // Checked afterwards, so that the reason can be reported.
      ALPNCallback(this: TLSSocket, { protocols }): string | undefined {
        const chosen = known.find(({ name }) => protocols.includes(name));
        const shown = chosen?.identity?.();
        if (shown !== undefined) this.setKeyCert(contextOf(shown));
        return chosen?.name;
      },
      handshakeTimeout: this.#limits.handshakeMs,
    });
    server.on('secureConnection', (socket: TLSSocket) => this.#onConnection(socket, this.local));
    server.on('tlsClientError', (_error, socket) => {
      this.#counters.handshakeFailed += 1;
      // A silent client would keep its place for ever: a late handshake alone does not end the connection.
      socket.destroy();
    });
    return server;
  }

  #listen(): Promise<NodeJS.ErrnoException | undefined> {
    const server = this.#server;
    return new Promise((resolve) => {
      const settle = (error?: NodeJS.ErrnoException): void => {
        server.off('error', settle);
        server.off('listening', settle);
        // From here on: nothing that happens to the listening socket may end the process.
        if (error === undefined) server.on('error', () => this.#broke());
        else this.#counters.bindFailed += 1;
        resolve(error);
      };
      server.on('error', settle);
      server.on('listening', settle);
      const { host, port } = this.local;
      server.listen({ host, port, ipv6Only: true, exclusive: true, backlog: BACKLOG });
    });
  }

  #broke(): void {
    this.#counters.bindFailed += 1;
    if (!this.#server.listening) this.#retryLater();
  }

  #retryLater(): void {
    if (this.#closed) return;
    clearTimeout(this.#retry);
    this.#retry = setTimeout(() => {
      void this.#listen().then((error) => {
        if (error !== undefined) this.#retryLater();
      });
    }, this.#limits.rebindMs);
  }
}

/** A context takes time and memory to create, and any stranger can ask for it. */
const contexts = new WeakMap<CertificateAndKey, SecureContext>();

function contextOf(shown: CertificateAndKey): SecureContext {
  const { certificatePem: cert, keyPem: key } = shown;
  const context = contexts.get(shown) ?? createSecureContext({ ca: cert, cert, key });
  contexts.set(shown, context);
  return context;
}

/** The settings of both ends of a stream. */
export function secureOptions(credentials: NodeCredentials): {
  readonly ca: string;
  readonly cert: string;
  readonly key: string;
  readonly minVersion: 'TLSv1.3';
} {
  const { authorityPem, certificatePem, keyPem } = credentials;
  // The authority goes along, so that a newcomer can compare it with its token.
  const cert = `${certificatePem.trimEnd()}\n${authorityPem}`;
  return { ca: authorityPem, cert, key: keyPem, minVersion: 'TLSv1.3' };
}
