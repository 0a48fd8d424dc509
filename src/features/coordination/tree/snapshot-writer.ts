import { assert } from '../../../base/assert.ts';
import { writeIdentities, writeSettings } from './entry.ts';
import type { TreeState } from './tree-state.ts';
import { WireWriter } from './wire.ts';

/**
 * A snapshot is a sequence of blocks: int length of the rest, byte kind, then the fields. The state without its nodes
 * comes first. The `end` block has the number of nodes, so that a snapshot that was cut off is noticed.
 */
export const block = { state: 1, batch: 2, session: 3, acl: 4, rest: 5, node: 6, end: 7 } as const;

export const snapshotFormat = 1;

/** Numbers of nodes that one piece goes through: less than 1 ms of work. */
const sliceNodes = 500;

/**
 * Writes the state as it is now, in slices, while changes go on: a node that changes before its turn is written first.
 * Each node is written once, and nodes that come later are not.
 */
export class SnapshotWriter implements IterableIterator<Uint8Array> {
  readonly #state: TreeState;
  readonly #end: number;
  #out = new WireWriter(65_536);
  #next = 1;
  #count = 0;
  #isDone = false;

  constructor(state: TreeState) {
    this.#state = state;
    this.#end = state.nodes.end;
    this.#writeState();
    state.nodes.beginSnapshot((node) => this.#writeNode(node));
  }

  [Symbol.iterator](): this {
    return this;
  }

  next(): IteratorResult<Uint8Array, undefined> {
    if (this.#isDone) return { done: true, value: undefined };
    const { nodes } = this.#state;
    const sliceEnd = Math.min(this.#next + sliceNodes, this.#end);
    for (; this.#next < sliceEnd; this.#next += 1) {
      if (nodes.path(this.#next) !== '') nodes.changing(this.#next);
    }
    if (this.#next === this.#end) this.#finish();
    return { done: false, value: this.#out.take(this.#isDone ? 0 : this.#out.length) };
  }

  return(): IteratorResult<Uint8Array, undefined> {
    if (!this.#isDone) this.#state.nodes.endSnapshot();
    this.#isDone = true;
    return { done: true, value: undefined };
  }

  #finish(): void {
    this.return();
    this.#write(block.end, (out) => out.int(this.#count));
  }

  #writeState(): void {
    const { zxid, clockMs, passedMs, settings, batches, sessions, acls, due } = this.#state;
    this.#write(block.state, (out) => {
      out.int(snapshotFormat);
      for (const value of [zxid, clockMs, passedMs]) out.long(value);
      writeSettings(out, settings);
    });
    for (const [server, { run, batch }] of batches) {
      this.#write(block.batch, (out) => {
        out.data(server);
        out.long(run);
        out.long(batch);
      });
    }
    for (const session of sessions.values()) {
      this.#write(block.session, (out) => {
        for (const value of [session.id, session.run, session.attachment]) out.long(value);
        out.int(session.timeoutMs);
        out.data(session.password);
        out.data(session.server);
        writeIdentities(out, session.identities);
      });
    }
    let number = 0;
    for (const acl of acls.values()) {
      acl.number = number;
      number += 1;
      this.#write(block.acl, (out) => out.data(acl.encoded));
    }
    for (const [node, { restMs, since }] of due.entries()) {
      this.#write(block.rest, (out) => {
        out.int(node);
        out.long(restMs);
        out.long(since ?? -1);
      });
    }
  }

  #writeNode(node: number): void {
    const { nodes } = this.#state;
    assert(node < this.#end, 'a node is newer than the snapshot');
    this.#count += 1;
    const out = this.#out;
    const start = out.reserve(4);
    out.byte(block.node);
    out.int(node);
    out.int(nodes.parent(node));
    out.int(nodes.acl(node).number);
    out.int(nodes.creates(node));
    out.byte(nodes.kind(node));
    nodes.writeStat(node, out);
    out.data(nodes.path(node));
    out.data(nodes.data(node));
    out.setInt(start, out.length - start - 4);
  }

  #write(kind: number, fields: (out: WireWriter) => void): void {
    const start = this.#out.reserve(4);
    this.#out.byte(kind);
    fields(this.#out);
    this.#out.setInt(start, this.#out.length - start - 4);
  }
}
