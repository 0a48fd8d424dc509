import { string } from '@oclif/core/args';
import type { ArgInput, FlagInput } from '@oclif/core/interfaces';
import { presentSurvival } from '../../api/present-survival.ts';
import { problemsOf } from '../../api/problems.ts';
import { quorumState } from '../../api/quorum.ts';
import type { StatusReport } from '../../api/requests.ts';
import type { StatusProblem } from '../../api/status-problem.ts';
import type { Survival } from '../../model/quorum/survival.ts';
import { withLocalData } from '../../model/quorum/without-failover.ts';
import { plainPaint } from '../../screen/paint.ts';
import { cut } from '../../screen/safe-text.ts';
import { statusScreen } from '../../screen/status-screen.ts';
import { ClusterCommand } from '../cluster-command.ts';
import { switchFlag } from '../flags.ts';
import { checkKnown, nodeNames, resourceNames } from '../known-names.ts';
import { mayAsk } from '../own-role.ts';
import { nodeDetail, resourceDetail } from '../screen/detail.ts';
import { logLine } from '../screen/log-line.ts';
import { explainWithoutAgent } from '../without-agent.ts';

interface StatusResult {
  readonly status: StatusReport;
  readonly problems: readonly StatusProblem[];
  /** Whether the cluster can decide, as far as this node sees it. */
  readonly quorate: boolean;
  /** The failures that the cluster survives; absent while it has problems. */
  readonly survival?: Survival;
}

export default class Status extends ClusterCommand {
  static override summary = 'Show the state of the cluster, problems first.';
  static override examples: string[] = ['status', 'status alpha', 'status web', 'status --json'];
  static override args: ArgInput<{ name: string | undefined }> = {
    name: string({ description: 'a node or resource' }),
  };
  static override flags: FlagInput<{ all: boolean }> = {
    all: switchFlag('show all problems, notes and nodes'),
  };

  async run(): Promise<StatusResult> {
    const { args, flags } = await this.parse(Status);
    const status = await this.client.status().catch(explainWithoutAgent);
    const problems = problemsOf(status);
    const screen = { width: this.width, paint: this.paint, all: flags.all };
    if (args.name === undefined) this.log(statusScreen(status, screen));
    else {
      const nodes = nodeNames(status);
      checkKnown('node or resource', args.name, [...nodes, ...resourceNames(status.resources)]);
      const isNode = nodes.some((node) => node === args.name);
      const detail = isNode ? nodeDetail : resourceDetail;
      this.log(detail(status, args.name, screen));
      const lines = isNode || this.jsonEnabled() ? [] : await this.#lastLines(status, args.name);
      if (lines.length > 0) this.log(['', 'last log lines:', ...lines].join('\n'));
    }
    const ofVotes = presentSurvival(status);
    const present = ofVotes && withLocalData(ofVotes, status, status.facts);
    const isDown = problems.some(
      ({ code, severity }) => code === 'resource-not-running' && severity === 'critical',
    );
    const survival = isDown && ofVotes?.pointsOfFailure.length === 0 ? undefined : present;
    const quorate = quorumState(status) === 'quorate';
    return { status, problems, quorate, ...(survival === undefined ? {} : { survival }) };
  }

  /** The last lines, as in `systemctl status`; empty if the user may not read logs, or a node does not answer. */
  async #lastLines(status: StatusReport, resource: string): Promise<readonly string[]> {
    if (!mayAsk('GET', `/v1/nodes/${status.self}/journal`)) return [];
    const { lastLogLines } = await import('../logs/last-lines.ts');
    const lines = await lastLogLines(this.client, status, resource);
    const width = Math.max(0, ...lines.map(({ node }) => node.length));
    return lines.map((line) => cut(logLine(line, width, plainPaint), this.width));
  }
}
