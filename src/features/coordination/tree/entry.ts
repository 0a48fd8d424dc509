import type { Identity, TreeSettings } from './contract.ts';
import { bufferOf, type WireReader, WireWriter } from './wire.ts';

/*
 * An entry of the log:
 *
 *   entry      long wall clock of the leader (ms), long ms since its last entry, then groups
 *   group      int length of the rest, text server, long run, long batch, int count, then operations
 *   operation  byte kind, then its fields
 *
 * Each server numbers the batches of one run from 1. The tree applies a batch only if it is the next one of that run,
 * so a server may send a batch again when it does not know whether it was lost with a leader.
 */

export const operationKind = {
  /** A client's write, as it came. */
  request: 1,
  /** A new session. */
  open: 2,
  /** A session comes to this server. */
  attach: 3,
  /** A client has proved another identity. */
  identify: 4,
  /** The client ends its session. */
  close: 5,
  /** The session ends because its client was silent. */
  expire: 6,
  /** Delete the containers and TTL nodes that are due. */
  tidy: 7,
  settings: 8,
} as const;

export function writeIdentities(out: WireWriter, identities: readonly Identity[]): void {
  out.int(identities.length);
  for (const { scheme, id } of identities) {
    out.data(scheme);
    out.data(id);
  }
}

export function readIdentities(input: WireReader): readonly Identity[] {
  const identities: Identity[] = [];
  for (let left = input.int(); left > 0 && !input.isBroken; left -= 1) {
    identities.push({ scheme: input.text(), id: input.text() });
  }
  return identities;
}

export function writeSettings(out: WireWriter, settings: TreeSettings): void {
  out.long(settings.nodesMax);
  out.long(settings.bytesMax);
  out.long(settings.nodeBytesMax);
  out.data(settings.members);
}

export function readSettings(input: WireReader): TreeSettings {
  return {
    nodesMax: input.long(),
    bytesMax: input.long(),
    nodeBytesMax: input.long(),
    members: input.text(),
  };
}

/**
 * Collects the operations of one server for the next entry. Each `add…` returns the position of the operation, by which
 * its outcome is reported.
 */
export class BatchWriter {
  readonly #out = new WireWriter(16_384);
  readonly #server: string;
  readonly #run: number;
  #count = 0;

  /** `run` must be greater than in all former starts of this server. */
  constructor(server: string, run: number) {
    this.#server = server;
    this.#run = run;
    this.#begin();
  }

  get count(): number {
    return this.#count;
  }

  /** Length of the group so far. */
  get bytes(): number {
    return this.#out.length;
  }

  /** A write of a client; its record is the part of `frame` from `start` to `end`. */
  addRequest(
    session: number,
    attachment: number,
    operation: number,
    frame: Buffer,
    start: number,
    end: number,
  ): number {
    const out = this.#out;
    out.byte(operationKind.request);
    out.long(session);
    out.long(attachment);
    out.int(operation);
    out.int(end - start);
    out.copy(frame, start, end);
    return this.#next();
  }

  /** The outcome's record is the new session's id, a long, which is also the number of its first attachment. */
  addOpen(timeoutMs: number, password: string, identities: readonly Identity[]): number {
    this.#out.byte(operationKind.open);
    this.#out.int(timeoutMs);
    this.#out.data(password);
    writeIdentities(this.#out, identities);
    return this.#next();
  }

  /**
   * The outcome's record is the number of the attachment, a long; its error is -112 if there is no such session, or it
   * has another password.
   */
  addAttach(
    session: number,
    password: string,
    timeoutMs: number,
    identities: readonly Identity[],
  ): number {
    this.#out.byte(operationKind.attach);
    this.#out.long(session);
    this.#out.int(timeoutMs);
    this.#out.data(password);
    writeIdentities(this.#out, identities);
    return this.#next();
  }

  addIdentities(session: number, attachment: number, identities: readonly Identity[]): number {
    this.#session(operationKind.identify, session, attachment);
    writeIdentities(this.#out, identities);
    return this.#next();
  }

  addClose(session: number, attachment: number): number {
    this.#session(operationKind.close, session, attachment);
    return this.#next();
  }

  /** The step has no effect if the session was attached again in the meantime. */
  addExpire(session: number, attachment: number): number {
    this.#session(operationKind.expire, session, attachment);
    return this.#next();
  }

  /** The leader adds this when `Tree.tidyInMs` says so. */
  addTidy(): number {
    this.#out.byte(operationKind.tidy);
    return this.#next();
  }

  /** The leader adds this when its settings are not those of the tree. */
  addSettings(settings: TreeSettings): number {
    this.#out.byte(operationKind.settings);
    writeSettings(this.#out, settings);
    return this.#next();
  }

  /** The group with this number, for `entryOf`. The writer continues with an empty one. */
  take(batch: number): Buffer {
    const out = this.#out;
    const countAt = 4 + 4 + this.#server.length + 8 + 8;
    out.setInt(0, out.length - 4);
    out.setLong(countAt - 8, batch);
    out.setInt(countAt, this.#count);
    const group = Buffer.from(out.bytes.subarray(0, out.length));
    this.#begin();
    return group;
  }

  #session(kind: number, session: number, attachment: number): void {
    this.#out.byte(kind);
    this.#out.long(session);
    this.#out.long(attachment);
  }

  #next(): number {
    this.#count += 1;
    return this.#count - 1;
  }

  #begin(): void {
    this.#count = 0;
    this.#out.truncate();
    this.#out.int(0);
    this.#out.data(this.#server);
    this.#out.long(this.#run);
    this.#out.long(0);
    this.#out.int(0);
  }
}

/**
 * One entry of the groups of all servers. `passedMs` is the time since the leader appended its last entry, by its
 * monotonic clock, and 0 in the first entry of a leader: TTL nodes and containers become due by the sum, so that a
 * wall clock that is set deletes nothing.
 */
export function entryOf(
  wallClockMs: number,
  passedMs: number,
  groups: readonly Uint8Array[],
): Buffer {
  const out = new WireWriter(groups.reduce((sum, group) => sum + group.length, 16));
  out.long(wallClockMs);
  out.long(passedMs);
  for (const group of groups) out.copy(bufferOf(group));
  return out.take();
}
