import { string } from '@oclif/core/args';
import { option, string as text } from '@oclif/core/flags';
import type { ArgInput, FlagInput } from '@oclif/core/interfaces';
import type { InitReport } from '../../../provision/local-types.ts';
import { ClusterCommand } from '../../cluster-command.ts';
import { readConfigFile } from '../../input/config-input.ts';
import { type LocalFlags, localFlags, readLocalFlags } from '../../set-up/local-flags.ts';
import { localProvision } from '../../set-up/local-provision.ts';
import { startAdvice } from '../../set-up/start-advice.ts';
import { UserError } from '../../user-error.ts';

export default class ClusterInit extends ClusterCommand {
  static override summary = 'Create a cluster with this host as its first node.';
  static override examples: string[] = [
    'cluster init demo --link net0=192.0.2.1 --link net1=198.51.100.1',
    'cluster init demo --link 192.0.2.1 --file cluster.yaml --profile fast',
  ];
  static override args: ArgInput<{ name: string }> = {
    name: string({ description: 'name of the cluster', required: true }),
  };
  static override flags: FlagInput<
    LocalFlags & {
      file: string | undefined;
      profile: 'default' | 'fast';
      watching: 'keepalived' | 'pacemaker' | undefined;
    }
  > = {
    file: text({ char: 'f', description: 'configuration file for the new cluster' }),
    profile: option({
      description: 'preset of the timeouts; fast: a node is lost after 150 ms of silence',
      options: ['default', 'fast'] as const,
      default: 'default',
    })(),
    watching: option({
      description: 'the manager that runs the resources now: the cluster only watches it',
      options: ['keepalived', 'pacemaker'] as const,
    })(),
    ...localFlags(),
  };

  async run(): Promise<InitReport> {
    const { args, flags } = await this.parse(ClusterInit);
    const local = readLocalFlags(flags);
    const file = flags.file === undefined ? undefined : await readConfigFile(flags.file);
    if (file !== undefined && file.config.name !== args.name) {
      const message = `${flags.file} is for cluster '${file.config.name}', not '${args.name}'`;
      const hint = `holdfast cluster init ${file.config.name}, or write 'cluster: ${args.name}' into the file`;
      throw new UserError('invalid-config', message, hint);
    }
    if (file !== undefined) {
      const { refuseLateProblems } = await import('../../apply/late-problems.ts');
      await refuseLateProblems(String(flags.file), file, undefined);
    }
    const { initCluster } = await localProvision();
    const { profile, watching } = flags;
    const report = await initCluster({
      ...local,
      name: args.name,
      config: file?.text,
      profile,
      watching,
    });
    this.log(
      report.changed ? `cluster ${report.cluster} is created` : 'unchanged: it exists already',
    );
    for (const warning of report.warnings) this.log(`note: ${warning}`);
    this.log(`next: ${startAdvice()}, then holdfast cluster token for other nodes`);
    return report;
  }
}
