import { addMs, type Instant, instant, latest, msBetween } from '../../../base/instant.ts';
import type { Machine } from '../../../base/machine.ts';
import type { ConnectionState } from '../../../model/network/connections.ts';
import { type ApiAnswer, type ApiCall, type ApiFault, CALL_MAX_MS } from '../model/protocol.ts';
import type { Destination, Finding } from '../model.ts';
import { CallPace } from './call-pace.ts';

export interface Duty {
  /** `watch`: the node has the address, and the cluster must change nothing. */
  readonly kind: 'assign' | 'watch' | 'standby';
  /** Differs each time that the node gets the address; 0 on a standby. */
  readonly assignment: number;
  /** Number of addresses that share the rate limit. */
  readonly addresses: number;
}

export type AssignerInput =
  | { readonly kind: 'duty'; readonly duty: Duty }
  /** A node has come or gone. It may have sent a late call, or may have given up its claim. */
  | { readonly kind: 'members-changed' }
  /** The calls of another node have begun to fail. */
  | { readonly kind: 'peer-fails' }
  | { readonly kind: 'answer'; readonly id: number; readonly answer: ApiAnswer }
  | { readonly kind: 'wake' };

export interface AssignerEffect {
  readonly id: number;
  readonly call: ApiCall;
}

/** The waits before an address is taken back for the first time, the second time, and so on. The last one repeats. */
export const contestWaitsMs: readonly number[] = [0, 1000, 2000, 15e3, 30e3, 60e3, 120e3, 300e3];
/** Longer than the longest wait of a rival. */
const CONTEST_MEMORY_MS = 900_000;
const FIRST_COMPARE_MS = 1000;
const FIRST_RETRY_MS = 250;
/** An action is asked for after a tenth of its age, within these bounds. */
const POLL_MIN_MS = 200;
const POLL_MAX_MS = 5000;
const ACTION_MAX_MS = 600_000;
/** A start sets the address within milliseconds. Later the node looks for it once a second. */
const SETTING_MS = 1000;
const SETTING_POLL_MS = 20;
/** Failures are reported after this time: soon if clients may get nothing. */
const URGENT_TROUBLE_MS = 5000;
const TROUBLE_MS = 60_000;
/** Number of failed calls from which on a node reports that, and gives an address up. The other nodes test their access in between. */
const FAILURES = { reported: 2, givenUp: 5 } as const;

const unknown: Destination = { kind: 'unknown' };
const longAgo: Instant = instant(Number.NEGATIVE_INFINITY);

interface Failures {
  readonly fault: ApiFault;
  readonly count: number;
  readonly since: Instant;
  readonly lastAt: Instant;
}

/**
 * Keeps one address assigned to this node at its provider, with one call at a time (docs/dev/adr/0129):
 *
 *   read --elsewhere--> assign --running--> progress --done--> read --here--> read, less and less often
 *
 * No API can refuse the late call of a former owner. So only a read counts as proof, and reads never end. An address that is
 * taken away again and again has a rival, such as the other node of a pair in a partition: it is taken back after longer and
 * longer waits. The node never gives up, because the rival may die.
 */
export class Assigner implements Machine<AssignerInput, AssignerEffect> {
  readonly #nextId: () => number;
  readonly #pace = new CallPace();
  #duty: Duty | undefined;
  #dutySince: Instant = longAgo;
  #next: { readonly call: ApiCall; readonly at: Instant } | undefined;
  #open: (AssignerEffect & { readonly lostAt: Instant }) | undefined;
  /** The result of the last read of this assignment. */
  #destination: Destination = unknown;
  /** The provider has confirmed an assignment to this node, and no read has contradicted it. */
  #wasOurs = false;
  #assignedAt: Instant = longAgo;
  #compareMs = FIRST_COMPARE_MS;
  #reads: Failures | undefined;
  #assigns: Failures | undefined;
  /** This standby could not assign the address when it had it. A read does not show that, for example with a locked server. */
  #wasRefused = false;
  /** The calls of this standby work again. After an outage for all nodes, the owner gets its next try before the address may move. */
  #isReturning = false;
  #contests = 0;
  #contestAt: Instant = longAgo;

  /** `nextId`: a number that no call of this process has had. */
  constructor(nextId: () => number) {
    this.#nextId = nextId;
  }

  get finding(): Finding {
    const destination = this.#destination;
    const isUrgent = this.#duty?.kind === 'assign' && destination.kind !== 'here';
    const lasting = [this.#assigns, this.#reads].find(
      (it) =>
        it !== undefined &&
        (it.fault.isLasting ||
          msBetween(it.since, it.lastAt) >= (isUrgent ? URGENT_TROUBLE_MS : TROUBLE_MS)),
    );
    const isContested = isUrgent && this.#contestWaitMs > URGENT_TROUBLE_MS;
    return { destination, trouble: lasting?.fault.text, isContested: isContested || undefined };
  }

  /** Undefined: the calls work. `unsteady`: the node keeps the address, because clients may still be served. */
  get access(): ConnectionState | undefined {
    const all = [this.#assigns, this.#reads].filter((it) => it !== undefined);
    const count = all.reduce((sum, it) => sum + it.count, 0);
    if (count < FAILURES.reported && !this.#wasRefused && !this.#isReturning) return undefined;
    if (this.#duty?.kind === 'standby') return 'down';
    const isLong = all.some(
      (it) => msBetween(latest(it.since, this.#dutySince), it.lastAt) >= URGENT_TROUBLE_MS,
    );
    return this.#assigns !== undefined && isLong && count >= FAILURES.givenUp ? 'down' : 'unsteady';
  }

  deadline(): Instant | undefined {
    if (this.#next === undefined) return this.#open?.lostAt;
    const isUrgent = this.#duty?.kind === 'assign' && this.#destination.kind !== 'here';
    return latest(this.#next.at, this.#pace.allowedAt(isUrgent));
  }

  step(input: AssignerInput, now: Instant): readonly AssignerEffect[] {
    const open = this.#open;
    // A pause also counts if the call is no longer waited for.
    if (input.kind === 'answer' && input.answer.kind === 'failed') {
      this.#pace.pause(addMs(now, input.answer.retryAfterMs ?? 0));
    }
    if (input.kind === 'duty') this.#follow(input.duty, now);
    else if (input.kind === 'members-changed') this.#membersChanged(now);
    else if (input.kind === 'peer-fails') this.#testAccess(now);
    else if (input.kind === 'answer' && input.id === open?.id) {
      this.#answered(open.call, input.answer, now);
    } else if (open !== undefined && now >= open.lostAt) {
      this.#answered(open.call, { kind: 'failed', text: 'a call got no answer' }, now);
    }
    if (this.#next === undefined || now < (this.deadline() ?? now)) return [];
    const effect = { id: this.#nextId(), call: this.#next.call };
    this.#next = undefined;
    this.#open = { ...effect, lostAt: addMs(now, CALL_MAX_MS + POLL_MAX_MS) };
    this.#pace.called(now);
    return [effect];
  }

  /** A call of the former duty is not waited for. */
  #follow(duty: Duty, now: Instant): void {
    const former = this.#duty;
    this.#duty = duty;
    this.#pace.addresses = duty.addresses;
    if (former?.kind === duty.kind && former.assignment === duty.assignment) return;
    // A takeover saves the time of a read if the standby has seen the address elsewhere.
    const isTakeover = former?.kind === 'standby' && this.#destination.kind === 'elsewhere';
    const isHandOver = former !== undefined && duty.kind === 'standby';
    if (former?.assignment !== duty.assignment) this.#destination = unknown;
    this.#wasRefused = isHandOver && this.#reads === undefined && this.access === 'down';
    this.#isReturning = false;
    this.#dutySince = now;
    this.#wasOurs = false;
    this.#assigns = undefined;
    this.#contests = 0;
    this.#compareMs = FIRST_COMPARE_MS;
    if (duty.kind === 'assign' && isTakeover) this.#plan({ kind: 'assign' }, now);
    else this.#plan({ kind: 'read' }, addMs(now, isHandOver ? this.#pace.compareMs : 0));
  }

  /** If the API is down for all nodes, the address must not move to one that has not noticed it. */
  #testAccess(now: Instant): void {
    if (this.#duty?.kind === 'standby' && this.#next !== undefined && !this.#isReturning)
      this.#plan(this.#next.call, now);
  }

  #membersChanged(now: Instant): void {
    if (this.#duty?.kind !== 'assign') return;
    this.#contests = 0;
    this.#compareMs = FIRST_COMPARE_MS;
    const next = this.#next;
    const at = addMs(now, FIRST_RETRY_MS);
    if (next?.call.kind === 'read' && next.at > at) this.#plan(next.call, at);
  }

  #answered(call: ApiCall, answer: ApiAnswer, now: Instant): void {
    if (call.kind === 'assign') this.#assignedAt = now;
    switch (answer.kind) {
      case 'read':
        return this.#read(answer.destination, now);
      case 'running': {
        const ageMs = msBetween(this.#assignedAt, now);
        if (ageMs >= ACTION_MAX_MS) {
          return this.#failed(call, { text: 'the provider does not finish the assignment' }, now);
        }
        const waitMs = Math.min(POLL_MAX_MS, Math.max(POLL_MIN_MS, ageMs / 10));
        return this.#plan({ kind: 'progress', action: answer.action }, addMs(now, waitMs));
      }
      case 'done':
        this.#wasOurs = true;
        this.#assigns = undefined;
        return this.#plan({ kind: 'read' }, now);
      case 'not-held': {
        this.#pace.refund();
        const isSetting = msBetween(this.#dutySince, now) < SETTING_MS;
        return this.#plan(call, addMs(now, isSetting ? SETTING_POLL_MS : SETTING_MS));
      }
      case 'failed':
        return this.#failed(call, answer, now);
    }
  }

  #read(destination: Destination, now: Instant): void {
    const { compareMs, standbyMs } = this.#pace;
    const kind = this.#duty?.kind;
    this.#isReturning = kind === 'standby' && (this.#reads?.count ?? 0) >= FAILURES.reported;
    this.#reads = undefined;
    if (msBetween(this.#dutySince, now) >= standbyMs) this.#wasRefused = false;
    this.#destination = destination;
    if (destination.kind === 'here') {
      this.#wasOurs = true;
      this.#assigns = undefined;
    }
    if (this.#isReturning) return this.#plan({ kind: 'read' }, addMs(now, 2 * compareMs));
    if (kind === 'standby') return this.#plan({ kind: 'read' }, addMs(now, standbyMs));
    if (kind === 'watch' || destination.kind === 'here') {
      this.#plan({ kind: 'read' }, addMs(now, this.#compareMs));
      this.#compareMs = Math.min(compareMs, 2 * this.#compareMs);
      return;
    }
    if (this.#wasOurs) {
      const isRecent = msBetween(this.#contestAt, now) < CONTEST_MEMORY_MS;
      this.#contests = isRecent ? this.#contests + 1 : 1;
      this.#contestAt = now;
      this.#wasOurs = false;
    }
    this.#compareMs = FIRST_COMPARE_MS;
    const at = this.#assignAt;
    if (at <= now) this.#plan({ kind: 'assign' }, now);
    else this.#plan({ kind: 'read' }, addMs(now, Math.min(compareMs, msBetween(now, at))));
  }

  /** A failed assignment may have had its effect, so a read follows. Reads that fail do not prevent an assignment. */
  #failed(call: ApiCall, fault: ApiFault, now: Instant): void {
    const before = call.kind === 'read' ? this.#reads : this.#assigns;
    const count = (before?.count ?? 0) + 1;
    const failures = { fault, count, since: before?.since ?? now, lastAt: now };
    if (call.kind === 'read') this.#reads = failures;
    else this.#assigns = failures;
    const kind = this.#duty?.kind;
    const longestMs = this.#pace.compareMs * (kind === 'standby' ? 4 : 1);
    const at = addMs(now, Math.min(longestMs, FIRST_RETRY_MS * 2 ** (count - 1)));
    const isNeeded = kind === 'assign' && call.kind === 'read' && !this.#wasOurs;
    if (isNeeded && this.#assignAt <= now) this.#plan({ kind: 'assign' }, now);
    else this.#plan({ kind: 'read' }, at);
  }

  get #contestWaitMs(): number {
    return contestWaitsMs[Math.min(this.#contests, contestWaitsMs.length) - 1] ?? 0;
  }

  get #assignAt(): Instant {
    return addMs(this.#contestAt, this.#contestWaitMs);
  }

  #plan(call: ApiCall, at: Instant): void {
    this.#open = undefined;
    this.#next = { call, at };
  }
}
