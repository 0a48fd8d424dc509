import type { FlagInput } from '@oclif/core/interfaces';
import { finish } from '../../changes/change.ts';
import { ChangeCommand, type ChangeReport, changeOptions } from '../../changes/change-command.ts';
import { previewCommand } from '../../changes/preview.ts';
import { confirm } from '../../confirm.ts';
import { switchFlag, yesFlag } from '../../flags.ts';
import { waitUntilHalted } from '../../waiting/wait-until-settled.ts';

export default class ClusterStop extends ChangeCommand {
  static override summary = 'Stop all resources on all nodes, until a boot or `cluster start`.';
  static override examples: string[] = ['cluster stop --wait=5min', 'cluster stop --stay'];
  static override flags: FlagInput<{
    stay: boolean;
    yes: boolean;
  }> = {
    stay: switchFlag('stay stopped after a boot, until `cluster start`'),
    yes: yesFlag(),
  };

  async run(): Promise<ChangeReport> {
    const { flags } = await this.parse(ClusterStop);
    const { waitMs, dryRun } = changeOptions(flags);
    const { cluster, facts } = await this.client.status();
    const until = flags.stay ? 'start' : 'boot';
    const stopped = `cluster ${cluster} is stopped`;
    if (dryRun) {
      // That nothing runs afterwards is the purpose of the command.
      const { notRunning: _, ...would } = await previewCommand(this.client, {
        kind: 'halt',
        on: true,
        until,
        by: '',
      });
      return this.report(await finish(this.client, would, { waitMs, dryRun }), stopped);
    }
    if (facts.halt === undefined) {
      await confirm(`stop everything on all nodes of cluster ${cluster}`, cluster, flags.yes);
    }
    const done = await this.client.ask('halt', { on: true, until });
    if (waitMs !== undefined) await waitUntilHalted(this.client, waitMs);
    const result = { ...done, dryRun, plan: [], status: undefined };
    const report = this.report(
      result,
      waitMs === undefined ? `cluster ${cluster} stops` : stopped,
      `cluster ${cluster} is stopped or stopping`,
    );
    this.log(
      flags.stay
        ? 'to start it again: holdfast cluster start'
        : 'it starts again when its nodes boot, or with: holdfast cluster start',
    );
    return report;
  }
}
