import { addMs, earliest, type Instant } from '../../../base/instant.ts';
import { textHash } from '../../../base/text-hash.ts';
import type { Question } from '../../../model/health/question.ts';
import { Streak } from '../../../model/health/streak.ts';
import type { ServiceStatus } from '../model/catalog.ts';
import type { CheckKind, ProbeKind, Thresholds } from '../model/registration.ts';

/** The line of a check in the configuration. Programs cannot register one. */
export interface LineProbe extends Pick<ProbeKind, 'everyMs' | 'thresholds'> {
  readonly kind: 'line';
  readonly target: string;
  readonly question: Question;
}

/** A check that this node performs, as the cluster has it. */
export interface CheckOrder {
  /** Unique on the node. */
  readonly key: string;
  readonly kind: CheckKind | LineProbe;
  /** The status that clients see. */
  readonly status: ServiceStatus;
  readonly output: string;
  /** Results in a row that change the status: bad ones, and good ones. */
  readonly fall: number;
  readonly rise: number;
  /** Several nodes perform it, and the cluster needs the result of each. */
  readonly isShared: boolean;
}

export interface CheckResult {
  readonly status: ServiceStatus;
  readonly output: string;
}

/** A report that the cluster has taken and that has no effect yet is repeated after this time. */
const REPEAT_MS = 10_000;
/** A result that differs from the status is confirmed or refuted soon. */
const AGAIN_MS = 1000;

/** One check with its clock and its present status. */
export class WatchedCheck {
  order: CheckOrder;
  result: CheckResult;
  /** Time of its earliest entry in the queue. */
  queuedAt: Instant | undefined;
  /** A report of it waits to be sent, or for its answer. */
  isReporting = false;
  /** When the heartbeat is missing, or when to probe. Undefined during a probe. */
  #dueAt: Instant | undefined;
  readonly #streak = new Streak();
  /** The status that the cluster has taken from this node. */
  #taken: { readonly status: ServiceStatus; readonly at: Instant } | undefined;
  /** This process has a result of its own. */
  #isJudged = false;

  /** `isNew`: it has just been registered; otherwise this process has started, and all checks begin together. */
  constructor(order: CheckOrder, now: Instant, isNew: boolean) {
    this.order = order;
    this.result = order;
    this.#begin(now, isNew);
  }

  /** The cluster has it in another form. Its status remains: a program that registers again does not flap. */
  change(order: CheckOrder, now: Instant): void {
    const { kind } = this.order;
    this.order = order;
    if (JSON.stringify(kind) !== JSON.stringify(order.kind)) this.#begin(now, true);
  }

  /** The program reports its state. Returns whether the status has changed. */
  beat(result: CheckResult, now: Instant): boolean {
    const { kind } = this.order;
    if (kind.kind === 'heartbeat') this.#dueAt = addMs(now, kind.ttlMs);
    return this.#become(result);
  }

  probed(result: CheckResult, now: Instant): void {
    const { kind, fall, rise } = this.order;
    if (kind.kind === 'heartbeat') return;
    if (kind.thresholds !== undefined) {
      this.#countAsConsul(result, kind.thresholds);
      this.#dueAt = addMs(now, kind.everyMs);
      return;
    }
    const isSame = result.status === this.result.status;
    const isDecided = this.#streak.add(isSame) >= (result.status === 'passing' ? rise : fall);
    const isClear = isSame || isDecided;
    if (isClear && this.#become(result)) this.#streak.reset();
    this.#isJudged ||= isClear;
    const waitMs = isClear ? kind.everyMs : Math.min(kind.everyMs, AGAIN_MS);
    this.#dueAt = addMs(now, waitMs);
  }

  /** Does what is due. Returns whether it must be probed now. */
  advance(now: Instant): boolean {
    if (this.#dueAt === undefined || now < this.#dueAt) return false;
    const { kind } = this.order;
    this.#dueAt = undefined;
    if (kind.kind !== 'heartbeat') return true;
    const output = `no heartbeat for ${kind.ttlMs / 1000} s`;
    if (this.result.status !== 'critical') this.#become({ status: 'critical', output });
    return false;
  }

  taken(status: ServiceStatus, now: Instant): void {
    this.#taken = { status, at: now };
  }

  /** Whether the cluster must learn the status of this node now. */
  isUnreported(now: Instant): boolean {
    const at = this.#reportAt();
    return at !== undefined && now >= at;
  }

  /** When `advance` or `isUnreported` have news. */
  nextAt(): Instant | undefined {
    return earliest(this.#dueAt, this.isReporting ? undefined : this.#reportAt());
  }

  /** For Consul a warning is a success. */
  #countAsConsul(result: CheckResult, { passing, warning, critical }: Thresholds): void {
    const isGood = result.status !== 'critical';
    const count = this.#streak.add(isGood);
    if (count >= (isGood ? passing : critical)) this.#become(result);
    // A failure must not bring an instance back to its clients.
    else if (!isGood && count >= warning && this.result.status !== 'critical')
      this.#become({ ...result, status: 'warning' });
  }

  #reportAt(): Instant | undefined {
    const { order, result } = this;
    if (this.#taken === undefined) {
      const isFirst = order.isShared && this.#isJudged;
      return isFirst || result.status !== order.status ? (0 as Instant) : undefined;
    }
    if (this.#taken.status !== result.status) return 0 as Instant;
    return result.status === order.status ? undefined : addMs(this.#taken.at, REPEAT_MS);
  }

  #begin(now: Instant, isNew: boolean): void {
    const { kind, key } = this.order;
    this.#streak.reset(isNew && kind.kind !== 'heartbeat' && kind.thresholds !== undefined);
    if (kind.kind === 'heartbeat') this.#dueAt = addMs(now, kind.ttlMs);
    // Thousands of probes do not begin together.
    else this.#dueAt = isNew ? now : addMs(now, textHash(key) % kind.everyMs);
  }

  #become(result: CheckResult): boolean {
    const isChanged = result.status !== this.result.status;
    this.result = result;
    return isChanged;
  }
}
