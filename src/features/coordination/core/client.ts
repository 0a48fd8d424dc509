import { type Instant, msBetween } from '../../../base/instant.ts';
import type { Identity, TreeClient } from '../tree/contract.ts';
import { op } from '../tree/operations.ts';
import type { WireWriter } from '../tree/wire.ts';
import { ClientAccess } from './client-access.ts';
import type { CoordinationInput } from './contract.ts';
import { Latency } from './latency.ts';

/** The request of a client that was not answered yet. Answers have the order of the requests. */
export interface ClientRequest {
  readonly xid: number;
  readonly operation: number;
  readonly since: Instant;
  /**
   * `logged`: its outcome comes with the entry that contains it. `asked`: it waits until this server has everything that
   * was committed when it came; then it is `fresh`.
   */
  stage: 'waiting' | 'logged' | 'asked' | 'fresh';
  /** The whole frame; empty once it is logged. */
  frame: Buffer;
  /** The request is not done, and this error is its answer: it was too large, needs a leader, or is not allowed. */
  refusal: number | undefined;
}

export type ClientStage =
  /** The client's connect request has not come yet. */
  | 'new'
  /** The client's session is on the way through the log. */
  | 'connecting'
  | 'open'
  /** No request counts any more: it is closed once the last answer is written. */
  | 'ending'
  | 'gone';

export type NewClient = Omit<Extract<CoordinationInput, { kind: 'client-connected' }>, 'kind'>;

/** Larger outputs are not copied. */
const copiedMax = 4096;

/** One connection of a client. */
export class Client {
  readonly connection: number;
  readonly address: string;
  readonly password: string;
  readonly nonce: string;
  readonly since: Instant;
  /** What it has proved so far. Once it has a session, the session has them as well. */
  identities: readonly Identity[];
  readonly access: ClientAccess;
  stage: ClientStage = 'new';
  /** The client came while there was no leader: it can only read, and is closed once there is one. */
  isReader = false;
  /** The client's connect request. */
  asked: ConnectRequest | undefined;
  /** The client's watches; undefined until it is open. */
  tree: TreeClient | undefined;
  session = 0;
  /** The one of this connection: the session has another one once it is at another connection. */
  attachment = 0;
  heardAt: Instant;
  /** The requests, in the order in which they came. */
  readonly queue: ClientRequest[] = [];
  /** Number of requests in the queue before which no later write may begin. */
  barriers = 0;
  isPaused = false;
  /** A close was asked for while answers were still to be written. */
  isClosing = false;
  received = 0;
  sent = 0;
  readonly latency: Latency = new Latency();
  lastOperation = 0;
  lastXid = -1;
  lastZxid = 0;
  #output: WireWriter | undefined;

  constructor(about: NewClient, now: Instant) {
    this.connection = about.connection;
    this.address = about.address;
    this.password = about.password;
    this.nonce = about.nonce;
    this.identities = about.identities;
    this.access = new ClientAccess(about.origin ?? 'network', about.password);
    this.since = now;
    this.heardAt = now;
  }

  /** The client's oldest request ends its session. */
  get isLeaving(): boolean {
    const [request] = this.queue;
    return request?.operation === op.closeSession && request.stage === 'logged';
  }

  get hasOutput(): boolean {
    return this.#output !== undefined;
  }

  /** Where answers and events are written. `spare` gives a writer if there is none yet. */
  output(spare: () => WireWriter): WireWriter {
    this.#output ??= spare();
    return this.#output;
  }

  /** All frames since the last call, and the writer for others to use. */
  takeOutput(giveBack: (writer: WireWriter) => void): Buffer | undefined {
    const writer = this.#output;
    this.#output = undefined;
    if (writer === undefined) return undefined;
    if (writer.length > copiedMax) return writer.take();
    const bytes = Buffer.from(writer.bytes.subarray(0, writer.length));
    writer.truncate();
    giveBack(writer);
    return bytes;
  }

  /** Returns the time that the request took. */
  answered(request: ClientRequest, zxid: number, now: Instant): number {
    const ms = msBetween(request.since, now);
    this.sent += 1;
    this.lastOperation = request.operation;
    this.lastXid = request.xid;
    this.lastZxid = zxid;
    this.latency.add(ms);
    return ms;
  }
}

export interface ConnectRequest {
  readonly lastZxid: number;
  readonly timeoutMs: number;
  /** 0: a new one. */
  readonly session: number;
  readonly password: string;
  /** Undefined: an older client, which expects no such field in the answer either. */
  readonly readOnly: boolean | undefined;
}

/** Whether the answers of an operation come after events that it causes itself. */
export function bringsEvents(operation: number): boolean {
  return operation === op.setWatches || operation === op.setWatches2;
}

/** Appends the answer to a connect request. A timeout of 0 says that the session has expired. */
export function writeConnected(
  out: WireWriter,
  { asked, isReader }: Client,
  session: number,
  password: string,
  timeoutMs: number,
): void {
  const hasMode = asked?.readOnly !== undefined;
  out.int(hasMode ? 37 : 36);
  out.int(0);
  out.int(timeoutMs);
  out.long(session);
  out.data(password);
  if (hasMode) out.bool(isReader);
}

const headerBytes = 20;

/** Begins an answer; its record follows, then `endAnswer` with the returned offset. */
export function beginAnswer(out: WireWriter, xid: number, zxid: number): number {
  const at = out.reserve(headerBytes);
  out.setInt(at + 4, xid);
  out.setLong(at + 8, zxid);
  return at;
}

export function endAnswer(out: WireWriter, at: number, error: number): void {
  out.setInt(at, out.length - at - 4);
  out.setInt(at + 16, error);
}
