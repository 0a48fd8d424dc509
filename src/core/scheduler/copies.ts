import { compareText } from '../../base/order.ts';
import type { InstanceId, ResourceId } from '../../model/ids.ts';
import { primitiveOf } from '../../model/ids.ts';
import { type Facts, isActive, isUnprobed, type Local } from './facts.ts';
import type { NodeView } from './nodes.ts';

/** All known copies of clones, by their primitive. */
export type KnownCopies = ReadonlyMap<ResourceId, readonly KnownCopy[]>;

interface KnownCopy {
  readonly number: number;
  readonly locals: readonly Local[];
}

/** A copy of a clone: its number, and the node that this number belongs to. */
export interface Copy {
  readonly number: number;
  readonly home: number;
}

export function knownCopies(facts: Facts): KnownCopies {
  const known = new Map<ResourceId, KnownCopy[]>();
  for (const [instance, locals] of facts) {
    const number = copyNumber(instance);
    if (number === undefined) continue;
    const primitive = primitiveOf(instance);
    const list = known.get(primitive) ?? [];
    list.push({ number, locals });
    known.set(primitive, list);
  }
  for (const list of known.values()) list.sort((a, b) => a.number - b.number);
  return known;
}

/**
 * The copies of an anonymous clone. A copy belongs to a node: number N is the copy on that node as long as the cluster
 * knows anything about it there, so no copy changes its name or its node because of another one. On a node without
 * known copies the numbers follow from the number of the node in the cluster. So a copy that kept running while the
 * node was not a member is found again under its name. Numbers can be higher than the `max` of the clone, because only
 * as many copies are started as it asks for.
 */
export function numberCopies(
  primitives: readonly ResourceId[],
  maxPerNode: number,
  nodes: readonly NodeView[],
  known: KnownCopies,
): readonly Copy[] {
  const owner = new Map<number, number>();
  const held = nodes.map(() => 0);
  const claim = (number: number, node: NodeView): void => {
    if (owner.has(number) || (held[node.index] ?? 0) >= maxPerNode) return;
    owner.set(number, node.index);
    held[node.index] = (held[node.index] ?? 0) + 1;
  };
  const copies = primitives.flatMap((primitive) => known.get(primitive) ?? []);
  for (const counts of [countsFirst, isUnprobed, isMentioned]) {
    for (const node of nodes) {
      if (node.presence !== 'joined' && node.presence !== 'lost') continue;
      for (const copy of copies) {
        const local = copy.locals[node.index];
        if (local !== undefined && counts(local)) claim(copy.number, node);
      }
    }
  }
  const workers = nodes.filter((node) => node.worker);
  for (const node of workers) {
    for (const number of ownNumbers(node, maxPerNode)) claim(number, node);
  }
  // Another node has one of these numbers, from a time when the clone had another `max-per-node`.
  const reserved = new Set(nodes.flatMap((node) => ownNumbers(node, maxPerNode)));
  let next = 0;
  for (const node of workers) {
    while ((held[node.index] ?? 0) < maxPerNode) {
      while (owner.has(next) || reserved.has(next)) next += 1;
      claim(next, node);
    }
  }
  return [...owner]
    .map(([number, home]) => ({ number, home }))
    .filter((copy) => nodes[copy.home]?.presence === 'joined')
    .sort((a, b) => a.number - b.number);
}

/** Nodes are numbered from 1, copies from 0. */
function ownNumbers({ number }: NodeView, maxPerNode: number): readonly number[] {
  return Array.from({ length: maxPerNode }, (_, slot) => (number - 1) * maxPerNode + slot);
}

/** Running copies keep their names first. */
function countsFirst(local: Local): boolean {
  return isActive(local) || local.state === 'blocked' || local.order?.action === 'start';
}

function isMentioned(local: Local): boolean {
  return local.state !== 'unknown' || local.order !== undefined;
}

function copyNumber(instance: InstanceId): number | undefined {
  const colon = instance.indexOf(':');
  if (colon < 0) return undefined;
  const text = instance.slice(colon + 1);
  const number = Number(text);
  return Number.isSafeInteger(number) && compareText(String(number), text) === 0
    ? number
    : undefined;
}
