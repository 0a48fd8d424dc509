import { string } from '@oclif/core/args';
import type { ArgInput } from '@oclif/core/interfaces';
import { ClusterCommand } from '../../../cli/cluster-command.ts';
import { LocalDiscovery } from './local-discovery.ts';

export default class ServiceDeregister extends ClusterCommand {
  static override summary = 'Remove an instance that a program on this node has registered.';
  static override examples: string[] = ['service deregister web'];
  static override args: ArgInput<{ id: string }> = {
    id: string({
      description: 'ID that `service list` shows; by default the name of its service',
      required: true,
    }),
  };

  async run(): Promise<{ readonly id: string }> {
    const { args } = await this.parse(ServiceDeregister);
    await new LocalDiscovery(process.env).deregister(args.id);
    this.log(`${args.id} is deregistered`);
    return { id: args.id };
  }
}
