import { string } from '@oclif/core/args';
import type { ArgInput, FlagInput } from '@oclif/core/interfaces';
import { ClusterCommand } from '../../cluster-command.ts';
import { switchFlag } from '../../flags.ts';
import { UserError } from '../../user-error.ts';

interface InitReport {
  readonly disks: readonly { readonly path: string; readonly changed: boolean }[];
}

export class FenceInit extends ClusterCommand {
  static override summary = 'Initialize the shared disks of a fence device.';
  static override description: string =
    'Run it as root on one node. It writes the first 2 MiB of each disk that is empty, and leaves those alone that ' +
    'belong to this cluster already. If a disk contains anything else, nothing is written.';
  static override examples: string[] = ['fence init san', 'fence init san --overwrite'];
  static override args: ArgInput<{ device: string }> = {
    device: string({ description: 'name of the device', required: true }),
  };
  static override flags: FlagInput<{ overwrite: boolean }> = {
    overwrite: switchFlag('destroy what the disks contain, such as the header of sbd'),
  };

  async run(): Promise<InitReport> {
    const { args, flags } = await this.parse(FenceInit);
    const { fencing, clusterId } = await this.client.status();
    const paths = fencing?.devices.find(({ id }) => id === args.device)?.disks;
    if (paths === undefined) {
      const hint = 'holdfast fence create DEVICE disk PATH --nodes=NODE,…';
      throw new UserError('not-found', `there is no fence device ${args.device} with disks`, hint);
    }
    const { initDisk, inspectDisk } = await import('../../../host-answers/init-fence-disks.ts');
    const found = await Promise.all(
      paths.map(async (path) => ({ path, content: await inspectDisk(path, clusterId) })),
    );
    for (const { path, content } of found) {
      if (content.kind === 'unusable') {
        const hint = 'it needs root, and an unused disk of at least 2 MiB';
        throw new UserError('unavailable', `${path} cannot be used: ${content.reason}`, hint);
      }
      if (content.kind === 'data' && !flags.overwrite) {
        const hint = `if no host uses it any more: holdfast fence init ${args.device} --overwrite`;
        throw new UserError('unsafe', `${path} is not empty: ${content.reason}`, hint);
      }
    }
    const disks = found.map(({ path, content }) => {
      const changed = content.kind !== 'ready';
      const error = changed ? initDisk(path, clusterId) : undefined;
      if (error !== undefined) throw new UserError('unavailable', `${path}: ${error}`);
      this.log(changed ? `initialized ${path}` : `${path} is initialized already`);
      return { path, changed };
    });
    this.log('check that all nodes reach it: holdfast fence test');
    return { disks };
  }
}
