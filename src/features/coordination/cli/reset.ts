import type { FlagInput } from '@oclif/core/interfaces';
import {
  ChangeCommand,
  type ChangeReport,
  changeOptions,
} from '../../../cli/changes/change-command.ts';
import { confirm } from '../../../cli/confirm.ts';
import { yesFlag } from '../../../cli/flags.ts';
import { waitForNewGroup } from './tree-backup.ts';
import { noService } from './tree-command.ts';

export default class TreeReset extends ChangeCommand {
  static override summary = 'Begin again with an empty tree.';
  static override description =
    'Deletes all data of the coordination service and ends all sessions. It also works when the servers have lost their data or their majority.';
  static override examples: string[] = ['tree reset --wait'];
  static override flags: FlagInput<{ yes: boolean }> = { yes: yesFlag() };

  async run(): Promise<ChangeReport> {
    const { flags } = await this.parse(TreeReset);
    const { dryRun, waitMs } = changeOptions(flags);
    const status = await this.client.status();
    if (status.coordination === undefined) throw noService();
    const sentence = 'the coordination service begins again with an empty tree';
    const result = { changed: true, dryRun, index: 0, status: undefined };
    const what = 'all data of the coordination service is deleted, and all sessions end';
    if (dryRun) return this.report({ ...result, plan: [what] }, sentence);
    await confirm(what, status.cluster, flags.yes);
    const { index } = await this.client.changeSection('coordination', 'reset', {});
    if (waitMs !== undefined) await waitForNewGroup(this.client, status, index, waitMs);
    return this.report({ ...result, index, plan: [] }, sentence);
  }
}
