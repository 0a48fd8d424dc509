import { string } from '@oclif/core/args';
import type { ArgInput } from '@oclif/core/interfaces';
import { otherExitCodes } from '../../api/exit-codes.ts';
import type { Difference } from '../../forecast/replay.ts';
import { VERSION } from '../../model/version.ts';
import { ClusterCommand } from '../cluster-command.ts';
import { readDecision } from '../input/decision-input.ts';
import { trusting } from '../input/saved-input.ts';
import { actionLines, decisionTitle, replayLines } from '../screen/decision-text.ts';

interface ReplayReport {
  readonly decision: number;
  readonly same: boolean;
  readonly differences: readonly Difference[];
}

export default class Replay extends ClusterCommand {
  static override summary = 'Repeat a recorded decision and compare the result.';
  static override description =
    'Needs no agent if a file is given. Exit code 0: same result; 1: different.';
  static override examples: string[] = ['replay 71', 'replay decision-71.json'];
  static override args: ArgInput<{ decision: string }> = {
    decision: string({
      description: 'number of the decision, or an exported file',
      required: true,
    }),
  };

  async run(): Promise<ReplayReport> {
    const { args } = await this.parse(Replay);
    const kept = await readDecision(this.client, args.decision);
    const { replay } = await import('../../forecast/replay.ts');
    const found = trusting(args.decision, () => replay(kept));
    this.log(`${decisionTitle(kept)}:`);
    const lines = trusting(args.decision, () => actionLines(kept.plan.actions, this.paint));
    for (const line of lines) this.log(line);
    this.log();
    for (const line of replayLines(found, VERSION, this.paint)) this.log(line);
    if (!found.same) process.exitCode = otherExitCodes.differs;
    const { decision, same, differences } = found;
    return { decision, same, differences };
  }
}
