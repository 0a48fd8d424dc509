import { basename } from 'node:path';
import type { StopProgress } from '../../core/membership/gate.ts';
import type { HeartEffect, Pause } from '../../core/membership/heart-machine.ts';
import type { GateNumber } from '../../model/lease/gate-number.ts';
import { childGroups, processesBelow, removeEmptyBelow, removeGroup } from './control-group.ts';
import type { ControlGroupGate } from './control-group-gate.ts';
import {
  freezeGroup,
  freezeProcesses,
  freezeUnits,
  isHeld,
  isToFreeze,
  thawGroup,
  thawProcesses,
  thawUnit,
} from './freezer.ts';
import { isDying } from './harmless.ts';
import { describeProcess, signalProcess } from './proc.ts';
import { putDownProcess } from './put-down-process.ts';

type Pass = Pick<HeartEffect & { kind: 'put-down' }, 'gate' | 'signal' | 'controlGroups'>;

/**
 * Freezes and thaws gates (H1, H2). A paused gate still takes new cells, whose launchers stand still as soon as they enter. Only
 * what others would start is refused, by `pathWhileOpen`.
 */
export class GatePauses {
  readonly #gates: ControlGroupGate;
  readonly #onProgress: () => void;
  /** What the last pass was asked for, if it has found nothing that could act. No process can escape then, so none is searched. */
  #still: string | undefined;

  /** @param onProgress called again and again during a pass, which can be long */
  constructor(gates: ControlGroupGate, onProgress: () => void = (): void => {}) {
    this.#onProgress = onProgress;
    this.#gates = gates;
  }

  /** One pass. Call it again until nothing is left, and from time to time after that. */
  freeze(pass: Pass, pause: Pause): StopProgress {
    const { gate } = pass;
    removeGroup(this.#gates.pathWhileOpen(gate));
    // Units that must stop have only until the kill, so their signal does not wait for the freeze of the others.
    this.#gates.signalGroups(gate, pass.signal, pass.controlGroups);
    const acting = this.#freezeGroups(pass, pause);
    const asked = JSON.stringify([gate, pause.except, pause.only]);
    const escaped = asked === this.#still ? [] : this.#escaped(pass, pause);
    const ending = this.#end(pass, pause, escaped.length > 0);
    const loose = freezeProcesses(escaped.filter((pid) => !ending.includes(pid)));
    if (pause.kills) for (const pid of [...acting, ...loose]) signalProcess(pid, 'SIGKILL');
    const left = [...new Set([...acting, ...loose, ...ending])];
    this.#still = left.length === 0 ? asked : undefined;
    return { left: left.map(describeProcess), isHarmless: pause.kills && left.every(isDying) };
  }

  thaw(gate: GateNumber, controlGroups: readonly string[]): void {
    const { gateGroups, unitGroups } = this.#gates.places(gate, controlGroups);
    // The own group of the gate is thawed last, so that the next heart completes a thaw that was interrupted.
    const wasPaused = gateGroups.some(isToFreeze);
    this.#gates.open(gate);
    thawProcesses(this.#gates.escapedFrom(gate, controlGroups));
    // systemd removes that group at a restart of holdfast if it is empty. A unit that a person has frozen stays so.
    for (const group of unitGroups) if (wasPaused || isHeld(group)) thawUnit(group);
    for (const group of [...gateGroups.flatMap(childGroups), ...gateGroups.toReversed()])
      thawGroup(group);
    this.forget();
  }

  /** The pause is over. */
  forget(): void {
    this.#still = undefined;
  }

  /** The whole gate is frozen only when the instances that stop have had their time. */
  #freezeGroups({ gate, signal }: Pass, pause: Pause): readonly number[] {
    const { gateGroups, unitGroups } = this.#gates.places(gate, pause.controlGroups);
    const ending = signal === 'term' ? exceptedGroups(gateGroups, pause) : [];
    const waiting = ending.flatMap(processesBelow);
    const own =
      waiting.length === 0
        ? gateGroups
        : gateGroups.flatMap(childGroups).filter((it) => !ending.includes(it));
    return [...waiting, ...own.flatMap(freezeGroup), ...freezeUnits(unitGroups, this.#onProgress)];
  }

  /** Signals what the pause does not spare, and returns its processes. */
  #end({ gate, signal, controlGroups }: Pass, pause: Pause, searches: boolean): readonly number[] {
    const { gateGroups, ownGroups } = this.#gates.places(gate, pause.controlGroups);
    const cells = exceptedGroups(gateGroups, pause);
    // As when a gate is shut: a launcher that has not entered its cell yet fails.
    for (const group of cells) removeEmptyBelow(group);
    const groups = [...cells, ...ownGroups, ...controlGroups];
    const isMeant = (instance: string): boolean => isExcepted(instance, pause);
    const escaped = searches ? this.#gates.escapedFrom(gate, controlGroups, isMeant) : [];
    const found = [...groups.flatMap(processesBelow), ...escaped];
    this.#gates.signalGroups(gate, signal, groups);
    for (const pid of escaped) putDownProcess(pid, signal);
    return found;
  }

  #escaped({ gate, controlGroups }: Pass, pause: Pause): readonly number[] {
    return this.#gates.escapedFrom(gate, [...controlGroups, ...pause.controlGroups]);
  }
}

function isExcepted(name: string, { except, only }: Pause): boolean {
  return except.some((id) => id === name) || only?.every((id) => id !== name) === true;
}

function exceptedGroups(gateGroups: readonly string[], pause: Pause): readonly string[] {
  return gateGroups.flatMap(childGroups).filter((group) => isExcepted(basename(group), pause));
}
