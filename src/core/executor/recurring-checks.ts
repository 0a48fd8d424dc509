import { canonicalJson } from '../../base/canonical-json.ts';
import { addMs, earliest, type Instant, instant } from '../../base/instant.ts';
import type { MonitorConfig } from '../../model/config.ts';

/** The monitor for a single check of an instance without recurring monitors. */
const doubtMonitor: MonitorConfig = { intervalMs: 0, timeoutMs: 20_000, depth: 0 };

/** Spread monitors begin at this many moments of their interval. Those of one moment wake the agent only once. */
const SLOTS = 11;

interface Recurring {
  readonly monitor: MonitorConfig;
  dueAt: Instant;
}

/** When the next monitor of an instance is due, and why its monitors call it degraded at present. */
export class RecurringChecks {
  #recurring: Recurring[] = [];
  /** The instance may have ended unnoticed, and a further monitor must find out. */
  #isDoubtful = false;
  /** The complaints by `checkKey`. */
  readonly #complaints = new Map<string, string>();
  #workedAt: Instant | undefined;
  /** The runtime has reported a possible end since then. */
  #isHinted = false;
  readonly #place: number | undefined;

  /** `place`: its number among many instances that start together, and that would otherwise all be monitored at the same moment. */
  constructor(place?: number) {
    this.#place = place;
  }

  /** At most one interval from now. */
  #nextAt({ intervalMs }: MonitorConfig, now: Instant): Instant {
    if (this.#place === undefined || intervalMs === 0) return addMs(now, intervalMs);
    const offsetMs = Math.round(((this.#place % SLOTS) * intervalMs) / SLOTS);
    return instant(offsetMs + intervalMs * (Math.floor((now - offsetMs) / intervalMs) + 1));
  }

  /** The last moment at which the instance was known to work; undefined: this process has never seen it work. */
  get workedAt(): Instant | undefined {
    return this.#workedAt;
  }

  /** An action or a monitor has succeeded. */
  worked(now: Instant): void {
    this.#workedAt = now;
    this.#isHinted = false;
  }

  /**
   * The runtime watches the processes of the instance, and has seen the first change only now. That says nothing about one
   * that had ended before the watch began.
   */
  hinted(now: Instant): void {
    if (!this.#isHinted && this.#workedAt !== undefined) this.#workedAt = now;
    this.#isHinted = true;
  }

  deadline(): Instant | undefined {
    return earliest(...this.#recurring.map(({ dueAt }) => dueAt));
  }

  /**
   * Takes over the recurring monitors. Those that existed before keep their next time, because the configuration may
   * change more often than they run.
   * @param isOther the assignment or role has changed: none of the former monitors continues
   * @param firstAfterMs time until the first run of a new monitor; undefined: its interval
   */
  follow(
    monitors: readonly MonitorConfig[],
    isOther: boolean,
    firstAfterMs: number | undefined,
    now: Instant,
  ): void {
    const before = isOther ? [] : this.#recurring;
    const kept = new Map(before.map(({ monitor, dueAt }) => [checkKey(monitor), dueAt]));
    this.#recurring = monitors.map((monitor) => ({
      monitor,
      dueAt:
        kept.get(checkKey(monitor)) ??
        (firstAfterMs === undefined ? this.#nextAt(monitor, now) : addMs(now, firstAfterMs)),
    }));
    const wanted = new Set(isOther ? [] : monitors.map(checkKey));
    for (const key of this.#complaints.keys()) if (!wanted.has(key)) this.#complaints.delete(key);
  }

  /**
   * The instance may have ended unnoticed: a monitor is due now. `isUnderWay`: an operation runs that may have looked
   * before.
   */
  doubt(isUnderWay: boolean, now: Instant): void {
    const [first] = this.#recurring;
    if (first === undefined || isUnderWay) this.#isDoubtful = true;
    else first.dueAt = now;
  }

  /** No further monitor is needed. */
  trust(): void {
    this.#isDoubtful = false;
  }

  due(now: Instant): MonitorConfig | undefined {
    const due = this.#recurring.find(({ dueAt }) => dueAt <= now);
    if (due !== undefined || !this.#isDoubtful) return due?.monitor;
    // The same monitor as the recurring one, so that the next good result of that one replaces the result of this one.
    return this.#recurring[0]?.monitor ?? doubtMonitor;
  }

  begun(monitor: MonitorConfig, now: Instant): void {
    for (const item of this.#recurring) {
      if (item.monitor === monitor) item.dueAt = this.#nextAt(monitor, now);
    }
    this.#isDoubtful = false;
  }

  /** Overdue monitors wait for their interval again after the end of one, so that slow ones do not pile up. */
  ended(now: Instant): void {
    for (const item of this.#recurring) {
      if (item.dueAt <= now) item.dueAt = addMs(now, item.monitor.intervalMs);
    }
  }

  /** A monitor succeeded; `complaint`: why the instance is degraded. Returns such a reason of any of the monitors. */
  complain(monitor: MonitorConfig, complaint: string | undefined): string | undefined {
    if (complaint === undefined) this.#complaints.delete(checkKey(monitor));
    else this.#complaints.set(checkKey(monitor), complaint);
    return [...this.#complaints.values()][0];
  }
}

/** Equal monitors have equal keys, also in two revisions of the configuration. */
function checkKey(monitor: MonitorConfig): string {
  return canonicalJson(monitor);
}
