import { setTimeout as pause } from 'node:timers/promises';
import { LabUsageError } from '../lab/lab-error.ts';
import type { Measurement } from './measurement.ts';

export type Profile = 'default' | 'fast';
/** `fastest` is only for two nodes. */
export type PairProfile = Profile | 'fastest';

/**
 * What runs the web server of a bench: the built-in agent for command lines, on plain hosts; or nginx as Debian installs it,
 * run by systemd (as the examples recommend) or by the agent of `resource-agents`, on booted hosts with the package.
 */
export type WebAgent = 'process' | 'systemd:nginx' | 'ocf:heartbeat:nginx';
export const webAgents: readonly WebAgent[] = ['process', 'systemd:nginx', 'ocf:heartbeat:nginx'];

/** How a bench is run. */
export interface BenchOptions {
  /** How often each scenario is repeated. */
  readonly runs: number;
  readonly profiles: readonly Profile[];
  /** The same for benches of two nodes. */
  readonly pairProfiles: readonly PairProfile[];
  readonly agents: readonly WebAgent[];
  /** How long the long ones take. */
  readonly minutes: number;
  /** How long an idle cluster is watched. */
  readonly seconds: number;
  /** When it is watched: seconds after it has become steady, ascending. Empty: once, as soon as it has settled. */
  readonly after: readonly number[];
  /** The smallest program with the same packets runs beside it, and is measured too. */
  readonly floor: boolean;
  /** perf(1) shows where the node with the service spends its time. */
  readonly perf: boolean;
  /** Only scenarios whose metric contains one of these texts; all, where there is none. */
  readonly only: readonly string[];
  /** The set-ups and the events of `hiccups`, `many` and `postgresql`; all, where there is none. */
  readonly setUps: readonly string[];
  readonly events: readonly string[];
  /** The numbers of services of `many`. */
  readonly counts: readonly number[];
  /** The directory in which `many` keeps the journal of each trial. */
  readonly journals: string | undefined;
  /** For people: what is under way. */
  readonly progress: (text: string) => void;
  /** Called for each figure as soon as it is known. */
  readonly report: (measurement: Measurement) => void;
}

export function isWanted(metric: string, { only }: BenchOptions): boolean {
  return only.length === 0 || only.some((text) => metric.includes(text));
}

/** The names that are asked for, or all. Throws LabUsageError for an unknown one. */
export function chosen(asked: readonly string[], known: readonly string[]): readonly string[] {
  const unknown = asked.find((name) => !known.includes(name));
  if (unknown !== undefined) throw new LabUsageError(`${unknown}: want ${known.join(', ')}`);
  return asked.length > 0 ? asked : known;
}

/** Measures at each time of `after`, counted from now. Processes need less time once their code is compiled. */
export async function eachAge(
  { after }: BenchOptions,
  defaultSeconds: number,
  measure: (age: string) => Promise<void>,
): Promise<void> {
  const beganMs = performance.now();
  for (const seconds of after.length > 0 ? after : [defaultSeconds]) {
    await pause(Math.max(0, beganMs + seconds * 1000 - performance.now()));
    await measure(`after ${seconds} s`);
  }
}

/** Measures; throws where the promise of one owner is broken or nothing could be measured. */
export type Bench = (options: BenchOptions) => Promise<void>;
