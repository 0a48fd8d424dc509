import { type Acl, AclTable } from './acl.ts';
import type { TreeSettings } from './contract.ts';
import { DueNodes } from './due-nodes.ts';
import { NodeTable, nodeKind, stat } from './node-table.ts';
import { Quotas } from './quotas.ts';
import type { SessionState } from './session-state.ts';

/** What happened to a path, as the protocol numbers it. */
export const change = { created: 1, deleted: 2, data: 3, children: 4 } as const;

/** `acl`: who may read the node, or could before it was deleted. */
export type ChangeListener = (kind: number, path: string, acl: Acl) => void;

/** A container without children is deleted after this time. ZooKeeper does it within a minute. */
const containerRestMs = 10_000;

/** All that the entries of the log change, and that is equal on all servers. */
export class TreeState {
  zxid = 0;
  /** Wall clock of the entry that is being applied. */
  clockMs = 0;
  /** Sum of the times between entries: it never jumps. */
  passedMs = 0;
  settings: TreeSettings = {
    nodesMax: Number.MAX_SAFE_INTEGER,
    bytesMax: Number.MAX_SAFE_INTEGER,
    nodeBytesMax: Number.MAX_SAFE_INTEGER,
    members: '',
  };
  /** The last batch of each server. */
  readonly batches: Map<string, { readonly run: number; readonly batch: number }> = new Map();
  readonly sessions: Map<number, SessionState> = new Map();
  readonly nodes: NodeTable = new NodeTable();
  readonly acls: AclTable = new AclTable();
  readonly due: DueNodes = new DueNodes({
    path: (node) => this.nodes.path(node),
    hasChildren: (node) => this.nodes.firstChild(node) !== 0,
  });
  readonly quotas: Quotas = new Quotas(this.nodes, (node, data) => this.#replaceData(node, data));
  /** Sum of the lengths of all paths and data. */
  bytes = 0;
  ephemerals = 0;

  /** Gets each change after it was made; those of a transaction at its end. */
  onChange: ChangeListener = () => {};
  /** Within a transaction: how to undo each step, and what to report at its end. */
  #undo: (() => void)[] | undefined;
  #reports: (() => void)[] = [];

  /** Changes from now on are undone by `rollBack`, or reported by `commit`. */
  begin(): void {
    this.#undo = [];
    this.#reports = [];
  }

  commit(): void {
    this.#undo = undefined;
    for (const report of this.#reports) report();
    this.#reports = [];
  }

  rollBack(): void {
    const steps = this.#undo ?? [];
    this.#undo = undefined;
    this.#reports = [];
    for (const undo of steps.reverse()) undo();
  }

  /** `owner` is the session of an ephemeral node; `ttlMs` is only for TTL nodes. */
  create(
    path: string,
    parent: number,
    data: string | undefined,
    acl: Acl,
    kind: number,
    owner: number,
    ttlMs: number,
  ): number {
    const { nodes } = this;
    const node = nodes.add(path, parent, data, acl, kind);
    nodes.setLong(node, stat.czxid, this.zxid);
    nodes.setLong(node, stat.mzxid, this.zxid);
    nodes.setLong(node, stat.pzxid, this.zxid);
    nodes.setLong(node, stat.ctime, this.clockMs);
    nodes.setLong(node, stat.mtime, this.clockMs);
    if (kind === nodeKind.ephemeral) nodes.setLong(node, stat.ephemeralOwner, owner);
    if (kind === nodeKind.ttl) this.due.add(node, ttlMs, this.passedMs);
    if (kind === nodeKind.container) this.due.add(node, containerRestMs, undefined);
    this.#enter(node);
    this.#undo?.push(() => this.#drop(node));
    this.#countChild(parent, 1);
    this.#report(change.created, path, acl);
    this.#report(change.children, nodes.path(parent), nodes.acl(parent));
    return node;
  }

  /** Deletes a node without children. */
  delete(node: number): void {
    const { nodes } = this;
    const path = nodes.path(node);
    const acl = nodes.acl(node);
    const parent = nodes.parent(node);
    if (this.#undo !== undefined) {
      const stored = nodes.copy(node);
      const rest = this.due.restOf(node);
      this.#undo.push(() => {
        const again = nodes.putBack(stored);
        if (rest !== undefined) this.due.add(again, rest.restMs, rest.since);
        this.#enter(again);
      });
    }
    this.#drop(node);
    this.#countChild(parent, -1);
    this.#report(change.deleted, path, acl);
    this.#report(change.children, nodes.path(parent), nodes.acl(parent));
  }

  setData(node: number, data: string | undefined, version: number): void {
    const { nodes } = this;
    this.#keepStat(node);
    const before = nodes.data(node);
    this.#putData(node, data);
    this.#undo?.push(() => this.#putData(node, before));
    nodes.setInt(node, stat.version, version);
    nodes.setLong(node, stat.mzxid, this.zxid);
    nodes.setLong(node, stat.mtime, this.clockMs);
    if (nodes.kind(node) === nodeKind.ttl) this.#rest(node);
    this.#report(change.data, nodes.path(node), nodes.acl(node));
  }

  setAcl(node: number, acl: Acl, version: number): void {
    this.#keepStat(node);
    const before = this.nodes.acl(node);
    this.#putAcl(node, acl);
    this.#undo?.push(() => this.#putAcl(node, before));
    this.nodes.setInt(node, stat.aversion, version);
  }

  /** Takes other settings, and shows the members in `/zookeeper/config`. */
  configure(settings: TreeSettings): void {
    const isChanged = settings.members !== this.settings.members;
    this.settings = settings;
    const node = this.nodes.find('/zookeeper/config');
    if (!isChanged || node === 0) return;
    const data = `${settings.members}\nversion=${this.zxid.toString(16)}`;
    this.setData(node, data, this.nodes.int(node, stat.version) + 1);
  }

  /** Counts a node that is in the table now, but not for quotas. */
  count(node: number): void {
    const { nodes } = this;
    this.acls.use(nodes.acl(node));
    this.bytes += nodes.path(node).length + (nodes.data(node)?.length ?? 0);
    if (nodes.kind(node) === nodeKind.ephemeral) {
      this.ephemerals += 1;
      this.#ownerOf(node)?.ephemerals.add(node);
    }
  }

  #enter(node: number): void {
    this.count(node);
    const path = this.nodes.path(node);
    const data = this.nodes.data(node);
    this.quotas.changed(path, 1, data?.length ?? 0);
    this.quotas.read(path, data, true);
  }

  #drop(node: number): void {
    const { nodes } = this;
    const path = nodes.path(node);
    const length = nodes.data(node)?.length ?? 0;
    this.acls.release(nodes.acl(node));
    this.bytes -= path.length + length;
    if (nodes.kind(node) === nodeKind.ephemeral) {
      this.ephemerals -= 1;
      this.#ownerOf(node)?.ephemerals.delete(node);
    }
    this.due.remove(node);
    nodes.remove(node);
    this.quotas.changed(path, -1, -length);
    this.quotas.read(path, undefined, false);
  }

  #ownerOf(node: number): SessionState | undefined {
    return this.sessions.get(this.nodes.long(node, stat.ephemeralOwner));
  }

  /** A child came (1) or went (-1). */
  #countChild(parent: number, difference: number): void {
    const { nodes } = this;
    this.#keepStat(parent);
    const children = nodes.int(parent, stat.numChildren) + difference;
    nodes.setInt(parent, stat.numChildren, children);
    nodes.setInt(parent, stat.cversion, nodes.int(parent, stat.cversion) + 1);
    nodes.setLong(parent, stat.pzxid, this.zxid);
    if (difference > 0) {
      const creates = nodes.creates(parent);
      nodes.setCreates(parent, (creates + 1) | 0);
      this.#undo?.push(() => nodes.setCreates(parent, creates));
    } else if (children === 0) {
      if (nodes.kind(parent) === nodeKind.container) this.#rest(parent);
      if (nodes.kind(parent) === nodeKind.ttl) this.due.check(parent);
    }
  }

  #rest(node: number): void {
    const before = this.due.touch(node, this.passedMs);
    this.#undo?.push(() => this.due.touch(node, before));
  }

  #keepStat(node: number): void {
    if (this.#undo === undefined) return;
    const before = this.nodes.copyStat(node);
    this.#undo.push(() => this.nodes.setStat(node, before));
  }

  #putData(node: number, data: string | undefined): void {
    const path = this.nodes.path(node);
    const difference = (data?.length ?? 0) - (this.nodes.data(node)?.length ?? 0);
    this.nodes.setData(node, data);
    this.bytes += difference;
    this.quotas.changed(path, 0, difference);
    this.quotas.read(path, data, true);
  }

  #replaceData(node: number, data: string): void {
    this.bytes += data.length - (this.nodes.data(node)?.length ?? 0);
    this.nodes.setData(node, data);
  }

  #putAcl(node: number, acl: Acl): void {
    this.acls.use(acl);
    this.acls.release(this.nodes.acl(node));
    this.nodes.setAcl(node, acl);
  }

  #report(kind: number, path: string, acl: Acl): void {
    if (this.#undo === undefined) this.onChange(kind, path, acl);
    else this.#reports.push(() => this.onChange(kind, path, acl));
  }
}

/** An empty tree: it has the nodes that clients of ZooKeeper expect. */
export function newState(): TreeState {
  const state = new TreeState();
  const { nodes, acls } = state;
  const add = (path: string, parent: number, acl: Acl): number => {
    const node = nodes.add(path, parent, '', acl, nodeKind.persistent);
    state.count(node);
    if (parent === 0) return node;
    // They are no children that were created, so the counter of sequential nodes does not count them.
    nodes.setInt(parent, stat.numChildren, nodes.int(parent, stat.numChildren) + 1);
    nodes.setInt(parent, stat.cversion, nodes.int(parent, stat.cversion) - 1);
    return node;
  };
  const folder = add('/zookeeper', add('/', 0, acls.open), acls.open);
  add('/zookeeper/quota', folder, acls.open);
  nodes.setInt(add('/zookeeper/config', folder, acls.readable), stat.aversion, -1);
  return state;
}
