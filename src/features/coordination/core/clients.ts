import type { Instant } from '../../../base/instant.ts';
import type { Clearance } from '../model/access.ts';
import type { ReplicatedTree, Session } from '../tree/contract.ts';
import { op } from '../tree/operations.ts';
import { WireReader, type WireWriter } from '../tree/wire.ts';
import {
  Client,
  type ClientRequest,
  type ConnectRequest,
  type NewClient,
  writeConnected,
} from './client.ts';
import { ClientRequests } from './client-requests.ts';
import type { ClientNote, CoordinationEffect, ServiceSettings } from './contract.ts';
import type { FreshRead, FreshReads } from './fresh-reads.ts';
import { Latency } from './latency.ts';
import type { OwnBatches } from './own-batches.ts';
import { type Proof, proofOf } from './proof.ts';
import { changesCopy } from './read-only-parts.ts';

/** No zxid, and so no session of the tree, gets this far. */
const firstReaderId = 2 ** 52;

/**
 * The session of a client that connects while there is no leader, and reads until there is one. It is not in the tree and
 * ends with the connection. A client that has a session keeps its id here, and continues with it once there is a leader.
 *
 * `expired`: only a new session helps the client. Undefined: another server may know more than this one.
 */
function readerSession(
  client: Client,
  { lastZxid, session, password, readOnly }: ConnectRequest,
  timeoutMs: number,
  tree: ReplicatedTree,
): Session | 'expired' | undefined {
  if (readOnly !== true || lastZxid > tree.zxid) return undefined;
  if (session >= firstReaderId) return 'expired';
  const known = tree.session(session);
  if (session !== 0 && known === undefined) return undefined;
  if (known !== undefined && known.password !== password) return 'expired';
  return {
    id: known?.id ?? firstReaderId + client.connection,
    password: known?.password ?? client.password,
    timeoutMs: known?.timeoutMs ?? timeoutMs,
    server: '',
    run: 0,
    attachment: 0,
    // Those that the client proves later count as well.
    get identities() {
      return client.identities;
    },
  };
}

const noPassword = '\0'.repeat(16);

/** What this server has for a new client. `reads`: there is no leader, and clients that accept it may read. */
export type Offer = 'all' | 'reads' | 'nothing';

export interface ClientsParts {
  readonly batches: OwnBatches;
  readonly reads: FreshReads;
  readonly emit: (effect: CoordinationEffect) => void;
}

/** The clients that are connected to this server, from their connect request to their end. */
export class Clients {
  readonly #parts: ClientsParts;
  readonly #requests: ClientRequests;
  readonly #byConnection = new Map<number, Client>();
  readonly #byAttachment = new Map<number, Client>();
  /** The clients that have something to send, or are to be closed. */
  #touched: Client[] = [];
  readonly #reader = new WireReader();
  #tree: ReplicatedTree;
  #settings: ServiceSettings;
  readonly latency: Latency = new Latency();
  received = 0;
  sent = 0;

  constructor(tree: ReplicatedTree, settings: ServiceSettings, parts: ClientsParts) {
    this.#tree = tree;
    this.#settings = settings;
    this.#parts = parts;
    this.#requests = new ClientRequests(tree, {
      ...parts,
      latency: this.latency,
      touched: (client) => this.#touched.push(client),
      setIntake: ({ connection }, isOpen) => parts.emit({ kind: 'intake', connection, isOpen }),
      changesCopy: ({ identities }, frame) => changesCopy(frame, identities, this.#settings),
      allows: (client, frame) => this.#allows(client, frame),
      authenticate: (client, request) => this.#authenticate(client, request),
    });
  }

  set settings(settings: ServiceSettings) {
    this.#settings = settings;
  }

  get all(): Iterable<Client> {
    return this.#byConnection.values();
  }

  get count(): number {
    return this.#byConnection.size;
  }

  withAttachment(attachment: number): Client | undefined {
    return this.#byAttachment.get(attachment);
  }

  connected(about: NewClient, now: Instant): void {
    this.#byConnection.set(about.connection, new Client(about, now));
  }

  userFound(connection: number, clearance: Clearance): void {
    const client = this.#byConnection.get(connection);
    if (client !== undefined) client.access.ofUser = clearance;
  }

  closed(connection: number): void {
    const client = this.#byConnection.get(connection);
    if (client !== undefined) this.#forget(client);
  }

  frame(connection: number, frame: Buffer, offer: Offer, now: Instant): void {
    const client = this.#byConnection.get(connection);
    if (client === undefined || client.stage === 'ending') return;
    this.received += 1;
    client.received += 1;
    client.heardAt = now;
    if (client.stage !== 'new') {
      if (!this.#requests.take(client, frame, now)) this.#requests.end(client);
    } else if (offer === 'nothing') {
      this.#requests.end(client);
    } else {
      this.#connect(client, frame, offer, now);
    }
  }

  /** A request that was too large: it is refused in its turn. */
  oversized(connection: number, head: Buffer, now: Instant): void {
    const client = this.#byConnection.get(connection);
    if (client === undefined || client.stage === 'new' || client.stage === 'ending') return;
    client.heardAt = now;
    this.#requests.refuse(client, head, now);
  }

  /** The outcome of an operation of this client. */
  applied(client: Client, error: number, record: WireWriter, now: Instant): void {
    if (client.stage === 'connecting') this.#attached(client, error, record, now);
    else this.#requests.applied(client, error, record, now);
  }

  isFresh(read: FreshRead, now: Instant): void {
    this.#requests.isFresh(read, now);
  }

  /** The session of a connection has ended, or is at another connection now. */
  detached(attachment: number): void {
    const client = this.#byAttachment.get(attachment);
    if (client === undefined) return;
    this.#byAttachment.delete(attachment);
    // The answer to its own request for this follows.
    if (client.isLeaving) return;
    this.#requests.end(client);
  }

  /** Closes all connections: there is no leader, or another state has replaced the tree. Returns their number. */
  closeAll(): number {
    const { count } = this;
    for (const client of this.all) if (client.stage !== 'new') this.#requests.end(client);
    return count;
  }

  /** Closes those that can only read: they connect again to do everything, or to find another server. */
  closeReaders(): void {
    for (const client of this.all) if (client.isReader) this.#requests.end(client);
  }

  /** Another state has replaced the one before, after `closeAll`. */
  set tree(tree: ReplicatedTree) {
    for (const client of this.all) {
      if (client.tree !== undefined) this.#tree.disconnect(client.tree);
      client.tree = undefined;
    }
    this.#tree = tree;
    this.#requests.tree = tree;
  }

  /** Sends what was written in this turn: one buffer for each connection. */
  flush(): void {
    const touched = this.#touched;
    if (touched.length === 0) return;
    this.#touched = [];
    for (const client of touched) {
      const { connection } = client;
      const bytes = this.#requests.takeOutput(client);
      if (client.stage === 'gone') continue;
      if (bytes !== undefined) this.#parts.emit({ kind: 'answer', connection, bytes });
      if (!client.isClosing) continue;
      this.#forget(client);
      this.#parts.emit({ kind: 'close', connection });
    }
  }

  #forget(client: Client): void {
    if (client.tree !== undefined) {
      this.#byAttachment.delete(client.attachment);
      this.#tree.disconnect(client.tree);
      client.tree = undefined;
    }
    client.stage = 'gone';
    this.#byConnection.delete(client.connection);
  }

  #connect(client: Client, frame: Buffer, offer: Offer, now: Instant): void {
    const asked = this.#connectRequest(frame);
    if (asked === undefined) {
      this.#refuse(client, 'other-protocol');
      return;
    }
    client.asked = asked;
    if (offer === 'reads') {
      this.#connectReader(client, asked, now);
      return;
    }
    if (asked.session === 0 && this.#tree.counts().sessions >= this.#settings.sessionsMax) {
      this.#refuse(client, 'sessions-full');
      return;
    }
    client.stage = 'connecting';
    this.#parts.batches.connect(client, asked, this.#timeoutFor(asked));
  }

  #connectReader(client: Client, asked: ConnectRequest, now: Instant): void {
    const session = readerSession(client, asked, this.#timeoutFor(asked), this.#tree);
    client.isReader = true;
    if (session === undefined) this.#requests.end(client);
    else if (session === 'expired') this.#expired(client);
    else this.#open(client, session, now);
  }

  #connectRequest(frame: Buffer): ConnectRequest | undefined {
    const reader = this.#reader.reset(frame);
    const protocol = reader.int();
    const lastZxid = reader.long();
    const timeoutMs = reader.int();
    const session = reader.long();
    const password = reader.data() ?? '';
    if (reader.isBroken || protocol !== 0) return undefined;
    const readOnly = reader.isAtEnd ? undefined : reader.bool();
    return { lastZxid, timeoutMs, session, password, readOnly };
  }

  #timeoutFor({ timeoutMs }: ConnectRequest): number {
    const { sessionMinMs, sessionMaxMs } = this.#settings;
    return Math.min(Math.max(timeoutMs, sessionMinMs), sessionMaxMs);
  }

  #attached(client: Client, error: number, record: WireWriter, now: Instant): void {
    const { asked } = client;
    if (asked === undefined) return;
    const added = this.#reader.reset(record.bytes, 0, record.length).long();
    const session = this.#tree.session(asked.session === 0 ? added : asked.session);
    if (error !== 0 || session === undefined) {
      this.#expired(client);
      return;
    }
    // The log has brought everything that is committed, so the client saw changes that are lost.
    if (asked.session !== 0 && asked.lastZxid > this.#tree.zxid) {
      this.#refuse(client, 'ahead');
      return;
    }
    this.#open(client, session, now);
  }

  #expired(client: Client): void {
    this.sent += 1;
    writeConnected(this.#requests.output(client), client, 0, noPassword, 0);
    this.#requests.end(client);
  }

  #open(client: Client, session: Session, now: Instant): void {
    client.stage = 'open';
    client.heardAt = now;
    client.session = session.id;
    client.attachment = session.attachment;
    client.tree = this.#tree.connect(session, (event) => {
      const { access } = this.#settings;
      if (access !== undefined && !client.access.maySee(event, client.identities, access)) return;
      this.#requests.output(client).append(event);
      client.sent += 1;
    });
    if (!client.isReader) this.#byAttachment.set(session.attachment, client);
    const { connectionTimeoutMs = session.timeoutMs } = this.#settings;
    const timeoutMs = Math.min(connectionTimeoutMs, session.timeoutMs);
    const out = this.#requests.output(client);
    writeConnected(out, client, session.id, session.password, timeoutMs);
    client.sent += 1;
    this.#requests.opened(client, now);
  }

  #allows(client: Client, frame: Buffer): boolean {
    const { access } = this.#settings;
    const refusal = access && client.access.refusalOf(frame, client.identities, access);
    if (refusal !== undefined) this.#note(client, refusal);
    return refusal === undefined;
  }

  #authenticate(client: Client, request: ClientRequest): Proof | undefined {
    const { access } = this.#settings;
    if (access !== undefined && client.access.exposesPassword(request, access)) {
      this.#note(client, 'clear-text');
      return undefined;
    }
    const proof = proofOf(request, client.nonce, this.#settings);
    if (proof === undefined && request.operation === op.sasl) {
      this.#note(client, this.#settings.saslUsers === undefined ? 'sasl-off' : 'sasl-failed');
    }
    return proof;
  }

  #refuse(client: Client, what: ClientNote): void {
    this.#note(client, what);
    this.#requests.end(client);
  }

  #note({ address }: Client, what: ClientNote): void {
    this.#parts.emit({ kind: 'note', note: { kind: 'client', address, what } });
  }
}
