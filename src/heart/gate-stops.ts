import { basename } from 'node:path';
import type { StopProgress } from '../core/membership/gate.ts';
import type { HeartEffect } from '../core/membership/heart-machine.ts';
import type { GateNumber } from '../model/lease/gate-number.ts';
import { addressIdentity } from '../model/network/address-identity.ts';
import { processesBelow } from '../runtime/gate/control-group.ts';
import { ControlGroupGate } from '../runtime/gate/control-group-gate.ts';
import type { Gate } from '../runtime/gate/gate.ts';
import { GatePauses } from '../runtime/gate/gate-pauses.ts';
import type { MacAddresses } from '../runtime/gate/mac-addresses.ts';
import { describeProcess } from '../runtime/gate/proc.ts';
import {
  endCommands,
  mayRunCommands,
  pauseCommands,
  resumeCommands,
} from '../runtime/systemd/command-permits.ts';
import { locatedGroups } from '../runtime/systemd/unit-groups.ts';

type PutDown = HeartEffect & { readonly kind: 'put-down' };

/** Stops, freezes and thaws the gates of the heart on its host, with their addresses. */
export class GateStops {
  readonly #gates: Gate;
  readonly #pauses: GatePauses | undefined;
  readonly #addresses: Pick<MacAddresses, 'removeAll'>;
  readonly #report: (gate: GateNumber, progress: StopProgress) => void;
  /** The gates whose addresses are being removed, each with what the newest pass has left of its processes. */
  readonly #removing = new Map<GateNumber, StopProgress>();
  /** The gates whose addresses are gone. */
  readonly #bare = new Set<GateNumber>();

  constructor(
    gates: Gate,
    addresses: Pick<MacAddresses, 'removeAll'>,
    report: (gate: GateNumber, progress: StopProgress) => void,
    onProgress?: () => void,
  ) {
    const canFreeze = gates instanceof ControlGroupGate && gates.canFreeze;
    this.#gates = gates;
    this.#pauses = canFreeze ? new GatePauses(gates, onProgress) : undefined;
    this.#addresses = addresses;
    this.#report = report;
  }

  get canPause(): boolean {
    return this.#pauses !== undefined;
  }

  /** Call it before an address is set. */
  expectAddress(): void {
    this.#bare.clear();
  }

  thaw(gate: GateNumber, controlGroups: readonly string[], permits: readonly string[] = []): void {
    for (const permit of permits) resumeCommands(permit);
    this.#pauses?.thaw(gate, locatedGroups(controlGroups));
  }

  /** Addresses first: a request must not reach what is about to end. */
  putDown(effect: PutDown): void {
    const { gate } = effect;
    const standing = this.#bare.has(gate) ? [] : effect.addresses;
    const names = standing.map((held) => `address ${addressIdentity(held)}`);
    // This is asked again and again until all is down: on a busy machine one removal is waited for, not joined by more.
    if (standing.length > 0 && !this.#removing.has(gate)) {
      this.#removing.set(gate, { left: names });
      this.#addresses.removeAll(standing, (left) => this.#removed(gate, left.length === 0));
    }
    const progress = this.#pass(effect);
    if (!this.#removing.has(gate) && standing.length === 0) return this.#report(gate, progress);
    if (this.#removing.has(gate)) this.#removing.set(gate, progress);
    const left = [...progress.left, ...(names.length > 0 ? names : ['a floating address'])];
    this.#report(gate, { left, isPause: progress.isPause });
  }

  #removed(gate: GateNumber, isComplete: boolean): void {
    const progress = this.#removing.get(gate);
    this.#removing.delete(gate);
    if (!isComplete || progress === undefined) return;
    this.#bare.add(gate);
    this.#report(gate, progress);
  }

  #pass(effect: PutDown): StopProgress {
    const { gate, signal, controlGroups, pause } = effect;
    const spared = effect.spared.flatMap(processesBelow).map(describeProcess);
    const commands = withdraw(effect.permits);
    if (pause !== undefined && this.#pauses !== undefined) {
      const { left, isHarmless } = this.#pauses.freeze(
        { gate, signal, controlGroups: locatedGroups(controlGroups) },
        { ...pause, controlGroups: locatedGroups(pause.controlGroups) },
      );
      return { left: [...left, ...spared, ...commands], isHarmless, isPause: true };
    }
    this.#pauses?.forget();
    const { left, isHarmless } = stopPass(this.#gates, gate, signal, controlGroups);
    return { left: [...left, ...spared, ...commands], isHarmless };
  }
}

/** Returns the units that may still get a process. systemd may just be starting one with a permit that has gone in this pass. */
function withdraw(permits: PutDown['permits']): readonly string[] {
  if (permits === undefined) return [];
  return [
    ...permits.paused.filter(pauseCommands),
    ...permits.ended.filter(endCommands),
    // The agent ends the permit when systemd has stopped the unit.
    ...permits.awaited.filter((permit) => mayRunCommands(permit) || endCommands(permit)),
  ].map((permit) => basename(permit));
}

/** Signals the processes of a gate once. */
export function stopPass(
  gates: Gate,
  gate: GateNumber,
  signal: PutDown['signal'],
  controlGroups: readonly string[],
): StopProgress {
  const groups = locatedGroups(controlGroups);
  const left = gates.putDown(gate, signal, groups);
  const isAsked = left.length > 0 && signal === 'kill';
  return { left, isHarmless: isAsked && gates.areHarmless(gate, groups) };
}
