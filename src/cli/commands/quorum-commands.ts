import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { string } from '@oclif/core/args';
import { string as text } from '@oclif/core/flags';
import { exitCodes } from '../../api/exit-codes.ts';
import { abstainingNodes } from '../../api/quorum.ts';
import { nodeId } from '../../model/ids.ts';
import { nodeDirectories } from '../../model/nodes/node-directories.ts';
import type { RecoverReport } from '../../provision/local-types.ts';
import { type Done, makeChange } from '../changes/change.ts';
import { ChangeCommand, type ChangeReport, changeOptions } from '../changes/change-command.ts';
import { previewEvent } from '../changes/preview.ts';
import { overrideCommands } from '../changes/supposed-commands.ts';
import { ClusterCommand } from '../cluster-command.ts';
import type { CommandClass } from '../command-table.ts';
import { confirm, confirmOff } from '../confirm.ts';
import { dryRunFlag, typedFlag, yesFlag } from '../flags.ts';
import { invoker } from '../invoker.ts';
import { checkKnown, nodeNames } from '../known-names.ts';
import { recoverRunning } from '../nodes/recover-running.ts';
import { type QuorumView, quorumLines, quorumView } from '../screen/quorum-view.ts';
import { localProvision } from '../set-up/local-provision.ts';
import { ignorePassing } from '../waiting/wait-until-settled.ts';

class QuorumRecover extends ClusterCommand {
  static override summary = 'Recover a cluster whose majority of voters is lost or damaged.';
  static override examples = [
    'quorum recover',
    'quorum recover --lost bravo,charlie --dry-run',
    'quorum recover --lost bravo,charlie',
    'quorum recover --damaged alpha',
  ];
  static override flags = {
    lost: text({
      description: 'nodes that are permanently lost; without any names, nothing is changed',
      helpValue: 'NODE,…',
    }),
    damaged: text({
      description: 'nodes whose logs are damaged; they stay members, and copy the log of this node',
      helpValue: 'NODE,…',
    }),
    yes: yesFlag(),
    'dry-run': dryRunFlag(),
  };

  async run(): Promise<RecoverReport> {
    const { flags } = await this.parse(QuorumRecover);
    const { recoverQuorum } = await localProvision();
    const lost = namesIn(flags.lost);
    const damaged = namesIn(flags.damaged);
    const common = { directories: nodeDirectories(process.env), lost, damaged, by: invoker() };
    // A damaged log can only be read and replaced while no agent has it.
    const asksAgent = damaged.length === 0 && existsSync(join(common.directories.etc, 'node.json'));
    const status = asksAgent ? await this.client.status().catch(ignorePassing) : undefined;
    const isRunning = status !== undefined && abstainingNodes(status).length === 0;
    const recover = (dryRun: boolean): Promise<RecoverReport> =>
      isRunning
        ? recoverRunning(this.client, status, lost, dryRun)
        : recoverQuorum({ ...common, dryRun });
    const planned = await recover(true);
    this.#showKnownState(planned, isRunning);
    if (lost.length + damaged.length === 0) {
      this.log('next, on the survivor with the newest log: holdfast quorum recover --lost NODE,…');
      this.log('for nodes that still exist, but whose logs are damaged: --damaged NODE,…');
      return planned;
    }
    this.#showPlan(planned);
    if (flags['dry-run']) return planned;
    await confirm(conditionsOf(planned).join('; '), [...lost, ...damaged].join(','), flags.yes);
    const report = await recover(false);
    if (isRunning) {
      this.log('done: the cluster has a quorum again');
      return report;
    }
    this.log(`done; the previous log is saved in ${report.backup}`);
    this.log('next: systemctl start holdfast, first here, then on the other remaining nodes');
    return report;
  }

  #showKnownState(
    { cluster, node, lastIndex, lastTerm, members, damage }: RecoverReport,
    isRunning: boolean,
  ): void {
    if (damage !== undefined) this.log(`the log is damaged (${damage}); this part can be read:`);
    this.log(`cluster ${cluster}; the log of ${node} ends at term ${lastTerm}, entry ${lastIndex}`);
    for (const member of members) {
      const vote = member.isVoter ? 'voter' : 'learner';
      this.log(`  ${member.node}  ${vote}, ${member.presence} at that entry`);
    }
    // Running nodes compare their logs themselves.
    if (!isRunning && members.length > (damage === undefined ? 2 : 1)) {
      this.log(
        'compare this on all survivors: the newest log has the highest term, then the highest entry',
      );
    }
  }

  #showPlan({ lost, node, stays }: RecoverReport): void {
    this.log('the recovery will do this:');
    if (lost.length > 0) {
      this.log(`  ${lost.join(', ')}: removed; their certificates and keys are no longer accepted`);
    }
    this.log(`  ${node}: becomes the leader, at first as the only voter`);
    const others = stays.filter((name) => name !== node);
    if (others.length > 0) this.log(`  ${others.join(', ')}: copy its state, then vote again`);
    if (lost.length > 0) this.log('  resources of the removed nodes start on the remaining ones');
  }
}

function namesIn(flag: string | undefined): readonly string[] {
  return (flag ?? '').split(',').filter((name) => name !== '');
}

/** What the user confirms before a recovery. */
function conditionsOf({ lost, damaged, node, lastIndex }: RecoverReport): readonly string[] {
  const off = `${lost.join(',')} must be off now, and must never be started again with the present disks`;
  const others = damaged.filter((name) => name !== node);
  const stopped = `${others.join(',')} must report a damaged log, or holdfast must be stopped there`;
  return [
    ...(lost.length > 0 ? [off] : []),
    ...(others.length > 0 ? [stopped] : []),
    ...(damaged.length > 0 ? [`confirmed changes after entry ${lastIndex} are lost`] : []),
  ];
}

class QuorumStatus extends ClusterCommand {
  static override summary = 'Show the quorum: voters, leader, and how many may fail.';
  static override description = `Exit code 0: quorate; ${exitCodes['no-quorum']}: not quorate.`;
  static override examples = ['quorum status'];

  async run(): Promise<QuorumView> {
    await this.parse(QuorumStatus);
    const status = await this.client.status();
    const view = quorumView(status);
    this.log(quorumLines(status, view, this.screen).join('\n'));
    if (!view.quorate) process.exitCode = exitCodes['no-quorum'];
    return view;
  }
}

class QuorumOverride extends ChangeCommand {
  static override summary = 'Two nodes: continue without the peer, confirming that it is off.';
  static override description: string =
    'Use it if no fence device answers, or if this node waits for its peer after a boot. If the peer is still ' +
    'running, its resources run twice and data may be destroyed; if it had continued alone, its changes are lost: ' +
    'check the machine first. --yes is not enough: type the name, or use --typed.';
  static override examples = ['quorum override bravo', 'quorum override bravo --typed bravo'];
  static override args = {
    node: string({ description: 'the other node, which is certainly off', required: true }),
  };
  static override flags = {
    typed: typedFlag(),
  };

  async run(): Promise<ChangeReport> {
    const { args, flags } = await this.parse(QuorumOverride);
    const { node } = args;
    const options = changeOptions(flags);
    const status = await this.client.status();
    checkKnown('node', node, nodeNames(status));
    const question =
      `confirm that ${node} is powered off: if it is still running, resources run twice (split brain); ` +
      'changes that it made alone since the last contact are lost';
    await confirmOff(node, flags.typed, options.dryRun ? undefined : question);
    const write = async (): Promise<Done> => {
      if (!options.dryRun) return this.client.ask('override', { peer: node });
      if (status.raft.quorate) return { changed: false };
      return previewEvent(this.client, { commands: overrideCommands(status, nodeId(node)) });
    };
    const sentence = `${status.self} continues alone: ${node} is treated as powered off`;
    return this.report(await makeChange(this.client, write, options), sentence);
  }
}

export const commands: Readonly<Record<string, CommandClass>> = {
  recover: QuorumRecover,
  status: QuorumStatus,
  override: QuorumOverride,
};
