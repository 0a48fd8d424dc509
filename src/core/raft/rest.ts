import type { Instant } from '../../base/instant.ts';
import type { RaftCore } from './core.ts';
import type { Progress } from './progress.ts';
import type { Replication } from './replication.ts';

/**
 * A leader sends fewer heartbeats while every follower has everything and answers (docs/dev/adr/0108). It announces that in
 * each heartbeat, and pauses only if all followers have repeated the announcement in their replies: the election timer of an
 * older version would not wait. Safety depends on none of this.
 */
export class Rest {
  readonly #core: RaftCore;
  readonly #replication: Replication;
  #announcedMs = 0;
  #pauseMs = 0;
  #roundAt: Instant | undefined;

  constructor(core: RaftCore, replication: Replication) {
    this.#core = core;
    this.#replication = replication;
  }

  /** For the heartbeats of this round; 0: the leader has work. */
  get announcedMs(): number {
    return this.#announcedMs;
  }

  /** How much later than usual the next round may be. */
  get pauseMs(): number {
    return this.#pauseMs;
  }

  /** Call it before the heartbeats of a round are sent. `isBusy`: the leader waits for something. */
  beginRound(isBusy: boolean, now: Instant): void {
    const { restMs = 0 } = this.#core.settings;
    if (restMs === 0) return;
    // Followers that are fed or spared wait longer anyway, and their answers are older.
    const asked = this.#replication.peers
      .flatMap((peer) => this.#replication.progressOf(peer) ?? [])
      .filter(({ feeding, sparedUntil }) => !feeding.isFed && sparedUntil === undefined);
    const isIdle = !isBusy && asked.every((progress) => this.#isInStep(progress));
    this.#announcedMs = isIdle ? restMs : 0;
    this.#pauseMs = asked.every((progress) => progress.restMs >= restMs) ? this.#announcedMs : 0;
    this.#roundAt = now;
  }

  /** The followers keep waiting longer until a heartbeat announces nothing. */
  end(): void {
    this.#pauseMs = 0;
  }

  #isInStep({ match, heardAt }: Progress): boolean {
    const hasAnswered = this.#roundAt !== undefined && heardAt >= this.#roundAt;
    return hasAnswered && match === this.#core.log.lastIndex;
  }
}
