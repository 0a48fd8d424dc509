import { string } from '@oclif/core/flags';
import type { FlagInput } from '@oclif/core/interfaces';
import type { AuditRecord } from '../../model/security/audit.ts';
import { auditUser } from '../../model/security/audit-text.ts';
import { safeText } from '../../screen/safe-text.ts';
import type { Screen } from '../../screen/status-screen.ts';
import { ClusterCommand } from '../cluster-command.ts';
import { linesFlag, switchFlag } from '../flags.ts';
import { timeText } from '../screen/event-line.ts';

/** Number of records that are searched with a filter. */
const SEARCHED = 10_000;

export default class Audit extends ClusterCommand {
  static override summary = 'Show who changed what, and who was denied, on all nodes.';
  static override examples: string[] = ['audit', 'audit --refused', 'audit --user ann --lines 200'];
  static override flags: FlagInput<{
    lines: number;
    user: string | undefined;
    refused: boolean;
  }> = {
    lines: linesFlag(40, SEARCHED),
    user: string({ description: 'only requests of this user, also through sudo' }),
    refused: switchFlag('only denied requests'),
  };

  async run(): Promise<{ readonly records: readonly AuditRecord[]; readonly silent: string[] }> {
    const { lines, user, refused } = (await this.parse(Audit)).flags;
    const isChoosing = user !== undefined || refused;
    const answer = await this.client.ask('audit', { limit: isChoosing ? SEARCHED : lines });
    const records = answer.records
      .filter((record) => user === undefined || [record.user, record.behind].includes(user))
      .filter((record) => !refused || record.outcome === 'refused')
      .slice(-lines);
    for (const line of auditLines(records, { paint: this.paint })) this.log(line);
    if (answer.silent.length > 0) {
      const names = answer.silent.join(', ');
      process.stderr.write(`warning: no answer from ${names}: requests made there are missing\n`);
    }
    return { records, silent: [...answer.silent] };
  }
}

/** `holdfast audit`: a line for each, the newest last. Like events they are not cut: the end may say why. */
function auditLines(
  records: readonly AuditRecord[],
  { paint }: Pick<Screen, 'paint'>,
): readonly string[] {
  if (records.length === 0) return ['no changes and no refused requests'];
  return records.map((record) => {
    const { atMs, node, role, what, command, text, leftOut } = record;
    const who = `${auditUser(record)} (${role})`;
    const end = text === undefined ? '' : paint('bad', ` refused: ${safeText(text)}`);
    const more = leftOut === undefined ? '' : `; ${leftOut} more refused requests before it`;
    // The words of a change of the configuration are those of its command already.
    const isSaid = command === undefined || what.endsWith(`: ${command}`);
    const from = isSaid ? '' : paint('dim', `  [holdfast ${safeText(command)}]`);
    const line = safeText(`${node}  ${who}: ${what}`);
    return `${paint('dim', timeText(atMs))}  ${line}${end}${more}${from}`;
  });
}
