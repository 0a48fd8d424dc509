import { string } from '@oclif/core/args';
import { string as text } from '@oclif/core/flags';
import type { ArgInput, FlagInput } from '@oclif/core/interfaces';
import { listText } from '../../../model/reason-text.ts';
import type { DestroyReport } from '../../../provision/remote/destroy-cluster.ts';
import type { PlainData } from '../../../provision/remote/plain-data.ts';
import { confirm } from '../../confirm.ts';
import { dryRunFlag, yesFlag } from '../../flags.ts';
import { ProgressLines } from '../../screen/progress-lines.ts';
import { SshCommand } from '../../set-up/ssh-command.ts';
import { readHosts, type SshFlags, sshFlags, sshOptions } from '../../set-up/ssh-flags.ts';

interface Flags extends SshFlags {
  nodes: string[];
  yes: boolean;
  'dry-run': boolean;
}

export default class ClusterDestroy extends SshCommand {
  static override summary = 'Destroy a cluster over SSH: all its resources stop.';
  static override examples: string[] = ['cluster destroy demo --nodes root@alpha,root@bravo'];
  static override args: ArgInput<{ name: string }> = {
    name: string({ description: 'name of the cluster', required: true }),
  };
  static override flags: FlagInput<Flags> = {
    nodes: text({
      description: 'all servers of the cluster',
      helpValue: '[USER@]HOST[:PORT],…',
      multiple: true,
      required: true,
    }),
    ...sshFlags(),
    yes: yesFlag(),
    'dry-run': dryRunFlag(),
  };

  async run(): Promise<DestroyReport> {
    const { args, flags } = await this.parse(ClusterDestroy);
    const { destroyCluster } = await import('../../../provision/remote/destroy-cluster.ts');
    const { hostText } = await import('../../../provision/remote/survey.ts');
    const hosts = await readHosts(flags.nodes);
    const progress = new ProgressLines(process.stderr, hosts.map(hostText));
    const { name } = args;
    const report = await destroyCluster({
      cluster: name,
      hosts,
      ssh: sshOptions(flags),
      dryRun: flags['dry-run'],
      confirm: (nodes) =>
        confirm(`destroy cluster ${name} with its nodes ${nodes.join(', ')}`, name, flags.yes),
      say: (it) => progress.show(it),
    });
    await this.showEnd(report, endLines(name, report));
    return report;
  }
}

function endLines(
  name: string,
  { outcome, changed, hosts, data = [] }: DestroyReport,
): readonly string[] {
  switch (outcome) {
    case 'unfit':
      return [];
    case 'planned':
      return [`would destroy ${name} on ${hosts.map(({ host }) => host).join(', ')}`];
    case 'done':
      return [changed ? `cluster ${name} is destroyed` : 'unchanged', ...data.map(dataLine)];
    case 'incomplete':
      return [
        ...hosts.flatMap(({ host, failure }) =>
          failure === undefined ? [] : [`${host}: ${failure}`],
        ),
        ...data.map(dataLine),
      ];
  }
}

function dataLine({ resource, node, paths }: PlainData): string {
  return `only ${node} has the current data of ${resource}, in ${listText(paths)}: enable and start its units there; they are disabled on all servers`;
}
