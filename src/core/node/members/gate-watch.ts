import type { Instant } from '../../../base/instant.ts';
import type { HeartToAgent } from '../../membership/heart-protocol.ts';
import { FIRST_OUTSIDE } from '../alone/interim-state.ts';
import type { OwnMembership } from './own-membership.ts';

/**
 * What has ended on this node without an order. unpaused: what a pause does not spare. gate: what needs a lease.
 * incarnation: also what is kept without one. everything: also copies of clones, because the node has been no member since its boot.
 */
export type Stopped = 'nothing' | 'unpaused' | 'gate' | 'incarnation' | 'everything';

/** What the heart has reported about the gates of this node's incarnations. */
export class GateWatch {
  /** The incarnation whose gate is open; 0 while none is. */
  #open = 0;
  /** The incarnation whose gate the heart has shut since this agent started; 0: none. */
  #shut = 0;
  /** The newest incarnation of this boot that is over; undefined: the heart has not reported that. */
  #retired: number | undefined;
  /** The newest incarnation whose gate has opened since this agent started; 0: none. */
  #opened = 0;
  /** The gate is shut, and its processes have not all ended yet. */
  #isClosing = false;
  #pausedAt: Instant | undefined;
  /** The gate was shut after a confirmed pause, so its processes have not run since. */
  #wasFrozen = false;

  fromHeart(message: HeartToAgent): void {
    if (message.kind === 'hello') this.#heartHello();
    if (message.kind === 'hello' && message.shut?.pause === 'begins')
      this.#changed({ kind: 'gate', open: false, ...message.shut });
    if (message.kind === 'paused') this.#isClosing = false;
    if (message.kind === 'gate') this.#changed(message);
    if (message.kind === 'all-down') this.#allDown(message);
  }

  /** Forgets everything. If a gate is open, the heart reports that next. */
  #heartHello(): void {
    this.#open = 0;
    this.#shut = 0;
    this.#retired = undefined;
    this.#pausedAt = undefined;
    this.#isClosing = false;
  }

  #changed({ incarnation, open, pause, at }: HeartToAgent & { readonly kind: 'gate' }): void {
    this.#wasFrozen = pause === 'ends' && this.#pausedAt !== undefined && !this.#isClosing;
    this.#pausedAt = pause === 'begins' ? at : undefined;
    this.#open = open ? incarnation : 0;
    this.#shut = open ? 0 : incarnation;
    this.#isClosing = !open;
    if (open) this.#opened = incarnation;
  }

  #allDown({ incarnation, retired }: HeartToAgent & { readonly kind: 'all-down' }): void {
    this.#open = 0;
    // After a time alone without a membership, the heart also retires the incarnation from before the boot.
    if (this.#retired !== 0 || incarnation < FIRST_OUTSIDE) this.#retired = retired;
    this.#isClosing = false;
  }

  stopped({
    incarnation,
    isPuttingDown,
  }: Pick<OwnMembership, 'incarnation' | 'isPuttingDown'>): Stopped {
    if (this.#isClosing) return 'nothing';
    if (this.#pausedAt !== undefined) return 'unpaused';
    // A voter's answer may have ended the incarnation long before the log says so.
    if (incarnation !== 0 && incarnation === this.#retired) return 'incarnation';
    const isOver = incarnation === 0 && !isPuttingDown && this.#retired !== undefined;
    if (!isOver) return this.#open === 0 ? 'gate' : 'nothing';
    return this.#retired === 0 ? 'everything' : 'incarnation';
  }

  /** No incarnation has ended since the boot: nothing runs here from before the last join. */
  get isFirstOfBoot(): boolean {
    return this.#retired === 0;
  }

  /** Since when the processes in the gate are frozen. */
  get pausedAt(): Instant | undefined {
    return this.#pausedAt;
  }

  /** Frozen processes are being killed. */
  get isKillingFrozen(): boolean {
    return this.#isClosing && this.#wasFrozen;
  }

  get isClosing(): boolean {
    return this.#isClosing;
  }

  isOpen(incarnation: number): boolean {
    return incarnation !== 0 && this.#open === incarnation;
  }

  /** H7: processes from before the join of this incarnation may still exist, and a probe must not find them. */
  hasFormer(incarnation: number): boolean {
    return this.#shut !== incarnation && (this.#pausedAt !== undefined || this.#isClosing);
  }

  wasOpen(incarnation: number): boolean {
    return this.#opened === incarnation;
  }

  /** The result is also false for a gate that was shut before this agent started. */
  isShut(incarnation: number): boolean {
    return incarnation !== 0 && this.#shut === incarnation;
  }
}
