import { right } from './acl.ts';
import { userOf } from './identities.ts';
import { writeEnd, writeError, writeHeader } from './multi.ts';
import { type NodeTable, stat } from './node-table.ts';
import { code, op } from './operations.ts';
import { visitSubtree } from './quotas.ts';
import type { SessionState } from './session-state.ts';
import type { TreeState } from './tree-state.ts';
import type { WatchRequests } from './watch-requests.ts';
import { type WatchingClient, watch } from './watches.ts';
import type { WireReader, WireWriter } from './wire.ts';

/** Operations that the server of the client answers from its own state. */
export class Reads {
  readonly #nodes: NodeTable;
  readonly #sessions: ReadonlyMap<number, SessionState>;
  readonly #watches: WatchRequests;

  constructor(state: TreeState, watches: WatchRequests) {
    this.#nodes = state.nodes;
    this.#sessions = state.sessions;
    this.#watches = watches;
  }

  /** Appends the record of the answer and returns the error code; after an error nothing is appended. */
  read(operation: number, input: WireReader, client: WatchingClient, out: WireWriter): number {
    switch (operation) {
      case op.exists:
        return this.#exists(input, client, out);
      case op.getData:
        return this.#getData(input, client, out, true);
      case op.getChildren:
      case op.getChildren2:
        return this.#getChildren(operation, input, client, out, true);
      case op.getAcl:
        return this.#getAcl(input, client, out);
      case op.getAllChildrenNumber:
        return this.#getAllChildrenNumber(input, client, out);
      case op.getEphemerals:
        return this.#getEphemerals(input, client, out);
      case op.multiRead:
        return this.#multiRead(input, client, out);
      case op.whoAmI:
        return whoAmI(client, out);
      default:
        return this.#watches.answer(operation, input, client, out);
    }
  }

  #exists(input: WireReader, client: WatchingClient, out: WireWriter): number {
    const path = input.text();
    const isWatched = input.bool();
    if (input.isBroken) return code.unreadable;
    if (path.includes('\0')) return code.badArguments;
    const node = this.#nodes.find(path);
    if (node !== 0 && !this.#mayRead(node, client)) return code.notAllowed;
    if (isWatched && !this.#watches.add(client, path, node, watch.data)) return code.overloaded;
    if (node === 0) return code.noNode;
    this.#nodes.writeStat(node, out);
    return code.ok;
  }

  #getData(input: WireReader, client: WatchingClient, out: WireWriter, mayWatch: boolean): number {
    const path = input.text();
    const isWatched = input.bool() && mayWatch;
    if (input.isBroken) return code.unreadable;
    const node = this.#nodes.find(path);
    if (node === 0) return code.noNode;
    if (!this.#mayRead(node, client)) return code.notAllowed;
    if (isWatched && !this.#watches.add(client, path, node, watch.data)) return code.overloaded;
    out.data(this.#nodes.data(node));
    this.#nodes.writeStat(node, out);
    return code.ok;
  }

  #getChildren(
    operation: number,
    input: WireReader,
    client: WatchingClient,
    out: WireWriter,
    mayWatch: boolean,
  ): number {
    const nodes = this.#nodes;
    const path = input.text();
    const isWatched = input.bool() && mayWatch;
    if (input.isBroken) return code.unreadable;
    const node = nodes.find(path);
    if (node === 0) return code.noNode;
    if (!this.#mayRead(node, client)) return code.notAllowed;
    if (isWatched && !this.#watches.add(client, path, node, watch.child)) return code.overloaded;
    out.int(nodes.int(node, stat.numChildren));
    const nameAt = path.length === 1 ? 1 : path.length + 1;
    for (let child = nodes.firstChild(node); child !== 0; child = nodes.nextSibling(child)) {
      out.data(nodes.path(child).slice(nameAt));
    }
    if (operation === op.getChildren2) nodes.writeStat(node, out);
    return code.ok;
  }

  #getAcl(input: WireReader, client: WatchingClient, out: WireWriter): number {
    const path = input.text();
    if (input.isBroken) return code.unreadable;
    const node = this.#nodes.find(path);
    if (node === 0) return code.noNode;
    const acl = this.#nodes.acl(node);
    const { identities } = client.session;
    if (!acl.allows(right.read | right.admin, identities)) return code.notAllowed;
    out.raw(acl.allows(right.admin, identities) ? acl.encoded : acl.masked);
    this.#nodes.writeStat(node, out);
    return code.ok;
  }

  #getAllChildrenNumber(input: WireReader, client: WatchingClient, out: WireWriter): number {
    const path = input.text();
    if (input.isBroken) return code.unreadable;
    const node = this.#nodes.find(path);
    if (node === 0) return code.noNode;
    if (!this.#mayRead(node, client)) return code.notAllowed;
    let count = -1;
    if (path === '/') {
      count += this.#nodes.count;
    } else {
      visitSubtree(this.#nodes, node, () => {
        count += 1;
      });
    }
    out.int(count);
    return code.ok;
  }

  /** A prefix is no path: `/a` fits `/ab`, too. */
  #getEphemerals(input: WireReader, client: WatchingClient, out: WireWriter): number {
    const prefix = input.data() ?? '';
    if (input.isBroken) return code.unreadable;
    const own = this.#sessions.get(client.session.id)?.ephemerals ?? [];
    const all = [...own].map((node) => this.#nodes.path(node));
    const found = /^\s*\/?\s*$/.test(prefix) ? all : all.filter((path) => path.startsWith(prefix));
    out.int(found.length);
    for (const path of found) out.data(path);
    return code.ok;
  }

  /** Each read succeeds or fails alone. They set no watches. */
  #multiRead(input: WireReader, client: WatchingClient, out: WireWriter): number {
    const start = out.length;
    for (;;) {
      const operation = input.int();
      const isEnd = input.bool();
      input.int();
      if (isEnd && !input.isBroken) break;
      const answerAt = out.length;
      writeHeader(out, operation, false, code.ok);
      const error =
        operation === op.getData
          ? this.#getData(input, client, out, false)
          : operation === op.getChildren
            ? this.#getChildren(operation, input, client, out, false)
            : code.unreadable;
      if (error === code.unreadable) {
        out.truncate(start);
        return code.unreadable;
      }
      if (error !== code.ok) {
        out.truncate(answerAt);
        writeError(out, error);
      }
    }
    writeEnd(out);
    return code.ok;
  }

  #mayRead(node: number, client: WatchingClient): boolean {
    return this.#nodes.acl(node).allows(right.read, client.session.identities);
  }
}

function whoAmI({ session }: WatchingClient, out: WireWriter): number {
  out.int(session.identities.length);
  for (const identity of session.identities) {
    out.data(identity.scheme);
    out.data(userOf(identity));
  }
  return code.ok;
}
