import { string } from '@oclif/core/args';
import { makeChange } from '../../../cli/changes/change.ts';
import {
  ChangeCommand,
  type ChangeReport,
  changeOptions,
} from '../../../cli/changes/change-command.ts';
import { previewCommand } from '../../../cli/changes/preview.ts';
import { ClusterCommand } from '../../../cli/cluster-command.ts';
import type { CommandClass } from '../../../cli/command-table.ts';
import { confirmOff } from '../../../cli/confirm.ts';
import { typedFlag, waitFlag } from '../../../cli/flags.ts';
import { checkKnown, nodeNames } from '../../../cli/known-names.ts';
import { nodeId } from '../../../model/ids.ts';
import { banIn } from '../model/bans.ts';
import { banPeers, unbanPeers } from './handlers.ts';

/** The writes of the primary are frozen in the meantime, and stay frozen if the handler gives up. */
const BAN_WAIT_MS = 3_600_000;

const drbd = string({ description: 'name of the resource in DRBD', required: true });

class DrbdBan extends ClusterCommand {
  static override summary = 'Forbid the promotion of the peers that DRBD has lost.';
  static override description: string =
    'The fence-peer handler of DRBD, /usr/lib/holdfast/drbd-fence-peer, runs this. It waits up to an hour for a quorum. ' +
    'Exit code 75: another node has written without this one.';
  static override examples = ['fence drbd-ban r0'];
  static override args = { drbd };
  static override flags = { wait: waitFlag() };

  async run(): Promise<{ readonly drbd: string }> {
    const { args, flags } = await this.parse(DrbdBan);
    await banPeers(this.client, args.drbd, flags.wait ?? BAN_WAIT_MS);
    this.log(`the lost peers of ${args.drbd} are not promoted until they are synchronized`);
    return { drbd: args.drbd };
  }
}

class DrbdUnban extends ClusterCommand {
  static override summary = 'Allow the promotion of peers that DRBD has synchronized.';
  static override description: string =
    'The unfence-peer handler of DRBD, /usr/lib/holdfast/drbd-unfence-peer, runs this. It only works on a node with the ' +
    'current data.';
  static override examples = ['fence drbd-unban r0'];
  static override args = { drbd };

  async run(): Promise<{ readonly changed: boolean }> {
    const { args } = await this.parse(DrbdUnban);
    const changed = await unbanPeers(this.client, args.drbd);
    this.log(
      changed ? `the synchronized peers of ${args.drbd} may be promoted again` : 'unchanged',
    );
    return { changed };
  }
}

class DrbdOverride extends ChangeCommand {
  static override summary = 'Promote a DRBD node with old data, and lose the newest writes.';
  static override description: string =
    'For a primary whose disk is lost for good. Afterwards only the named node may be promoted, until DRBD has ' +
    'synchronized the others. --yes is not enough: type the name of the node, or use --typed.';
  static override examples = ['fence drbd-override r0 bravo --typed bravo'];
  static override args = {
    drbd,
    node: string({ description: 'node whose data counts from now on', required: true }),
  };
  static override flags = { typed: typedFlag() };

  async run(): Promise<ChangeReport> {
    const { args, flags } = await this.parse(DrbdOverride);
    const options = changeOptions(flags);
    const status = await this.client.status();
    checkKnown('node', args.node, nodeNames(status));
    const node = nodeId(args.node);
    const isBanned = banIn(status.facts.kept?.[''], args.drbd)?.current.includes(node) === false;
    const question = `use the data of ${args.drbd} on ${node}; all that was written without ${node} is lost`;
    await confirmOff(node, flags.typed, isBanned && !options.dryRun ? question : undefined, 'disk');
    const change = { change: 'override', drbd: args.drbd, node } as const;
    const unused = { peers: undefined, index: undefined };
    const result = await makeChange(
      this.client,
      () =>
        options.dryRun
          ? previewCommand(this.client, { kind: 'drbd-ban', ...change, ...unused, by: '' })
          : this.client.ask('drbd-ban', change),
      options,
    );
    const sentence = `${args.drbd} may be promoted on ${node}`;
    return this.report(result, `${sentence}, and on no other node`, sentence);
  }
}

export const commands: Readonly<Record<string, CommandClass>> = {
  'drbd-ban': DrbdBan,
  'drbd-unban': DrbdUnban,
  'drbd-override': DrbdOverride,
};
