import { assert } from '../../../base/assert.ts';
import type { Instant } from '../../../base/instant.ts';
import type { Identity, ReplicatedTree } from '../tree/contract.ts';
import { code, op, wayOf } from '../tree/operations.ts';
import { WireReader, WireWriter } from '../tree/wire.ts';
import { beginAnswer, bringsEvents, type Client, type ClientRequest, endAnswer } from './client.ts';
import type { CoordinationEffect } from './contract.ts';
import type { FreshRead, FreshReads } from './fresh-reads.ts';
import type { Latency } from './latency.ts';
import type { OwnBatches } from './own-batches.ts';
import type { Proof } from './proof.ts';
import { requestPath } from './request-path.ts';

const noFrame: Buffer = Buffer.alloc(0);
/** The xid of pings, which are answered out of order: they only prove that both ends are there. */
const pingXid = -2;
/** A client with this number of unanswered requests is not read any more … */
const queueMax = 1000;
/** … until it has only so many. */
const queueLow = 500;
/** Nor is one that sends while so much waits for the next batch, which grows until there is a leader. */
const waitingBytesMax = 16 << 20;
/** Identities of one connection, and the bytes of their names together. */
const identitiesMax = 32;
const identityBytesMax = 4096;

export interface RequestParts {
  readonly batches: OwnBatches;
  readonly reads: FreshReads;
  readonly latency: Latency;
  readonly emit: (effect: CoordinationEffect) => void;
  /** The connection has bytes to send, or is to be closed: `turn-ended` does it. */
  readonly touched: (client: Client) => void;
  readonly setIntake: (client: Client, isOpen: boolean) => void;
  readonly changesCopy: (client: Client, frame: Buffer) => boolean;
  readonly allows: (client: Client, frame: Buffer) => boolean;
  /** What a request proves; undefined: the client must go. */
  readonly authenticate: (client: Client, request: ClientRequest) => Proof | undefined;
}

/**
 * Answers the requests of clients that have a session, in the order of each client. Writes go into the log as they come;
 * reads are answered here, between the client's own writes before and after them.
 */
export class ClientRequests {
  readonly #parts: RequestParts;
  #tree: ReplicatedTree;
  readonly #reader = new WireReader();
  readonly #scratch = new WireWriter();
  /** Output writers without a client. */
  readonly #spare: WireWriter[] = [];
  readonly #nextWriter = (): WireWriter => this.#spare.pop() ?? new WireWriter(256);
  readonly #giveBack = (writer: WireWriter): void => {
    this.#spare.push(writer);
  };

  constructor(tree: ReplicatedTree, parts: RequestParts) {
    this.#tree = tree;
    this.#parts = parts;
  }

  /** Another state has replaced the one before. */
  set tree(tree: ReplicatedTree) {
    this.#tree = tree;
  }

  output(client: Client): WireWriter {
    if (!client.hasOutput) this.#parts.touched(client);
    return client.output(this.#nextWriter);
  }

  takeOutput(client: Client): Buffer | undefined {
    return client.takeOutput(this.#giveBack);
  }

  /** False if the frame is no request. */
  take(client: Client, frame: Buffer, now: Instant): boolean {
    const reader = this.#reader.reset(frame);
    const xid = reader.int();
    const operation = reader.int();
    if (reader.isBroken) return false;
    if (operation === op.ping && xid === pingXid && client.stage === 'open') {
      this.#answer(client, xid, this.#tree.zxid, 0);
      client.sent += 1;
      return true;
    }
    this.#noteLarge(client, 'request', frame, frame.length);
    const isRefused =
      (client.isReader && needsLeader(operation)) || this.#parts.changesCopy(client, frame);
    const refusal = isRefused ? code.readOnly : undefined;
    const request: ClientRequest = { xid, operation, since: now, stage: 'waiting', frame, refusal };
    client.queue.push(request);
    const isTooMuch =
      client.queue.length >= queueMax || this.#parts.batches.waitingBytes > waitingBytesMax;
    if (isTooMuch && !client.isPaused) this.#pause(client, true);
    const isFree = client.barriers === 0;
    if (isBarrier(operation)) client.barriers += 1;
    if (client.stage !== 'open') return true;
    if (client.queue.length === 1) this.#advance(client, now);
    else this.#beginEarly(client, request, isFree);
    return true;
  }

  /** Answers a request with an error when it is its turn. Of its frame there is only the beginning. */
  refuse(client: Client, head: Buffer, now: Instant): void {
    const reader = this.#reader.reset(head);
    const xid = reader.int();
    const operation = reader.int();
    const refusal = code.unreadable;
    client.queue.push({ xid, operation, since: now, stage: 'waiting', frame: noFrame, refusal });
    if (isBarrier(operation)) client.barriers += 1;
    if (client.stage === 'open' && client.queue.length === 1) this.#advance(client, now);
  }

  /** The client's session stands: what it sent behind its connect request can begin. */
  opened(client: Client, now: Instant): void {
    this.#beginQueue(client);
    this.#advance(client, now);
  }

  /** The outcome of the oldest request, which was logged. */
  applied(client: Client, error: number, record: WireWriter, now: Instant): void {
    if (client.stage !== 'open') return;
    const [request] = client.queue;
    assert(request?.stage === 'logged', 'coordination: an outcome without its request');
    if (error === code.sessionMoved || error === code.sessionExpired) {
      this.end(client);
      return;
    }
    const isProof = request.operation === op.auth || request.operation === op.sasl;
    if (!isProof) this.#answer(client, request.xid, this.#tree.zxid, error, record);
    if (request.operation === op.closeSession) this.end(client);
    this.#answered(client, request, now);
    this.#advance(client, now);
  }

  /** This `sync` has seen everything that it must see. */
  isFresh({ client, request }: FreshRead, now: Instant): void {
    request.stage = 'fresh';
    if (client.stage === 'open' && client.queue[0] === request) this.#advance(client, now);
  }

  /** No later request of this client counts; the connection is closed after the last answer. */
  end(client: Client): void {
    client.stage = 'ending';
    client.isClosing = true;
    this.#parts.touched(client);
  }

  /** Answers the oldest requests as far as possible. */
  #advance(client: Client, now: Instant): void {
    let request = client.queue[0];
    while (request !== undefined && client.stage === 'open') {
      if (!this.#perform(client, request)) break;
      this.#answered(client, request, now);
      request = client.queue[0];
    }
  }

  /** The oldest request has its answer. */
  #answered(client: Client, request: ClientRequest, now: Instant): void {
    client.queue.shift();
    this.#parts.latency.add(client.answered(request, this.#tree.zxid, now));
    if (client.isPaused && client.queue.length <= queueLow) this.#pause(client, false);
    if (!isBarrier(request.operation)) return;
    client.barriers -= 1;
    if (client.stage === 'open') this.#beginQueue(client);
  }

  #beginQueue(client: Client): void {
    let isFree = true;
    for (const request of client.queue) {
      this.#beginEarly(client, request, isFree);
      isFree &&= !isBarrier(request.operation);
    }
  }

  /** Sends a request on its way while older ones wait for their answers, if that changes nothing for these. */
  #beginEarly(client: Client, request: ClientRequest, isFree: boolean): void {
    if (request.stage !== 'waiting' || request.refusal !== undefined) return;
    if (request.operation === op.sync) this.#ask(client, request);
    else if (isFree && wayOf(request.operation) === 'write') {
      if (this.#refusalOf(client, request) === undefined) this.#log(client, request);
    }
  }

  /** Asked when a request begins, not when it comes: a password before it must count. A refusal is final. */
  #refusalOf(client: Client, request: ClientRequest): number | undefined {
    if (request.refusal === undefined && !this.#parts.allows(client, request.frame)) {
      request.refusal = code.notAllowed;
    }
    return request.refusal;
  }

  #log(client: Client, request: ClientRequest): void {
    this.#parts.batches.request(client, request.operation, request.frame);
    request.stage = 'logged';
    request.frame = noFrame;
  }

  #ask(client: Client, request: ClientRequest): void {
    request.stage = 'asked';
    this.#parts.reads.add({ client, request });
  }

  /** Handles the oldest request; false if its answer comes later. */
  #perform(client: Client, request: ClientRequest): boolean {
    if (request.stage === 'logged' || request.stage === 'asked') return false;
    const { operation, xid } = request;
    const refusal = this.#refusalOf(client, request);
    if (refusal !== undefined) {
      this.#answer(client, xid, this.#tree.zxid, refusal);
      return true;
    }
    switch (wayOf(operation)) {
      case 'write':
        this.#log(client, request);
        return false;
      case 'read':
        this.#read(client, request);
        return true;
      case 'connection':
        return this.#performOwn(client, request);
      case 'unknown':
        this.#answer(client, xid, this.#tree.zxid, code.unknownOperation);
        this.end(client);
        return true;
    }
  }

  #read(client: Client, { xid, operation, frame }: ClientRequest): void {
    if (client.tree === undefined) return;
    const reader = this.#reader.reset(frame, 8);
    const out = this.output(client);
    // Its own events come before the answer.
    const target = bringsEvents(operation) ? this.#scratch : out;
    const at = beginAnswer(target, xid, this.#tree.zxid);
    const error = this.#tree.read(operation, reader, client.tree, target);
    endAnswer(target, at, error);
    this.#noteLarge(client, 'answer', frame, target.length - at);
    if (target === out) return;
    out.append(target);
    target.truncate();
  }

  #performOwn(client: Client, request: ClientRequest): boolean {
    const { operation, xid } = request;
    switch (operation) {
      case op.sync:
        if (request.stage === 'waiting') {
          this.#ask(client, request);
          return false;
        }
        this.#answerSync(client, request);
        return true;
      case op.closeSession:
        if (client.isReader) {
          // Its session in the tree, if it has one, ends by its timeout.
          this.#answer(client, xid, this.#tree.zxid, 0);
          this.end(client);
          return true;
        }
        this.#parts.batches.close(client);
        request.stage = 'logged';
        return false;
      case op.ping:
        this.#answer(client, xid, this.#tree.zxid, 0);
        return true;
      case op.reconfig:
        this.#answer(client, xid, this.#tree.zxid, code.reconfigDisabled);
        return true;
      default: // `auth` and `sasl`.
        return this.#authenticate(client, request);
    }
  }

  #authenticate(client: Client, request: ClientRequest): boolean {
    const proof = this.#parts.authenticate(client, request);
    const known = client.identities;
    const added = (proof?.identities ?? []).filter(
      ({ scheme: its, id }) => !known.some((own) => own.scheme === its && own.id === id),
    );
    if (proof === undefined || isTooMuch([...known, ...added])) {
      this.#answer(client, request.xid, 0, code.authenticationFailed);
      this.end(client);
      return true;
    }
    client.identities = [...known, ...added];
    // As in ZooKeeper the answer waits for no disk. Later requests wait until the session has the identities.
    this.#answer(client, request.xid, 0, 0, proof.record);
    if (added.length === 0 || client.isReader) return true;
    this.#parts.batches.identify(client, client.identities);
    request.stage = 'logged';
    return false;
  }

  #answerSync(client: Client, { xid, frame }: ClientRequest): void {
    const out = this.output(client);
    const at = beginAnswer(out, xid, this.#tree.zxid);
    const path = this.#reader.reset(frame, 8).text();
    if (this.#reader.isBroken) {
      endAnswer(out, at, code.unreadable);
      return;
    }
    out.data(path);
    endAnswer(out, at, 0);
  }

  #answer(client: Client, xid: number, zxid: number, error: number, record?: WireWriter): void {
    const out = this.output(client);
    const at = beginAnswer(out, xid, zxid);
    if (record !== undefined && error === 0) out.append(record);
    endAnswer(out, at, error);
  }

  /** Larger ones would be refused, here or by the client: the operator should know before that happens. */
  #noteLarge(client: Client, what: 'request' | 'answer', request: Buffer, bytes: number): void {
    if (bytes <= this.#tree.settings.nodeBytesMax / 2) return;
    const { address } = client;
    const path = requestPath(request);
    this.#parts.emit({ kind: 'note', note: { kind: 'large', address, what, path, bytes } });
  }

  #pause(client: Client, isPaused: boolean): void {
    client.isPaused = isPaused;
    this.#parts.setIntake(client, !isPaused);
  }
}

function needsLeader(operation: number): boolean {
  return operation === op.sync || wayOf(operation) === 'write';
}

/** Whether writes behind this request must wait for its answer: it may change their rights, or must not see them. */
function isBarrier(operation: number): boolean {
  const way = wayOf(operation);
  return way !== 'write' && way !== 'read' && operation !== op.ping;
}

/** Every password gives an identity, also a wrong one, and all servers keep those of a session. */
function isTooMuch(identities: readonly Identity[]): boolean {
  const size = identities.reduce((sum, { id }) => sum + id.length, 0);
  return identities.length > identitiesMax || size > identityBytesMax;
}
