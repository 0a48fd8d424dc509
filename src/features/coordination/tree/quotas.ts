import { type NodeTable, stat } from './node-table.ts';

const folder = '/zookeeper/quota';
const limitsName = '/zookeeper_limits';
const statsName = '/zookeeper_stats';

/** Nodes and bytes of data below a path, with the node itself. */
interface Quota {
  count: number;
  bytes: number;
  /** Undefined: no limit. */
  countMax: number | undefined;
  bytesMax: number | undefined;
}

/**
 * The limits that clients write into `/zookeeper/quota/PATH/zookeeper_limits`; what is used stands beside them in
 * `zookeeper_stats`. The hard limits are enforced; the others are for the client that wrote them. Where quotas stand
 * below each other, each counts all that is below its path. The root and the nodes of ZooKeeper itself have none.
 */
export class Quotas {
  readonly #nodes: NodeTable;
  /** Replaces data that clients do not change themselves. */
  readonly #replaceData: (node: number, data: string) => void;
  readonly #quotas = new Map<string, Quota>();

  constructor(nodes: NodeTable, replaceData: (node: number, data: string) => void) {
    this.#nodes = nodes;
    this.#replaceData = replaceData;
  }

  /** Whether a change that makes the tree larger stays below all limits. */
  hasRoom(path: string, count: number, bytes: number): boolean {
    if (this.#quotas.size === 0) return true;
    return this.#above(path).every(
      ([, quota]) =>
        (count <= 0 || quota.count + count <= (quota.countMax ?? Number.POSITIVE_INFINITY)) &&
        (bytes <= 0 || quota.bytes + bytes <= (quota.bytesMax ?? Number.POSITIVE_INFINITY)),
    );
  }

  /** A node was added, changed or removed. */
  changed(path: string, count: number, bytes: number): void {
    if (this.#quotas.size === 0) return;
    for (const [top, quota] of this.#above(path)) {
      quota.count += count;
      quota.bytes += bytes;
      this.#show(top, quota);
    }
  }

  /** Must be called with each node that was added, changed or removed: quotas are nodes themselves. */
  read(path: string, data: string | undefined, isThere: boolean): void {
    if (!path.startsWith(folder)) return;
    const top = path.slice(folder.length, path.lastIndexOf('/'));
    if (!top.startsWith('/') || /^\/zookeeper(?:\/|$)/.test(top)) return;
    const quota = this.#quotas.get(top);
    if (path.endsWith(limitsName)) {
      if (isThere) this.#set(top, data ?? '');
      else this.#quotas.delete(top);
    } else if (path.endsWith(statsName) && isThere && quota !== undefined) {
      this.#show(top, quota);
    }
  }

  #set(top: string, limits: string): void {
    const values = valuesOf(limits) ?? new Map<string, number>();
    const limit = (name: string): number | undefined => {
      const value = values.get(name) ?? -1;
      return value < 0 ? undefined : value;
    };
    const used = this.#quotas.get(top) ?? this.#measure(top);
    const quota = {
      count: used.count,
      bytes: used.bytes,
      countMax: limit('countHardLimit'),
      bytesMax: limit('byteHardLimit'),
    };
    this.#quotas.set(top, quota);
    this.#show(top, quota);
  }

  #measure(top: string): { readonly count: number; readonly bytes: number } {
    const used = { count: 0, bytes: 0 };
    const node = this.#nodes.find(top);
    if (node !== 0) {
      visitSubtree(this.#nodes, node, (below) => {
        used.count += 1;
        used.bytes += this.#nodes.int(below, stat.dataLength);
      });
    }
    return used;
  }

  #show(top: string, { count, bytes }: Quota): void {
    const node = this.#nodes.find(folder + top + statsName);
    const data = `count=${count},bytes=${bytes}`;
    if (node !== 0 && this.#nodes.data(node) !== data) this.#replaceData(node, data);
  }

  /** The quotas of the path and of all paths above it but the root, which has none. */
  #above(path: string): readonly (readonly [top: string, quota: Quota])[] {
    const found: (readonly [string, Quota])[] = [];
    for (let top = path; top.length > 1; top = top.slice(0, top.lastIndexOf('/'))) {
      const quota = this.#quotas.get(top);
      if (quota !== undefined) found.push([top, quota]);
    }
    return found;
  }
}

/** Whether these data may be written to this path: limits must be readable. */
export function isGoodQuota(path: string, data: string | undefined): boolean {
  if (!path.startsWith(folder)) return true;
  const isQuota = path.endsWith(limitsName) || path.endsWith(statsName);
  return !isQuota || valuesOf(data ?? '') !== undefined;
}

/** `count=5,bytes=-1=;byteHardLimit=10`; a value may be missing. Undefined: it has another form. */
function valuesOf(text: string): ReadonlyMap<string, number> | undefined {
  const values = new Map<string, number>();
  for (const pair of text.split(/[,;]+/)) {
    if (pair === '') continue;
    const [, name, value] = /^(\w+)=(-?\d{1,15})?=?$/.exec(pair) ?? [];
    if (name === undefined) return undefined;
    values.set(name, Number(value ?? -1));
  }
  return values;
}

/** Visits a node and all below it. */
export function visitSubtree(nodes: NodeTable, top: number, visit: (node: number) => void): void {
  let node = top;
  for (;;) {
    visit(node);
    let next = nodes.firstChild(node);
    while (next === 0) {
      if (node === top) return;
      next = nodes.nextSibling(node);
      if (next === 0) node = nodes.parent(node);
    }
    node = next;
  }
}
