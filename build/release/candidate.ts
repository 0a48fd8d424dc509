import { endText } from '../../src/base/program-end.ts';
import { runProgram } from '../../src/runtime/for-commands/run-program.ts';
import { SoakError } from '../soak/soak-error.ts';

/** These adapt the lab to a machine. Other variables of the tests choose fewer cases, or the package of other sources. */
const harmless: ReadonlySet<string> = new Set([
  'HOLDFAST_LAB_DIR',
  'HOLDFAST_LAB_MIRROR',
  'HOLDFAST_LAB_SLOW',
]);
const changesShown = 5;

/** The commit that a checkout has. Throws SoakError if its files differ from that commit. */
export async function cleanCommit(root: string): Promise<string> {
  const changes = await git(root, 'status', '--porcelain', '--untracked-files=normal');
  if (changes === '') return headOf(root);
  const lines = changes.split('\n');
  const more = lines.length > changesShown ? [`and ${lines.length - changesShown} more`] : [];
  throw new SoakError(
    'unavailable',
    [
      'the checkout has changes, so the results would belong to no commit; commit or remove them:',
      ...lines.slice(0, changesShown),
      ...more,
    ].join('\n'),
  );
}

export function headOf(root: string): Promise<string> {
  return git(root, 'rev-parse', '--short=12', 'HEAD');
}

/** Throws SoakError if a variable would change what the tests check. */
export function checkEnvironment(env: NodeJS.ProcessEnv): void {
  const names = Object.keys(env).filter((it) => it.startsWith('HOLDFAST_') && !harmless.has(it));
  if (names.length === 0) return;
  throw new SoakError(
    'unavailable',
    `these variables can change what the tests check; unset them: ${names.join(' ')}`,
  );
}

async function git(root: string, ...argv: readonly string[]): Promise<string> {
  const end = await runProgram(['git', '-C', root, ...argv]);
  if (end.exitCode === 0) return end.stdout.trimEnd();
  throw new SoakError('unavailable', `it needs a clone with git's history (${endText(end)})`);
}
