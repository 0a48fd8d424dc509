import { addMs, type Instant, msBetween } from '../../../base/instant.ts';
import type { Raft } from '../../raft/raft.ts';

/** An election, or a write to a busy disk, takes less. */
const OUTDATED_MS = 2000;
/** A stream that loses packets delivers old entries in small steps. The limit is for a busy cluster, where some always wait. */
const CATCH_UP_MS = 10_000;

/**
 * Notices that nothing is committed although something waits for it: a majority of the voters may be reachable and
 * unable to write, and Raft alone would not depose their leader.
 */
export class CommitWatch {
  #commit = 0;
  #since: Instant | undefined;
  /** Since its start this node has once had a leader, and nothing that waited for its commit. */
  #wasCurrent = false;
  /** A commit that this node knows of and has not applied, because its disk or its path is slow. `since`: when the wait for it began. */
  #behind: { readonly commit: number; readonly since: Instant } | undefined;

  /** The end of the last long wait. What the nodes could not report during it follows. */
  #resumedAt: Instant | undefined;
  /** Since then something has waited at every moment. */
  #isCatchingUp = false;

  /** The last message of another node that led. A node on slow paths waits long before it gives that leader up. */
  #ledAt: Instant | undefined;
  #hasLeader = false;
  /** What the leader last said to be committed. The own commit ends with the entries that have arrived. */
  #announced = 0;

  leaderHeard(now: Instant, commit: number = this.#announced): void {
    this.#ledAt = now;
    this.#announced = commit;
  }

  /** Call it after every step. */
  look(raft: Pick<Raft, 'role' | 'leader' | 'configurationStatus'>, now: Instant): void {
    const waitMs = this.#waitMs(now);
    if (waitMs >= OUTDATED_MS) this.#resumedAt = now;
    this.#hasLeader = raft.leader !== undefined;
    if (raft.role === 'leader') {
      this.#ledAt = undefined;
      this.#announced = 0;
    }
    const { commit, applied, lastIndex } = raft.configurationStatus();
    const isWaiting = raft.leader === undefined || lastIndex > commit;
    if (!isWaiting) this.#since = undefined;
    else if (this.#since === undefined || commit !== this.#commit) this.#since = now;
    this.#commit = commit;
    const known = Math.max(commit, this.#announced);
    if (applied >= Math.min(this.#behind?.commit ?? 0, known)) {
      this.#behind = applied < known ? { commit: known, since: addMs(now, -waitMs) } : undefined;
    }
    const isCurrent = !isWaiting && applied >= known;
    this.#wasCurrent ||= isCurrent;
    this.#isCatchingUp = !isCurrent && (this.#isCatchingUp || waitMs >= OUTDATED_MS);
  }

  /** Whether the applied state may lack what has happened some seconds ago. */
  isOutdated(now: Instant): boolean {
    const behindMs = msBetween(this.#behind?.since ?? now, now);
    const recentMs = this.#isCatchingUp ? CATCH_UP_MS : OUTDATED_MS;
    const isRecent = this.#resumedAt !== undefined && msBetween(this.#resumedAt, now) < recentMs;
    if (isRecent && (this.#since !== undefined || this.#behind !== undefined)) return true;
    return !this.#wasCurrent || Math.max(this.#waitMs(now), behindMs) >= OUTDATED_MS;
  }

  #waitMs(now: Instant): number {
    const unledMs = this.#hasLeader ? 0 : msBetween(this.#ledAt ?? now, now);
    return Math.max(this.stalledMs(now) ?? 0, unledMs);
  }

  /** How long entries have been waiting for their commit; undefined: none are waiting. */
  stalledMs(now: Instant): number | undefined {
    return this.#since === undefined ? undefined : msBetween(this.#since, now);
  }
}
