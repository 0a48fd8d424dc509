import { string } from '@oclif/core/args';
import type { ArgInput, FlagInput } from '@oclif/core/interfaces';
import { ClusterCommand } from '../../../cli/cluster-command.ts';
import { yesFlag } from '../../../cli/flags.ts';
import type { NodeId } from '../../../model/ids.ts';
import { forceReplica } from '../../pgsql/cli/force-replica.ts';
import { forceVolume, volumeNamed } from '../../volumes/cli/choose-copy.ts';
import { databaseNamed, forceCopy } from './choose-data.ts';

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

  async run(): Promise<{ readonly resource: string; readonly node: NodeId }> {
    const { args, flags } = await this.parse(ResourceForcePromote);
    const status = await this.client.status();
    const database = databaseNamed(status, args.resource);
    if (database !== undefined) {
      const node = await forceCopy(this.client, status, database, {
        node: args.node,
        yes: flags.yes,
      });
      this.log(`${database.name} is promoted on ${node}`);
      return { resource: database.name, node };
    }
    const volume = volumeNamed(status, args.resource);
    if (volume !== undefined) {
      const node = await forceVolume(this.client, status, volume, {
        node: args.node,
        yes: flags.yes,
      });
      this.log(`${volume.owner} continues with the data of ${node}`);
      return { resource: volume.owner, node };
    }
    return forceReplica(this.client, status, { ...args, yes: flags.yes }, (line) => this.log(line));
  }
}
