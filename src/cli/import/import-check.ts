import { exitCodes } from '../../api/exit-codes.ts';
import { type ConfigProblem, problemText } from '../../model/config-file/config-problem.ts';
import { safeText } from '../../screen/safe-text.ts';

/**
 * What `config check` would refuse in the result of an import. The text is still printed, as a start for a correction by
 * hand, but the command then ends with the exit code of that check.
 */
export async function checkImport(text: string): Promise<readonly ConfigProblem[]> {
  const { readConfig } = await import('../../model/config-file/read-config.ts');
  const { problemsAt } = await import('../../model/config-file/problem-at.ts');
  const { lateProblems } = await import('../apply/late-problems.ts');
  const read = readConfig(text);
  const problems =
    read.kind === 'invalid'
      ? read.problems
      : problemsAt(text, await lateProblems(read.config, undefined));
  if (problems.length > 0) process.exitCode = exitCodes['invalid-config'];
  return problems;
}

/** The end of the summary of an import. */
export function problemLines(problems: readonly ConfigProblem[]): readonly string[] {
  if (problems.length === 0) return [];
  return [
    `to be corrected: ${problems.length}, in these lines of the result; see holdfast config check`,
    ...problems.map((problem) => safeText(`  ${problemText(problem)}`)),
  ];
}
