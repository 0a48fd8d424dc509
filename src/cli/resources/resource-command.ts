import { string } from '@oclif/core/args';
import type { ArgInput } from '@oclif/core/interfaces';
import { ChangeCommand } from '../changes/change-command.ts';

export abstract class ResourceCommand extends ChangeCommand {
  static override args: ArgInput<{ resource: string }> = {
    resource: string({ description: 'resource, group or clone', required: true }),
  };
}

export abstract class NodeCommand extends ChangeCommand {
  static override args: ArgInput<{ node: string }> = {
    node: string({ description: 'name of the node', required: true }),
  };
}
