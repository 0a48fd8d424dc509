import { setTimeout as pause } from 'node:timers/promises';
import { type Instant, msBetween } from '../base/instant.ts';
import { Gate, type GateAction } from '../core/membership/gate.ts';
import type { HeartMemory } from '../core/membership/heart-machine.ts';
import { sooner } from '../core/membership/never.ts';
import { TicketDeadlines } from '../core/membership/ticket-deadlines.ts';
import { gateNumber } from '../model/gate-number.ts';
import { openGates } from '../runtime/gate/open-gates.ts';
import { journal } from '../runtime/journal.ts';
import { Clock } from '../runtime/time/clock.ts';
import { HeartMemoryFile } from './heart-memory.ts';
import { LateStops } from './late-stops.ts';
import type { ResetRecord } from './reset-record.ts';

/** Between two looks how far a put-down has come. */
const askMs = 25;

/**
 * Resources that the previous heart left running, for a process that cannot become a heart. No process watches their
 * lease, and another node starts them soon, so they are stopped as by a heart (R10). Addresses expire by themselves.
 * Resources that keep running without a lease start on no other node before this one is proven off.
 *
 * Only for the process that holds the run directory alone.
 */
export class Leftovers {
  readonly #runDirectory: string;
  readonly #resetHost: (reason: string) => void;
  readonly #stops: LateStops;
  readonly #clock = new Clock();
  #areDown = false;

  constructor(runDirectory: string, resetHost: (reason: string) => void, resets: ResetRecord) {
    this.#stops = new LateStops(resets);
    this.#runDirectory = runDirectory;
    this.#resetHost = resetHost;
  }

  /** `isLast`: no other heart follows by itself. Otherwise they stay while their lease stands, for the next one to take over. */
  async end(isLast: boolean): Promise<void> {
    const memory = this.#areDown ? undefined : new HeartMemoryFile(this.#runDirectory).load();
    if (memory?.gateOpen !== true || memory.configure?.onLeaseLost === 'keep') return;
    const now = this.#clock.now();
    const leaseUntil = runsUntil(memory) ?? now;
    if (!isLast && now < leaseUntil) return;
    journal('warning', 'heart: stopping all resources: no process holds the lease');
    this.#stops.because('holdfast could not start again');
    await this.#putDown(memory, leaseUntil);
    this.#areDown = true;
  }

  /** Whether resources may still run here although their lease has ended. */
  get areOverdue(): boolean {
    const memory = new HeartMemoryFile(this.#runDirectory).load();
    if (memory?.gateOpen !== true || memory.configure?.onLeaseLost === 'keep') return false;
    const now = this.#clock.now();
    return now >= (runsUntil(memory) ?? now);
  }

  /** The remaining time of the former lease, at most `max`. */
  leaseLeftMs(max: number): number {
    const memory = new HeartMemoryFile(this.#runDirectory).load();
    const until = memory && runsUntil(memory);
    const leftMs = until === undefined ? max : msBetween(this.#clock.now(), until);
    return leftMs <= 0 ? max : Math.min(leftMs, max);
  }

  /** All is down S after the end of the lease, whenever that is noticed (R10). */
  async #putDown(memory: HeartMemory, leaseUntil: Instant): Promise<void> {
    const { incarnation, selfStopMs, retired } = memory;
    const gate = new Gate(retired);
    let actions: readonly GateAction[] = [
      gate.resumeClosing(incarnation, leaseUntil, selfStopMs, this.#clock.now()),
    ];
    while (gate.incarnation !== undefined) {
      for (const action of actions) {
        if (action.kind === 'reset') this.#resetHost(this.#stops.reason(action.reason));
        if (action.kind !== 'put-down') continue;
        const left = this.#signal(memory, action.signal);
        this.#stops.signalled(incarnation, action.signal);
        this.#stops.progress(incarnation, left);
        gate.progress(incarnation, left, this.#clock.now());
      }
      await pause(askMs);
      actions = gate.check(this.#clock.now(), leaseUntil, selfStopMs);
    }
  }

  /** Returns what still runs. */
  #signal({ incarnation, guards }: HeartMemory, signal: 'term' | 'kill'): readonly string[] {
    const controlGroups = guards.flatMap((guard) => (guard.keeps ? [] : guard.controlGroups));
    const gates = openGates(this.#runDirectory);
    return gates.putDown(gateNumber(incarnation, false), signal, controlGroups);
  }
}

/** The end of the lease, or an earlier deadline of a ticket (K5). */
function runsUntil({ leaseUntil, deadlines, incarnation }: HeartMemory): Instant | undefined {
  if (leaseUntil === undefined) return undefined;
  return sooner(leaseUntil, new TicketDeadlines(deadlines).due(incarnation));
}
