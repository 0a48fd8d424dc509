import { canonicalJson } from '../../../base/canonical-json.ts';
import type { TreeState } from './tree-state.ts';
import { WireWriter } from './wire.ts';

/**
 * A hash of the whole state, in 16 hexadecimal digits. It is a sum over its parts, because servers have their nodes in
 * different orders.
 */
export function stateHash(state: TreeState): string {
  const { nodes, due, sessions, batches } = state;
  const sum = new Int32Array(2);
  const out = new WireWriter();
  const add = (): void => {
    sum[0] = (sum[0] ?? 0) + hash(out, 0x811c9dc5);
    sum[1] = (sum[1] ?? 0) + hash(out, 0x2f0b4c47);
    out.truncate();
  };
  for (let node = 1; node < nodes.end; node += 1) {
    if (nodes.path(node) === '') continue;
    const rest = due.restOf(node);
    out.data(nodes.path(node));
    out.data(nodes.data(node));
    out.data(nodes.acl(node).encoded);
    out.int(nodes.kind(node));
    out.int(nodes.creates(node));
    out.long(rest?.restMs ?? -1);
    out.long(rest?.since ?? -1);
    nodes.writeStat(node, out);
    add();
  }
  const { zxid, clockMs, passedMs, settings } = state;
  const others = [
    { zxid, clockMs, passedMs, settings },
    ...[...batches].map(([server, last]) => ({ server, ...last })),
    ...[...sessions.values()].map(({ ephemerals, ...session }) => ({
      ...session,
      ephemerals: ephemerals.size,
    })),
  ];
  for (const part of others) {
    out.data(canonicalJson(part));
    add();
  }
  return [...sum].map((half) => (half >>> 0).toString(16).padStart(8, '0')).join('');
}

function hash(out: WireWriter, seed: number): number {
  const { bytes, length } = out;
  let value = seed;
  for (let at = 0; at < length; at += 1) value = Math.imul(value ^ (bytes[at] ?? 0), 0x01000193);
  return value ^ (value >>> 15);
}
