import { type Instant, msBetween } from '../../../base/instant.ts';
import { sortedTexts } from '../../../base/order.ts';
import { isSameData } from '../../../base/same-data.ts';
import type { NodeId } from '../../../model/ids.ts';
import { hostsOf } from '../../copies/model/hosts.ts';
import { copyOn } from '../model/replicas/candidates.ts';
import type { Follower, Look } from '../model/replicas/protocol.ts';
import type { SetChange } from '../model/replicas/replica-set.ts';
import type { View } from './view.ts';

/** How long commits may wait for a running replica that is not connected. */
const RECONNECT_MS = 10_000;
/** The same for one that is still applying the records of the previous primary. */
const REPLAY_MS = 1500;

/** The primary's choice of the replicas that its commits wait for. */
export class Grouping {
  /** When each replica was last connected, or else when this primary began to wait for it. */
  readonly #seen = new Map<NodeId, Instant>();
  #caughtUp: readonly NodeId[] = [];
  #position = Infinity;

  /** Call it for each look. A replica has caught up if it has what the primary had one look earlier. */
  see(look: Look, now: Instant): void {
    const { server, position = Infinity } = look;
    const followers = workingFollowers(look);
    if (server !== 'primary') this.#seen.clear();
    for (const { node } of followers) this.#seen.set(node, now);
    const mark = Math.min(this.#position, position);
    this.#caughtUp = followers.flatMap((it) => (it.position >= mark ? it.node : []));
    this.#position = position;
  }

  change(view: View, look: Look, now: Instant): SetChange | undefined {
    const { members, wanted, version } = view.set;
    const { server, inForce, followers = [] } = look;
    if (server !== 'primary') return undefined;
    if (look.lapsedIn !== undefined) {
      const change = lapseChange(view, look.lapsedIn);
      if (change !== undefined) return change;
    }
    const next = this.#wanted(view, look, now);
    if (!isSameData(next, wanted)) return { kind: 'regroup', version, wanted: next };
    if (isSameData(members, wanted) || inForce?.version !== version) return undefined;
    const isCovered = followers.some(
      (it) => wanted.includes(it.node) && it.position >= inForce.position,
    );
    return isCovered ? { kind: 'settle', version } : undefined;
  }

  #wanted(view: View, look: Look, now: Instant): readonly NodeId[] {
    const { set, self, database, isLeftAlone } = view;
    const connected = workingFollowers(look).map(({ node }) => node);
    // In maintenance a replica keeps working while holdfast is stopped on its node.
    const able = hostsOf(view).filter(
      (node) => node !== self && (isAble(view, node) || (isLeftAlone && connected.includes(node))),
    );
    for (const node of this.#seen.keys()) if (!able.includes(node)) this.#seen.delete(node);
    for (const node of able) if (!this.#seen.has(node)) this.#seen.set(node, now);
    const limitOf = (node: NodeId): number =>
      set.copies[node]?.isReplaying ? REPLAY_MS : RECONNECT_MS;
    const near = able.filter((node) => msBetween(this.#seen.get(node) ?? now, now) < limitOf(node));
    const kept = near.filter((node) => set.wanted.includes(node));
    const waits = database.withoutReplica === 'wait';
    const isBlocked =
      (waits || set.wanted.length > 1) && !kept.some((node) => connected.includes(node));
    const added = near.filter((node) => (isBlocked ? connected : this.#caughtUp).includes(node));
    const next = sortedTexts(new Set([self, ...kept, ...added]));
    return next.length === 1 && (waits || near.length > 0) ? set.wanted : next;
  }
}

/** D10. The new version also voids a `settle` that is on its way. Level 28 can only say that the primary is alone. */
function lapseChange(
  { set, self, hasTurns, database }: View,
  lapsedIn: number,
): SetChange | undefined {
  const { version, members } = set;
  if (members.length === 1 && version > lapsedIn) return undefined;
  if (hasTurns) return { kind: 'lapse', version };
  return database.withoutReplica === 'continue'
    ? { kind: 'regroup', version, wanted: [self] }
    : undefined;
}

/** A replica that is connected and takes no records is no better than one that is not connected. */
function workingFollowers({ followers = [] }: Look): readonly Follower[] {
  return followers.filter((it) => !it.isStalled);
}

function isAble(view: View, node: NodeId): boolean {
  const { set, status } = view;
  const copy = copyOn(set, node, view);
  const stops = status.orders.some((it) => it.action === 'stop' && it.instance === copy?.instance);
  return copy !== undefined && !stops && set.copies[node]?.counts === true;
}
