import { string } from '@oclif/core/args';
import type { ArgInput, FlagInput } from '@oclif/core/interfaces';
import { ClusterCommand } from '../../../cli/cluster-command.ts';
import { commandFeatures } from '../../../cli/feature-commands.ts';
import { yesFlag } from '../../../cli/flags.ts';
import { checkKnown, resourceNames } from '../../../cli/known-names.ts';
import { UserError } from '../../../cli/user-error.ts';
import type { ForcedCopy } from '../cli.ts';

export default class ResourceForcePromote extends ClusterCommand {
  static override summary = 'Continue with a copy of the data that may be old.';
  static override description =
    'For a resource with `replicate` or a PostgreSQL database, when the nodes with the current data are gone for good: what the chosen copy lacks is lost. It also chooses the data of a new database if several nodes have some. For the agent ocf:heartbeat:pgsql it takes no node, and promotes the running replica with the most WAL.';
  static override examples: string[] = [
    'resource force-promote db bravo',
    'resource force-promote postgres',
  ];
  static override args: ArgInput<{ resource: string; node: string | undefined }> = {
    resource: string({ description: 'resource or clone', required: true }),
    node: string({ description: 'node to promote; by default the only running one with data' }),
  };
  static override flags: FlagInput<{ yes: boolean }> = { yes: yesFlag() };

  async run(): Promise<ForcedCopy> {
    const { args, flags } = await this.parse(ResourceForcePromote);
    const status = await this.client.status();
    const wish = { ...args, yes: flags.yes, log: (line: string) => this.log(line) };
    for (const feature of commandFeatures) {
      const forced = await feature.forcePromote?.(this.client, status, wish);
      if (forced !== undefined) return forced;
    }
    checkKnown('resource', args.resource, resourceNames(status.resources));
    const message = `${args.resource} has no replicate, and is not a PostgreSQL database whose replicas are kept from promotion`;
    throw new UserError('bad-request', message, `holdfast why ${args.resource}`);
  }
}
