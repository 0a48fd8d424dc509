import type { Identity, TreeSettings } from '../tree/contract.ts';
import { BatchWriter } from '../tree/entry.ts';
import type { Client, ConnectRequest } from './client.ts';

/** Operations of the service itself. */
export type Housekeeping = 'expire' | 'tidy' | 'settings';

export type Waiter = Client | Housekeeping;

interface SealedBatch {
  readonly number: number;
  readonly group: Buffer;
  /** The waiters by position. */
  readonly waiters: readonly Waiter[];
}

/** Batches under way at the same time. */
const batchesMax = 3;

/**
 * The operations of this server on their way into the log. What comes while a batch is under way is the next one, so that
 * much work shares few entries. It only leaves earlier when it is at least as large as those under way: when a batch is
 * answered the next requests of all its clients follow, and they must not wait for the first one among them.
 *
 * Batches whose leader is lost are sent to the next leader, and the tree skips a second copy, so every operation takes
 * effect exactly once.
 */
export class OwnBatches {
  readonly #writer: BatchWriter;
  #waiters: Waiter[] = [];
  readonly #underWay: SealedBatch[] = [];
  #underWayCount = 0;
  #last = 0;

  constructor(server: string, run: number) {
    this.#writer = new BatchWriter(server, run);
  }

  /** The batches that were not seen applied yet, to be sent again after a change of leader. */
  get underWay(): readonly Buffer[] {
    return this.#underWay.map(({ group }) => group);
  }

  /** Operations without an outcome so far. */
  get outstanding(): number {
    return this.#writer.count + this.#underWayCount;
  }

  /** Bytes that wait for the next batch. */
  get waitingBytes(): number {
    return this.#writer.bytes;
  }

  request(client: Client, operation: number, frame: Buffer): void {
    const { session, attachment } = client;
    this.#writer.addRequest(session, attachment, operation, frame, 8, frame.length);
    this.#waiters.push(client);
  }

  connect(client: Client, asked: ConnectRequest, timeoutMs: number): void {
    const { identities, password } = client;
    if (asked.session === 0) this.#writer.addOpen(timeoutMs, password, identities);
    else this.#writer.addAttach(asked.session, asked.password, timeoutMs, identities);
    this.#waiters.push(client);
  }

  identify(client: Client, identities: readonly Identity[]): void {
    this.#writer.addIdentities(client.session, client.attachment, identities);
    this.#waiters.push(client);
  }

  close(client: Client): void {
    this.#writer.addClose(client.session, client.attachment);
    this.#waiters.push(client);
  }

  expire(session: number, attachment: number): void {
    this.#writer.addExpire(session, attachment);
    this.#waiters.push('expire');
  }

  tidy(): void {
    this.#writer.addTidy();
    this.#waiters.push('tidy');
  }

  settings(settings: TreeSettings): void {
    this.#writer.addSettings(settings);
    this.#waiters.push('settings');
  }

  /** The next batch, if it is time for one. */
  seal(): Buffer | undefined {
    const { count } = this.#writer;
    if (count === 0 || count < this.#underWayCount) return undefined;
    if (this.#underWay.length >= batchesMax) return undefined;
    this.#last += 1;
    const group = this.#writer.take(this.#last);
    this.#underWay.push({ number: this.#last, group, waiters: this.#waiters });
    this.#underWayCount += count;
    this.#waiters = [];
    return group;
  }

  /** An operation was applied: who waits for it. The last one ends the batch. */
  applied(batch: number, position: number): Waiter | undefined {
    const [sealed] = this.#underWay;
    if (sealed?.number !== batch) return undefined;
    if (position === sealed.waiters.length - 1) this.#endFirst();
    return sealed.waiters[position];
  }

  /** The state came as a snapshot that contains the batches up to this one: their outcomes are lost. */
  skipTo(batch: number): void {
    while ((this.#underWay[0]?.number ?? Infinity) <= batch) this.#endFirst();
  }

  #endFirst(): void {
    this.#underWayCount -= this.#underWay.shift()?.waiters.length ?? 0;
  }
}
