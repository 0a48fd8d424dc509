import { endText } from '../../../base/program-end.ts';
import { UserError } from '../../../cli/user-error.ts';
import { runProgram } from '../../../runtime/for-commands/run-program.ts';
import type { PgsqlCopy } from '../model/pgsql-agent.ts';
import { replaceCodes, replaceCommand } from '../model/replace-script.ts';

/**
 * Replaces the data of a locked PostgreSQL by a copy of its primary. Nothing changes before the copy is complete.
 * @returns the directory with the former data
 */
export async function replaceData(copy: PgsqlCopy, wallMs: number): Promise<string> {
  const time = new Date(wallMs).toISOString().replaceAll(/[-:]|\.\d+/g, '');
  const argv = replaceCommand(copy, `before-${time}`, false);
  const end = await runProgram(argv, { env: copy.environment });
  const words = end.stderr.trim() || endText(end);
  switch (end.exitCode) {
    case 0:
      return end.stdout.trim();
    case replaceCodes.notExchangeable: {
      const hint = `save its contents, fill it with pg_basebackup, and only then remove ${copy.lockFile}`;
      throw new UserError('unsafe', words, hint);
    }
    case replaceCodes.running:
      throw new UserError('unsafe', words, 'run this on the node that `holdfast status` names');
    case replaceCodes.conflict:
      throw new UserError('conflict', words, 'holdfast status');
    default: {
      const message = `the primary at ${copy.primaryHost} was not copied, and nothing was changed: ${words}`;
      throw new UserError('unsatisfied', message, 'holdfast status');
    }
  }
}
