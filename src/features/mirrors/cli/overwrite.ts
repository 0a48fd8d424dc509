import { string } from '@oclif/core/args';
import type { ArgInput, FlagInput } from '@oclif/core/interfaces';
import { ClusterCommand } from '../../../cli/cluster-command.ts';
import { confirm } from '../../../cli/confirm.ts';
import { yesFlag } from '../../../cli/flags.ts';
import { UserError } from '../../../cli/user-error.ts';
import { safeText } from '../../../screen/safe-text.ts';
import { copiesIn, dataText, sourceOf } from '../model.ts';

export default class SiteOverwrite extends ClusterCommand {
  static override summary = 'Let a mirror replace the data that this site has in its place.';
  static override examples: string[] = ['site overwrite settings'];
  static override args: ArgInput<{ mirror: string }> = {
    mirror: string({ description: 'as named in mirrors:', required: true }),
  };
  static override flags: FlagInput<{ yes: boolean }> = { yes: yesFlag() };

  async run(): Promise<{ readonly mirror: string }> {
    const { args, flags } = await this.parse(SiteOverwrite);
    const copies = copiesIn((await this.client.config()).config);
    const found = copies.find(({ id }) => id === args.mirror);
    if (found === undefined) {
      const message = `this site has no copy of a mirror ${safeText(args.mirror)}`;
      throw new UserError('not-found', message, 'holdfast site status');
    }
    const what = `replace all that this site has in ${dataText(found)} by the data of ${found.from}`;
    await confirm(safeText(what), found.id, flags.yes);
    await this.client.changeSection('mirrors', 'overwrite', { ...args, source: sourceOf(found) });
    this.log(`${found.id} becomes a copy; its progress: holdfast site status`);
    return args;
  }
}
