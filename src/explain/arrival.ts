import type { ClusterEvent, Happening } from '../model/event.ts';
import { inOrderOfTime } from '../model/event-order.ts';
import { type NodeId, primitiveOf, type ResourceId } from '../model/ids.ts';
import type { Reason } from '../model/reason.ts';

type Of<K extends Happening['kind']> = Extract<Happening, { readonly kind: K }>;

/** The last time that a resource was started or promoted, as the history has it. */
export interface Arrival {
  readonly node: NodeId;
  readonly atMs: number;
  /** What ended its stay before this one; undefined: the history has none. */
  readonly end: StayEnd | undefined;
  /** Why this node was chosen; undefined: the resource was found running. */
  readonly reason: Reason | undefined;
  /** All that happened between the beginning of the former stay and this one, oldest first. */
  readonly before: readonly Happening[];
}

export type StayEnd = Of<'ordered' | 'node-lost' | 'lease-ended' | 'contact-lost'>;

/** The orders that begin and end a stay in each role. */
const actionsOf = {
  started: { begins: ['start', 'migrate-from'], ends: ['stop', 'migrate-to'] },
  promoted: { begins: ['promote'], ends: ['demote', 'stop'] },
} as const;

export type StayRole = keyof typeof actionsOf;

/** For a primitive that has this role on one node at a time. Undefined: it is older than the events. */
export function lastArrival(
  events: readonly ClusterEvent[],
  primitive: ResourceId,
  role: StayRole,
): Arrival | undefined {
  let arrival: Arrival | undefined;
  let before: Happening[] = [];
  for (const { atMs, what } of inOrderOfTime(events)) {
    if (!beginsStay(what, primitive, role)) {
      before.push(what);
      continue;
    }
    const former = arrival?.node;
    const ends = before.filter((item) => endsStay(item, primitive, role, former));
    const end = ends.find((item) => isDecisive(item, before)) ?? ends.at(-1);
    // A probe, or the start that adopts what a node ran alone, only confirms the stay.
    const isProbe = what.kind === 'done' && what.action === 'probe';
    if (what.node === former && (end === undefined || isProbe)) continue;
    arrival = { node: what.node, atMs, end, reason: reasonOf(what, before), before };
    before = [];
  }
  return arrival;
}

function beginsStay(
  what: Happening,
  primitive: ResourceId,
  role: StayRole,
): what is Of<'done' | 'alone-started'> {
  if (what.kind !== 'done' && what.kind !== 'alone-started') return false;
  if (primitiveOf(what.instance) !== primitive) return false;
  if (what.kind === 'alone-started') return role === 'started';
  const begins: readonly string[] = actionsOf[role].begins;
  return what.outcome === role && (what.action === 'probe' || begins.includes(what.action));
}

function endsStay(
  what: Happening,
  primitive: ResourceId,
  role: StayRole,
  node: NodeId | undefined,
): what is StayEnd {
  switch (what.kind) {
    case 'ordered': {
      const ends: readonly string[] = actionsOf[role].ends;
      const isOwn = what.node === node && primitiveOf(what.instance) === primitive;
      return isOwn && ends.includes(what.action);
    }
    case 'node-lost':
      return what.node === node;
    case 'lease-ended':
      return (
        what.node === node &&
        [...what.stopped, ...what.demoted].some((instance) => primitiveOf(instance) === primitive)
      );
    case 'contact-lost':
      return what.peers.some((peer) => peer.node === node && peer.hasContinued !== true);
    default:
      return false;
  }
}

/** A stay may continue after the report of a node, and after an order that was never carried out. */
function isDecisive(end: StayEnd, before: readonly Happening[]): boolean {
  if (end.kind !== 'ordered') return end.kind === 'node-lost';
  return before
    .slice(before.indexOf(end))
    .some(
      (what) => what.kind === 'done' && what.instance === end.instance && what.node === end.node,
    );
}

function reasonOf(
  begin: Of<'done' | 'alone-started'>,
  before: readonly Happening[],
): Reason | undefined {
  if (begin.kind === 'alone-started') return begin.reason;
  if (begin.action === 'probe') return undefined;
  return before.findLast(
    (what): what is Of<'ordered'> =>
      what.kind === 'ordered' && what.instance === begin.instance && what.node === begin.node,
  )?.reason;
}
