/** The order of a push: one node at a time, and a node that is away or stuck holds up no other. */

/** For questions to another node. */
export const ASK_ATTEMPTS = 4;
export const ASK_PAUSE_MS = 250;

import type { NodeId } from '../../../model/ids.ts';
import type { MemberStatus } from '../../../model/status.ts';
import type { FileSet, Push, PushResult } from '../model.ts';

/** A node that does not begin its turn within this time loses its place in the order. */
const BEGIN_MS = 15_000;
/** Longer than a turn in which every step takes its whole time limit. */
const TURN_MS = 300_000;

export interface PushAround {
  readonly members: readonly MemberStatus[];
  readonly wallMs: number;
}

export function isWorking(node: NodeId, members: readonly MemberStatus[]): boolean {
  return members.some((it) => it.node === node && it.presence === 'joined' && !it.behind);
}

/** Every node asks these about every other one after each change, and items of the state are never modified. */
const knownResults = new WeakMap<Push, ReadonlyMap<NodeId, PushResult>>();
const knownHolders = new WeakMap<FileSet, readonly NodeId[]>();

export function resultOf(push: Push, node: NodeId): PushResult | undefined {
  const results = knownResults.get(push) ?? new Map(push.results.map((it) => [it.node, it]));
  knownResults.set(push, results);
  return results.get(node);
}

/** The node that changes its files now. */
export function turnOf({ turn, movedAtMs }: Push, around: PushAround): NodeId | undefined {
  if (turn === undefined || around.wallMs - movedAtMs > TURN_MS) return undefined;
  const member = around.members.find(({ node }) => node === turn.node);
  const isThere = member?.incarnation === turn.incarnation && isWorking(turn.node, around.members);
  return isThere ? turn.node : undefined;
}

/** The working nodes that have not had a turn, in their order. */
function nodesToCome(set: FileSet, { members }: PushAround): readonly NodeId[] {
  const { push } = set;
  if (push === undefined || push.stoppedAt !== undefined || holdersOf(set).length === 0) return [];
  return push.nodes.filter((node) => !resultOf(push, node) && isWorking(node, members));
}

export function isUnderWay(set: FileSet, around: PushAround): boolean {
  const { push } = set;
  if (push === undefined) return false;
  if (turnOf(push, around) !== undefined) return true;
  return nodesToCome(set, around).length > 0 && around.wallMs - push.movedAtMs < 2 * BEGIN_MS;
}

/** The nodes from which the files of the push can be had, also those that are away. */
export function holdersOf(set: FileSet): readonly NodeId[] {
  const { push, reports } = set;
  if (push === undefined) return [];
  const holders =
    knownHolders.get(set) ??
    reports
      .filter(({ digest }) => digest === push.digest)
      .map(({ node }) => node)
      .filter((node) => node === push.from || resultOf(push, node)?.kind === 'done');
  knownHolders.set(set, holders);
  return holders;
}

/** Whether the newest push is meant for this node, and is not outdated by later changes of those that got it. */
export function isMeantFor(set: FileSet, node: NodeId): boolean {
  const { push, reference } = set;
  if (push === undefined || push.stoppedAt !== undefined) return false;
  if (resultOf(push, node)?.kind === 'done') return false;
  const holders = holdersOf(set);
  if (push.nodes.includes(node)) return holders.length > 0;
  return reference === undefined ? holders.length > 0 : holders.includes(reference);
}

export function mayBegin(set: FileSet, node: NodeId, around: PushAround): boolean {
  const { push } = set;
  if (push === undefined || !isMeantFor(set, node)) return false;
  if ((resultOf(push, node)?.kind ?? 'waits') !== 'waits') return false;
  const present = turnOf(push, around);
  if (present !== undefined) return present === node;
  const [next = node] = nodesToCome(set, around);
  return next === node || around.wallMs - push.movedAtMs >= BEGIN_MS;
}
