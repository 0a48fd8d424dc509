import { randomBytes } from 'node:crypto';
import { createServer, type Server, type Socket } from 'node:net';
import {
  createServer as createTlsServer,
  type TLSSocket,
  type Server as TlsServer,
} from 'node:tls';
import { isLoopback } from '../../../model/network/ip-address.ts';
import { Admission, type Guest } from '../../../runtime/service/admission.ts';
import { HandshakePace } from '../../../runtime/service/handshake-pace.ts';
import type { RareJournal } from '../../../runtime/service/rare-journal.ts';
import type { CoordinationInput } from '../core/contract.ts';
import { requestPath } from '../core/request-path.ts';
import type { Clearance } from '../model/access.ts';
import type { CoordinationLimits } from '../model.ts';
import type { Identity } from '../tree/contract.ts';
import { addressIdentity, certificateIdentity } from '../tree/identities.ts';
import { textOf } from '../tree/wire.ts';
import { ClientSocket } from './client-socket.ts';
import type { TlsMaterial } from './credentials.ts';
import { LocalClients } from './local-clients.ts';
import { subjectNames } from './subject-names.ts';

export interface ConnectionsParts {
  readonly limits: () => CoordinationLimits;
  readonly journal: RareJournal;
  readonly isMember: (address: string) => boolean;
  readonly feed: (input: CoordinationInput) => void;
  readonly answerWord: (word: string, isLocal: boolean) => string;
}

/** The connections of one other machine, unless the configuration says otherwise. */
const ADDRESS_MAX = 2000;
/** What a connection holds until its handshake of TLS is complete. */
const HANDSHAKE_BYTES = 64 << 10;
const HANDSHAKE_MS = 10_000;

const inSection = 'in the section "coordination" of the configuration';
const hints = {
  all: `raise "connections" ${inSection}`,
  address: `raise "connections-per-address" ${inSection}`,
};

/** The connections of all clients, by the numbers under which the machine knows them. */
export class Connections {
  readonly #parts: ConnectionsParts;
  readonly #sockets = new Map<number, ClientSocket>();
  readonly #tlsServers = new Set<TlsServer>();
  readonly #admission: Admission;
  readonly #handshakes = new HandshakePace();
  readonly #locals = new LocalClients();
  #last = 0;

  constructor(parts: ConnectionsParts) {
    this.#parts = parts;
    const { limits, journal, isMember } = parts;
    const places = () => {
      const { connections: all, connectionsPerAddress, requestBytes } = limits();
      const address = connectionsPerAddress ?? Math.min(ADDRESS_MAX, Math.ceil(all / 2));
      return { all, address, requestBytes };
    };
    this.#admission = new Admission({ name: 'coordination', places, journal, isMember, hints });
  }

  get(connection: number): ClientSocket | undefined {
    return this.#sockets.get(connection);
  }

  /** A server for clients in clear text. */
  server(): Server {
    return createServer((socket) => {
      const guest = this.#admit(socket);
      if (guest !== undefined) this.#accept(socket, guest, undefined);
    });
  }

  /** A server for clients with TLS. Those with a certificate of the authority have its subject as an identity. */
  tlsServer({ certificate, key, authority }: TlsMaterial): Server {
    const server = createTlsServer({
      cert: certificate,
      key,
      ca: authority,
      requestCert: true,
      rejectUnauthorized: false,
      handshakeTimeout: HANDSHAKE_MS,
      pauseOnConnect: true,
    });
    // Node's own listener, which begins the handshake: only connections that have a place reach it.
    const [shakeHands] = server.listeners('connection');
    const guests = new Map<string, Guest>();
    server.removeAllListeners('connection');
    server.on('connection', (socket: Socket) => {
      const guest = this.#admit(socket);
      if (guest === undefined) return;
      const ends = endsOf(socket);
      guests.set(ends, guest);
      socket.once('close', () => guests.get(ends) === guest && guests.delete(ends));
      socket.on('error', () => socket.destroy());
      this.#handshakes.add(guest, () => {
        guest.hold(HANDSHAKE_BYTES);
        if (!socket.destroyed) shakeHands?.call(server, socket);
      });
    });
    server.on('secureConnection', (socket) => {
      const guest = guests.get(endsOf(socket));
      if (guest === undefined) socket.destroy();
      else this.#accept(socket.resume(), guest, identitiesOf(socket));
    });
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

  /** Call it every second. */
  look(): void {
    this.#locals.look();
  }

  destroyAll(): void {
    for (const socket of this.#sockets.values()) socket.destroy();
  }

  #admit(socket: Socket): Guest | undefined {
    const guest = this.#admission.admit(socket);
    if (typeof guest !== 'string') return guest;
    socket.destroy();
    return undefined;
  }

  /** `ofTls`: the identities of its certificate; undefined: it uses no TLS. */
  #accept(socket: Socket, guest: Guest, ofTls: readonly Identity[] | undefined): void {
    const { limits, feed } = this.#parts;
    const { remoteAddress, remotePort } = socket;
    if (remoteAddress === undefined) {
      socket.destroy();
      return;
    }
    this.#last += 1;
    const connection = this.#last;
    const host = remoteAddress.replace(/^::ffff:/, '');
    const address = `${host}:${remotePort}`;
    let hasBegun = false;
    let clearance: Clearance = 'reads';
    const feedUser = (): void => feed({ kind: 'client-user', connection, clearance });
    const client = new ClientSocket(socket, () => limits().requestBytes, {
      onBegin: () => {
        hasBegun = true;
        feed({
          kind: 'client-connected',
          connection,
          address,
          identities: [addressIdentity(host), ...(ofTls ?? [])],
          origin: guest.isLocal ? 'this-host' : ofTls === undefined ? 'network' : 'tls',
          password: randomBytes(16).toString('latin1'),
          nonce: randomBytes(16).toString('hex'),
        });
        if (guest.isLocal) feedUser();
      },
      onFrame: (frame) => feed({ kind: 'client-frame', connection, frame }),
      onUnfinished: (bytes) => guest.hold(bytes),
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
    if (!guest.isLocal) return;
    // Its first request must not be judged before its user is known.
    client.setIntake(false);
    const onFound = (found: Clearance): void => {
      clearance = found;
      if (hasBegun) feedUser();
    };
    void this.#locals.add(socket, onFound).then(() => client.setIntake(true));
  }
}

/** A connection with TLS is another object than the one that was accepted, with the same ends. */
function endsOf({ remoteAddress, remotePort, localAddress }: Socket): string {
  return `${remoteAddress} ${remotePort} ${localAddress}`;
}

function identitiesOf(socket: TLSSocket): readonly Identity[] {
  const certificate = socket.authorized ? socket.getPeerX509Certificate() : undefined;
  return certificate === undefined ? [] : subjectNames(certificate).map(certificateIdentity);
}

function oversizedText(address: string, head: Buffer, bytes: number): string {
  const path = requestPath(head);
  const what = path === '' ? '' : ` for ${textOf(path)}`;
  return `refused a request of ${bytes} bytes${what} from client ${address}; "request-size" in the section "coordination" of the configuration is the limit`;
}
