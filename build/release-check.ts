import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { projectRoot } from '../test/lab/project.ts';
import { heading } from './parts.ts';
import { checkEnvironment, headOf } from './release/candidate.ts';
import { bundledNode, nodeReport } from './release/node-release.ts';
import { releasePieces } from './release/plan.ts';
import { ReleaseCheck } from './release/release-check.ts';
import { runCall } from './soak/call.ts';
import { SoakError } from './soak/soak-error.ts';

/* `npm run release-check`: the pieces of the soak that one commit must pass before it is published. */
const usage = `usage: npm run release-check [-- OPTION…]
  --list         show the plan, its estimate and the results of this commit, and run nothing
  --record DIR   the place of results and outputs; default .cache/release-check`;

const options = {
  list: { type: 'boolean' },
  record: { type: 'string' },
  help: { type: 'boolean' },
} as const;

function readOptions(): ReturnType<typeof parseArgs<{ options: typeof options }>>['values'] {
  try {
    return parseArgs({ options }).values;
  } catch (error) {
    throw new SoakError('usage', (error as Error).message);
  }
}

async function main(): Promise<number> {
  const { list, help, record = join(projectRoot, '.cache/release-check') } = readOptions();
  if (record === '') throw new SoakError('usage', '--record: must name a directory');
  if (help) {
    console.log(usage);
    return 0;
  }
  const commit = await headOf(projectRoot);
  const directory = resolve(record);
  const pieces = releasePieces();
  const check = new ReleaseCheck({ root: projectRoot, commit, directory, pieces });
  console.log(`Release check of ${commit}\n${check.plan()}`);
  if (list) return check.record.failed(pieces).length > 0 ? 1 : 0;
  checkEnvironment(process.env);
  await check.run(runCall);
  console.log(`${heading(`Record and outputs: ${check.record.directory}`)}\n${check.plan()}`);
  console.log(await nodeReport(bundledNode(projectRoot)));
  console.log(`${heading(`Result of ${commit}`)}\n${check.verdict()}`);
  return check.open.length > 0 ? 1 : 0;
}

try {
  process.exitCode = await main();
} catch (error) {
  if (!(error instanceof SoakError)) throw error;
  console.error(`release-check: ${error.message}${error.kind === 'usage' ? `\n${usage}` : ''}`);
  process.exitCode = error.exitCode;
}
