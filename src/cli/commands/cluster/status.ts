import { problemsOf } from '../../../api/problems.ts';
import { quorumState } from '../../../api/quorum.ts';
import type { StatusReport } from '../../../api/requests.ts';
import type { StatusProblem } from '../../../api/status-problem.ts';
import { type NodeView, nodeViews } from '../../../api/view/node-view.ts';
import { leaseLostOption } from '../../../model/lease/lease-lost.ts';
import { detectMinMsOf } from '../../../model/quorum/cluster-size.ts';
import { durationText } from '../../../model/text/duration.ts';
import { safeText, wrap } from '../../../screen/safe-text.ts';
import { nodeLines, type Screen } from '../../../screen/status-screen.ts';
import { ClusterCommand } from '../../cluster-command.ts';

interface ClusterStatusResult {
  readonly cluster: string;
  readonly clusterId: string;
  readonly quorate: boolean;
  readonly leader: string | undefined;
  readonly nodes: readonly NodeView[];
  readonly problems: readonly StatusProblem[];
}

export default class ClusterStatus extends ClusterCommand {
  static override summary = 'Show nodes, leader, failover times and protection.';
  static override examples: string[] = ['cluster status'];

  async run(): Promise<ClusterStatusResult> {
    await this.parse(ClusterStatus);
    const status = await this.client.status();
    this.log(clusterLines(status, this.screen).join('\n'));
    return {
      cluster: status.cluster,
      clusterId: status.clusterId,
      quorate: quorumState(status) === 'quorate',
      leader: status.raft.leader,
      nodes: nodeViews(status),
      problems: problemsOf(status),
    };
  }
}

function clusterLines(status: StatusReport, screen: Screen): readonly string[] {
  const { options, failover, raft } = status;
  const seconds = (ms: number) => `${(ms / 1000).toFixed(1)} s`;
  const protectionCodes = [
    'quorum-at-risk',
    'node-left',
    'unprotected',
    'single-path',
    'even-voters',
    'single-node',
  ];
  const detectMinMs = detectMinMsOf(options, status.facts.level ?? 1, status.facts.members.length);
  const missing = problemsOf(status).filter(({ code }) => protectionCodes.includes(code));
  return [
    `cluster    ${safeText(status.cluster)} (${safeText(status.clusterId)})`,
    `leader     ${raft.leader ?? 'none'}, term ${raft.term}${quorumState(status) === 'quorate' ? '' : ', NOT quorate'}`,
    `lost       after ${seconds(failover.detectMs)} of silence now ` +
      `(between ${durationText(detectMinMs)} and ${durationText(options.detectMaxMs)})`,
    `take-over  ${options.takeover}, after ${seconds(failover.takeoverMs)}; ` +
      `self-stop ${durationText(options.selfStopMs)}; lease lost: ${leaseLostOption(status, status.facts.level)}`,
    '',
    ...nodeLines(status, screen),
    ...(missing.length === 0 ? [] : ['']),
    ...missing.flatMap(({ text }) => wrap(`note: ${safeText(text)}`, screen.width)),
  ];
}
