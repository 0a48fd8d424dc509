import { runProgram } from '../../src/runtime/for-commands/run-program.ts';
import { type FindingClass, findingClasses } from './findings.ts';
import type { RunResult } from './run-seed.ts';

/** Exit codes of the simulator: nothing found, wrong use, and one for each kind of failure. */
export const exitCodes = { ok: 0, usage: 2, liveness: 3, safety: 4, crash: 5 } as const;

/** The simulated commit, or `unknown commit`. */
export async function commitName(): Promise<string> {
  const argv = ['git', '-C', import.meta.dirname, 'rev-parse', '--short', 'HEAD'];
  const { exitCode, stdout } = await runProgram(argv);
  return exitCode === 0 ? stdout.trim() : 'unknown commit';
}

/** A line for each finding, with the command that repeats it; before them the story, if the result has one. */
export function failureLine(result: RunResult, replay: string, commit: string): string {
  const { findings, seed, story = [] } = result;
  if (findings.length === 0) return `seed ${seed}: nothing found`;
  const lines = findings.map((it) => {
    const at = (it.atMs / 1000).toFixed(3);
    return `FAIL ${it.kind}/${it.rule} (${it.class}) at ${at} s: ${firstLine(it.text)} | replay: ${replay} | commit ${commit}`;
  });
  return [...story, ...lines].join('\n');
}

/** The command that replays one seed and prints its story. */
export function replayCommand(seed: number, options: readonly string[]): string {
  return ['npm run sim --', `--seed ${seed} --seeds 1`, ...options, '--trace'].join(' ');
}

/** The figures of many runs. */
export interface Summary {
  readonly seeds: number;
  readonly failures: number;
  /** The number of seeds with a finding of each class. */
  readonly classes: Readonly<Record<FindingClass, number>>;
  /** Those of the failures that are only a wrong screen. */
  readonly wrongScreens: number;
  readonly knownCases: number;
  readonly virtualHours: number;
  readonly wallSeconds: number;
  /** Virtual time per wall time: cluster-hours in one hour. */
  readonly speed: number;
  readonly losses: number;
  readonly takeovers: number;
  readonly fencings: number;
  readonly limits: number;
  readonly commands: number;
  readonly acknowledged: number;
  readonly statements: number;
  readonly takeoverMedianMs: number | undefined;
  readonly takeoverMaxMs: number | undefined;
}

export function summarize(results: readonly RunResult[], wallSeconds: number): Summary {
  const sum = (figure: (result: RunResult) => number): number =>
    results.reduce((total, result) => total + figure(result), 0);
  const virtualMs = sum((result) => result.virtualMs);
  const classes = findingClasses.map((name) => [
    name,
    sum(({ findings }) => Number(findings.some((it) => it.class === name))),
  ]);
  const gaps = results.flatMap((result) => result.takeoverMs).sort((a, b) => a - b);
  return {
    seeds: results.length,
    failures: results.filter((result) => result.failure !== undefined).length,
    classes: Object.fromEntries(classes),
    wrongScreens: results.filter((result) => result.failure?.rule === 'truth').length,
    knownCases: sum((result) => result.knownCases),
    virtualHours: virtualMs / 3_600_000,
    wallSeconds,
    speed: virtualMs / 1000 / wallSeconds,
    losses: sum((result) => result.losses),
    takeovers: sum((result) => result.takeovers),
    fencings: sum((result) => result.fencings),
    limits: sum((result) => result.limits),
    commands: sum((result) => result.commands),
    acknowledged: sum((result) => result.acknowledged),
    statements: sum((result) => result.statements),
    takeoverMedianMs: gaps[Math.floor(gaps.length / 2)],
    takeoverMaxMs: gaps.at(-1),
  };
}

export function summaryText(summary: Summary): string {
  const lines = [
    `${summary.seeds} seeds, ${summary.failures} with a failure`,
    findingClasses.map((name) => `${name}: ${summary.classes[name]}`).join(', '),
    `${summary.virtualHours.toFixed(2)} cluster-hours in ${summary.wallSeconds.toFixed(1)} s (${summary.speed.toFixed(0)} in one hour)`,
    `${summary.losses} losses, ${summary.takeovers} takeovers, ${summary.fencings} fencings, ${summary.commands} entries, ${summary.acknowledged} acknowledged writes`,
    `${summary.statements} statements of screens compared with what really ran`,
  ];
  if (summary.wrongScreens + summary.knownCases > 0) {
    lines.push(
      `${summary.wrongScreens} of the failures are only a wrong screen; ${summary.knownCases} known cases (test/sim/known-cases.ts)`,
    );
  }
  if (summary.limits > 0) {
    lines.push(`${summary.limits} times a host that was frozen ran something twice (stated limit)`);
  }
  if (summary.takeoverMaxMs !== undefined) {
    lines.push(
      `services away after a loss: median ${summary.takeoverMedianMs?.toFixed(0)} ms, longest ${summary.takeoverMaxMs.toFixed(0)} ms`,
    );
  }
  return lines.join('\n');
}

function firstLine(text: string): string {
  return text.split('\n')[0] ?? '';
}
