import { setTimeout as pause } from 'node:timers/promises';
import type { ErrorCode } from '../../../api/requests.ts';
import { UserError } from '../../../cli/user-error.ts';
import { ClusterError } from '../../../client/cluster-error.ts';
import type { ControlClient } from '../../../client/control-client.ts';
import type { NodeId } from '../../../model/ids.ts';
import { banIn, type DrbdBan } from '../model/bans.ts';
import { askDrbd, type DrbdState } from './drbd-state.ts';

const RETRY_MS = 250;

/** Asking again does not change these answers. */
const final: readonly ErrorCode[] = ['not-found', 'exists', 'bad-request', 'denied'];

interface View extends DrbdState {
  readonly node: NodeId;
  readonly ban: DrbdBan | undefined;
}

/**
 * Returns once the log says that no node without the current data is promoted. A node without a quorum keeps asking: it is
 * fenced, or gets a quorum by fencing its peer. Only a node that has old data fails with `conflict`.
 */
export async function banPeers(client: ControlClient, drbd: string, waitMs: number): Promise<void> {
  const endsAt = performance.now() + waitMs;
  for (;;) {
    let view: View | undefined;
    try {
      view = await look(client, drbd);
      const { node, peers, isCurrent } = view;
      if (!isCurrent) throw new UserError('unsafe', `the disk of ${drbd} is not UpToDate here`);
      if (peers === undefined) throw new UserError('unsafe', `all peers of ${drbd} are UpToDate`);
      await client.ask('drbd-ban', { change: 'ban', drbd, node, peers });
      return;
    } catch (error) {
      if (!(error instanceof ClusterError) || final.includes(error.code)) throw error;
      if (error.code === 'conflict' && view?.ban?.current.includes(view.node) === false)
        throw error;
      if (performance.now() >= endsAt) {
        const hint = `if no other node is primary: drbdadm resume-io ${drbd}`;
        throw new UserError(
          'timeout',
          `the peers of ${drbd} are not banned: ${error.message}`,
          hint,
        );
      }
    }
    await pause(RETRY_MS);
  }
}

/** Ends the ban of the peers that have the current data again. Returns whether there were any. */
export async function unbanPeers(client: ControlClient, drbd: string): Promise<boolean> {
  const { node, ban, peers, isCurrent } = await look(client, drbd);
  if (ban === undefined || !isCurrent || peers?.length === 0) return false;
  const change = { change: 'unban', drbd, node, peers, index: ban.index } as const;
  return (await client.ask('drbd-ban', change)).changed;
}

/** The ban is read first: if the link breaks after the kernel was asked, the next ban has another index. */
async function look(client: ControlClient, drbd: string): Promise<View> {
  const { self: node, facts } = (await client.ask('local', {})).local;
  const nodes = facts.members.map((member) => member.node);
  return { node, ban: banIn(facts.kept?.[''], drbd), ...(await askDrbd(drbd, nodes)) };
}
