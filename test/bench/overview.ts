import { readFileSync, writeFileSync } from 'node:fs';
import { availableParallelism, cpus, release } from 'node:os';
import { dirname, join } from 'node:path';
import { buildVersion } from '../../build/version.ts';
import { runProgram } from '../../src/runtime/for-commands/run-program.ts';
import { builtPrograms } from '../e2e/programs.ts';
import { LabError } from '../lab/lab-error.ts';
import { projectRoot } from '../lab/project.ts';
import { TestPackages } from '../machines/machine-cluster.ts';
import type { Measurement } from './measurement.ts';
import type { BenchOptions } from './options.ts';
import { linesOf, withTable } from './overview/page.ts';
import { withFigures } from './overview/readme-table.ts';
import { steps } from './overview/rows.ts';

const page: string = join(projectRoot, 'docs/dev/benchmarks.md');
const readme: string = join(projectRoot, 'README.md');
const STEP_MAX_MS = 40 * 60_000;

/** The rows of docs/dev/benchmarks.md, from one build, by the commands that the page names. `HOLDFAST_REWRITE=1` writes them there, and the headlines into README. */
export async function overview({ progress, report }: BenchOptions): Promise<void> {
  const env = {
    HOLDFAST_TEST_PACKAGES: dirname((await new TestPackages().current()).deb),
    HOLDFAST_TEST_PROGRAMS: await builtPrograms(),
  };
  const lines: string[] = [];
  const failures: string[] = [];
  const all: Measurement[] = [];
  for (const step of steps) {
    progress(step.title);
    const argv = [process.execPath, join(import.meta.dirname, 'main.ts'), ...step.argv, '--json'];
    const { stdout, stderr } = await runProgram(argv, { env, timeoutMs: STEP_MAX_MS });
    const found = (stdout.match(/^\{.*/gm) ?? []).map((line): Measurement => JSON.parse(line));
    for (const it of found) report(it);
    all.push(...found);
    try {
      lines.push(...linesOf(step, found));
    } catch (error) {
      progress(stderr);
      failures.push((error as Error).message);
    }
  }
  if (failures.length > 0) throw new LabError(failures.join('; '));
  if (process.env.HOLDFAST_REWRITE !== '1') return;
  const machine = `${availableParallelism()} processors (${cpus()[0]?.model}), Linux ${/^\d+\.\d+/.exec(release())}`;
  const conditions = `Version ${await buildVersion()} on ${machine}, in ${Math.ceil(process.uptime() / 60)} minutes.`;
  writeFileSync(page, withTable(readFileSync(page, 'utf8'), conditions, lines));
  writeFileSync(readme, withFigures(readFileSync(readme, 'utf8'), all));
}
