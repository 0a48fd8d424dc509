import { string } from '@oclif/core/args';
import type { ArgInput, FlagInput } from '@oclif/core/interfaces';
import { safeText } from '../../../screen/safe-text.ts';
import { type BackupContent, readBackup } from '../../backup/backup-file.ts';
import { ClusterCommand } from '../../cluster-command.ts';
import { switchFlag } from '../../flags.ts';

export default class BackupShow extends ClusterCommand {
  static override summary = 'Check a backup and show its contents; needs no cluster.';
  static override examples: string[] = [
    'backup show demo.backup',
    'backup show demo.backup --config',
  ];
  static override args: ArgInput<{ file: string }> = {
    file: string({ description: 'backup file', required: true }),
  };
  static override flags: FlagInput<{ config: boolean }> = {
    config: switchFlag('print only the configuration, for `cluster init --file`'),
  };

  async run(): Promise<Omit<BackupContent, 'version'> & { readonly writtenBy: string }> {
    const { args, flags } = await this.parse(BackupShow);
    const { version, ...content } = readBackup(args.file);
    if (flags.config) this.log(content.config.replace(/\n$/, ''));
    else {
      const at = new Date(content.wallMs).toISOString();
      this.log(
        safeText(`cluster ${content.cluster}, configuration ${content.configVersion}, ${at}`),
      );
      for (const { node, vote, addresses } of content.nodes) {
        this.log(safeText(`  ${node}  ${vote}  ${addresses.join(' ')}`));
      }
      const values = Object.values(content.kept).flatMap((record) => Object.keys(record));
      this.log(`${values.length} permanent node attributes, ${content.tickets.length} tickets`);
      for (const [name, items] of Object.entries(content.sections ?? {})) {
        this.log(safeText(`${name}: ${items.length} items`));
      }
    }
    return { ...content, writtenBy: version };
  }
}
