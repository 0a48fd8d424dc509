import { parseArgs } from 'node:util';

/** The options of the simulations that count failures: `tickets` and `disks`. */
export interface FailureOptions {
  readonly firstSeed: number;
  readonly failures: number;
  readonly isTraced: boolean;
  readonly huntsBugs: boolean;
}

/** Undefined: they are wrong. */
export function readFailureOptions(args: readonly string[]): FailureOptions | undefined {
  const text = { type: 'string' } as const;
  const flag = { type: 'boolean', default: false } as const;
  const options = { failures: text, seed: text, trace: flag, bugs: flag };
  try {
    const { values } = parseArgs({ args: [...args], options });
    const firstSeed = Number(values.seed ?? 1);
    const failures = Number(values.failures ?? (values.seed === undefined ? 10_000 : 1));
    if (!Number.isInteger(firstSeed) || !(failures >= 1)) return undefined;
    return { firstSeed, failures, isTraced: values.trace, huntsBugs: values.bugs };
  } catch {
    return undefined;
  }
}
