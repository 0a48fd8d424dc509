import { addMs, type Instant } from '../../../base/instant.ts';
import type { NodeContext } from '../../../core/node/context.ts';
import type { NodePart } from '../../../core/node/node-part.ts';

/** An entry that is not committed, or that a step of the clock has made early, is repeated after this time. */
const REPEAT_MS = 1000;

/** The leader arms the cluster when the time of `--for` is over. Without a quorum it stays disarmed on all nodes. */
export class PlannedEnd implements NodePart {
  #lookAt: Instant | undefined;
  #appendedAt: Instant | undefined;

  deadline(): Instant | undefined {
    return this.#lookAt;
  }

  advance(context: NodeContext): void {
    const { state, isLeading, wallMs, now } = context;
    const untilMs = isLeading ? state.disarmed?.untilMs : undefined;
    this.#lookAt = undefined;
    if (untilMs === undefined) return;
    const isRecent = this.#appendedAt !== undefined && now < addMs(this.#appendedAt, REPEAT_MS);
    if (wallMs >= untilMs && !isRecent) {
      this.#appendedAt = now;
      context.append({ kind: 'arm', isDue: true, by: 'the end of the planned time' });
    }
    this.#lookAt = addMs(now, wallMs < untilMs ? Math.min(untilMs - wallMs, 60_000) : REPEAT_MS);
  }
}
