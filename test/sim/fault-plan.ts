import type { Prng } from '../../src/base/prng.ts';
import { ambushKinds } from './ambush-kinds.ts';
import { calmKinds, deviceKinds, type FaultKind, lossKinds, stormKinds } from './fault-kinds.ts';
import { Faults, type Undo } from './faults.ts';
import { grayKinds, someGrayFaults } from './gray-kinds.ts';
import { hiccupKinds, someHiccups } from './hiccup-kinds.ts';
import { lastingKinds, someLastingFaults } from './lasting-faults.ts';
import { logKinds } from './log-kinds.ts';
import { between, exponential, forkPrng } from './random-streams.ts';
import type { Protection, Simulation } from './simulation.ts';
import { slowDecline, voteKinds } from './vote-kinds.ts';

/**
 * What a seed is about. storm: anything may happen, nothing may run twice, all comes back once it is over. calm: only
 * what must not touch a service. loss: one node after the other goes; its services are back in the stated time.
 * night: an hour with all features in use, and short storms between quiet times; no seed draws it.
 */
export type Profile = 'storm' | 'calm' | 'loss' | 'night';

export interface FaultPlan {
  readonly profile: Profile;
  readonly kinds: readonly FaultKind[];
  /** Mean time between two faults, in ms. */
  readonly everyMs: number;
  /** Whether a fault waits until the one before is over. */
  readonly oneAtATime: boolean;
  /** Quiet time after each fault of a one-at-a-time plan, in ms. */
  readonly calmMs: number;
  readonly driftMax: number;
  readonly protection: Protection;
  /** The gray faults of its storms. With any, the run ends with their drill. */
  readonly gray: readonly FaultKind[];
}

/** Settings for all seeds of a series. */
export interface PlanWishes {
  readonly profile: Profile | undefined;
  /** Names of the kinds of faults that happen, in a storm; undefined: the seed draws. */
  readonly kinds: readonly string[] | undefined;
  /** What take-overs need; undefined: the seed draws. */
  readonly protection?: Protection | undefined;
  /** Whether the last of three nodes is a witness; undefined: the seed draws. */
  readonly witness?: boolean | undefined;
  /** False: the seed draws no faults of the files of logs. */
  readonly damagesLogs?: boolean | undefined;
  /** False: the seed draws none of `lastingKinds`, `grayKinds` and `hiccupKinds`. */
  readonly drawsLasting?: boolean | undefined;
}

export const allKinds: readonly FaultKind[] = [
  ...stormKinds,
  ...deviceKinds,
  ...ambushKinds,
  ...voteKinds,
  ...logKinds,
  ...lastingKinds,
  ...grayKinds,
  ...hiccupKinds,
];

/** Draws what goes wrong under a seed: which kinds of faults, and how often (a swarm, not the average of all). */
export function drawPlan(seed: number, wishes: PlanWishes): FaultPlan {
  const prng = forkPrng(seed, 'plan');
  const draw = prng.fraction();
  const { kinds: wanted } = wishes;
  const profile = wishes.profile ?? (draw < 0.7 ? 'storm' : draw < 0.85 ? 'calm' : 'loss');
  // NTP corrects the rate of a clock, which matters only over a long time.
  const driftMax = profile === 'night' ? 0 : prng.pick([0, 0.0001, 0.001]);
  const protection = wishes.protection ?? drawProtection(seed);
  const drawnGray = wishes.drawsLasting === false ? [] : someGrayFaults(seed);
  const gray =
    wanted === undefined ? drawnGray : grayKinds.filter(({ name }) => wanted.includes(name));
  const common = { profile, driftMax, protection, gray };
  if (profile === 'calm') {
    const kinds = someOf(prng, calmKinds);
    // Agents that die within ten seconds of each other are a crash loop, for which a node is evicted (R20).
    const calmMs = kinds.some(({ name }) => name === 'agent killed') ? 11_000 : 5000;
    return { ...common, kinds, everyMs: 2000, oneAtATime: true, calmMs };
  }
  if (profile === 'loss') {
    // Two nodes that fence each other have no votes to move.
    const isDecline = protection !== 'pair' && forkPrng(seed, 'decline').chance(0.5);
    const kinds = isDecline ? [slowDecline] : lossKinds;
    return { ...common, kinds, everyMs: 1000, oneAtATime: true, calmMs: 45_000 };
  }
  const kinds =
    wanted === undefined
      ? [
          ...someOf(prng, stormKinds),
          ...someAmbushes(prng),
          ...someDeviceFaults(seed, protection),
          ...someVoteFaults(seed),
          ...(wishes.damagesLogs === false ? [] : someLogFaults(seed)),
          ...(wishes.drawsLasting === false ? [] : someLastingFaults(seed)),
          ...gray,
          ...(wishes.drawsLasting === false ? [] : someHiccups(seed)),
        ]
      : allKinds.filter((kind) => wanted.includes(kind.name));
  const everyMs = between(prng, 800, 8000);
  return { ...common, kinds, everyMs, oneAtATime: prng.chance(0.1), calmMs: 2000 };
}

/** One of the storms of a night: losses of nodes and a few other kinds of faults, different ones each time. */
export function drawOutbreak(night: FaultPlan, prng: Prng, wishes: PlanWishes): FaultPlan {
  const seed = prng.integer(1, 1_000_000_000);
  const { kinds, everyMs } = drawPlan(seed, {
    ...wishes,
    protection: night.protection,
    drawsLasting: false,
  });
  // A step of a clock would last for the rest of the night.
  const passing = kinds.filter(({ name }) => name !== 'clock step');
  const losses = wishes.kinds === undefined ? [...lossKinds, ...night.gray] : [];
  return { ...night, kinds: [...passing, ...losses], everyMs: Math.min(everyMs, 5000) };
}

/** Between one kind and all of them, so that some seeds go deep where others go wide. */
function someOf(prng: Prng, kinds: readonly FaultKind[]): readonly FaultKind[] {
  return prng.shuffle(kinds).slice(0, prng.integer(1, prng.chance(0.5) ? 5 : kinds.length));
}

/** Injects the planned faults until it is healed. */
export class Storm {
  readonly #simulation: Simulation;
  readonly #plan: FaultPlan;
  readonly #prng: Prng;
  readonly #faults: Faults;
  readonly #undos = new Set<Undo>();
  #isOver = false;
  /** What is wrong at present, if one fault waits for the other. */
  current: string | undefined;

  /** `name`: distinguishes the random numbers of several storms in one run. */
  constructor(simulation: Simulation, plan: FaultPlan, name = 'faults') {
    this.#simulation = simulation;
    this.#plan = plan;
    this.#prng = forkPrng(simulation.seed, name);
    this.#faults = new Faults(simulation);
  }

  begin(): void {
    this.#next(exponential(this.#prng, this.#plan.everyMs));
  }

  /** Takes back everything that was done and is not over. */
  heal(): void {
    this.#isOver = true;
    this.#simulation.ambushes.clear();
    for (const undo of this.#undos) undo();
    this.#undos.clear();
    for (const host of this.#simulation.hosts) {
      host.thaw();
      host.disk.repair();
      host.healAgents();
      this.#simulation.devices.heal();
      host.powerOn();
    }
    this.#simulation.note('everything is healed');
  }

  #next(afterMs: number): void {
    this.#simulation.queue.after(afterMs, () => this.#strike());
  }

  #strike(): void {
    if (this.#isOver || this.#plan.kinds.length === 0) return;
    const kind = this.#prng.pick(this.#plan.kinds);
    const host = this.#prng.pick(this.#simulation.hosts);
    // Drawn before the strike, so that what a fault draws does not shift the rest.
    const forMs = drawLength(this.#prng, kind);
    const pauseMs = exponential(this.#prng, this.#plan.everyMs);
    const prng = this.#prng;
    this.#simulation.note(`${kind.name} (${host.id}, ${Math.round(forMs)} ms)`);
    this.current = kind.name;
    const simulation = this.#simulation;
    const remember = (ms: number, name: string, undo: Undo): void => {
      if (this.#isOver) undo();
      else this.#endAfter(ms, name, undo);
    };
    const undo = kind.strike({ simulation, faults: this.#faults, prng, host, remember });
    if (undo !== undefined) this.#endAfter(forMs, kind.name, undo);
    this.#next(this.#plan.oneAtATime ? forMs + this.#plan.calmMs + pauseMs : pauseMs);
  }

  #endAfter(ms: number, name: string, undo: Undo): void {
    this.#undos.add(undo);
    this.#simulation.queue.after(ms, () => {
      if (!this.#undos.delete(undo)) return;
      this.#simulation.note(`${name} is over`);
      undo();
    });
  }
}

/** Most clusters have no devices. */
function drawProtection(seed: number): Protection {
  const draw = forkPrng(seed, 'protection').fraction();
  if (draw < 0.6) return 'none';
  if (draw < 0.7) return 'watchdog';
  if (draw < 0.78) return 'lease';
  if (draw < 0.9) return 'fencing';
  return draw < 0.96 ? 'keep' : 'pair';
}

function someDeviceFaults(seed: number, protection: Protection): readonly FaultKind[] {
  const prng = forkPrng(seed, 'device faults');
  const hasDevices = protection !== 'none' && protection !== 'watchdog';
  return !hasDevices || prng.chance(0.4) ? [] : deviceKinds;
}

/** A fifth of the seeds have faults that last until votes move. */
function someVoteFaults(seed: number): readonly FaultKind[] {
  const prng = forkPrng(seed, 'vote faults');
  if (!prng.chance(0.2)) return [];
  return voteKinds.filter(({ maxMs }) => prng.chance(maxMs > 0 ? 0.7 : 0.2));
}

/** A fifth of the seeds have disks that fail, or that lose what they have confirmed. */
function someLogFaults(seed: number): readonly FaultKind[] {
  const prng = forkPrng(seed, 'log faults');
  return prng.chance(0.2) ? logKinds.filter(() => prng.chance(0.7)) : [];
}

/** Half of the seeds have no ambushes. */
function someAmbushes(prng: Prng): readonly FaultKind[] {
  return prng.shuffle(ambushKinds).slice(0, prng.chance(0.5) ? 0 : prng.integer(1, 12));
}

/** Short faults are as likely as long ones: each tenfold length has its share. */
function drawLength(prng: Prng, { minMs, maxMs }: FaultKind): number {
  if (maxMs === 0) return 0;
  return Math.exp(between(prng, Math.log(Math.max(minMs, 1)), Math.log(maxMs)));
}
