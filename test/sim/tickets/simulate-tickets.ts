import { readFailureOptions } from '../failure-options.ts';
import { exitCodes } from '../report.ts';
import { FAILURES_PER_SEED, runTickets } from './run-tickets.ts';
import { huntTicketBug, ticketBugs } from './ticket-bugs.ts';

const usage = `npm run sim -- tickets [--failures N] [--seed FIRST] [--trace] [--bugs]

Lets sites fail that share an automatic ticket: ${FAILURES_PER_SEED} failures in each seed, by default 10000 in all.
  --trace    print the faults and log entries
  --bugs     put deliberate bugs in, and report the seed that finds each; --failures limits each search`;

function runSeeds(first: number, seeds: number, isTraced: boolean): number {
  const began = process.cpuUsage();
  let takeovers = 0;
  let confirmations = 0;
  let virtualMs = 0;
  let failed = 0;
  let doubles = 0;
  const excused = { false: 0, warned: 0, snapshot: 0 };
  for (let seed = first; seed < first + seeds; seed += 1) {
    const run = runTickets(seed, undefined, isTraced ? console.log : undefined);
    takeovers += run.takeovers;
    confirmations += run.confirmations;
    for (const excuse of run.excused) excused[excuse] += 1;
    virtualMs += run.virtualMs;
    if (run.failure === undefined) continue;
    failed += 1;
    if (run.failure.startsWith('two sites')) doubles += 1;
    console.log(`FAIL ${run.failure}\n  npm run sim -- tickets --seed ${seed} --trace`);
  }
  const seconds = (process.cpuUsage(began).user / 1e6).toFixed(1);
  const hours = (virtualMs / 3_600_000).toFixed(1);
  console.log(`${seeds} seeds, ${failed} with a failure`);
  console.log(
    `${seeds * FAILURES_PER_SEED} failures of sites, ${takeovers} takeovers, ${doubles} times two sites; ${hours} h in ${seconds} s of a processor`,
  );
  console.log(
    `${confirmations} times --is-off. Not counted above, two sites: ${excused.false} times after a false one, ${excused.warned} after its warning, ` +
      `${excused.snapshot} after the restore of a site while a claim needed no majority`,
  );
  if (doubles > 0) return exitCodes.safety;
  return failed > 0 ? exitCodes.liveness : exitCodes.ok;
}

function huntBugs(seeds: number): number {
  const missed = ticketBugs.filter((bug) => {
    const seed = huntTicketBug(bug, seeds);
    console.log(`${bug.rule} ${bug.name}: ${seed === undefined ? 'NOT FOUND' : `seed ${seed}`}`);
    return seed === undefined;
  });
  return missed.length === 0 ? exitCodes.ok : exitCodes.safety;
}

/** `npm run sim -- tickets`. Returns the exit code. */
export function simulateTickets(args: readonly string[]): number {
  const options = readFailureOptions(args);
  if (options === undefined) {
    console.error(usage);
    return exitCodes.usage;
  }
  const seeds = Math.ceil(options.failures / FAILURES_PER_SEED);
  return options.huntsBugs ? huntBugs(seeds) : runSeeds(options.firstSeed, seeds, options.isTraced);
}
