import { string } from '@oclif/core/args';
import type { ArgInput, FlagInput } from '@oclif/core/interfaces';
import { nodeId } from '../../model/ids.ts';
import { finish } from '../changes/change.ts';
import { ChangeCommand, type ChangeReport, changeOptions } from '../changes/change-command.ts';
import { previewEvent } from '../changes/preview.ts';
import { confirm } from '../confirm.ts';
import { switchFlag, yesFlag } from '../flags.ts';
import { checkKnown, nodeNames } from '../known-names.ts';
import { UserError } from '../user-error.ts';
import { waitUntilFenced } from '../waiting/wait-until-fenced.ts';

export default class Fence extends ChangeCommand {
  static override summary = 'Fence a node: switch it off, or with --reboot off and on.';
  static override examples: string[] = ['fence alpha --yes', 'fence alpha --off --wait'];
  static override args: ArgInput<{ node: string }> = {
    node: string({ description: 'node to fence', required: true }),
  };
  static override flags: FlagInput<{
    off: boolean;
    reboot: boolean;
    yes: boolean;
  }> = {
    off: switchFlag('leave it off'),
    reboot: switchFlag('switch it on again after it is confirmed off'),
    yes: yesFlag(),
  };

  async run(): Promise<ChangeReport> {
    const { args, flags } = await this.parse(Fence);
    const { node } = args;
    const options = changeOptions(flags);
    const status = await this.client.status();
    checkKnown('node', node, nodeNames(status));
    if (flags.off && flags.reboot) {
      throw new UserError('bad-request', '--off and --reboot cannot be combined');
    }
    // Before the user is asked to type a name, and also in a dry run.
    const able = status.fencing?.devices.filter(({ nodes }) => nodes.includes(nodeId(node))) ?? [];
    if (able.length === 0) {
      const hint = `configure one with "holdfast fence create", or switch the node off by hand and run: holdfast fence confirm ${node}`;
      throw new UserError('unsafe', `no fence device can fence ${node}`, hint);
    }
    const canOnlyReset = able.every(({ disks }) => disks !== undefined);
    if (flags.off && canOnlyReset) {
      const text = `a disk can only reset ${node}, and cannot keep it off`;
      throw new UserError('bad-request', text, `holdfast fence ${node}`);
    }
    const action = flags.off ? 'off' : flags.reboot ? 'reboot' : undefined;
    const word = canOnlyReset ? 'reboot' : (action ?? status.fencing?.action ?? 'reboot');
    const sentence = `requested fencing of ${node} (${word})`;
    if (options.dryRun) {
      const isThere = status.facts.members.some(
        (member) => member.node === node && member.presence === 'joined',
      );
      const would = await previewEvent(this.client, { fail: isThere ? [nodeId(node)] : [] });
      return this.report(await finish(this.client, would, options), sentence);
    }
    await confirm(
      `fence ${node} (${word}): it is powered off immediately, without a clean shutdown`,
      node,
      flags.yes,
    );
    const done = await this.client.ask('fence', { node, action });
    if (options.waitMs !== undefined) {
      await waitUntilFenced(this.client, node, options.waitMs, (line) => this.log(line));
    }
    const finished = await finish(this.client, done, { ...options, waitMs: undefined });
    return this.report(finished, sentence);
  }
}
