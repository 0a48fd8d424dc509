import { string } from '@oclif/core/args';
import type { ArgInput, FlagInput } from '@oclif/core/interfaces';
import { CLOCK_WARNING_MS } from '../../../api/clock-problems.ts';
import { SYNCHRONIZE_CLOCK } from '../../../model/nodes/time-sync.ts';
import { clockDifferenceText } from '../../../model/text/duration.ts';
import type { JoinReport } from '../../../provision/local-types.ts';
import { ClusterCommand } from '../../cluster-command.ts';
import { durationFlag } from '../../flags.ts';
import { readInput } from '../../input/config-input.ts';
import { type LocalFlags, localFlags, readLocalFlags } from '../../set-up/local-flags.ts';
import { localProvision } from '../../set-up/local-provision.ts';
import { startAdvice } from '../../set-up/start-advice.ts';

const JOIN_TIMEOUT_MS = 30_000;

export default class ClusterJoin extends ClusterCommand {
  static override summary = 'Join this host to a cluster, with a token.';
  static override examples: string[] = ['cluster join hf1.… --link net0=192.0.2.2'];
  static override args: ArgInput<{ token: string }> = {
    token: string({
      description: 'output of `holdfast cluster token`; - for standard input',
      required: true,
    }),
  };
  static override flags: FlagInput<LocalFlags & { timeout: number | undefined }> = {
    timeout: durationFlag('timeout', 'maximum time to wait for an answer (30s)'),
    ...localFlags(),
  };

  async run(): Promise<JoinReport> {
    const { args, flags } = await this.parse(ClusterJoin);
    const { joinCluster } = await localProvision();
    const timeoutMs = flags.timeout ?? JOIN_TIMEOUT_MS;
    // On a command line others of the machine could read it.
    const token = args.token === '-' ? readInput('-').text.trim() : args.token;
    const report = await joinCluster({ ...readLocalFlags(flags), token, timeoutMs });
    this.log(
      report.changed
        ? `${report.node} is admitted to cluster ${report.cluster} by ${report.admittedBy}`
        : `unchanged: ${report.node} is already a node of cluster ${report.cluster}`,
    );
    const { clockAheadMs: aheadMs = 0, admittedBy } = report;
    if (Math.abs(aheadMs) >= CLOCK_WARNING_MS) {
      const side = aheadMs > 0 ? 'ahead of' : 'behind';
      process.stderr.write(
        `warning: the clock of this host is ${clockDifferenceText(aheadMs)} ${side} that of ${admittedBy}. The node works, ` +
          `but tasks and rules with dates may follow a wrong clock: ${SYNCHRONIZE_CLOCK}\n`,
      );
    }
    this.log(`next: ${startAdvice()}`);
    return report;
  }
}
