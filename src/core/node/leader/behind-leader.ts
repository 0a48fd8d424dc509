import { Basis } from '../../../base/basis.ts';
import { type Instant, msBetween } from '../../../base/instant.ts';
import type { NodeId } from '../../../model/ids.ts';
import { BEHIND_LEVEL } from '../../../model/levels.ts';
import { isOwnFault } from '../../../model/nodes/progress.ts';
import { later, type NodeContext } from '../context.ts';
import type { NodePart } from '../node-part.ts';
import { isWitness } from '../witness-role.ts';
import { MARK_AFTER_MS } from './behind-marks.ts';
import { isAble, isCalm, isWell } from './leader-place.ts';
import type { Troubles } from './troubles.ts';

/** Time between two looks while something is wrong. */
const LOOK_MS = 250;
/** Raft has given a transfer up by then. */
const TRANSFER_MS = 2500;
/** If each voter fails to feed some member, leadership must not go round and round. */
const MAKES_WAY_EVERY_MS = 600_000;

/**
 * Heartbeats keep a leader in office that cannot do its work. So it transfers leadership to a steady voter if it is behind
 * itself, or if a member gets answers from other voters and none from it.
 */
export class BehindLeader implements NodePart {
  readonly #troubles: Troubles;
  readonly #basis = new Basis();
  /** When this node last gave leadership up for each member. */
  readonly #madeWayAt = new Map<NodeId, Instant>();
  /** The member for which a transfer is under way. */
  #makesWayFor: NodeId | undefined;
  #attempts = 0;
  #lookAt: Instant | undefined;

  constructor(troubles: Troubles) {
    this.#troubles = troubles;
  }

  deadline(): Instant | undefined {
    return this.#lookAt;
  }

  roleChanged(_role: unknown, { now }: NodeContext): void {
    if (this.#makesWayFor !== undefined) this.#madeWayAt.set(this.#makesWayFor, now);
    this.#makesWayFor = undefined;
    this.#attempts = 0;
    this.#lookAt = undefined;
    this.#basis.forget();
  }

  advance(context: NodeContext): void {
    const { view, state, raft, self, now } = context;
    const isDue =
      this.#lookAt === undefined ? this.#basis.isNew(view, state.members()) : this.#lookAt <= now;
    if (!isDue) return;
    this.#lookAt = undefined;
    this.#makesWayFor = undefined;
    // A leader whose disk hangs may never apply its first entry, so `isLeading` is no condition.
    if (raft.role !== 'leader' || state.level < BEHIND_LEVEL) return;
    const own = this.#troubles.of(self);
    const isStuck = own?.endedAt === undefined && isOwnFault(own?.cause);
    const unfed = isStuck ? undefined : this.#unfed(context);
    if (!isStuck && unfed === undefined && state.member(self)?.behind === undefined) return;
    this.#lookAt = later(context, LOOK_MS);
    if (!isStuck && (now < this.#troubles.knownAt || !isCalm(context))) return;
    // If the successor has the same write errors and has not said so yet, its election would end its agent.
    if (own?.cause === 'disk-fails' && isStuck && msBetween(own.since, now) < MARK_AFTER_MS) return;
    const to = this.#successor(isStuck ? isWell : isAble, context);
    if (to === undefined) return;
    this.#lookAt = later(context, TRANSFER_MS);
    this.#makesWayFor = unfed;
    this.#attempts += 1;
    const note =
      unfed === undefined
        ? ({ kind: 'behind-leader', to } as const)
        : ({ kind: 'cut-leader', node: unfed, to } as const);
    context.emit({ kind: 'note', note });
    context.raftStep({ kind: 'transfer', to });
  }

  #unfed(context: NodeContext): NodeId | undefined {
    return context.state.members().find(({ node }) => {
      const trouble = this.#troubles.of(node);
      if (trouble?.cause !== 'leader-stream' || trouble.endedAt !== undefined) return false;
      if (context.now < trouble.since) return false;
      const lastAt = this.#madeWayAt.get(node);
      const isTried = lastAt !== undefined && msBetween(lastAt, context.now) < MAKES_WAY_EVERY_MS;
      return !isTried && !isWitness(context, node);
    })?.node;
  }

  /** The voters take turns, beginning after this one: no statement says which of them reaches the member. */
  #successor(isFit: typeof isAble, context: NodeContext): NodeId | undefined {
    const { self, now } = context;
    const voters = context.raft.configurationStatus().configuration.voters.toSorted();
    const at = voters.indexOf(self);
    const fit = [...voters.slice(at + 1), ...voters.slice(0, Math.max(at, 0))].filter(
      (voter) =>
        !isWitness(context, voter) && isFit(voter, context) && this.#troubles.isSteady(voter, now),
    );
    return fit[this.#attempts % fit.length];
  }
}
