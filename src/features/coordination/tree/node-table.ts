import type { Acl } from './acl.ts';
import { IntTable } from './int-table.ts';
import { PathIndex } from './path-index.ts';
import { putInt, putLong, type WireWriter } from './wire.ts';

/** Offsets in a `Stat`, which each node has in the form in which clients get it. */
export const stat = {
  czxid: 0,
  mzxid: 8,
  ctime: 16,
  mtime: 24,
  version: 32,
  cversion: 36,
  aversion: 40,
  ephemeralOwner: 44,
  dataLength: 52,
  numChildren: 56,
  pzxid: 60,
} as const;
export const statBytes = 68;

export const nodeKind = { persistent: 0, ephemeral: 1, container: 2, ttl: 3 } as const;

/** Fields of the links of a node. The first one is the free list's while there is no node. */
const link = {
  next: 0,
  previous: 1,
  parent: 2,
  firstChild: 3,
  kind: 4,
  /** Number of children ever created: the counter of sequential nodes. */
  creates: 5,
  /** The last snapshot that has the node, or did not need it. */
  saved: 6,
} as const;

const pageBits = 12;
const pageMask = (1 << pageBits) - 1;
const upperHalf = 0x1_0000_0000;

export interface StoredNode {
  readonly path: string;
  /** 0 for the root. */
  readonly parent: number;
  readonly data: string | undefined;
  readonly acl: Acl;
  readonly kind: number;
  readonly creates: number;
  readonly stat: Buffer;
}

/**
 * The nodes, each with a number. A node has no object: its numbers are outside the JavaScript heap, and its path and data
 * are strings of one byte a character, which take little memory and cannot change while a snapshot needs them.
 */
export class NodeTable {
  readonly #links = new IntTable(7);
  readonly #stats: Buffer[] = [];
  readonly #paths: string[] = [''];
  readonly #data: (string | undefined)[] = [undefined];
  readonly #acls: (Acl | undefined)[] = [undefined];
  readonly #index = new PathIndex();
  #snapshot = 0;
  #save: ((node: number) => void) | undefined;

  get count(): number {
    return this.#links.count;
  }

  /** All numbers of nodes are smaller. */
  get end(): number {
    return this.#links.end;
  }

  /** The node with this path; 0: there is none. */
  find(path: string): number {
    return this.#index.get(path);
  }

  /** Empty if there is no node with this number. */
  path(node: number): string {
    return this.#paths[node] ?? '';
  }

  data(node: number): string | undefined {
    return this.#data[node];
  }

  acl(node: number): Acl {
    return this.#acls[node] as Acl;
  }

  kind(node: number): number {
    return this.#links.get(node, link.kind);
  }

  parent(node: number): number {
    return this.#links.get(node, link.parent);
  }

  firstChild(node: number): number {
    return this.#links.get(node, link.firstChild);
  }

  nextSibling(node: number): number {
    return this.#links.get(node, link.next);
  }

  creates(node: number): number {
    return this.#links.get(node, link.creates);
  }

  int(node: number, field: number): number {
    return this.#page(node).readInt32BE((node & pageMask) * statBytes + field);
  }

  long(node: number, field: number): number {
    const page = this.#page(node);
    const at = (node & pageMask) * statBytes + field;
    return page.readInt32BE(at) * upperHalf + page.readUInt32BE(at + 4);
  }

  writeStat(node: number, out: WireWriter): void {
    const start = (node & pageMask) * statBytes;
    out.copy(this.#page(node), start, start + statBytes);
  }

  copyStat(node: number): Buffer {
    const start = (node & pageMask) * statBytes;
    return Buffer.from(this.#page(node).subarray(start, start + statBytes));
  }

  /** Adds a node below another one (0: the root). Its Stat is zeros but for the length of its data. */
  add(path: string, parent: number, data: string | undefined, acl: Acl, kind: number): number {
    const node = this.#links.add();
    this.#links.set(node, link.saved, this.#snapshot);
    this.#fill(node, path, data, acl, kind);
    this.#join(node, parent);
    this.#putInt(node, stat.dataLength, data?.length ?? 0);
    return node;
  }

  /** All that belongs to the node alone. */
  copy(node: number): StoredNode {
    return {
      path: this.path(node),
      parent: this.parent(node),
      data: this.data(node),
      acl: this.acl(node),
      kind: this.kind(node),
      creates: this.creates(node),
      stat: this.copyStat(node),
    };
  }

  /** Adds a node that was removed, with the number that was free last. */
  putBack(stored: StoredNode): number {
    const node = this.#links.add();
    this.#links.set(node, link.saved, this.#snapshot);
    this.#load(node, stored);
    return node;
  }

  /** Adds a node of a snapshot with its number there; its parent may follow later. `adopt` must be called at the end. */
  load(node: number, stored: StoredNode): void {
    this.#links.extend(Math.max(node, stored.parent));
    this.#load(node, stored);
  }

  adopt(): void {
    this.#links.adopt((node) => this.path(node) !== '');
  }

  /** Removes a node without children. */
  remove(node: number): void {
    this.changing(node);
    const links = this.#links;
    const next = links.get(node, link.next);
    const previous = links.get(node, link.previous);
    if (next !== 0) links.set(next, link.previous, previous);
    if (previous !== 0) links.set(previous, link.next, next);
    else links.set(links.get(node, link.parent), link.firstChild, next);
    this.#index.delete(this.path(node));
    this.#paths[node] = '';
    this.#data[node] = undefined;
    this.#acls[node] = undefined;
    const start = (node & pageMask) * statBytes;
    this.#page(node).fill(0, start, start + statBytes);
    links.remove(node);
  }

  setInt(node: number, field: number, value: number): void {
    this.changing(node);
    this.#putInt(node, field, value);
  }

  setLong(node: number, field: number, value: number): void {
    this.changing(node);
    putLong(this.#page(node), (node & pageMask) * statBytes + field, value);
  }

  setData(node: number, data: string | undefined): void {
    this.changing(node);
    this.#data[node] = data;
    this.#putInt(node, stat.dataLength, data?.length ?? 0);
  }

  setAcl(node: number, acl: Acl): void {
    this.changing(node);
    this.#acls[node] = acl;
  }

  setCreates(node: number, creates: number): void {
    this.changing(node);
    this.#links.set(node, link.creates, creates);
  }

  setStat(node: number, bytes: Buffer): void {
    this.changing(node);
    bytes.copy(this.#page(node), (node & pageMask) * statBytes);
  }

  /**
   * From now on `save` gets each node once: before its first change, or when the snapshot calls `changing` for it. Nodes
   * that come later are not saved.
   */
  beginSnapshot(save: (node: number) => void): void {
    this.#snapshot += 1;
    this.#save = save;
  }

  endSnapshot(): void {
    this.#save = undefined;
  }

  /** Saves the node unless the snapshot has it. */
  changing(node: number): void {
    if (this.#save === undefined || this.#links.get(node, link.saved) === this.#snapshot) return;
    this.#links.set(node, link.saved, this.#snapshot);
    this.#save(node);
  }

  #load(node: number, { path, parent, data, acl, kind, creates, stat: bytes }: StoredNode): void {
    this.#fill(node, path, data, acl, kind);
    this.#links.set(node, link.creates, creates);
    this.#join(node, parent);
    bytes.copy(this.#page(node), (node & pageMask) * statBytes);
  }

  #fill(node: number, path: string, data: string | undefined, acl: Acl, kind: number): void {
    while (this.#paths.length < node) {
      this.#paths.push('');
      this.#data.push(undefined);
      this.#acls.push(undefined);
    }
    while (this.#stats.length << pageBits <= node) {
      this.#stats.push(Buffer.alloc(statBytes << pageBits));
    }
    this.#paths[node] = path;
    this.#data[node] = data;
    this.#acls[node] = acl;
    this.#links.set(node, link.kind, kind);
    this.#index.set(path, node);
  }

  /** Puts it before the other children of its parent. */
  #join(node: number, parent: number): void {
    const links = this.#links;
    links.set(node, link.parent, parent);
    if (parent === 0) return;
    const next = links.get(parent, link.firstChild);
    links.set(node, link.next, next);
    if (next !== 0) links.set(next, link.previous, node);
    links.set(parent, link.firstChild, node);
  }

  #putInt(node: number, field: number, value: number): void {
    putInt(this.#page(node), (node & pageMask) * statBytes + field, value);
  }

  #page(node: number): Buffer {
    return this.#stats[node >>> pageBits] as Buffer;
  }
}
