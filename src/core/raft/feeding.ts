import { addMs, type Instant } from '../../base/instant.ts';

/** Time between two heartbeats of the leader to a learner that gets the log from another node. */
export const FED_HEARTBEAT_MS = 10_000;
/** For this time the leader sends the log itself to a learner that it has recalled. */
const RECALL_MS = 5000;

/** What a leader knows of a learner that may get the committed entries from another node. */
export class Feeding {
  /** When it gets its next heartbeat; undefined: it is not fed. */
  #heartbeatAt: Instant | undefined;
  #recalledUntil: Instant | undefined;
  /** The commit index at the last two heartbeats: by now it must have the earlier one. */
  #commits: readonly [earlier: number, later: number] = [0, 0];

  /** The leader sends it no entries. */
  get isFed(): boolean {
    return this.#heartbeatAt !== undefined;
  }

  /** It has reported how far it is fed; undefined: it is not. A source that answers and passes nothing on does not count. */
  reported(fedTo: number | undefined, now: Instant): void {
    const isRecalled = this.#recalledUntil !== undefined && now < this.#recalledUntil;
    if (fedTo === undefined || fedTo < this.#commits[0] || isRecalled) this.end();
    else this.#heartbeatAt ??= addMs(now, FED_HEARTBEAT_MS);
  }

  recall(now: Instant): void {
    this.#recalledUntil = addMs(now, RECALL_MS);
    this.end();
  }

  end(): void {
    this.#heartbeatAt = undefined;
  }

  /** Whether it gets a heartbeat in this round. */
  takesHeartbeat(commit: number, now: Instant): boolean {
    if (this.#heartbeatAt === undefined) return true;
    if (now < this.#heartbeatAt) return false;
    this.#heartbeatAt = addMs(now, FED_HEARTBEAT_MS);
    this.#commits = [this.#commits[1], commit];
    return true;
  }
}
