import { Heap } from '../../../base/heap.ts';
import { addMs, earliest, type Instant } from '../../../base/instant.ts';
import type { Machine } from '../../../base/machine.ts';
import { type CheckOrder, type CheckResult, WatchedCheck } from './watched-check.ts';

export type ChecksInput =
  /** All checks of this node. */
  | { readonly kind: 'orders'; readonly orders: readonly CheckOrder[] }
  /** A program reports its state. Without effect if there is no such check. */
  | { readonly kind: 'beat'; readonly key: string; readonly result: CheckResult }
  | { readonly kind: 'probed'; readonly key: string; readonly result: CheckResult }
  /** The answer to `report`. False: the agent cannot take it at present. */
  | { readonly kind: 'reported'; readonly id: number; readonly isTaken: boolean }
  | { readonly kind: 'wake' };

export type ChecksEffect =
  /** Answered by `probed`. */
  | { readonly kind: 'probe'; readonly order: CheckOrder }
  /** The status has changed. Answered by `reported`. */
  | {
      readonly kind: 'report';
      readonly id: number;
      readonly order: CheckOrder;
      readonly result: CheckResult;
    };

interface Due {
  readonly at: Instant;
  readonly check: WatchedCheck;
}

interface Report {
  readonly check: WatchedCheck;
  readonly result: CheckResult;
}

/** Reports on their way to the agent, which has a cluster to run. */
const REPORTS_MAX = 8;
/** Pause after a report that the agent could not take; it doubles up to the second value. */
const PAUSE_MS = [250, 4000] as const;

/**
 * The clocks of all checks that this node performs. Heartbeats and probes stay here; the cluster learns only of changes of
 * the status, each repeated until it has taken it. A heartbeat costs one look into a map.
 */
export class Checks implements Machine<ChecksInput, ChecksEffect> {
  readonly #checks = new Map<string, WatchedCheck>();
  /** Entries may be outdated: a heartbeat only moves the clock of its check. */
  readonly #queue = new Heap<Due>((a, b) => a.at < b.at);
  /** Checks whose status the cluster does not know yet, in the order in which they changed. */
  readonly #unreported = new Set<WatchedCheck>();
  readonly #reports = new Map<number, Report>();
  #nextId = 1;
  #pauseMs = 0;
  #pausedUntil: Instant | undefined;
  /** False until the first orders have come: those checks were there before this process. */
  #isRunning = false;

  /** The present result of a check on this node; undefined: there is no such check. */
  resultOf(key: string): CheckResult | undefined {
    return this.#checks.get(key)?.result;
  }

  deadline(): Instant | undefined {
    const isSending = this.#unreported.size > 0 && this.#reports.size < REPORTS_MAX;
    return earliest(this.#queue.first?.at, isSending ? this.#pausedUntil : undefined);
  }

  step(input: ChecksInput, now: Instant): readonly ChecksEffect[] {
    switch (input.kind) {
      case 'orders':
        this.#order(input.orders, now);
        break;
      case 'beat': {
        const check = this.#checks.get(input.key);
        // Nearly all of thousands a second end here.
        if (check === undefined || !check.beat(input.result, now)) return [];
        this.#settle(check, now);
        break;
      }
      case 'probed': {
        const check = this.#checks.get(input.key);
        check?.probed(input.result, now);
        if (check !== undefined) this.#settle(check, now);
        break;
      }
      case 'reported':
        this.#reported(input.id, input.isTaken, now);
        break;
      case 'wake':
        break;
    }
    return [...this.#due(now), ...this.#send(now)];
  }

  #order(orders: readonly CheckOrder[], now: Instant): void {
    const gone = new Set(this.#checks.keys());
    for (const order of orders) {
      gone.delete(order.key);
      let check = this.#checks.get(order.key);
      if (check === undefined) {
        check = new WatchedCheck(order, now, this.#isRunning);
        this.#checks.set(order.key, check);
      } else if (check.order === order) continue;
      else check.change(order, now);
      this.#settle(check, now);
    }
    for (const key of gone) {
      const check = this.#checks.get(key);
      this.#checks.delete(key);
      if (check !== undefined) this.#unreported.delete(check);
    }
    this.#isRunning = true;
  }

  /** Must follow every change of a check. */
  #settle(check: WatchedCheck, now: Instant): void {
    if (!check.isReporting && check.isUnreported(now)) {
      check.isReporting = true;
      this.#unreported.add(check);
    }
    const at = check.nextAt();
    if (at === undefined || (check.queuedAt !== undefined && check.queuedAt <= at)) return;
    check.queuedAt = at;
    this.#queue.push({ at, check });
  }

  #due(now: Instant): readonly ChecksEffect[] {
    const effects: ChecksEffect[] = [];
    for (let first = this.#queue.first; first !== undefined; first = this.#queue.first) {
      const { at, check } = first;
      if (at > now) break;
      this.#queue.pop();
      const isCurrent = check.queuedAt === at && this.#checks.get(check.order.key) === check;
      if (!isCurrent) continue;
      check.queuedAt = undefined;
      const { order } = check;
      if (check.advance(now)) effects.push({ kind: 'probe', order });
      this.#settle(check, now);
    }
    return effects;
  }

  #send(now: Instant): readonly ChecksEffect[] {
    if (this.#pausedUntil !== undefined && now < this.#pausedUntil) return [];
    this.#pausedUntil = undefined;
    const effects: ChecksEffect[] = [];
    for (const check of this.#unreported) {
      if (this.#reports.size >= REPORTS_MAX) break;
      this.#unreported.delete(check);
      const { order, result } = check;
      const id = this.#nextId;
      this.#nextId += 1;
      this.#reports.set(id, { check, result });
      effects.push({ kind: 'report', id, order, result });
    }
    return effects;
  }

  #reported(id: number, isTaken: boolean, now: Instant): void {
    const report = this.#reports.get(id);
    if (report === undefined) return;
    this.#reports.delete(id);
    const { check, result } = report;
    check.isReporting = false;
    if (isTaken) {
      check.taken(result.status, now);
      this.#pauseMs = 0;
    } else {
      const [least, most] = PAUSE_MS;
      this.#pauseMs = Math.min(Math.max(least, this.#pauseMs * 2), most);
      this.#pausedUntil = addMs(now, this.#pauseMs);
    }
    if (this.#checks.get(check.order.key) === check) this.#settle(check, now);
  }
}
