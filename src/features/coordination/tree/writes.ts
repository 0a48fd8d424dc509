import { type Acl, right, skipAcl } from './acl.ts';
import { nodeKind, stat } from './node-table.ts';
import { code, op } from './operations.ts';
import { isValidPath, parentOf, sequenceText } from './path.ts';
import { isGoodQuota } from './quotas.ts';
import type { SessionState } from './session-state.ts';
import type { TreeState } from './tree-state.ts';
import type { WireReader, WireWriter } from './wire.ts';

/** The longest time to live, about 34 years: ZooKeeper has 40 bits for it. */
const ttlMaxMs = 0xff_ffff_ffff;

/** Nodes that the tree needs itself. */
const fixedPaths: ReadonlySet<string> = new Set([
  '/',
  '/zookeeper',
  '/zookeeper/quota',
  '/zookeeper/config',
]);

/** How a create operation makes its node: the flags of the protocol, by the operation that may have them. */
interface CreateMode {
  readonly kind: number;
  readonly isSequential: boolean;
}

const modes: readonly CreateMode[] = [
  { kind: nodeKind.persistent, isSequential: false },
  { kind: nodeKind.ephemeral, isSequential: false },
  { kind: nodeKind.persistent, isSequential: true },
  { kind: nodeKind.ephemeral, isSequential: true },
  // The flag of containers. Only their own operation makes one: with another one, ZooKeeper makes a persistent node.
  { kind: nodeKind.persistent, isSequential: false },
  { kind: nodeKind.ttl, isSequential: false },
  { kind: nodeKind.ttl, isSequential: true },
];

/**
 * Single changes of the tree, with ZooKeeper's checks in ZooKeeper's order: clients depend on which error comes first.
 * Each method reads the record of a request, appends that of the answer, and returns the error code; after an error the
 * tree is unchanged and nothing is appended.
 */
export class Writes {
  readonly #state: TreeState;

  constructor(state: TreeState) {
    this.#state = state;
  }

  /** One of the operations that may stand in a `multi`. */
  apply(operation: number, input: WireReader, session: SessionState, out: WireWriter): number {
    switch (operation) {
      case op.setData:
        return this.#setData(input, session, out);
      case op.delete:
        return this.#delete(input, session);
      case op.check:
        return this.#check(input, session);
      default:
        return this.#create(operation, input, session, out);
    }
  }

  setAcl(input: WireReader, session: SessionState, out: WireWriter): number {
    const { nodes, acls } = this.#state;
    const path = input.text();
    const aclAt = input.at;
    skipAcl(input);
    const version = input.int();
    if (input.isBroken) return code.unreadable;
    if (!isValidPath(path)) return code.badArguments;
    const acl = acls.read(input.reset(input.bytes, aclAt, input.end), session.identities);
    if (acl === undefined) return code.badAcl;
    const node = nodes.find(path);
    if (node === 0) return code.noNode;
    if (!nodes.acl(node).allows(right.admin, session.identities)) return code.notAllowed;
    const current = nodes.int(node, stat.aversion);
    if (version !== -1 && version !== current) return code.wrongVersion;
    this.#state.setAcl(node, acl, nextVersion(current));
    nodes.writeStat(node, out);
    return code.ok;
  }

  #create(operation: number, input: WireReader, session: SessionState, out: WireWriter): number {
    const path = input.text();
    const data = input.data();
    const aclAt = input.at;
    skipAcl(input);
    const mode = modes[input.int()];
    const ttlMs = operation === op.createTtl ? input.long() : 0;
    if (input.isBroken) return code.unreadable;
    if (mode === undefined || !isModeOf(operation, mode, ttlMs)) return code.badArguments;
    if (!path.includes('/') || path.includes('\0')) return code.badArguments;
    const after = input.at;
    const acl = this.#state.acls.read(
      input.reset(input.bytes, aclAt, input.end),
      session.identities,
    );
    input.reset(input.bytes, after, input.end);
    if (acl === undefined) return code.badAcl;
    const kind = operation === op.createContainer ? nodeKind.container : mode.kind;
    return this.#add(operation, { path, data, acl, kind, ttlMs, mode }, session, out);
  }

  #add(
    operation: number,
    { path: sent, data, acl, kind, ttlMs, mode }: NewNode,
    session: SessionState,
    out: WireWriter,
  ): number {
    const { nodes } = this.#state;
    const parent = nodes.find(parentOf(sent));
    if (parent === 0) return code.noNode;
    if (!nodes.acl(parent).allows(right.create, session.identities)) return code.notAllowed;
    const path = mode.isSequential ? sent + sequenceText(nodes.creates(parent)) : sent;
    if (!isValidPath(path)) return code.badArguments;
    if (nodes.find(path) !== 0) return code.exists;
    if (nodes.kind(parent) === nodeKind.ephemeral) return code.parentIsEphemeral;
    if (!isGoodQuota(path, data)) return code.badArguments;
    if (!this.#hasRoom(path, 1, data?.length ?? 0, path.length)) return code.quotaExceeded;
    const node = this.#state.create(path, parent, data, acl, kind, session.id, ttlMs);
    out.data(path);
    if (operation !== op.create) nodes.writeStat(node, out);
    return code.ok;
  }

  #delete(input: WireReader, session: SessionState): number {
    const { nodes } = this.#state;
    const path = input.text();
    const version = input.int();
    if (input.isBroken) return code.unreadable;
    if (!path.includes('/') || path.includes('\0') || fixedPaths.has(path)) {
      return code.badArguments;
    }
    const parent = nodes.find(parentOf(path));
    if (parent === 0) return code.noNode;
    if (!nodes.acl(parent).allows(right.delete, session.identities)) return code.notAllowed;
    const node = nodes.find(path);
    if (node === 0) return code.noNode;
    if (version !== -1 && version !== nodes.int(node, stat.version)) return code.wrongVersion;
    if (nodes.firstChild(node) !== 0) return code.hasChildren;
    this.#state.delete(node);
    return code.ok;
  }

  #setData(input: WireReader, session: SessionState, out: WireWriter): number {
    const { nodes } = this.#state;
    const path = input.text();
    const data = input.data();
    const version = input.int();
    if (input.isBroken) return code.unreadable;
    const node = nodes.find(path);
    if (node === 0) return isValidPath(path) ? code.noNode : code.badArguments;
    if (!nodes.acl(node).allows(right.write, session.identities)) return code.notAllowed;
    if (!isGoodQuota(path, data)) return code.badArguments;
    const growth = (data?.length ?? 0) - nodes.int(node, stat.dataLength);
    if (growth > 0 && !this.#hasRoom(path, 0, growth, 0, data?.length)) return code.quotaExceeded;
    const current = nodes.int(node, stat.version);
    if (version !== -1 && version !== current) return code.wrongVersion;
    this.#state.setData(node, data, nextVersion(current));
    nodes.writeStat(node, out);
    return code.ok;
  }

  #check(input: WireReader, session: SessionState): number {
    const { nodes } = this.#state;
    const path = input.text();
    const version = input.int();
    if (input.isBroken) return code.unreadable;
    const node = nodes.find(path);
    if (node === 0) return isValidPath(path) ? code.noNode : code.badArguments;
    if (!nodes.acl(node).allows(right.read, session.identities)) return code.notAllowed;
    return version !== -1 && version !== nodes.int(node, stat.version)
      ? code.wrongVersion
      : code.ok;
  }

  /** Whether the limits of the tree and the quotas of the path let it grow by so much. */
  #hasRoom(
    path: string,
    nodes: number,
    dataBytes: number,
    pathBytes: number,
    length: number = dataBytes,
  ): boolean {
    const { settings, bytes, nodes: table, quotas } = this.#state;
    return (
      length <= settings.nodeBytesMax &&
      table.count + nodes <= settings.nodesMax &&
      bytes + dataBytes + pathBytes <= settings.bytesMax &&
      quotas.hasRoom(path, nodes, dataBytes)
    );
  }
}

interface NewNode {
  readonly path: string;
  readonly data: string | undefined;
  readonly acl: Acl;
  readonly kind: number;
  readonly ttlMs: number;
  readonly mode: CreateMode;
}

/** TTL nodes have an operation of their own, and need a time. */
function isModeOf(operation: number, mode: CreateMode, ttlMs: number): boolean {
  if (operation !== op.createTtl) return mode.kind !== nodeKind.ttl;
  return mode.kind === nodeKind.ttl && ttlMs > 0 && ttlMs <= ttlMaxMs;
}

/** A version is never -1 again after it has overflowed, because that means any version. */
function nextVersion(version: number): number {
  const next = (version + 1) | 0;
  return next === -1 ? 0 : next;
}
