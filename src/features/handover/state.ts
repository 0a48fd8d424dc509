import { isSameData } from '../../base/same-data.ts';
import type { Command } from '../../model/command.ts';
import type { NodeId, ResourceId } from '../../model/ids.ts';
import { HANDOVER_LEVEL } from '../../model/levels.ts';
import { applied, unchanged } from '../../model/outcome.ts';
import type { MemberStatus } from '../../model/status.ts';
import type { Section } from '../../sections/section.ts';
import { handedAddresses } from './model/handed-addresses.ts';
import type { Handover } from './model.ts';

type Name = Pick<Handover, 'resource' | 'node' | 'order'>;

export type HandoverCommand =
  | { readonly kind: 'begin'; readonly handover: Handover }
  /** It never brings a handover back that the new owner has ended. */
  | ({ readonly kind: 'count' } & Name & Pick<Handover, 'left' | 'hasArrived' | 'isLate'>)
  | ({ readonly kind: 'end' } & Cut & Name);

export interface Cut {
  /** Number of the connections that were still open. */
  readonly cut?: number | undefined;
  /** Why they could not be passed on; undefined: the drain has reached its limit. */
  readonly cause?: string | undefined;
}

/** By `handoverKey`. */
export type Handovers = Map<string, Handover>;

/** The planned moves of addresses that are under way. The scheduler does not read them. */
export const handovers: Section<Handovers, HandoverCommand, Handover> = {
  name: 'handovers',
  level: HANDOVER_LEVEL,
  againstLowering: { text: 'a node is finishing its connections after a move' },
  requests: {},
  timeKeys: ['untilMs'],

  empty: () => new Map(),
  apply(state, command, { config, isMember, record }) {
    const { resource, node, order } = command.kind === 'begin' ? command.handover : command;
    const key = handoverKey({ resource, node });
    const known = state.get(key);
    if (command.kind === 'begin') {
      const isNew = known === undefined || known.order < order;
      if (!isNew || !isMember(node) || !handedAddresses(config).has(resource)) return unchanged;
      state.set(key, command.handover);
    } else if (known?.order !== order) {
      return unchanged;
    } else if (command.kind === 'count') {
      const { left, hasArrived, isLate } = command;
      const next = { ...known, left, hasArrived, ...(isLate && { isLate }) };
      if (isSameData(known, next)) return unchanged;
      state.set(key, next);
    } else {
      state.delete(key);
      const { cut: connections, cause } = command;
      if (connections)
        record({ kind: 'drain-cut', resource, node, connections, ...(cause && { cause }) });
    }
    return applied;
  },
  save: (state) => [...state.values()],
  load(state, items): void {
    for (const item of items) state.set(handoverKey(item), item);
  },
  configured(state, { config }): void {
    for (const [key, { resource }] of state)
      if (!handedAddresses(config).has(resource)) state.delete(key);
  },
  removed(state, node): void {
    for (const [key, item] of state) if (item.node === node) state.delete(key);
  },
};

export function handoverKey({
  resource,
  node,
}: Readonly<Record<'resource' | 'node', string>>): string {
  return `${resource} ${node}`;
}

/** The address whose handover a command is about. `ChangedResources` does not report these changes. */
export function handedBy(entry: Command | undefined): ResourceId | undefined {
  if (entry?.kind !== 'section' || entry.section !== handovers.name) return undefined;
  const command = entry.command as HandoverCommand;
  return (command.kind === 'begin' ? command.handover : command).resource;
}

/** Whether the servers of a draining node may be stopped after this command. */
export function endsDrain(entry: Command): boolean {
  if (entry.kind !== 'section' || entry.section !== handovers.name) return false;
  const command = entry.command as HandoverCommand;
  return command.kind === 'end' || (command.kind === 'count' && command.isLate === true);
}

interface Facts {
  readonly sections: { of(section: typeof handovers): Handovers };
  member(node: NodeId): MemberStatus | undefined;
  members(): readonly MemberStatus[];
}

/** The handovers of one address, including those of lost nodes. */
export function handoversOf(state: Facts, resource: string): readonly Handover[] {
  const all = state.sections.of(handovers);
  if (all.size === 0) return [];
  return state.members().flatMap(({ node }) => all.get(handoverKey({ resource, node })) ?? []);
}

/** The handovers of nodes that are still members, newest first. One of a lost node stays in the state until the owner ends it. */
export function liveHandovers(state: Facts, resource?: string): readonly Handover[] {
  const all = state.sections.of(handovers);
  return (resource === undefined ? [...all.values()] : handoversOf(state, resource))
    .filter(({ node, incarnation }) => {
      const member = state.member(node);
      return member?.presence === 'joined' && member.incarnation === incarnation;
    })
    .toSorted((a, b) => b.order - a.order);
}

/** The nodes that still serve connections of an address which they no longer have. */
export function drainingNodes(state: Facts, resource: string | undefined): readonly NodeId[] {
  if (resource === undefined) return [];
  return liveHandovers(state, resource)
    .filter(({ mode }) => mode === 'pass')
    .map(({ node }) => node);
}
