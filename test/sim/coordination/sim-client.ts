import type { Prng } from '../../../src/base/prng.ts';
import { op } from '../../../src/features/coordination/tree/operations.ts';
import { WireReader, type WireWriter } from '../../../src/features/coordination/tree/wire.ts';
import type { EventQueue } from '../event-queue.ts';
import {
  type Answer,
  connectFrame,
  eventXid,
  framesOf,
  pingXid,
  readAnswer,
  requestFrame,
} from './client-codec.ts';
import type { SimGroup } from './sim-group.ts';

const askedTimeoutMs = 4000;
/** Longer than any fault: a server without a leader closes the connection before. */
const answerMaxMs = 6000;
const noSession = { id: 0, password: '\0'.repeat(16), timeoutMs: askedTimeoutMs };

/** Called with the answer, or with undefined where the connection ended before it came. */
export type OnAnswer = (answer: Answer | undefined) => void;

interface Pending {
  readonly xid: number;
  readonly isWrite: boolean;
  readonly sentAt: number;
  readonly onAnswer: OnAnswer;
}

export interface ClientEvents {
  /** A session stands. `isNew`: another one than before. */
  readonly connected: (isNew: boolean) => void;
  readonly event: (type: number, path: string) => void;
  readonly fail: (text: string) => void;
}

/** A client as the libraries are: one session, requests one after the other, another server when one is lost. */
export class SimClient {
  readonly name: string;
  readonly #group: SimGroup;
  readonly #queue: EventQueue;
  readonly #prng: Prng;
  readonly #events: ClientEvents;
  #session = noSession;
  #connection: number | undefined;
  #isOpen = false;
  #pending: Pending[] = [];
  #xid = 0;
  #heardAt = 0;
  #sentAt = 0;
  /** The last change of which a server has spoken. */
  lastZxid = 0;
  disconnects = 0;
  expired = 0;

  constructor(name: string, group: SimGroup, queue: EventQueue, prng: Prng, events: ClientEvents) {
    this.name = name;
    this.#group = group;
    this.#queue = queue;
    this.#prng = prng;
    this.#events = events;
    this.#connect();
    this.#watch();
  }

  get isOpen(): boolean {
    return this.#isOpen;
  }

  get outstanding(): number {
    return this.#pending.length;
  }

  get session(): number {
    return this.#session.id;
  }

  request(operation: number, record: (out: WireWriter) => void, onAnswer: OnAnswer): void {
    const connection = this.#connection;
    if (connection === undefined || !this.#isOpen) {
      onAnswer(undefined);
      return;
    }
    this.#xid += 1;
    const isWrite = writes.has(operation);
    this.#pending.push({ xid: this.#xid, isWrite, sentAt: this.#queue.now, onAnswer });
    this.#send(connection, requestFrame(this.#xid, operation, record));
  }

  /** Goes to another server, as clients do when their load is to be spread. */
  move(): void {
    this.#lost(true);
  }

  #send(connection: number, frame: Buffer): void {
    this.#sentAt = this.#queue.now;
    this.#group.fromClient(connection, frame);
  }

  #connect(): void {
    const node = this.#prng.pick(this.#group.nodes);
    const connection = this.#group.connect(node, {
      received: (bytes) => {
        if (this.#connection === connection) this.#received(bytes);
      },
      closed: () => {
        if (this.#connection === connection) this.#lost(false);
      },
    });
    if (connection === undefined) {
      this.#queue.after(this.#prng.integer(10, 100), () => this.#connect());
      return;
    }
    this.#connection = connection;
    this.#heardAt = Math.max(this.#heardAt, this.#queue.now - this.#session.timeoutMs / 3);
    const { id, password } = this.#session;
    this.#send(connection, connectFrame(this.lastZxid, askedTimeoutMs, id, password));
  }

  #received(bytes: Buffer): void {
    for (const frame of framesOf(bytes)) {
      if (this.#connection === undefined) return;
      if (this.#isOpen) this.#answered(readAnswer(frame));
      else this.#connected(new WireReader().reset(frame));
    }
  }

  #connected(answer: WireReader): void {
    answer.int();
    const timeoutMs = answer.int();
    const id = answer.long();
    const password = answer.data() ?? '';
    if (timeoutMs === 0) {
      const silentMs = this.#queue.now - this.#lastAnswerAt;
      if (silentMs < this.#session.timeoutMs * 0.95) {
        this.#events.fail(`${this.name} lost its session after ${Math.round(silentMs)} ms`);
      }
      this.expired += 1;
      this.#session = noSession;
      this.lastZxid = 0;
      this.#lost(true);
      return;
    }
    const isNew = id !== this.#session.id;
    this.#session = { id, password, timeoutMs };
    this.#isOpen = true;
    this.#heard();
    this.#events.connected(isNew);
  }

  #lastAnswerAt = 0;

  #heard(): void {
    this.#heardAt = this.#queue.now;
    this.#lastAnswerAt = this.#queue.now;
  }

  #answered(answer: Answer): void {
    this.#heard();
    const { xid, zxid, error } = answer;
    if (zxid < this.lastZxid && xid !== eventXid) {
      this.#events.fail(`${this.name}: zxid ${zxid} after ${this.lastZxid}`);
    }
    if (xid === eventXid) {
      const type = answer.record.int();
      answer.record.int();
      this.#events.event(type, answer.record.text());
      return;
    }
    const before = this.lastZxid;
    this.lastZxid = Math.max(zxid, before);
    if (xid === pingXid) return;
    const request = this.#pending.shift();
    if (request?.xid !== xid) {
      this.#events.fail(`${this.name}: answer ${xid} in place of ${request?.xid}`);
      return;
    }
    if (request.isWrite && error === 0 && zxid <= before) {
      this.#events.fail(`${this.name}: a write at ${zxid} after an answer of ${before}`);
    }
    request.onAnswer(answer);
  }

  #lost(isOwn: boolean): void {
    const connection = this.#connection;
    this.#connection = undefined;
    this.#isOpen = false;
    if (connection !== undefined && isOwn) this.#group.disconnect(connection);
    if (!isOwn) this.disconnects += 1;
    const pending = this.#pending;
    this.#pending = [];
    for (const { onAnswer } of pending) onAnswer(undefined);
    this.#queue.after(this.#prng.integer(1, 200), () => this.#connect());
  }

  /** Pings when it has sent nothing, and leaves a server that is silent for two thirds of the timeout. */
  #watch(): void {
    const { timeoutMs } = this.#session;
    this.#queue.after(timeoutMs / 6, () => {
      const { now } = this.#queue;
      const [oldest] = this.#pending;
      if (oldest !== undefined && now - oldest.sentAt > answerMaxMs) {
        this.#events.fail(`${this.name} has no answer after ${Math.round(now - oldest.sentAt)} ms`);
      }
      const connection = this.#connection;
      if (connection !== undefined && now - this.#heardAt > (timeoutMs * 2) / 3) this.#lost(true);
      else if (connection !== undefined && this.#isOpen && now - this.#sentAt > timeoutMs / 6) {
        this.#send(
          connection,
          requestFrame(pingXid, op.ping, () => {}),
        );
      }
      this.#watch();
    });
  }
}

const writes: ReadonlySet<number> = new Set([op.create, op.delete, op.setData]);
