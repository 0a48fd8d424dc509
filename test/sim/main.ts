import { readOptions, type SimOptions, usage } from './options.ts';
import {
  commitName,
  exitCodes,
  failureLine,
  replayCommand,
  summarize,
  summaryText,
} from './report.ts';
import { runMany } from './run-many.ts';
import type { RunResult } from './run-seed.ts';

/** `npm run sim`: many seeds, one line for each that fails, figures at the end. */
async function main(args: readonly string[]): Promise<number> {
  if (args[0] === 'coordination') {
    const { simulateGroups } = await import('./coordination/simulate-groups.ts');
    return simulateGroups(args.slice(1));
  }
  if (args[0] === 'tickets') {
    const { simulateTickets } = await import('./tickets/simulate-tickets.ts');
    return simulateTickets(args.slice(1));
  }
  if (args[0] === 'disks') {
    const { simulateDisks } = await import('./disks/simulate-disks.ts');
    return simulateDisks(args.slice(1));
  }
  if (args[0] === 'tasks') {
    const { simulateTasks } = await import('./tasks/simulate-tasks.ts');
    return simulateTasks(args.slice(1));
  }
  const options = readOptions(args);
  if (typeof options === 'string') {
    console.error(`${options}\n\n${usage}`);
    return exitCodes.usage;
  }
  if (options.bugs) {
    const { huntBugs } = await import('./bugs/hunt.ts');
    return huntBugs(options);
  }
  return runSeeds(options);
}

async function runSeeds(options: SimOptions): Promise<number> {
  const commit = await commitName();
  const trace = options.trace ? (line: string): void => console.log(line) : undefined;
  const began = performance.now();
  const results = await runMany(options, trace, (result) => {
    if (result.failure === undefined) return false;
    const text = failureLine(result, replayCommand(result.seed, fixedOptions(options)), commit);
    if (options.json) console.error(text);
    else console.log(text);
    const stacks = result.findings.filter(({ text }) => text.includes('\n'));
    if (options.trace || (options.hasStory && !options.json))
      for (const it of stacks) console.log(it.text);
    return options.stop;
  });
  const summary = summarize(results, (performance.now() - began) / 1000);
  const failures = results.filter((result) => result.failure !== undefined);
  if (options.json) console.log(JSON.stringify({ version: 1, commit, ...summary, failures }));
  else console.log(summaryText(summary));
  return exitCode(failures);
}

function fixedOptions(options: SimOptions): string[] {
  const fixed: string[] = [];
  const { sites } = options;
  if (sites !== undefined)
    fixed.push(`--sites ${sites.sizes.join(',')} --rtt ${sites.roundTripMs}`);
  else if (options.nodes !== undefined) fixed.push(`--nodes ${options.nodes}`);
  if (options.kinds !== undefined) fixed.push(`--kinds '${options.kinds.join(',')}'`);
  if (options.protection !== undefined) fixed.push(`--protection ${options.protection}`);
  if (options.screensEveryMs !== 'usual') fixed.push(`--screens ${options.screensEveryMs}`);
  if (options.witness) fixed.push('--witness');
  if (options.forced !== undefined) fixed.push('--updates');
  if (options.features !== 'drawn')
    fixed.push(`--features ${options.features?.join(',') || 'none'}`);
  if (options.without?.length) fixed.push(`--without ${options.without}`);
  if (options.profile !== undefined) fixed.push(`--profile ${options.profile}`);
  return fixed;
}

function exitCode(failures: readonly RunResult[]): number {
  const kinds = new Set(failures.flatMap(({ findings }) => findings.map(({ kind }) => kind)));
  if (kinds.has('safety')) return exitCodes.safety;
  if (kinds.has('crash')) return exitCodes.crash;
  return kinds.has('liveness') ? exitCodes.liveness : exitCodes.ok;
}

process.exitCode = await main(process.argv.slice(2));
