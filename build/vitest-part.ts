import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { HungTests } from './hung-tests.ts';
import { countTests } from './outcomes.ts';
import type { Part } from './parts.ts';

const root: string = join(import.meta.dirname, '..');

/** Test files of one project of vitest. */
export interface TestFiles {
  readonly name: string;
  readonly project: 'unit' | 'lab' | 'machines' | 'kernels';
  /** Where the results are written for machines to read. */
  readonly report: string;
  /** Paths, or parts of them. Default: all. */
  readonly files?: readonly string[];
  readonly flags?: readonly string[];
  /** Added to the environment. */
  readonly env?: Readonly<Record<string, string>>;
  readonly minutesMax: number;
  /** A file that needs longer is ended, and the others continue. Default: half of `minutesMax`. */
  readonly fileMinutesMax?: number;
}

/** Some test files as a part of a run. */
export function vitestPart({ name, project, report, ...options }: TestFiles): Part {
  const { files = [], flags = [], minutesMax, fileMinutesMax = minutesMax / 2 } = options;
  const hung = new HungTests(`${report}.running`, fileMinutesMax * 60_000);
  rmSync(report, { force: true }); // That of an earlier run says nothing of this one.
  return {
    name,
    argv: [
      ...[process.execPath, join(root, 'node_modules/vitest/vitest.mjs'), 'run'],
      ...[`--project=${project}*`, '--passWithNoTests'],
      ...['--reporter=default', '--reporter=json', `--outputFile.json=${report}`],
      ...flags,
      ...files,
    ],
    minutesMax,
    env: { ...options.env, ...hung.env },
    watch: (say) => hung.watch(say),
    count: ({ exitCode }) => {
      const outcome = countTests([report], root);
      if (hung.ended.length > 0) {
        const details = [...hung.ended, outcome.details].join('\n');
        return { ...outcome, failed: Math.max(outcome.failed, hung.ended.length), details };
      }
      // An error outside all tests, for example.
      if (exitCode === 0 || outcome.failed > 0) return outcome;
      return { ...outcome, failed: 1, details: `vitest: exit code ${exitCode}` };
    },
  };
}
