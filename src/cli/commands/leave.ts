import { ChangeCommand, type ChangeReport, changeOptions } from '../changes/change-command.ts';
import { harmWarnings, withoutNode } from '../changes/guarded.ts';
import { previewCommand } from '../changes/preview.ts';
import { switchFlag } from '../flags.ts';
import { checkDataOn } from '../nodes/check-data.ts';
import { waitUntilLeft } from '../waiting/wait-until-settled.ts';

export default class Leave extends ChangeCommand {
  static override summary = 'Shut this node down in the cluster: its resources move away first.';
  static override examples: string[] = ['leave --wait'];
  static override flags: { readonly 'keep-released': ReturnType<typeof switchFlag> } = {
    'keep-released': switchFlag('leave the resources running that are in maintenance'),
  };

  async run(): Promise<ChangeReport> {
    const { flags } = await this.parse(Leave);
    const { waitMs, dryRun } = changeOptions(flags);
    const status = await this.client.status();
    const { self: node, facts } = status;
    // A shutdown of the host goes on whatever this command says.
    this.doubt(checkDataOn(status, [node], true));
    const member = facts.members.find((item) => item.node === node);
    const changed = member?.presence === 'joined' && status.removedBy === undefined;
    const keeps = flags['keep-released'] && facts.released !== undefined;
    const leavesAllRunning = facts.disarmed !== undefined || (keeps && status.options.maintenance);
    if (changed && !leavesAllRunning)
      this.doubt(await harmWarnings(this.client, withoutNode(node, 'off')));
    const { index = 0, steps = [] } = !changed
      ? {}
      : dryRun
        ? await previewCommand(this.client, {
            kind: 'leaving',
            node,
            incarnation: member.incarnation,
            on: true,
            ...(keeps && { keepsReleased: true }),
          })
        : { ...(await this.client.ask('leave', keeps ? { keepReleased: true } : {})), steps: [] };
    if (waitMs !== undefined && !dryRun) await waitUntilLeft(this.client, waitMs);
    const result = { changed, dryRun, index, plan: steps, status: undefined };
    const left = `${node} has left the cluster`;
    return this.report(result, waitMs === undefined ? `${node} leaves the cluster` : left, left);
  }
}
