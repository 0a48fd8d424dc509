import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { countBugs, countByLastLine } from './outcomes.ts';
import { type Part, type PartResult, PartRunner, summary } from './parts.ts';
import { modelPackages, prepare } from './prepare.ts';

/*
 * The rest of .ci/run after `npm ci`, whose seconds are the argument, and `npm test`: what else must hold before a
 * change is merged. What takes longer than a change can wait for is in soak.ts.
 */
const root: string = join(import.meta.dirname, '..');

/** Runs a script of package.json. */
const npm = (script: string, ...flags: readonly string[]): readonly string[] => [
  ...['npm', 'run', '--silent', script],
  ...(flags.length === 0 ? [] : ['--', ...flags]),
];

/** None of them needs more than one processor. The longest come first, so that both processors are done together. */
const beside: readonly Part[] = [
  {
    name: 'deliberate bugs that the simulator must find',
    argv: npm('sim', '--bugs'),
    minutesMax: 30,
    count: countBugs,
  },
  {
    name: 'models of the lease protocol',
    argv: ['docs/dev/model/check.sh', '-q'],
    minutesMax: 30,
    count: countByLastLine,
  },
  { name: 'npm run package', argv: npm('package'), minutesMax: 5 },
  { name: 'npm run types', argv: npm('types'), minutesMax: 5 },
  { name: 'npm run lint', argv: npm('lint'), minutesMax: 5 },
  // Pacemaker's own scheduler cases; a floor that only rises.
  { name: 'npm run conformance', argv: npm('conformance', '--json'), minutesMax: 5 },
  // The same by way of the YAML that the import makes of each.
  {
    name: 'npm run conformance (imported)',
    argv: npm('conformance', '--json', '--imported'),
    minutesMax: 5,
  },
];

/** It measures, so nothing runs beside it. */
const demo: Part = { name: 'npm run demo', argv: npm('demo'), minutesMax: 10 };

/** What `npm test` has written of its parts; where it did not come to that, one failure. */
function tested(): readonly PartResult[] {
  try {
    return JSON.parse(readFileSync(join(root, '.cache/test/parts.json'), 'utf8'));
  } catch {
    const details = 'It ended before it had a result; see above.';
    return [{ name: 'npm test', seconds: 0, passed: 0, failed: 1, details }];
  }
}

const installSeconds = Number(process.argv[2] ?? 0);
const results: PartResult[] = [
  { name: 'npm ci', seconds: installSeconds, passed: 1, failed: 0 },
  ...tested(),
];
const before = results.reduce((sum, { seconds }) => sum + seconds, 0);
const began = performance.now();
await prepare({ packages: modelPackages });
const runner = new PartRunner(join(root, '.cache/ci'));
results.push(...(await runner.runBeside(beside, 2)));
results.push(await runner.run(demo));
console.log(summary(results, before + (performance.now() - began) / 1000));
process.exitCode = results.some(({ failed }) => failed > 0) ? 1 : 0;
