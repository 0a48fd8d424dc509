import { string } from '@oclif/core/args';
import type { ArgInput } from '@oclif/core/interfaces';
import type { AddReport } from '../../../provision/remote/add-node.ts';
import { AddCommand } from '../../add-command.ts';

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

  async run(): Promise<AddReport> {
    const { args, flags } = await this.parse(NodeReplace);
    return this.addHost(args.host, flags, args.node);
  }
}
