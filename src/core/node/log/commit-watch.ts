import { addMs, type Instant, msBetween } from '../../../base/instant.ts';
import { AGE_LIMIT_MS } from '../../../model/nodes/progress.ts';
import type { Raft } from '../../raft/raft.ts';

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
    this.#wasCurrent ||= !isWaiting && applied >= known;
  }

  /** Whether the applied state may lack what has happened some seconds ago. */
  isOutdated(now: Instant): boolean {
    const behindMs = msBetween(this.#behind?.since ?? now, now);
    return !this.#wasCurrent || Math.max(this.#waitMs(now), behindMs) >= AGE_LIMIT_MS;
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
