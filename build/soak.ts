import { runProgram } from '../src/runtime/for-commands/run-program.ts';
import { projectRoot } from '../test/lab/project.ts';
import { heading, resultLine, verdict } from './parts.ts';
import { runCall } from './soak/call.ts';
import { estimateMinutes, hoursText } from './soak/estimate.ts';
import { readOptions, type SoakOptions, usage } from './soak/options.ts';
import { allPieces } from './soak/pieces.ts';
import { SoakError } from './soak/soak-error.ts';

/* `npm run soak`: the checks that take too long for every change, in pieces. Each call continues where the last one ended. */

async function currentCommit(): Promise<string> {
  const describe = ['describe', '--always', '--dirty', '--abbrev=8', '--exclude=*'];
  return (await runProgram(['git', '-C', projectRoot, ...describe])).stdout.trim() || 'unknown';
}

function estimateLine({ pieces, record, lanes }: SoakOptions): string {
  const time = hoursText(estimateMinutes(pieces, record, lanes));
  return `Estimate for one run of each piece, with --lanes ${lanes}: ${time}`;
}

async function main(): Promise<number> {
  const all = allPieces();
  const options = await readOptions(process.argv.slice(2), all);
  const { action, pieces, record } = options;
  if (action === 'help' || pieces.length === 0) {
    console.log(action === 'help' ? usage : 'No piece matches these options.');
    return 0;
  }
  if (action === 'list') {
    for (const piece of record.inTurn(pieces)) console.log(record.line(piece));
    console.log(record.totals(pieces));
    console.log(estimateLine(options));
    return record.failed(pieces).length > 0 ? 1 : 0;
  }
  console.log(estimateLine(options));
  const { results, postponed } = await runCall({ ...options, commit: await currentCommit() });
  console.log(heading(`Record and outputs: ${record.directory}`));
  for (const piece of record.failed(all)) console.log(record.line(piece));
  console.log(record.totals(all));
  const [next] = record.inTurn(postponed);
  if (next !== undefined)
    console.log(`No time was left for ${postponed.length}; the next is ${next.name}.`);
  if (results.length === 0)
    throw new SoakError(
      'unavailable',
      `no piece has finished in ${options.minutes} min; raise --minutes`,
    );
  console.log([heading('This call'), ...results.map(resultLine), verdict(results)].join('\n'));
  return results.some(({ failed }) => failed > 0) ? 1 : 0;
}

try {
  process.exitCode = await main();
} catch (error) {
  if (!(error instanceof SoakError)) throw error;
  console.error(`soak: ${error.message}${error.kind === 'usage' ? `\n${usage}` : ''}`);
  process.exitCode = error.exitCode;
}
