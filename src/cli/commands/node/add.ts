import { string } from '@oclif/core/args';
import type { ArgInput } from '@oclif/core/interfaces';
import type { AddReport } from '../../../provision/remote/add-node.ts';
import { AddCommand } from '../../changes/add-command.ts';

export default class NodeAdd extends AddCommand {
  static override summary = 'Add a server to this cluster, over SSH.';
  static override examples: string[] = [
    'node add root@delta --package holdfast_*.deb',
    'node add root@delta --via root@alpha --dry-run',
  ];
  static override args: ArgInput<{ host: string }> = {
    host: string({ description: '[NAME=][USER@]HOST[:PORT]', required: true }),
  };

  async run(): Promise<AddReport> {
    const { args, flags } = await this.parse(NodeAdd);
    return this.addHost(args.host, flags);
  }
}
