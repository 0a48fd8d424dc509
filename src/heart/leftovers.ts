import { setTimeout as pause } from 'node:timers/promises';
import { msBetween } from '../base/instant.ts';
import { Gate, type GateAction } from '../core/membership/gate.ts';
import type { GateNumber } from '../model/lease/gate-number.ts';
import { openGates } from '../runtime/gate/open-gates.ts';
import { journal } from '../runtime/journal.ts';
import { endCommands } from '../runtime/systemd/command-permits.ts';
import { Clock } from '../runtime/time/clock.ts';
import { stopPass } from './gate-stops.ts';
import { HeartMemoryFile } from './heart-memory.ts';
import { LateStops } from './late-stops.ts';
import type { ResetRecord } from './reset-record.ts';
import { type UnattendedStop, unattendedStops } from './unattended-stops.ts';

/** Between two looks how far a put-down has come. */
const askMs = 25;

/**
 * Resources that the previous heart left running, for a process that cannot become a heart. No process watches their
 * lease, and another node starts them soon, so they are stopped as by a heart (R10). Addresses expire by themselves.
 * The guard does the same, but the previous heart may have had none.
 *
 * Only for the process that holds the run directory alone.
 */
export class Leftovers {
  readonly #runDirectory: string;
  readonly #resetHost: (reason: string) => void;
  readonly #stops: LateStops;
  readonly #clock = new Clock();
  readonly #down = new Set<GateNumber>();

  constructor(runDirectory: string, resetHost: (reason: string) => void, resets: ResetRecord) {
    this.#stops = new LateStops(resets);
    this.#runDirectory = runDirectory;
    this.#resetHost = resetHost;
  }

  /** `isLast`: no other heart follows by itself. Otherwise they stay while their lease stands, for the next one to take over. */
  async end(isLast: boolean): Promise<void> {
    const { stops, selfStopMs } = this.#load();
    const now = this.#clock.now();
    const due = stops.filter(({ gate, at }) => !this.#down.has(gate) && (isLast || now >= at));
    if (due.length === 0) return;
    journal('warning', 'heart: stopping all resources: no process holds the lease');
    this.#stops.because('holdfast could not start again');
    await Promise.all(due.map((stop) => this.#putDown(stop, selfStopMs)));
  }

  /** Whether resources may still run here although their lease has ended. */
  get areOverdue(): boolean {
    return this.#load().stops.some(({ at }) => this.#clock.now() >= at);
  }

  /** The remaining time of the former lease, at most `max`. */
  leaseLeftMs(max: number): number {
    const times = this.#load().stops.map(({ at }) => msBetween(this.#clock.now(), at));
    return Math.min(max, ...times.filter((ms) => ms > 0));
  }

  #load(): { readonly stops: readonly UnattendedStop[]; readonly selfStopMs: number } {
    const memory = new HeartMemoryFile(this.#runDirectory).load();
    if (memory === undefined) return { stops: [], selfStopMs: 0 };
    return { stops: unattendedStops(memory, this.#clock.now()), selfStopMs: memory.selfStopMs };
  }

  /** All is down S after the end of the lease, whenever that is noticed (R10). */
  async #putDown(stop: UnattendedStop, selfStopMs: number): Promise<void> {
    const incarnation = Math.abs(stop.gate);
    const gate = new Gate(incarnation);
    let actions: readonly GateAction[] = [
      gate.resumeClosing(incarnation, stop.at, selfStopMs, this.#clock.now()),
    ];
    for (const permit of stop.commandPermits) endCommands(permit);
    while (!gate.isQuiet) {
      for (const action of actions) {
        if (action.kind === 'reset') this.#resetHost(this.#stops.reason(action.reason));
        if (action.kind !== 'put-down') continue;
        const gates = openGates(this.#runDirectory);
        const progress = stopPass(gates, stop.gate, action.signal, stop.controlGroups);
        this.#stops.signalled(stop.gate, action.signal);
        this.#stops.progress(stop.gate, progress.isHarmless ? [] : progress.left);
        gate.progress(incarnation, progress, this.#clock.now());
      }
      await pause(askMs);
      actions = gate.check(this.#clock.now(), stop.at, selfStopMs);
    }
    this.#down.add(stop.gate);
  }
}
