import { addMs, type Instant } from '../../base/instant.ts';
import type { NodeId } from '../../model/ids.ts';
import { SERVER_LIST_LEVEL } from '../../model/levels.ts';
import type {
  LeaderAround,
  Section,
  SectionEffect,
  SectionLeader,
} from '../../sections/section.ts';
import {
  type CoordinationGroupStatus,
  type CoordinationServer,
  type CoordinationServerList,
  coordinationServers,
  serves,
} from './model/coordination-status.ts';
import type { CoordinationConfig } from './model.ts';
import { requests } from './state/requests.ts';
import { isSameServers, wantedServers } from './state/server-list.ts';
import { applyCommand, type Command, type Coordination } from './state/state.ts';

type Item = CoordinationGroupStatus | CoordinationServerList | CoordinationServer;

/** The leader steps far more often than its voters change. */
const COMPARE_EVERY_MS = 200;

/** Which servers the coordination service has, and how they are. */
export const coordination: Section<Coordination, Command, Item> = {
  name: 'coordination',
  level: 6,
  requests,

  empty: () => ({ group: undefined, list: undefined, servers: new Map() }),
  apply: applyCommand,
  save: ({ group, list, servers }) =>
    [group, list, ...servers.values()].filter((item) => item !== undefined),
  load(state, items): void {
    for (const item of items) {
      if ('id' in item) state.group = item;
      else if ('wanted' in item) state.list = item;
      else state.servers.set(item.node, item);
    }
  },
  configured(state, { config, atMs: sinceMs }): void {
    const { group, servers } = state;
    if (config?.coordination === undefined) servers.clear();
    else if (servers.size === 0 && group !== undefined) state.group = { ...group, sinceMs };
  },
  removed(state, node): void {
    const { list, servers } = state;
    servers.delete(node);
    if (list === undefined) return;
    state.list = { ...list, released: list.released.filter((item) => item.node !== node) };
  },
  lead: () => new ServiceLeader(),
  metrics: ({ servers }) =>
    servers.size === 0
      ? []
      : [
          {
            name: 'coordination_servers',
            help: 'nodes on which the coordination service serves clients',
            value: [...servers.values()].filter(serves).length,
          },
        ],
};

class ServiceLeader implements SectionLeader<Coordination, Command> {
  /** No node has been lost since this event without a report about its server. */
  #lookedAt: number | undefined;
  #compareAt: Instant | undefined;

  deadline(): undefined {
    return undefined;
  }

  advance(state: Coordination, around: LeaderAround): readonly SectionEffect<Command>[] {
    const { coordination: service } = around.config;
    if (service === undefined) return [];
    const { group } = state;
    if (group === undefined) return begun(service, around);
    const wishes = this.#otherServers(service, state.list, around);
    if (wishes.length > 0 || this.#lookedAt === around.lastEvent) return wishes;
    const reports = lostServers(group, state.servers, around);
    if (reports.length === 0) this.#lookedAt = around.lastEvent;
    return reports;
  }

  #otherServers(
    service: CoordinationConfig,
    list: CoordinationServerList | undefined,
    around: LeaderAround,
  ): readonly SectionEffect<Command>[] {
    const { level, now } = around;
    if (level < SERVER_LIST_LEVEL || (this.#compareAt !== undefined && now < this.#compareAt))
      return [];
    this.#compareAt = addMs(now, COMPARE_EVERY_MS);
    const servers = wantedServers(service, list, around);
    if (servers.length === 0 || isSameServers(servers, list?.wanted ?? [])) return [];
    return [{ kind: 'append', command: { kind: 'want', servers } }];
  }
}

/** Lets the voters of this moment begin the service. All servers must agree on them, so they are in the log. */
function begun(
  service: CoordinationConfig,
  { members, voters }: LeaderAround,
): readonly SectionEffect<Command>[] {
  const servers = coordinationServers(service, members(), voters());
  const founders = servers.filter(({ votes }) => votes).map(({ node }) => node);
  if (founders.length === 0) return [];
  return [{ kind: 'append', command: { kind: 'begin', founders } }];
}

/** A lost node reports nothing. When it returns, its last report must not count until it has made a new one. */
function lostServers(
  { id }: CoordinationGroupStatus,
  servers: ReadonlyMap<NodeId, CoordinationServer>,
  { members }: LeaderAround,
): readonly SectionEffect<Command>[] {
  return members().flatMap(({ node, presence }) => {
    const server = servers.get(node);
    const isLost = presence === 'lost' || presence === 'down';
    if (!isLost || server === undefined || !serves(server)) return [];
    const report = { node, state: 'silent', reason: 'the node was lost' } as const;
    return [{ kind: 'append', command: { kind: 'report', group: id, ...report } }];
  });
}
