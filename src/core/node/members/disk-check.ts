import { type BehindCause, BUSY_DISK_MAX_MS } from '../../../model/nodes/progress.ts';
import type { NodeContext } from '../context.ts';
import { SlowWrites } from './slow-writes.ts';
import { type Slowness, TimedCheck } from './timed-check.ts';

/** A disk that stalls now and then, for example during each backup, is to be reported only the first time. */
const slowness: Slowness = {
  maxMs: 5000,
  rememberedMs: 600_000,
  leastCount: 1,
  busyMaxMs: BUSY_DISK_MAX_MS,
};

/** Whether the disk completes durable writes. Those of the log show that; without any, the node makes one of its own. */
export class DiskCheck {
  readonly times: TimedCheck = new TimedCheck(slowness);
  readonly #slowWrites = new SlowWrites();
  #isUnderWay = false;
  #hasFailed = false;
  #logTrouble: string | undefined;
  /** The last write ended, but took too long. Only a quicker one shows that the disk works again. */
  #wasTooSlow = false;

  get cause(): BehindCause | undefined {
    if (this.#hasFailed || this.#logTrouble !== undefined) return 'disk-fails';
    return this.times.isOverdue || this.#wasTooSlow ? 'disk-hangs' : undefined;
  }

  get isSlow(): boolean {
    return this.#slowWrites.isSlow;
  }

  /** A write has ended since this agent has started, with or without an error. */
  get hasAnswered(): boolean {
    return this.times.passedAt !== undefined || this.cause === 'disk-fails';
  }

  /** `isLogWriting`: a write of the log is under way, and serves as the check. */
  tick(isLogWriting: boolean, context: NodeContext): void {
    if (!this.times.isDue(context.now) && this.cause === undefined) return;
    this.check(isLogWriting, context);
  }

  check(isLogWriting: boolean, context: NodeContext): void {
    this.times.begin(context.now);
    if (isLogWriting || this.#isUnderWay) return;
    this.#isUnderWay = true;
    context.emit({ kind: 'check-disk' });
  }

  checked(error: string | undefined, context: NodeContext): void {
    this.#isUnderWay = false;
    if (!this.hasAnswered) context.changed(); // A join may wait for this.
    if (this.#hasFailed !== (error !== undefined)) {
      context.emit({ kind: 'note', note: { kind: 'disk-check', error } });
    }
    this.#hasFailed = error !== undefined;
    if (error === undefined) this.written(context);
    else this.times.fail();
  }

  /** A write is durable. */
  written({ now, view }: Pick<NodeContext, 'now' | 'view'>): void {
    const writeMs = this.times.openMs(now);
    // A busy agent learns late of the end of each write.
    const isBusy = view?.progress?.isBusy;
    if (writeMs !== undefined && !isBusy) this.#slowWrites.add(writeMs, now);
    this.#wasTooSlow = this.times.pass(now, isBusy);
  }

  /** `reason`: why the log cannot be written; undefined: it can again. */
  logTroubleChanged(reason: string | undefined): void {
    this.#logTrouble = reason;
  }
}
