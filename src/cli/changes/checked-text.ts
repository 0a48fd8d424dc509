import { ClusterError } from '../../client/cluster-error.ts';
import { unitProblems } from '../../model/agents/shared-units.ts';
import type { ClusterConfig } from '../../model/config.ts';
import type { ConfigProblem } from '../../model/config-file/config-problem.ts';
import { unusableParameters } from '../../model/config-file/native-parameters.ts';
import { problemsAt } from '../../model/config-file/problem-at.ts';
import { readConfig } from '../../model/config-file/read-config.ts';
import { UserError } from '../user-error.ts';

/**
 * A text that a command has made: as it is if it is valid, else refused in words that do not speak of its lines. `before`:
 * the configuration that a command changes in which resources are defined; a stored one is taken as it was accepted.
 */
export function checkedText(text: string, trouble: string, before?: ClusterConfig): string {
  const read = readConfig(text);
  if (read.kind === 'invalid') throw refusedText(read.problems, trouble);
  if (before === undefined) return text;
  const late = [...unusableParameters(read.config, before), ...unitProblems(read.config, before)];
  if (late.length > 0) throw refusedText(problemsAt(text, late), trouble);
  return text;
}

/** The error without lines and columns, because the user has not seen this text. */
export function refusedText(problems: readonly ConfigProblem[], trouble: string): Error {
  const [only, second] = problems;
  if (only !== undefined && second === undefined) {
    const key = /^(?:must|has no|is|needs) /.test(only.message) ? only.path.split('.').at(-1) : '';
    const text = [key, only.message].filter((part) => part !== '').join(' ');
    return new UserError('invalid-config', `${trouble}: ${text}`, only.hint);
  }
  const named = problems.map((problem) => ({ ...problem, file: 'new text' }));
  return new ClusterError('invalid-config', trouble, undefined, { problems: named });
}
