import { string } from '@oclif/core/args';
import { option, string as text } from '@oclif/core/flags';
import type { ArgInput, FlagInput } from '@oclif/core/interfaces';
import type { ClusterConfig } from '../../../model/config.ts';
import { FEATURE_LEVEL } from '../../../model/version.ts';
import type { CreateOptions, CreateReport } from '../../../provision/remote/create-cluster.ts';
import type { WantedHost } from '../../../provision/remote/survey.ts';
import { safeText } from '../../../screen/safe-text.ts';
import { survivalLines } from '../../../screen/survival-lines.ts';
import { isAtTerminal } from '../../confirm.ts';
import { dryRunFlag } from '../../flags.ts';
import { readConfigFile } from '../../input/config-input.ts';
import { endLines, planLines } from '../../screen/create-lines.ts';
import { ProgressLines } from '../../screen/progress-lines.ts';
import { SshCommand } from '../../set-up/ssh-command.ts';
import {
  type BuildFlags,
  buildFlags,
  installFlag,
  readHosts,
  readNetworks,
  type SshFlags,
  sshFlags,
  sshOptions,
} from '../../set-up/ssh-flags.ts';
import { UserError } from '../../user-error.ts';

interface Flags extends SshFlags, BuildFlags {
  file: string | undefined;
  nodes: string[];
  install: boolean;
  profile: 'default' | 'fast' | undefined;
  voter: string[];
  learner: string[];
  witness: string[];
  'dry-run': boolean;
}

export default class ClusterCreate extends SshCommand {
  static override summary = 'Create a cluster from bare servers, over SSH.';
  static override description: string =
    'All servers are checked first; if there is a problem, nothing is changed. The command can be repeated: it ' +
    'continues where it stopped, and a server that fails is left as it was. It runs on any machine that reaches the ' +
    'servers by SSH, with the settings of ~/.ssh/config; users other than root need sudo without a password. Exit ' +
    'code 111: a server does not meet the requirements; 112: some servers failed.';
  static override examples: string[] = [
    'cluster create -f cluster.yaml --nodes root@alpha,root@bravo,root@charlie --package holdfast_*.deb',
    'cluster create -f cluster.yaml --install --repository https://example.org/holdfast --repository-key holdfast.asc',
    'cluster create demo --nodes admin@192.0.2.1,admin@192.0.2.2,admin@192.0.2.3 --dry-run',
  ];
  static override args: ArgInput<{ name: string | undefined }> = {
    name: string({ description: 'name of the cluster; by default the one in the file' }),
  };
  static override flags: FlagInput<Flags> = {
    file: text({
      char: 'f',
      description: 'configuration file for the new cluster',
      helpValue: 'FILE',
    }),
    nodes: text({
      description: 'servers; by default those under `nodes:` in the file',
      helpValue: '[NAME=][USER@]HOST[:PORT],…',
      multiple: true,
      default: [],
    }),
    ...buildFlags(),
    install: installFlag(),
    profile: option({
      description: 'preset of the timeouts; fast: a node is lost after 150 ms of silence',
      options: ['default', 'fast'] as const,
    })(),
    ...roleFlags(),
    ...sshFlags(),
    'dry-run': dryRunFlag(),
  };

  async run(): Promise<CreateReport> {
    const { args, flags } = await this.parse(ClusterCreate);
    const written = await wantedConfig(args.name, flags);
    const hosts = await wantedHosts(flags, written.parsed);
    const config = hosts.length > 2 ? await withoutTwoNodes(written) : written;
    const { createCluster } = await import('../../../provision/remote/create-cluster.ts');
    const { readSource } = await import('../../../provision/remote/package-source.ts');
    const { hostText } = await import('../../../provision/remote/survey.ts');
    const { faultText } = await import('../../../provision/remote/fault.ts');
    const output = this.jsonEnabled() ? process.stderr : process.stdout;
    const progress = new ProgressLines(output, hosts.map(hostText));
    const { name } = config.parsed;
    const { newCluster } = await import('../../../model/local-data/data-users.ts');
    let facts = newCluster;
    const { askAboutData } = await import('../../apply/ask-about-data.ts');
    const mayAsk = isAtTerminal() && !this.jsonEnabled() && hosts.length > 1;
    process.once('SIGINT', sayInterrupted);
    const report = await createCluster({
      cluster: name,
      hosts,
      config,
      package: readSource(flags),
      installs: flags.install,
      links: await readNetworks(flags.link),
      port: flags.port,
      ssh: sshOptions(flags),
      dryRun: flags['dry-run'],
      onPlan: (plan) => {
        for (const warning of plan.warnings) this.log(safeText(faultText(warning)));
        for (const line of planLines(name, plan)) this.log(line);
      },
      say: (it) => progress.show(it),
      onData: (found) => {
        facts = found;
      },
      decide: async (found, run) => {
        if (!mayAsk) return;
        await askAboutData(config.parsed, found, ({ command }) => run(command)).catch(
          (error: Error) => this.doubt([`the setting was not made: ${error.message}`]),
        );
      },
    }).finally(() => process.off('SIGINT', sayInterrupted));
    // Warnings are shown with the plan.
    const faults = report.outcome === 'unfit' ? report.faults : [];
    const { dataWarnings } = await import('../../apply/data-warnings.ts');
    if (report.survival && report.changed && hosts.length > 1 && !mayAsk)
      this.doubt(dataWarnings(config.parsed, { facts }));
    await this.showEnd({ ...report, faults }, [
      ...endLines(report),
      ...(report.survival && report.changed ? survivalLines(report.survival, this.width) : []),
    ]);
    return report;
  }
}

/** The second signal finds no handler, so that a script sees the command end by it. */
function sayInterrupted(): void {
  process.stderr.write('\ninterrupted: nothing is undone, and the same command continues\n');
  process.kill(process.pid, 'SIGINT');
}

function roleFlags(): FlagInput<Pick<Flags, 'voter' | 'learner' | 'witness'>> {
  const flag = (description: string) =>
    text({ description, helpValue: 'NODE', multiple: true, default: [] });
  return {
    voter: flag('node that votes; by default the cluster chooses an odd number'),
    learner: flag('node that runs resources and never votes'),
    witness: flag('node that votes and runs nothing'),
  };
}

type WantedConfig = CreateOptions['config'];

/** The file, or a configuration without resources; with the roles that the flags say. */
async function wantedConfig(name: string | undefined, flags: Flags): Promise<WantedConfig> {
  const { setNode } = await import('../../../model/config-file/edits/edit-config.ts');
  const { readConfig } = await import('../../../model/config-file/read-config.ts');
  let written = await startText(name, flags);
  for (const role of ['voter', 'learner', 'witness'] as const) {
    for (const node of flags[role]) written = setNode(written, node, { role });
  }
  const read = readConfig(written);
  if (read.kind !== 'valid') {
    const [problem] = read.problems;
    throw new UserError('invalid-config', problem?.message ?? 'the roles contradict each other');
  }
  const byFlags = [
    ...[...flags.voter, ...flags.learner, ...flags.witness].map((node) => `nodes.${node}.role`),
    ...(flags.profile === 'fast' ? ['profile', 'detect.min', 'self-stop'] : []).map(
      (key) => `options.${key}`,
    ),
  ];
  return { text: written, parsed: read.config, isWritten: flags.file !== undefined, byFlags };
}

/** The defaults for two nodes are not for more of them, if only two are named in the file. */
async function withoutTwoNodes(config: WantedConfig): Promise<WantedConfig> {
  const { readForCluster } = await import('../../../model/config-file/read-for-cluster.ts');
  const read = readForCluster(config.text, { level: FEATURE_LEVEL, size: 3 });
  return read.kind === 'valid' ? { ...config, parsed: read.config } : config;
}

async function startText(name: string | undefined, flags: Flags): Promise<string> {
  if (flags.file === undefined) {
    if (name === undefined) {
      throw new UserError(
        'bad-request',
        'the cluster has no name',
        'holdfast cluster create NAME, or -f FILE',
      );
    }
    const { writeConfig } = await import('../../../model/config-file/write-config.ts');
    const { profiles } = await import('../../../model/config-file/read-options.ts');
    const { defaultOptions } = await import('../../../model/config.ts');
    const options = { ...defaultOptions, ...profiles[flags.profile ?? 'default'] };
    return writeConfig({ name, options, nodes: {}, resources: [], rules: [] });
  }
  const { text: written, config } = await readConfigFile(flags.file);
  const { refuseLateProblems } = await import('../../apply/late-problems.ts');
  await refuseLateProblems(flags.file, { text: written, config }, undefined);
  if (name !== undefined && config.name !== name) {
    throw new UserError(
      'invalid-config',
      `${flags.file} is for cluster '${config.name}', not '${name}'`,
    );
  }
  if (flags.profile !== undefined) {
    const message = '--profile cannot be combined with -f: the file has the timeouts';
    throw new UserError(
      'bad-request',
      message,
      `write options: { profile: ${flags.profile} } into it`,
    );
  }
  return written;
}

async function wantedHosts(flags: Flags, { nodes }: ClusterConfig): Promise<readonly WantedHost[]> {
  const named = await readHosts(flags.nodes);
  if (named.length > 0) return named;
  const written = Object.entries(nodes).filter(
    ([, { kind }]) => kind === undefined || kind === 'member',
  );
  if (written.length === 0) {
    throw new UserError(
      'bad-request',
      'no servers are named',
      '--nodes root@alpha,root@bravo,root@charlie',
    );
  }
  return written.map(([node]) => ({
    node,
    target: { user: undefined, host: node, port: undefined },
  }));
}
