import { string } from '@oclif/core/args';
import { string as text } from '@oclif/core/flags';
import type { ArgInput, FlagInput } from '@oclif/core/interfaces';
import { ClusterCommand } from '../../../cli/cluster-command.ts';
import { switchFlag } from '../../../cli/flags.ts';
import { UserError } from '../../../cli/user-error.ts';
import { LocalDiscovery } from './local-discovery.ts';

interface BeatFlags {
  warning: boolean;
  critical: boolean;
  note: string | undefined;
}

export default class ServiceBeat extends ClusterCommand {
  static override summary = 'Report that an instance registered with --ttl works.';
  static override examples: string[] = [
    'service beat web',
    "service beat web --critical --note 'no connection to the database'",
  ];
  static override args: ArgInput<{ id: string }> = {
    id: string({ description: 'instance, by default named as its service', required: true }),
  };
  static override flags: FlagInput<BeatFlags> = {
    warning: switchFlag('it works with a problem: clients still get it'),
    critical: switchFlag('it does not work: clients do not get it'),
    note: text({ description: 'what others see as the reason', helpValue: 'TEXT' }),
  };

  async run(): Promise<{ readonly id: string }> {
    const { args, flags } = await this.parse(ServiceBeat);
    const { warning, critical, note = '' } = flags;
    if (warning && critical) {
      throw new UserError('bad-request', '--warning and --critical cannot be combined');
    }
    const status = critical ? 'fail' : warning ? 'warn' : 'pass';
    await new LocalDiscovery(process.env).beat(args.id, status, note);
    return { id: args.id };
  }
}
