import { string } from '@oclif/core/args';
import type { ArgInput, FlagInput } from '@oclif/core/interfaces';
import type {
  ImportedKeepalived,
  KeepalivedFile,
} from '../../../import/keepalived/import-keepalived.ts';
import { isName } from '../../../model/ids.ts';
import { counted } from '../../../model/reason-text.ts';
import { safeText } from '../../../screen/safe-text.ts';
import { ClusterCommand } from '../../cluster-command.ts';
import { switchFlag } from '../../flags.ts';
import { checkImport, problemLines } from '../../import/import-check.ts';
import { noteLines } from '../../import/import-notes.ts';
import { readBytes } from '../../input/config-input.ts';
import { UserError } from '../../user-error.ts';

export default class ImportKeepalived extends ClusterCommand {
  static override summary = 'Convert the keepalived.conf of each node to YAML.';
  static override description =
    'Give one file for each node, as NODE=FILE. Comments mark every difference, with its line in the original.';
  static override usage = 'import keepalived NODE=FILE… [flags]';
  static override examples: string[] = [
    'import keepalived alpha=alpha.conf bravo=bravo.conf > cluster.yaml',
    'import keepalived /etc/keepalived/keepalived.conf',
  ];
  static override strict = false;
  static override args: ArgInput<{ file: string }> = {
    file: string({
      description: 'node and its file; a file alone for a first look',
      required: true,
    }),
  };
  static override flags: FlagInput<{ 'keep-scripts': boolean }> = {
    'keep-scripts': switchFlag('leave the services that scripts test outside the cluster'),
  };

  async run(): Promise<ImportedKeepalived> {
    const { argv, flags } = await this.parse(ImportKeepalived);
    const services = flags['keep-scripts'] ? [] : undefined;
    const files = argv.map((word) => ({ ...readFile(String(word)), services }));
    refuseUnclearNodes(files);
    const { importKeepalived } = await import('../../../import/keepalived/import-keepalived.ts');
    const { KeepalivedMistake } = await import('../../../import/keepalived/mistake.ts');
    try {
      const imported = importKeepalived(files);
      const result = { ...imported, problems: await checkImport(imported.text, true) };
      this.log(result.text.trimEnd());
      if (!this.jsonEnabled())
        for (const line of summaryOf(result)) process.stderr.write(`${line}\n`);
      return result;
    } catch (cause) {
      if (!(cause instanceof KeepalivedMistake)) throw cause;
      const code = cause.isUnreadable ? 'no-input' : 'invalid-config';
      throw new UserError(code, cause.message, undefined, cause);
    }
  }
}

function readFile(word: string): KeepalivedFile {
  const [, node, file = word] = /^([^=/]+)=(.+)$/.exec(word) ?? [];
  if (node !== undefined && !isName(node)) {
    throw new UserError('bad-request', `'${node}' cannot be the name of a node`);
  }
  const { name, bytes } = readBytes(file);
  return { node, path: name, bytes };
}

/** With several files, each needs a node of its own. */
function refuseUnclearNodes(files: readonly KeepalivedFile[]): void {
  const unnamed = files.find(({ node }) => node === undefined);
  if (files.length > 1 && unnamed !== undefined) {
    const message = `the node of ${unnamed.path} is missing`;
    throw new UserError('bad-request', message, 'holdfast import keepalived alpha=FILE bravo=FILE');
  }
  const repeated = files.find(({ node }, i) => files.findIndex((file) => file.node === node) < i);
  if (repeated !== undefined) {
    throw new UserError('bad-request', `node ${repeated.node} has two files`);
  }
}

function summaryOf({
  instances,
  checks,
  rules,
  alerts,
  farms,
  notes,
  problems,
}: ImportedKeepalived): readonly string[] {
  const counts = [
    counted(instances, 'VRRP instance', 'VRRP instances'),
    ...(checks === 0 ? [] : [counted(checks, 'check', 'checks')]),
    ...(farms === 0 ? [] : [counted(farms, 'farm', 'farms')]),
    ...(rules === 0 ? [] : [counted(rules, 'rule', 'rules')]),
    ...(alerts === 0 ? [] : [counted(alerts, 'alert', 'alerts')]),
  ].join(', ');
  const decisions = notes
    .filter(({ needsDecision }) => needsDecision)
    .map(({ text }) => safeText(`warning: ${text}`));
  return [`imported: ${counts}`, ...noteLines(notes), ...decisions, ...problemLines(problems)];
}
