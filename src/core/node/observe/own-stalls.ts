import { type Instant, msBetween } from '../../../base/instant.ts';
import { viewPeriodMs } from '../../membership/view-schedule.ts';
import type { NodeContext } from '../context.ts';

/** A view that is later than this shows a stall of the host, the heart or the agent. */
const LATE_MS = 1500;
/** What has happened during a stall is found within this time after it. */
const AFTERMATH_MS = 1000;

/** Notices the times in which this node could see nothing, by the views of its heart. */
export class OwnStalls {
  #viewAt: Instant | undefined;
  #last: { readonly from: Instant; readonly until: Instant } | undefined;

  viewChanged(context: NodeContext): void {
    const from = this.#present(context);
    if (from !== undefined) this.#last = { from, until: context.now };
    this.#viewAt = context.now;
  }

  /** The beginning of a stall that has just ended, if there was one. */
  recent(context: NodeContext): Instant | undefined {
    const last = this.#last;
    const isRecent = last !== undefined && msBetween(last.until, context.now) <= AFTERMATH_MS;
    return isRecent ? last.from : this.#present(context);
  }

  /** Other inputs may come before the first view after a stall. */
  #present({ now, view }: NodeContext): Instant | undefined {
    const waitedMs = msBetween(this.#viewAt ?? now, now);
    return waitedMs > viewPeriodMs(view?.peers.length ?? 0) + LATE_MS ? this.#viewAt : undefined;
  }
}
