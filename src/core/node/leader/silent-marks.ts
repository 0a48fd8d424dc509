import { addMs, earliest, type Instant } from '../../../base/instant.ts';
import { mayOverlap } from '../../../model/fencing/takeover-needs.ts';
import { type InstanceId, isExclusive, type NodeId, primitiveOf } from '../../../model/ids.ts';
import type { Snapshot } from '../../../model/plan.ts';
import { settingsOf } from '../../../model/resources/resource-settings.ts';
import { influencesOf, reachedFrom } from '../../../model/runs/neighbours.ts';
import { isIntact } from '../../../model/status.ts';
import type { PeerView } from '../../membership/heart-protocol.ts';
import { schedule } from '../../scheduler/schedule.ts';
import { withoutGivenUp } from '../../store/silent.ts';
import { isHeard, type NodeContext } from '../context.ts';
import type { NodePart } from '../node-part.ts';
import { snapshotNow } from './planning.ts';

/**
 * As the leader: gives up the resources that may overlap on a member that would be lost by now without its patience, and ends that
 * when the member is heard again (docs/dev/adr/0135).
 */
export class SilentMarks implements NodePart {
  /** The members whose present silence has been decided. */
  #decided = new Set<NodeId>();
  /** The index of the last entry that this part has appended. */
  #appended = 0;
  #lookAt: Instant | undefined;

  deadline(): Instant | undefined {
    return this.#lookAt;
  }

  advance(context: NodeContext): void {
    const { state, view, now, isLeading } = context;
    this.#lookAt = undefined;
    if (!isLeading) this.#appended = 0;
    if (!isLeading || state.index < this.#appended) return;
    const missed = (view?.peers ?? []).filter((peer) => isMissed(peer, context));
    this.#decided = new Set(missed.flatMap(({ node }) => (this.#decided.has(node) ? node : [])));
    for (const { node, lastAt = now, grantMs } of missed.filter(
      (it) => !this.#decided.has(it.node),
    )) {
      const dueAt = addMs(lastAt, grantMs);
      if (now < dueAt) {
        this.#lookAt = earliest(this.#lookAt, dueAt);
        continue;
      }
      this.#decided.add(node);
      const givenUp = movable(node, context);
      if (givenUp.length > 0) this.#mark(node, givenUp, context);
    }
    for (const node of state.silentMembers)
      if (isHeard(context, node)) this.#mark(node, [], context);
  }

  #mark(node: NodeId, givenUp: readonly InstanceId[], context: NodeContext): void {
    const { incarnation = 0 } = context.state.member(node) ?? {};
    this.#appended =
      context.append({ kind: 'silent', node, incarnation, givenUp }) ?? this.#appended;
  }
}

/** A member with patience that no node hears, while this one hears others or needs none. */
function isMissed(
  { node, heard, patienceMs }: PeerView,
  { state, view, raft }: NodeContext,
): boolean {
  if (heard || patienceMs === undefined || state.member(node)?.presence !== 'joined') return false;
  const others = view?.peers.filter((peer) => peer.heard) ?? [];
  if (others.length === 0) return raft.configurationStatus().configuration.voters.length === 1;
  return !others.some(({ hears }) => hears.includes(node));
}

/** The instances of a node that may overlap, that another node can take, and on which nothing depends that must not overlap. */
function movable(node: NodeId, context: NodeContext): readonly InstanceId[] {
  const { state } = context;
  const { config, level } = state;
  if (config === undefined || state.disarmed !== undefined) return [];
  const { dependents } = influencesOf(config);
  const busy = new Set([...state.orders()].map(({ instance }) => primitiveOf(instance)));
  const candidates = state
    .instancesOn(node)
    .filter((it) => isExclusive(it.instance) && it.assignment && isIntact(it) && !it.outside)
    .map(({ instance }) => instance)
    .filter((instance) =>
      [...reachedFrom([primitiveOf(instance)], dependents)].every(
        (id) => !busy.has(id) && mayOverlap(settingsOf(config, id), level),
      ),
    );
  const input = candidates.length === 0 ? undefined : snapshotNow(context);
  if (input === undefined) return [];
  return schedule(assumingGivenUp(input, node, candidates))
    .assignments.filter((it) => candidates.includes(it.instance) && (it.node ?? node) !== node)
    .map(({ instance }) => instance);
}

function assumingGivenUp(input: Snapshot, node: NodeId, ids: readonly InstanceId[]): Snapshot {
  const instances = input.status.instances.map((it) =>
    it.node === node && ids.includes(it.instance) ? { ...it, isGivenUp: true as const } : it,
  );
  return withoutGivenUp({ ...input, status: { ...input.status, instances } }, [node]);
}
