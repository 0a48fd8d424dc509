import { stat } from './node-table.ts';
import { code, op } from './operations.ts';
import { change, type TreeState } from './tree-state.ts';
import { type Watches, type WatchingClient, watch } from './watches.ts';
import type { WireReader, WireWriter } from './wire.ts';

/** The watches that a client names by a number when it checks or removes them. */
const named: readonly number[] = [
  0,
  watch.child,
  watch.data,
  watch.data | watch.child | watch.persistent | watch.recursive,
  watch.persistent,
  watch.recursive,
];

/** Operations about watches alone, and the limit of a client. */
export class WatchRequests {
  readonly #state: TreeState;
  readonly #watches: Watches;
  readonly #clientMax: number;

  constructor(state: TreeState, watches: Watches, clientMax: number) {
    this.#state = state;
    this.#watches = watches;
    this.#clientMax = clientMax;
  }

  /** Sets a watch on a path; `node` is 0 if it is missing. False: the client has too many. */
  add(client: WatchingClient, path: string, node: number, kind: number): boolean {
    if (client.watches >= this.#clientMax && this.#watches.kindsOf(client, path) === 0)
      return false;
    // The node's own text, so that the path is in memory once.
    this.#watches.add(client, node === 0 ? path : this.#state.nodes.path(node), kind);
    return true;
  }

  answer(operation: number, input: WireReader, client: WatchingClient, out: WireWriter): number {
    switch (operation) {
      case op.addWatch:
        return this.#addWatch(input, client, out);
      case op.checkWatches:
      case op.removeWatches:
        return this.#checkOrRemove(operation, input, client);
      case op.setWatches:
      case op.setWatches2:
        return this.#setWatches(operation, input, client);
      default:
        return code.unknownOperation;
    }
  }

  #addWatch(input: WireReader, client: WatchingClient, out: WireWriter): number {
    const path = input.text();
    const kind = [watch.persistent, watch.recursive][input.int()];
    if (input.isBroken || kind === undefined) return code.unreadable;
    if (!this.add(client, path, this.#state.nodes.find(path), kind)) return code.overloaded;
    out.int(code.ok);
    return code.ok;
  }

  #checkOrRemove(operation: number, input: WireReader, client: WatchingClient): number {
    const path = input.text();
    const kinds = named[input.int()] ?? 0;
    if (input.isBroken || kinds === 0) return code.unreadable;
    const isFound =
      operation === op.removeWatches
        ? this.#watches.removeKinds(client, path, kinds)
        : (this.#watches.kindsOf(client, path) & kinds) !== 0;
    return isFound ? code.ok : code.noWatch;
  }

  /**
   * After a reconnect: the watches that the client had, and the last zxid that it has seen. What changed since then is
   * reported immediately, in place of the watch. Persistent watches are only set.
   */
  #setWatches(operation: number, input: WireReader, client: WatchingClient): number {
    const start = input.at;
    const listCount = operation === op.setWatches ? 3 : 5;
    input.long();
    for (let list = 0; list < listCount; list += 1) {
      for (let left = input.int(); left > 0 && !input.isBroken; left -= 1) input.text();
    }
    if (input.isBroken) return code.unreadable;
    input.reset(input.bytes, start, input.end);
    const seen = input.long();
    const restore = [
      (path: string) => this.#restoreData(client, path, seen),
      (path: string) => this.#restoreExist(client, path),
      (path: string) => this.#restoreChild(client, path, seen),
      (path: string) => this.#add(client, path, watch.persistent),
      (path: string) => this.#add(client, path, watch.recursive),
    ];
    for (const each of restore.slice(0, listCount)) {
      for (let left = input.int(); left > 0; left -= 1) each(input.text());
    }
    return code.ok;
  }

  #restoreData(client: WatchingClient, path: string, seen: number): void {
    const node = this.#state.nodes.find(path);
    if (node === 0) this.#watches.notify(client, change.deleted, path, undefined);
    else if (this.#state.nodes.long(node, stat.mzxid) > seen)
      this.#notify(client, change.data, node);
    else this.#add(client, path, watch.data);
  }

  #restoreExist(client: WatchingClient, path: string): void {
    const node = this.#state.nodes.find(path);
    if (node === 0) this.#add(client, path, watch.data);
    else this.#notify(client, change.created, node);
  }

  #restoreChild(client: WatchingClient, path: string, seen: number): void {
    const node = this.#state.nodes.find(path);
    if (node === 0) {
      this.#watches.notify(client, change.deleted, path, undefined);
    } else if (this.#state.nodes.long(node, stat.pzxid) > seen) {
      this.#notify(client, change.children, node);
    } else {
      this.#add(client, path, watch.child);
    }
  }

  #notify(client: WatchingClient, kind: number, node: number): void {
    const { nodes } = this.#state;
    this.#watches.notify(client, kind, nodes.path(node), nodes.acl(node));
  }

  /** A client that had these watches before keeps them, whatever its limit is. */
  #add(client: WatchingClient, path: string, kind: number): void {
    const node = this.#state.nodes.find(path);
    this.#watches.add(client, node === 0 ? path : this.#state.nodes.path(node), kind);
  }
}
