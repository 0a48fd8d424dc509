import type { NodeId } from '../../../model/ids.ts';
import { applied, type Outcome, refused, unchanged } from '../../../model/outcome.ts';
import type { SectionEntry } from '../../../sections/section.ts';
import {
  type CoordinationGroupStatus,
  type CoordinationMembers,
  type CoordinationServer,
  type CoordinationServerList,
  isListed,
  serves,
} from '../model/coordination-status.ts';
import {
  firstList,
  type WantedServers,
  withFounder,
  withMembers,
  withWanted,
} from './server-list.ts';

/** The tree itself is not here: its servers have a log of their own. */
export interface Coordination {
  /** Undefined until the service is configured for the first time. It stays when the service is switched off. */
  group: CoordinationGroupStatus | undefined;
  /** Undefined without a group, and below feature level 11. */
  list: CoordinationServerList | undefined;
  readonly servers: Map<NodeId, CoordinationServer>;
}

export type Command =
  | { readonly kind: 'begin'; readonly founders: readonly NodeId[] }
  /** Begins a new group with the backup that lies on this node. */
  | { readonly kind: 'restore'; readonly node: NodeId; readonly by: string }
  /** Begins a new group with an empty tree. */
  | { readonly kind: 'reset'; readonly by: string }
  | ({ readonly kind: 'report'; readonly group: number } & Omit<CoordinationServer, 'sinceMs'>)
  | { readonly kind: 'want'; readonly servers: WantedServers }
  | { readonly kind: 'members'; readonly group: number; readonly members: CoordinationMembers }
  | { readonly kind: 'release'; readonly node: NodeId };

type Of<Kind extends Command['kind']> = Extract<Command, { readonly kind: Kind }>;

export function applyCommand(state: Coordination, command: Command, entry: SectionEntry): Outcome {
  switch (command.kind) {
    case 'begin':
      if (state.group !== undefined) return unchanged;
      state.group = { id: entry.index, sinceMs: entry.atMs, founders: command.founders, begun: [] };
      return applied;
    case 'restore': {
      const { node, by } = command;
      state.group = { ...replaceGroup(state, node, entry), restoredOn: node };
      entry.record({ kind: 'coordination-restored', node, by });
      return applied;
    }
    case 'reset':
      return reset(state, command, entry);
    case 'report':
      return reported(state, command, entry);
    case 'want':
      if (state.group === undefined) return unchanged;
      state.list = withWanted(state.list ?? firstList(state.group), command.servers, entry);
      return applied;
    case 'members':
      return membersReported(state, command);
    case 'release':
      return release(state, command, entry);
  }
}

/** Forgets all about the present group, and returns the next one. */
function replaceGroup(
  state: Coordination,
  founder: NodeId,
  entry: SectionEntry,
): CoordinationGroupStatus {
  const group = { id: entry.index, sinceMs: entry.atMs, founders: [founder], begun: [] };
  state.servers.clear();
  if (state.list === undefined) return group;
  state.list = withFounder(state.list, founder, entry);
  return { ...group, firstZxid: state.list.zxidBase };
}

function reset(state: Coordination, { by }: Of<'reset'>, entry: SectionEntry): Outcome {
  const joined = entry.members().filter(({ presence }) => presence === 'joined');
  const working = (state.list?.wanted ?? [])
    .map(({ node }) => node)
    .filter((node) => joined.some((member) => member.node === node));
  const founder = working.find((node) => state.servers.get(node)?.state !== 'silent') ?? working[0];
  if (founder === undefined) {
    return refused('unsafe', 'no node of the coordination service is a working member');
  }
  state.group = replaceGroup(state, founder, entry);
  entry.record({ kind: 'coordination-reset', by });
  return applied;
}

function reported(
  state: Coordination,
  { kind: _, group: id, ...report }: Of<'report'>,
  { atMs, config, isMember, record }: SectionEntry,
): Outcome {
  const { group, list, servers } = state;
  const { node, reason } = report;
  if (group?.id !== id || !isMember(node) || config?.coordination === undefined) return unchanged;
  if (list !== undefined && !isListed(list, node)) return unchanged;
  const before = servers.get(node);
  if (before?.state === report.state && before.reason === reason) return unchanged;
  servers.set(node, { ...report, sinceMs: atMs });
  if (report.state !== 'silent' && !group.begun.includes(node)) {
    state.group = { ...group, begun: [...group.begun, node] };
  }
  const isServing = serves(report);
  if (isServing !== (before !== undefined && serves(before))) {
    record({ kind: isServing ? 'coordination-serves' : 'coordination-fails', node, reason });
  }
  return applied;
}

function membersReported(state: Coordination, { group, members }: Of<'members'>): Outcome {
  if (state.list === undefined || state.group?.id !== group) return unchanged;
  const list = withMembers(state.list, members);
  state.list = list;
  for (const node of state.servers.keys()) if (!isListed(list, node)) state.servers.delete(node);
  return applied;
}

function release(state: Coordination, { node }: Of<'release'>, entry: SectionEntry): Outcome {
  const { list } = state;
  const member = entry.members().find((item) => item.node === node);
  if (member === undefined) return refused('not-found', `there is no node ${node}`);
  if (list === undefined) return unchanged;
  const others = list.released.filter((item) => item.node !== node);
  const released = { node, incarnation: member.incarnation, atMs: entry.atMs };
  state.list = { ...list, released: [...others, released] };
  return applied;
}
