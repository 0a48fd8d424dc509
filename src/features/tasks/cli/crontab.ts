import { string } from '@oclif/core/args';
import { boolean, string as textFlag } from '@oclif/core/flags';
import type { ArgInput, FlagInput } from '@oclif/core/interfaces';
import { ClusterCommand } from '../../../cli/cluster-command.ts';
import { checkImport, problemLines } from '../../../cli/import/import-check.ts';
import { noteLines } from '../../../cli/import/import-notes.ts';
import { readInput } from '../../../cli/input/config-input.ts';
import { UserError } from '../../../cli/user-error.ts';
import { counted } from '../../../model/reason-text.ts';
import type { ImportedCrontab } from '../import/import-crontab.ts';

/** The reasons that are shown of a crontab of which nothing is imported. */
const REASONS_SHOWN = 4;

/** Crontabs with a column for the user. */
const systemCrontab = /^\/etc\/(?:crontab|cron\.d\/[^/]+)$/;

/** Where cron keeps the crontab of a user. */
const userCrontab = /\/spool\/cron\/(?:crontabs\/|tabs\/)?([^/]+)$/;

export default class ImportCrontab extends ClusterCommand {
  static override summary = 'Convert a crontab to tasks in YAML.';
  static override description =
    'Comments mark every difference, with its line in the original. Remove the jobs from the crontab when the tasks run.';
  static override examples: string[] = [
    'import crontab /etc/cron.d/backup >> cluster.yaml',
    'import crontab /var/spool/cron/crontabs/postgres --owner=postgres',
  ];
  static override args: ArgInput<{ file: string }> = {
    file: string({
      description: 'crontab of a user or of the system; - for standard input',
      required: true,
    }),
  };
  static override flags: FlagInput<{
    users: boolean | undefined;
    owner: string | undefined;
    'time-zone': string | undefined;
  }> = {
    users: boolean({
      description:
        'the sixth field is the user (as in /etc/crontab), or is not; otherwise the lines decide',
      allowNo: true,
    }),
    owner: textFlag({
      description: 'the user whose crontab it is; otherwise its name in /var/spool/cron, or root',
      helpValue: 'USER',
    }),
    'time-zone': textFlag({
      description: 'of the host that had the crontab; otherwise that of this host',
      helpValue: 'ZONE',
    }),
  };

  async run(): Promise<ImportedCrontab> {
    const { args, flags } = await this.parse(ImportCrontab);
    const { name, text } = readInput(args.file);
    const { isTimeZone } = await import('../../../host-answers/zone-problems.ts');
    const timeZone = flags['time-zone'] ?? Intl.DateTimeFormat().resolvedOptions().timeZone;
    if (!isTimeZone(timeZone)) {
      const message = `--time-zone: there is no time zone '${timeZone}'`;
      throw new UserError('bad-request', message, '--time-zone=Europe/Berlin');
    }
    const { importCrontab } = await import('../import/import-crontab.ts');
    const owner = flags.owner ?? userCrontab.exec(name)?.[1];
    const hasUsers =
      flags.users ?? (owner === undefined ? systemCrontab.test(name) || undefined : false);
    // The command also works on a host without a cluster.
    const { config } = (await this.client.config().catch(() => undefined)) ?? {};
    const result = importCrontab(text, { hasUsers, timeZone, owner, config });
    if (result.tasks === 0) {
      const leftOut = result.notes
        .slice(0, REASONS_SHOWN)
        .map((note) => `line ${note.line}: ${note.text}`);
      if (leftOut.length > 0) {
        const message = `${name} has no job that can be a task: ${leftOut.join('; ')}`;
        throw new UserError('invalid-config', message, 'man 5 crontab');
      }
      throw new UserError('invalid-config', `${name} contains no cron jobs`, 'man 5 crontab');
    }
    // It is added to a file that has the name of the cluster.
    const problems = await checkImport(`${result.text}\ncluster: any\n`);
    this.log(result.text.trimEnd());
    if (!this.jsonEnabled()) {
      const counts = `imported: ${counted(result.tasks, 'task', 'tasks')}`;
      process.stderr.write(
        `${[counts, ...noteLines(result.notes), ...problemLines(problems)].join('\n')}\n`,
      );
    }
    return result;
  }
}
