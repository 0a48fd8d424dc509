import { code } from '../../../../src/features/coordination/tree/operations.ts';
import { flag } from './requests.ts';

export interface SimpleNode {
  data: string;
  version: number;
  /** Children that came or went. */
  changes: number;
  creates: number;
  /** 0: it stays without its session. */
  readonly owner: number;
}

/** The rules of the tree in the plainest form: a map of paths, and a copy of it for each transaction. */
export class SimpleTree {
  nodes: Map<string, SimpleNode> = new Map([['/', newNode('', 0)]]);

  create(path: string, data: string, flags: number, session: number): number | string {
    const parent = this.nodes.get(above(path));
    if (parent === undefined) return code.noNode;
    const isSequential = flags === flag.sequential || flags === flag.ephemeralSequential;
    const name = isSequential ? path + String(parent.creates).padStart(10, '0') : path;
    if (this.nodes.has(name)) return code.exists;
    if (parent.owner !== 0) return code.parentIsEphemeral;
    const isEphemeral = flags === flag.ephemeral || flags === flag.ephemeralSequential;
    this.nodes.set(name, newNode(data, isEphemeral ? session : 0));
    parent.creates += 1;
    parent.changes += 1;
    return name;
  }

  remove(path: string, version: number): number {
    const node = this.nodes.get(path);
    if (node === undefined) return code.noNode;
    if (version !== -1 && version !== node.version) return code.wrongVersion;
    if (this.childrenOf(path).length > 0) return code.hasChildren;
    this.nodes.delete(path);
    const parent = this.nodes.get(above(path));
    if (parent !== undefined) parent.changes += 1;
    return code.ok;
  }

  setData(path: string, data: string, version: number): number {
    const node = this.nodes.get(path);
    if (node === undefined) return code.noNode;
    if (version !== -1 && version !== node.version) return code.wrongVersion;
    node.data = data;
    node.version += 1;
    return code.ok;
  }

  endSession(session: number): void {
    for (const [path, node] of [...this.nodes]) if (node.owner === session) this.remove(path, -1);
  }

  childrenOf(path: string): readonly string[] {
    return [...this.nodes.keys()].filter((other) => other !== '/' && above(other) === path);
  }

  copy(): Map<string, SimpleNode> {
    return new Map([...this.nodes].map(([path, node]) => [path, { ...node }]));
  }
}

function newNode(data: string, owner: number): SimpleNode {
  return { data, version: 0, changes: 0, creates: 0, owner };
}

function above(path: string): string {
  return path.slice(0, path.lastIndexOf('/')) || '/';
}
