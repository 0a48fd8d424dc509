import type { Prng } from '../../src/base/prng.ts';
import type { FenceDevice, FenceRun, FenceRunResult } from '../../src/model/fencing/fencing.ts';
import { type NodeId, nodeId } from '../../src/model/ids.ts';
import type { EventQueue } from './event-queue.ts';
import { between } from './random-streams.ts';

/**
 * How a device behaves. works: correctly. lies: reports success and "off", but does nothing. half: accepts the command
 * and does nothing, but reports the true status. hangs: never answers. refuses: requires another password. slow: works
 * after seconds. broken: its program cannot begin, and ends with the exit code that means "off" for a status.
 */
export type DeviceMode = 'works' | 'lies' | 'half' | 'hangs' | 'refuses' | 'slow' | 'broken';

/** Duration of an answer, in ms. A device that does nothing answers quickly. */
const answerTimes: Readonly<Record<DeviceMode, readonly [number, number]>> = {
  works: [30, 400],
  lies: [1, 60],
  half: [30, 400],
  hangs: [0, 0],
  refuses: [5, 400],
  slow: [1000, 8000],
  broken: [5, 60],
};

/** Name of the simulated program in configurations. */
export const simulatedAgent = 'fence_sim';

/** What the devices need of the world. */
export interface PowerControl {
  isOn(host: number): boolean;
  off(host: number): void;
  on(host: number): void;
}

/** Devices outside all hosts: one for each node, with a network of its own. */
export class FenceDevices {
  readonly #queue: EventQueue;
  readonly #prng: Prng;
  readonly #names: readonly NodeId[];
  readonly #power: PowerControl;
  /** With two voters a lie lets both continue alone: they have no other source of information. */
  isHonest = false;
  readonly #modes = new Map<string, DeviceMode>();
  /** Nodes that a device has reported as off since their last true power-off: false reports. */
  readonly #lies = new Set<number>();

  constructor(queue: EventQueue, prng: Prng, names: readonly NodeId[], power: PowerControl) {
    this.#queue = queue;
    this.#prng = prng;
    this.#names = names;
    this.#power = power;
  }

  setMode(device: string, mode: DeviceMode): void {
    this.#modes.set(device, mode === 'lies' && this.isHonest ? 'half' : mode);
  }

  heal(): void {
    this.#modes.clear();
  }

  /** Whether a device has said of the host that it is off while it was on. */
  wasLiedAbout(host: number): boolean {
    return this.#lies.has(host);
  }

  /** The host has really lost its power. */
  poweredOff(host: number): void {
    this.#lies.delete(host);
  }

  /** Answers later; never if the device hangs: then the timeout of the runner ends the run. */
  run({ device, action, plug, timeoutMs }: FenceRun, done: (result: FenceRunResult) => void): void {
    const mode = this.#modes.get(device) ?? 'works';
    const host = this.#names.indexOf(nodeId(plug ?? ''));
    const [minMs, maxMs] = answerTimes[mode];
    const takesMs = between(this.#prng, minMs, maxMs);
    if (mode === 'hangs' || takesMs > timeoutMs) {
      const late = { status: 'timed-out', exitCode: 1, reason: 'no answer in time' } as const;
      this.#queue.after(timeoutMs, () => done(late));
      return;
    }
    this.#queue.after(takesMs, () => {
      if (mode === 'refuses') return done(answer(1, 'wrong password'));
      if (mode === 'broken') return done(answer(2, 'cannot open file'));
      if (action === 'monitor') return done(answer(0, 'the device is there'));
      if (action === 'status') return done(this.#status(host, mode));
      if (mode === 'works' || mode === 'slow') {
        if (action === 'off') this.#power.off(host);
        else this.#power.on(host);
      }
      done(answer(0, `switched ${action}`));
    });
  }

  #status(host: number, mode: DeviceMode): FenceRunResult {
    const isOn = this.#power.isOn(host);
    if (isOn && mode === 'lies') this.#lies.add(host);
    const power = isOn && mode !== 'lies' ? 'on' : 'off';
    return { ...answer(power === 'on' ? 0 : 2, power), power };
  }
}

function answer(exitCode: number, reason: string): FenceRunResult {
  return { status: 'done', exitCode, reason };
}

export function simulatedDevices(names: readonly NodeId[]): readonly FenceDevice[] {
  return names.map((node) => ({
    id: `power-${node}`,
    agent: simulatedAgent,
    parameters: {},
    secrets: {},
    targets: [{ node, plug: node }],
    runners: undefined,
    timeoutMs: 10_000,
    checkEveryMs: 30_000,
  }));
}
