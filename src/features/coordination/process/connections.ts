import { randomBytes } from 'node:crypto';
import { createServer, type Server, type Socket } from 'node:net';
import {
  createServer as createTlsServer,
  type TLSSocket,
  type Server as TlsServer,
} from 'node:tls';
import { isLoopback } from '../../../model/ip-address.ts';
import type { RareJournal } from '../../../runtime/service/rare-journal.ts';
import type { CoordinationInput } from '../core/contract.ts';
import { requestPath } from '../core/request-path.ts';
import type { CoordinationLimits } from '../model.ts';
import type { Identity } from '../tree/contract.ts';
import { addressIdentity, certificateIdentity } from '../tree/identities.ts';
import { textOf } from '../tree/wire.ts';
import { ClientSocket } from './client-socket.ts';
import type { TlsMaterial } from './credentials.ts';
import { subjectName } from './subject-name.ts';

export interface ConnectionsParts {
  readonly limits: () => CoordinationLimits;
  readonly journal: RareJournal;
  readonly feed: (input: CoordinationInput) => void;
  readonly answerWord: (word: string, isLocal: boolean) => string;
}

/** The connections of all clients, by the numbers under which the machine knows them. */
export class Connections {
  readonly #parts: ConnectionsParts;
  readonly #sockets = new Map<number, ClientSocket>();
  readonly #tlsServers = new Set<TlsServer>();
  #last = 0;

  constructor(parts: ConnectionsParts) {
    this.#parts = parts;
  }

  get(connection: number): ClientSocket | undefined {
    return this.#sockets.get(connection);
  }

  /** A server for clients in clear text. */
  server(): Server {
    return createServer((socket) => this.#accept(socket, []));
  }

  /** A server for clients with TLS. Those with a certificate of the authority have its subject as an identity. */
  tlsServer({ certificate, key, authority }: TlsMaterial): Server {
    const server = createTlsServer({
      cert: certificate,
      key,
      ca: authority,
      requestCert: true,
      rejectUnauthorized: false,
    });
    server.on('secureConnection', (socket) => this.#accept(socket, identitiesOf(socket)));
    server.on('tlsClientError', (_, socket) => socket.destroy());
    server.on('close', () => this.#tlsServers.delete(server));
    this.#tlsServers.add(server);
    return server;
  }

  /** Other certificates, for connections to come. */
  renewTls({ certificate, key, authority }: TlsMaterial): void {
    for (const server of this.#tlsServers) {
      server.setSecureContext({ cert: certificate, key, ca: authority });
    }
  }

  destroyAll(): void {
    for (const socket of this.#sockets.values()) socket.destroy();
  }

  #accept(socket: Socket, identities: readonly Identity[]): void {
    const { limits, feed } = this.#parts;
    const { remoteAddress, remotePort } = socket;
    if (remoteAddress === undefined || this.#sockets.size >= limits().connections) {
      this.#refuse(socket);
      return;
    }
    this.#last += 1;
    const connection = this.#last;
    const host = remoteAddress.replace(/^::ffff:/, '');
    const address = `${host}:${remotePort}`;
    let hasBegun = false;
    const client = new ClientSocket(socket, () => limits().requestBytes, {
      onBegin: () => {
        hasBegun = true;
        feed({
          kind: 'client-connected',
          connection,
          address,
          identities: [addressIdentity(host), ...identities],
          password: randomBytes(16).toString('latin1'),
          nonce: randomBytes(16).toString('hex'),
        });
      },
      onFrame: (frame) => feed({ kind: 'client-frame', connection, frame }),
      onWord: (word) => client.end(this.#parts.answerWord(word, isLoopback(host))),
      onOversized: (head, bytes) => {
        this.#parts.journal.warn('oversized', oversizedText(address, head, bytes));
        feed({ kind: 'client-oversized', connection, head });
      },
      onForeign: () =>
        this.#parts.journal.warn(
          'foreign',
          `client ${address} does not speak the protocol of ZooKeeper`,
        ),
      onTooSlow: () =>
        this.#parts.journal.warn(
          'slow',
          `client ${address} does not read its answers: closed its connection`,
        ),
      onClosed: () => {
        this.#sockets.delete(connection);
        if (hasBegun) feed({ kind: 'client-closed', connection });
      },
    });
    this.#sockets.set(connection, client);
  }

  #refuse(socket: Socket): void {
    const { remoteAddress } = socket;
    socket.destroy();
    if (remoteAddress === undefined) return; // It is closed already.
    const limit = this.#parts.limits().connections;
    this.#parts.journal.warn(
      'connections',
      `refused a connection from ${remoteAddress}: there are ${limit} already; raise "connections" in the section "coordination" of the configuration`,
    );
  }
}

function identitiesOf(socket: TLSSocket): readonly Identity[] {
  const subject = socket.authorized ? socket.getPeerX509Certificate()?.subject : undefined;
  return subject === undefined ? [] : [certificateIdentity(subjectName(subject))];
}

function oversizedText(address: string, head: Buffer, bytes: number): string {
  const path = requestPath(head);
  const what = path === '' ? '' : ` for ${textOf(path)}`;
  return `refused a request of ${bytes} bytes${what} from client ${address}; "request-size" in the section "coordination" of the configuration is the limit`;
}
