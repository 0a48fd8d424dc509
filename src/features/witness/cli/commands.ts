import { string } from '@oclif/core/args';
import { clusterBy, readHost, viaFlag } from '../../../cli/changes/add-command.ts';
import { ClusterCommand } from '../../../cli/cluster-command.ts';
import type { CommandClass } from '../../../cli/command-table.ts';
import { confirm } from '../../../cli/confirm.ts';
import { yesFlag } from '../../../cli/flags.ts';
import { readInput } from '../../../cli/input/config-input.ts';
import { localFlags, readLocalFlags } from '../../../cli/set-up/local-flags.ts';
import { sshFlags, sshOptions } from '../../../cli/set-up/ssh-flags.ts';
import { UserError } from '../../../cli/user-error.ts';
import { safeText } from '../../../screen/safe-text.ts';
import type { ClusterReport } from '../process/witness-protocol.ts';
import type { AddWitnessReport } from '../provision.ts';
import { askWitness } from './witness-client.ts';

const ANSWER_MS = 30_000;
/** A member of the cluster signs the certificate, and the node file is written. */
const JOIN_MS = 60_000;

interface Clusters {
  readonly clusters: readonly ClusterReport[];
}

class WitnessAdd extends ClusterCommand {
  static override summary = 'Let the shared witness on a server vote for this cluster, over SSH.';
  static override description =
    'holdfast must be installed on the server, which may serve other clusters already. To end it: `holdfast node remove witness --leave`.';
  static override examples = ['witness add root@witness'];
  static override args = {
    host: string({ description: '[NAME=][USER@]HOST[:PORT]', required: true }),
  };
  static override flags = { via: viaFlag(), ...sshFlags() };

  async run(): Promise<AddWitnessReport> {
    const { args, flags } = await this.parse(WitnessAdd);
    const host = await readHost(args.host, '', 'holdfast witness add root@witness');
    const { addWitness } = await import('../provision.ts');
    const ssh = sshOptions(flags);
    const { side, close } = await clusterBy(flags.via, ssh);
    const report = await addWitness({ cluster: side, host, ssh }).finally(close);
    const [fault] = report.faults;
    if (fault !== undefined) throw new UserError('unavailable', safeText(fault.text), fault.fix);
    this.log(
      report.changed
        ? `${report.node} is a witness of this cluster, on ${portsText(report.links)}`
        : `unchanged: ${report.node} is a node of this cluster already`,
    );
    return report;
  }
}

class WitnessRun extends ClusterCommand {
  static override summary = 'Run the shared witness of this machine in the foreground.';
  static override description =
    'It is the third voter of any number of clusters, and needs no privileges. The service holdfast-witness starts it.';
  static override examples = ['witness run'];
  static override enableJsonFlag = false;

  async run(): Promise<void> {
    await this.parse(WitnessRun);
    await import('../process/main.ts');
  }
}

class WitnessJoin extends ClusterCommand {
  static override summary = 'Let the shared witness of this machine vote for one more cluster.';
  static override description =
    'Each cluster needs a port of its own (UDP and TCP). To end it, on the cluster: `holdfast node remove witness --leave`.';
  static override examples = ['witness join hf1.… --link net0=192.0.2.9:7401'];
  static override args = {
    token: string({
      description: 'output of `holdfast cluster token`; - for standard input',
      required: true,
    }),
  };
  static override flags = localFlags();

  async run(): Promise<Clusters> {
    const { args, flags } = await this.parse(WitnessJoin);
    const token = args.token === '-' ? readInput('-').text.trim() : args.token;
    const { node, links } = readLocalFlags(flags);
    const clusters = await askWitness({ kind: 'join', token, node, links }, JOIN_MS);
    for (const { cluster, node: name, links: used } of clusters) {
      this.log(`${name} is a witness of cluster ${cluster}, on ${portsText(used)}`);
    }
    return { clusters };
  }
}

class WitnessList extends ClusterCommand {
  static override summary = 'List the clusters of the shared witness of this machine.';
  static override examples = ['witness list'];

  async run(): Promise<Clusters> {
    await this.parse(WitnessList);
    const clusters = await askWitness({ kind: 'list' }, ANSWER_MS);
    if (clusters.length === 0) this.log('no clusters; to add one: holdfast witness join');
    for (const { cluster, node, links, isVoting, trouble } of clusters) {
      const state = trouble ?? (isVoting ? 'votes' : 'does not vote yet');
      this.log(`${cluster}  ${node}  ${portsText(links)}  ${state}`);
    }
    return { clusters };
  }
}

class WitnessLeave extends ClusterCommand {
  static override summary = 'Delete what the shared witness of this machine keeps of a cluster.';
  static override description =
    'Only for a cluster that no longer exists. Otherwise, on the cluster: `holdfast node remove witness --leave`.';
  static override examples = ['witness leave shop --yes'];
  static override args = {
    cluster: string({ description: 'name of the cluster', required: true }),
  };
  static override flags = { yes: yesFlag() };

  async run(): Promise<Clusters> {
    const { args, flags } = await this.parse(WitnessLeave);
    const { cluster } = args;
    await confirm(`cluster ${cluster} loses this witness and its vote`, cluster, flags.yes);
    const clusters = await askWitness({ kind: 'leave', cluster }, ANSWER_MS);
    this.log(`this witness has deleted its files of cluster ${cluster}`);
    return { clusters };
  }
}

/** The ports, for a firewall. */
function portsText(links: ClusterReport['links']): string {
  return `${links.map(({ host, port }) => `${host}:${port}`).join(', ')} (UDP and TCP)`;
}

export const commands: Readonly<Record<string, CommandClass>> = {
  add: WitnessAdd,
  run: WitnessRun,
  join: WitnessJoin,
  list: WitnessList,
  leave: WitnessLeave,
};
