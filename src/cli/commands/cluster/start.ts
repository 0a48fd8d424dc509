import type { StatusReport } from '../../../api/requests.ts';
import { isUnwatched } from '../../../api/unwatched-nodes.ts';
import type { NodeId } from '../../../model/ids.ts';
import type { MemberStatus } from '../../../model/status.ts';
import { type Done, makeChange } from '../../changes/change.ts';
import { ChangeCommand, type ChangeReport, changeOptions } from '../../changes/change-command.ts';
import { previewEvent } from '../../changes/preview.ts';
import { joinCommand } from '../../changes/supposed-commands.ts';
import { waitUntilJoined } from '../../waiting/wait-until-settled.ts';

/** Nodes that stopped with the cluster and whose agents are there: they join by themselves. */
function comingBack(status: StatusReport): readonly MemberStatus[] {
  const { facts, peers, self } = status;
  const { halt, members } = facts;
  const isThere = (node: NodeId): boolean =>
    node === self ||
    isUnwatched(status, node) ||
    peers.some((peer) => peer.node === node && peer.heard);
  return members
    .filter(({ presence, sinceMs }) => presence === 'left' && sinceMs >= (halt?.sinceMs ?? 0))
    .filter(({ node }) => isThere(node));
}

export default class ClusterStart extends ChangeCommand {
  static override summary = 'Start a cluster that was stopped.';
  static override examples: string[] = ['cluster start --wait'];

  async run(): Promise<ChangeReport> {
    const { flags } = await this.parse(ClusterStart);
    const options = changeOptions(flags);
    const status = await this.client.status();
    const { cluster, facts } = status;
    const isStopped = facts.halt !== undefined;
    const back = comingBack(status);
    const write = async (): Promise<Done> => {
      if (!isStopped) return { changed: false };
      if (options.dryRun) {
        const start = { kind: 'halt', on: false, until: 'start', by: '' } as const;
        return previewEvent(this.client, { commands: [start, ...back.map(joinCommand)] });
      }
      const done = await this.client.ask('halt', { on: false });
      const nodes = back.map(({ node }) => node);
      if (options.waitMs !== undefined) await waitUntilJoined(this.client, nodes, options.waitMs);
      return done;
    };
    const result = await makeChange(this.client, write, options);
    return this.report(result, `cluster ${cluster} starts`, `cluster ${cluster} is not stopped`);
  }
}
