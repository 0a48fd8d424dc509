import { exitCodes } from '../../api/exit-codes.ts';
import { type ConfigProblem, problemText } from '../../model/config-file/config-problem.ts';
import { safeText } from '../../screen/safe-text.ts';

const noResource: ConfigProblem = {
  file: undefined,
  line: 1,
  column: 1,
  path: '',
  message: 'the result has no resource',
  hint: 'its comments say what was left out. If the original is a template, fill in its placeholders first',
};

/**
 * What `config check` would refuse in the result of an import. The text is still printed, as a start for a correction by
 * hand, but the command then ends with the exit code of that check.
 * @param needsResources the original was meant to define resources, so a result without any is a problem too
 */
export async function checkImport(
  text: string,
  needsResources: boolean = false,
): Promise<readonly ConfigProblem[]> {
  const { readConfig } = await import('../../model/config-file/read-config.ts');
  const { problemsAt } = await import('../../model/config-file/problem-at.ts');
  const { lateProblems } = await import('../apply/late-problems.ts');
  const read = readConfig(text);
  const isEmpty = needsResources && read.kind === 'valid' && read.config.resources.length === 0;
  const problems =
    read.kind === 'invalid'
      ? read.problems
      : [
          ...problemsAt(text, await lateProblems(read.config, undefined)),
          ...(isEmpty ? [noResource] : []),
        ];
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
