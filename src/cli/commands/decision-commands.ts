import { string } from '@oclif/core/args';
import type { PlannedAction } from '../../model/plan.ts';
import type { DecisionSummary } from '../../model/saved-state.ts';
import { ClusterCommand } from '../cluster-command.ts';
import type { CommandClass } from '../command-table.ts';
import { linesFlag, switchFlag } from '../flags.ts';
import { readDecision } from '../input/decision-input.ts';
import { exportText, trusting } from '../input/saved-input.ts';
import { actionLines, decisionTable, decisionTitle } from '../screen/decision-text.ts';

interface DecisionList {
  readonly node: string;
  readonly decisions: readonly DecisionSummary[];
}

interface ShownDecision {
  readonly decision: number;
  readonly wallMs: number;
  readonly node: string;
  readonly actions: readonly PlannedAction[];
}

class ListDecisions extends ClusterCommand {
  static override summary = 'List the recorded decisions of the leader, oldest first.';
  static override description =
    'Each node keeps the decisions that it made as leader. Events refer to the same numbers.';
  static override examples = ['decision list', 'decision list --lines 100 --json'];
  static override flags = {
    lines: linesFlag(20, 1000),
    here: switchFlag('decisions of this node instead of the leader'),
  };

  async run(): Promise<DecisionList> {
    const { flags } = await this.parse(ListDecisions);
    const { node, decisions } = await this.client.ask('decisions', { here: flags.here });
    const shown = decisions.slice(-flags.lines);
    if (shown.length === 0) this.log(`${node} has recorded no decisions`);
    else for (const line of decisionTable(shown, this.width, this.paint)) this.log(line);
    return { node, decisions: shown };
  }
}

class DecisionShow extends ClusterCommand {
  static override summary = 'Show a recorded decision with its reasons.';
  static override examples = ['decision show 71', 'decision show decision-71.json'];
  static override args = {
    decision: string({
      description: 'number of the decision, or an exported file',
      required: true,
    }),
  };

  async run(): Promise<ShownDecision> {
    const { args } = await this.parse(DecisionShow);
    const kept = await readDecision(this.client, args.decision);
    const { decision, plan, state } = kept;
    this.log(`${decisionTitle(kept)}:`);
    const lines = trusting(args.decision, () => actionLines(plan.actions, this.paint));
    for (const line of lines) this.log(line);
    return { decision, wallMs: state.wallMs, node: state.node, actions: plan.actions };
  }
}

class DecisionExport extends ClusterCommand {
  static override summary = 'Export a decision with its input, for a bug report.';
  static override description: string =
    'Secrets are masked. Names of nodes and resources, other parameters and error messages are included.';
  static override examples = ['decision export 71 > decision-71.json'];
  static override args = {
    decision: string({ description: 'number of the decision', required: true }),
  };
  /** The command's output is JSON already. */
  static override enableJsonFlag: boolean = false;

  async run(): Promise<void> {
    const { args } = await this.parse(DecisionExport);
    process.stdout.write(await exportText(await readDecision(this.client, args.decision)));
  }
}

export const commands: Readonly<Record<string, CommandClass>> = {
  list: ListDecisions,
  show: DecisionShow,
  export: DecisionExport,
};
