import { string } from '@oclif/core/args';
import type { ArgInput, FlagInput } from '@oclif/core/interfaces';
import type { AddReport } from '../../../provision/remote/add-node.ts';
import { AddCommand, type AddFlags } from '../../changes/add-command.ts';
import { confirmOff } from '../../confirm.ts';
import { typedFlag, yesFlag } from '../../flags.ts';

export default class NodeReplace extends AddCommand {
  static override summary = 'Replace a failed node by another server.';
  static override examples: string[] = [
    'node replace charlie root@192.0.2.9 --package holdfast_*.deb',
    'node replace charlie delta=root@192.0.2.9 --via root@alpha',
  ];
  static override args: ArgInput<{ node: string; host: string }> = {
    node: string({
      description: 'node to replace; it must be shut down or permanently lost',
      required: true,
    }),
    host: string({ description: '[NAME=][USER@]HOST[:PORT]', required: true }),
  };
  static override flags: FlagInput<AddFlags & { yes: boolean; typed: string | undefined }> = {
    ...AddCommand.flags,
    yes: yesFlag(),
    typed: typedFlag(),
  };

  async run(): Promise<AddReport> {
    const { args, flags } = await this.parse(NodeReplace);
    await confirmOff(args.node, flags.typed, undefined);
    return this.addHost(args.host, flags, args.node);
  }
}
