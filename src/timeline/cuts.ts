import type { ClusterEvent, Happening, SilentPeer } from '../model/event.ts';
import type { NodeId } from '../model/ids.ts';

/** A report that a peer is silent. */
export interface Silence {
  readonly reporter: NodeId;
  readonly peer: SilentPeer;
  /** The time of the report. */
  readonly atMs: number;
}

/**
 * Whether the peer may have continued after a silence, so that its later failure did not begin with it: the cluster went on, had
 * declared the reporter lost, or the peer missed the reporter as well. `events`: in the order of time.
 */
export function mayBeCut(
  { reporter, peer, atMs }: Silence,
  events: readonly ClusterEvent[],
): boolean {
  const fromMs = atMs - peer.silentMs;
  let isReporterLost = false;
  let isSameLeader = true;
  for (const event of events) {
    const { what, follows } = event;
    const isSince = event.atMs > fromMs;
    if (endsIncarnation(what, peer)) break;
    if (isSince && what.kind === 'alone-begun' && what.node === peer.node && what.hasBooted) break;
    if (isSince && what.kind === 'contact-lost' && what.node === peer.node) return true;
    if (isSince && what.kind === 'leader-elected') isSameLeader = false;
    if (isSameLeader && follows === undefined && event.atMs > atMs) return true;
    if (what.kind === 'node-lost' && what.node === reporter) isReporterLost = true;
    if (!isSince && what.kind === 'node-joined' && what.node === reporter) isReporterLost = false;
  }
  return isReporterLost;
}

/**
 * The losses whose leader had itself been declared lost since it last heard the node. Its silence then began with the cut of
 * that leader, and says nothing about the node. `events`: in the order of time.
 */
export function lossesAfterOwnCut(events: readonly ClusterEvent[]): ReadonlySet<Happening> {
  const found = new Set<Happening>();
  const lostAtMs = new Map<NodeId | undefined, number>();
  let leader: NodeId | undefined;
  for (const { what, atMs } of events) {
    if (what.kind === 'leader-elected') leader = what.node;
    if (what.kind !== 'node-lost') continue;
    const heardMs = typeof what.silentMs === 'number' ? atMs - what.silentMs : atMs;
    if ((lostAtMs.get(leader) ?? heardMs) > heardMs) found.add(what);
    lostAtMs.set(what.node, atMs);
  }
  return found;
}

function endsIncarnation(what: Happening, { node, incarnation }: SilentPeer): boolean {
  if (what.kind === 'node-joined') return what.node === node && what.incarnation > incarnation;
  return what.kind === 'node-lost' && what.node === node && what.incarnation === incarnation;
}
