import type { StatusReport } from '../../api/requests.ts';
import type { Unstamped } from '../../forecast/dry-run.ts';
import type { Command } from '../../model/command.ts';
import type { NodeId } from '../../model/ids.ts';
import { goneCommands } from '../../model/nodes/gone-nodes.ts';
import type { MemberStatus } from '../../model/status.ts';

/* For dry runs: the entries that the nodes would write to the log by themselves after a request. */

type Entry = Unstamped<Command>;

export function joinCommand(member: MemberStatus): Entry {
  const { node, incarnation: previous, addresses, selfStopMs, version, level } = member;
  return { kind: 'join', node, previous, addresses, selfStopMs, version, level };
}

/** The asked node continues alone. If it has lost its lease, it has stopped its resources and joins again. */
export function overrideCommands(
  { self, facts, lease }: StatusReport,
  peer: NodeId,
): readonly Entry[] {
  const own = facts.members.find(({ node }) => node === self);
  const incarnation = facts.members.find(({ node }) => node === peer)?.incarnation ?? 0;
  const proof = { proof: 'confirmed', tries: [], off: [], by: '' } as const;
  return [
    { kind: 'alone', node: self, peer, incarnation, ...proof },
    ...(own === undefined || lease.incarnation !== 0 ? [] : [joinCommand(own)]),
  ];
}

export function leavingCommand({ node, incarnation }: MemberStatus): Entry {
  return { kind: 'leaving', node, incarnation, on: true };
}

export function removeCommand(node: NodeId): Entry {
  return { kind: 'remove-node', node, newDatagramSecret: undefined, by: '' };
}

export function goneEntries(status: StatusReport, node: string): readonly Entry[] {
  const { facts, interim, raft, wallMs: atMs } = status;
  // The state of a node that continues alone has the loss already.
  const assumed = interim !== undefined && !raft.quorate && ({ presence: 'down' } as const);
  const word = { by: '', atMs, level: facts.level ?? 1, newDatagramSecret: undefined };
  return facts.members.flatMap((member) =>
    member.node === node ? goneCommands({ ...member, ...assumed }, word) : [],
  );
}
