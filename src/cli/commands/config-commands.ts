import { integer as integerArg, string } from '@oclif/core/args';
import { integer, option, string as stringFlag } from '@oclif/core/flags';
import { otherExitCodes } from '../../api/exit-codes.ts';
import type { ClusterConfig } from '../../model/config.ts';
import { type ConfigRevision, ROLLBACK } from '../../model/config-revision.ts';
import { diffLines, unifiedLines } from '../../model/text/line-diff.ts';
import { utcText } from '../../model/text/utc-time.ts';
import { safeJson, safeText } from '../../screen/safe-text.ts';
import type { WholeFile } from '../apply/applied-file.ts';
import { previewOf } from '../apply/apply-preview.ts';
import { configFor } from '../apply/config-for.ts';
import { risksOf } from '../apply/planned-survival.ts';
import { changeConfig, generatedText } from '../changes/change.ts';
import {
  ChangeCommand,
  type ChangeFlags,
  type ChangeReport,
  changeOptions,
} from '../changes/change-command.ts';
import { checkedText, refusedText } from '../changes/checked-text.ts';
import { ClusterCommand } from '../cluster-command.ts';
import type { CommandClass } from '../command-table.ts';
import { linesFlag, yesFlag } from '../flags.ts';
import { readInput } from '../input/config-input.ts';
import { checkPartName } from '../known-names.ts';
import { UserError } from '../user-error.ts';

interface ShowResult {
  readonly configVersion: number;
  readonly text: string;
  readonly config: ClusterConfig;
}

interface History {
  readonly revisions: readonly (ConfigRevision & { readonly hasText: boolean })[];
}

interface DiffResult {
  readonly same: boolean;
  readonly lines: readonly string[];
  /** Differences that `apply` would leave as they are. */
  readonly kept: readonly string[];
}

class ConfigShow extends ClusterCommand {
  static override summary = 'Print the configuration, as text or as commands.';
  static override examples = [
    'config show',
    'config show --output cmd',
    'config show --revision 41',
    'config show --part shop',
  ];
  static override flags = {
    output: option({
      char: 'o',
      description: 'output format',
      options: ['text', 'json', 'cmd'] as const,
      default: 'text',
    })(),
    revision: integer({ description: 'former revision, as shown by `config history`', min: 1 }),
    part: stringFlag({ description: 'only this part, as a file for `apply`', helpValue: 'NAME' }),
  };

  async run(): Promise<ShowResult> {
    const { flags } = await this.parse(ConfigShow);
    if (flags.part !== undefined && flags.output !== 'text') {
      throw new UserError('bad-request', `--part and --output ${flags.output} cannot be combined`);
    }
    const { version, config, text: whole } = await this.#configuration(flags.revision);
    if (flags.part !== undefined) checkPartName(config, flags.part);
    const text = await onlyPart(whole, flags.part);
    if (flags.output === 'json') this.log(safeJson({ version: 1, config }, 2));
    else if (flags.output === 'cmd') {
      const { commandLines } = await import('../screen/command-lines.ts');
      this.#print(`${commandLines(config).join('\n')}\n`);
    } else this.#print(text);
    return { configVersion: version, text, config };
  }

  /** Byte by byte; a screen gets lines that are harmless. */
  #print(text: string): void {
    if (this.jsonEnabled()) return;
    if (process.stdout.isTTY !== true) process.stdout.write(text);
    else for (const line of text.replace(/\r?\n$/, '').split(/\r?\n/)) this.log(safeText(line));
  }

  /** The configuration that holds, or a former one. */
  async #configuration(
    version: number | undefined,
  ): Promise<{ readonly version: number; readonly config: ClusterConfig; readonly text: string }> {
    if (version === undefined) {
      const { source, isCurrent, ...now } = await this.client.config();
      if (!isCurrent)
        this.logToStderr(
          'No leader is reachable: this is the last configuration that this node received, and it may be out of date.',
        );
      return { ...now, text: source ?? (await generatedText(now.config)) };
    }
    const { text } = await this.client.revision(version);
    const { readConfig } = await import('../../model/config-file/read-config.ts');
    const read = readConfig(text, `revision ${version}`);
    if (read.kind === 'valid') return { version, config: read.config, text };
    throw refusedText(read.problems, `revision ${version} is not valid in this version`);
  }
}

class ConfigHistory extends ClusterCommand {
  static override summary = 'List the revisions of the configuration, newest last.';
  static override description =
    '`config show --revision N` prints a revision, `config rollback N` restores it.';
  static override examples = ['config history', 'config history --lines 50 --json'];
  static override flags = {
    lines: linesFlag(20, 1000),
  };

  async run(): Promise<History> {
    const { flags } = await this.parse(ConfigHistory);
    const revisions = (await this.client.revisions()).slice(-flags.lines);
    const rows = revisions.map(({ version, atMs, by, what, hasText }) => [
      String(version),
      utcText(Math.floor(atMs / 1000) * 1000),
      by,
      hasText ? what : `${what} (without its text)`,
    ]);
    this.table(['REVISION', 'SINCE', 'BY', 'COMMAND'], rows, 'no revisions');
    if (revisions.length > 1) {
      this.log(this.paint('dim', 'numbers are positions in the log: a gap is not a lost change'));
    }
    return { revisions };
  }
}

class ConfigDiff extends ClusterCommand {
  static override summary = 'Compare a file with the configuration of the cluster.';
  static override description = 'Exit code 0: no difference; 1: different.';
  static override examples = ['config diff cluster.yaml'];
  static override args = {
    file: string({ description: 'configuration file; - for standard input', required: true }),
  };

  async run(): Promise<DiffResult> {
    const { args } = await this.parse(ConfigDiff);
    const input = await (await import('../apply/applied-file.ts')).appliedFile(
      readInput(args.file),
    );
    const present = await this.client.config();
    const status = await this.client.status();
    const whole = await input.wholeIn({ history: this.client, present, status });
    const now = await onlyPart(present.source ?? (await generatedText(present.config)), input.part);
    const text = await onlyPart(whole.text, input.part);
    const changes = diffLines(now.split('\n'), text.split('\n'));
    const lines = now === text ? [] : unifiedLines(changes, 3);
    if (lines.length === 0) this.log('no difference');
    else {
      for (const line of lines) this.log(this.#painted(safeText(line)));
      process.exitCode = otherExitCodes.differs;
    }
    const kept = lines.length === 0 ? [] : await this.#kept(whole);
    for (const line of kept) this.logToStderr(safeText(`apply would keep: ${line}`));
    return { same: lines.length === 0, lines, kept };
  }

  async #kept(whole: WholeFile): Promise<readonly string[]> {
    try {
      return (await whole.kept()).settings.filter(whole.concerns).map((setting) => setting.text);
    } catch (error) {
      if (!(error instanceof UserError)) throw error;
      this.logToStderr(safeText(`apply would refuse it: ${error.message}`));
      return [];
    }
  }

  #painted(line: string): string {
    if (line.startsWith('-')) return this.paint('bad', line);
    return line.startsWith('+') ? this.paint('good', line) : line;
  }
}

class ConfigSchema extends ClusterCommand {
  static override summary = 'Print the JSON Schema of the configuration file, for editors.';
  static override examples = ['config schema > holdfast.schema.json'];
  static override enableJsonFlag = false;

  async run(): Promise<void> {
    await this.parse(ConfigSchema);
    const { configJsonSchema } = await import('../../model/config-file/json-schema.ts');
    this.log(JSON.stringify(configJsonSchema(), undefined, 2));
  }
}

class ConfigRollback extends ChangeCommand {
  static override summary = 'Restore an earlier revision of the configuration.';
  static override description =
    '`config history` lists the revisions; --dry-run shows what would start and stop. It asks before it removes something, or ends a protection, a standby or a maintenance; a script needs --yes.';
  static override examples = [
    'config rollback 41 --dry-run',
    'config rollback 41 --wait',
    'config rollback 41 --part shop',
  ];
  static override args = {
    revision: integerArg({ description: 'number of the revision', required: true, min: 1 }),
  };
  static override flags = {
    part: stringFlag({ description: 'restore only this part', helpValue: 'NAME' }),
    yes: yesFlag(),
  };

  async run(): Promise<ChangeReport> {
    const { args, flags } = await this.parse(ConfigRollback);
    const { revision } = args;
    const { part } = flags;
    const { text } = await this.client.revision(revision);
    const restore = await restorerOf(text, revision, part);
    const trouble = `revision ${revision} ${part === undefined ? 'is not valid in this version' : `of ${part} does not fit the other parts`}`;
    const edit = (now: string): string => {
      const restored = restore(now);
      return now === restored ? now : checkedText(restored, trouble);
    };
    const what = `${ROLLBACK}${revision}${part === undefined ? '' : ` --part ${part}`}`;
    const check = (edited: string): Promise<void> => this.#check(edited, flags);
    const result = await changeConfig(this.client, what, edit, { ...changeOptions(flags), check });
    const subject = part === undefined ? 'the configuration' : `the part ${part}`;
    return this.report(
      result,
      `restored revision ${revision} of ${subject}`,
      `${subject} already equals revision ${revision}`,
    );
  }

  async #check(text: string, flags: ChangeFlags & { readonly yes: boolean }): Promise<void> {
    const { client } = this;
    const risks = await risksOf(client, text);
    const present = await client.config();
    const status = await client.status();
    const config = await configFor(text, present, status);
    if (config === undefined) return;
    const { confirmLosses, undoneByEarlier } = await import('../apply/confirm-losses.ts');
    const preview = await previewOf(client, present.config, config);
    const undone = [...(await undoneByEarlier(present, { text, config }, status.wallMs)), ...risks];
    const losses = { present: present.config, preview, undone, doubts: [] };
    await confirmLosses(losses, flags, (line) => this.log(line));
  }
}

/** The edit that gives the present text the contents of a former one: all of them, or those of a part. */
async function restorerOf(
  former: string,
  revision: number,
  part: string | undefined,
): Promise<(present: string) => string> {
  if (part === undefined) return () => former;
  const { textOfPart, withPart } = await import(
    '../../model/config-file/named-parts/edit-named-parts.ts'
  );
  const { plainFile } = await import('../../model/config-file/kept-settings.ts');
  const { checkClaims } = await import('../apply/added-file.ts');
  const name = `revision ${revision}`;
  if (!Object.hasOwn(Object(plainFile(former).parts), part)) {
    throw new UserError(
      'not-found',
      `${name} has no part '${part}'`,
      `holdfast config show --revision ${revision}`,
    );
  }
  const input = { name, part, text: textOfPart(former, part) };
  return (present) => {
    checkClaims([present], input, false);
    return withPart(present, input);
  };
}

/** The text of one part of a configuration; without a part, all of it. */
async function onlyPart(text: string, part: string | undefined): Promise<string> {
  if (part === undefined) return text;
  const { textOfPart } = await import('../../model/config-file/named-parts/edit-named-parts.ts');
  return textOfPart(text, part);
}

export const commands: Readonly<Record<string, CommandClass>> = {
  show: ConfigShow,
  history: ConfigHistory,
  rollback: ConfigRollback,
  diff: ConfigDiff,
  schema: ConfigSchema,
};
