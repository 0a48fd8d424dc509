import { sortedTexts } from '../../../base/order.ts';
import type { ClusterState } from '../../../core/store/cluster-state.ts';
import type { ClusterConfig } from '../../../model/config.ts';
import { isDoubted } from '../../../model/fencing/awaiting-proof.ts';
import { primitiveOf, type ResourceId } from '../../../model/ids.ts';
import { actingConfig } from '../../../model/lease/disarmed.ts';
import { unfitText } from '../../../model/resources/fitness.ts';
import { settingsOf } from '../../../model/resources/resource-settings.ts';
import { isOutside } from '../../../model/runs/run-record.ts';
import { type TicketUsers, usersOf, usesTicket } from '../../../model/runs/ticket-users.ts';
import { complete } from '../../../model/settings/setting.ts';
import {
  type ClusterStatus,
  type InstanceStatus,
  isIntact,
  type Order,
  works,
} from '../../../model/status.ts';
import { TEXT_MAX } from '../model/messages.ts';
import { type Electorate, IN_MAINTENANCE } from '../model/records.ts';
import { dataOf } from '../model/ticket-resources.ts';
import { type TicketTimes, ticketTimes } from '../model/ticket-times.ts';
import { type TicketConfig, ticketSettings } from '../model.ts';
import { sites } from '../state.ts';
import type { LocalState, TicketFacts } from './site-view.ts';
import { GAVE_UP_MS } from './ticket-course.ts';

/** Those in `tickets:`, and those that this site still claims. */
export function sharedTickets(state: ClusterState): readonly string[] {
  const records = [...state.sections.of(sites).records.values()];
  const claimed = records.filter(({ claim }) => claim !== undefined).map(({ ticket }) => ticket);
  return [...new Set([...(state.config?.tickets ?? []).map(({ id }) => id), ...claimed])];
}

export function electorateOf({ sites: all = [] }: ClusterConfig): Electorate {
  return {
    voters: sortedTexts(all.map(({ id }) => id)),
    clusters: sortedTexts(all.filter(({ arbiter }) => !arbiter).map(({ id }) => id)),
  };
}

export function timesOf(config: ClusterConfig, facts: ClusterStatus, id: string): TicketTimes {
  const written = config.tickets?.find((ticket) => ticket.id === id);
  return ticketTimes(config, written ?? { id, ...complete(ticketSettings, {}) }, facts.members);
}

export function localState({ tickets = [] }: ClusterStatus, name: string): LocalState {
  const status = tickets.find(({ ticket }) => ticket === name);
  if (status?.granted !== true) return 'revoked';
  return status.standby ? 'standby' : 'granted';
}

/** Whether the status of an instance has the role that needs the ticket. */
function isUsing(users: TicketUsers, { instance, role }: InstanceStatus): boolean {
  const user = users.get(primitiveOf(instance));
  return user !== undefined && (user.isPromotedOnly ? role === 'promoted' : role !== 'stopped');
}

/** Whether an order begins what needs the ticket. */
export function beginsUse(users: TicketUsers, { instance, action }: Order): boolean {
  const user = users.get(primitiveOf(instance));
  const isStart = action === 'start' || action === 'migrate-from';
  return user !== undefined && (action === 'promote' || (isStart && !user.isPromotedOnly));
}

export function ticketFacts(
  state: ClusterState,
  config: ClusterConfig,
  ticket: string,
  wallMs: number,
): TicketFacts {
  const facts = state.facts();
  const users = usersOf(config, ticket);
  const written = config.tickets?.find(({ id }) => id === ticket);
  const local = localState(facts, ticket);
  const runs = state.runs.filter((run) => usesTicket(config, ticket, run));
  const using = facts.instances.filter((status) => isUsing(users, status));
  const outlasts = facts.members.some(({ outlasting = [] }) =>
    outlasting.some((id) => users.has(id)),
  );
  const running = new Set(using.filter(isIntact).map(({ instance }) => primitiveOf(instance)));
  const isMissing = (id: ResourceId): boolean => !running.has(id) && isWanted(config, id, users);
  const isComplete = ![...users.keys()].some(isMissing);
  const acting = actingConfig(config, facts.disarmed);
  const obstacle = obstacleOf(acting, facts, users);
  const { claim, gaveUpMs } = state.sections.of(sites).records.get(ticket) ?? {};
  const hasGivenUp = gaveUpMs !== undefined && Math.abs(wallMs - gaveUpMs) < GAVE_UP_MS;
  const unfit =
    obstacle ??
    (written && staleData(config, facts, written)) ??
    (hasGivenUp ? 'the resources did not run there in the last 10 minutes' : undefined);
  const times = timesOf(config, facts, ticket);
  return {
    ticket,
    config: written,
    local,
    times,
    isActive: runs.length > 0 || outlasts || (claim !== undefined && hasUnseenNode(state)),
    isOutsideLease: facts.disarmed !== undefined || runs.some(isOutside),
    isFailing: local === 'granted' && !isComplete && !acting.options.maintenance,
    isBusy: facts.orders.some(({ instance }) => users.has(primitiveOf(instance))),
    canRun: obstacle === undefined,
    readiness: {
      ticket,
      isManual: written?.failover !== 'automatic',
      unfit: unfit?.slice(0, TEXT_MAX),
      lag: written && allowedLag(config, written),
      holdMs: times.holdMs,
      isRunning: local === 'granted' && isComplete,
    },
  };
}

/** A1: a person may have started the resources on an unarmed node that cannot report it now. */
function hasUnseenNode(state: ClusterState): boolean {
  return (state.disarmed?.unarmed ?? []).some((node) => {
    const member = state.member(node);
    if (member?.presence === 'joined') return !!member.behind || state.lacksProbes(node);
    return member !== undefined && isDoubted(member, state.facts());
  });
}

/** Not if a person has stopped it, or has taken it out of the care of the cluster. */
function isWanted(config: ClusterConfig, id: ResourceId, users: TicketUsers): boolean {
  const { targetRole, managed, maintenance } = settingsOf(config, id);
  const isHeldBack = targetRole === 'unpromoted' && users.get(id)?.isPromotedOnly === true;
  return targetRole !== 'stopped' && !isHeldBack && managed && !maintenance;
}

/** Why this cluster would not start the resources. */
function obstacleOf(
  config: ClusterConfig,
  { members, halt }: ClusterStatus,
  users: TicketUsers,
): string | undefined {
  if (users.size === 0) return 'no rule names the ticket';
  if (halt !== undefined) return 'the cluster is stopped';
  if (config.options.maintenance) return IN_MAINTENANCE;
  const hasNode = members.some(({ node, presence }) => {
    const settings = config.nodes[node];
    const isEmptied = settings?.standby === true && settings.softStandby !== true;
    const isOut = isEmptied || settings?.maintenance || settings?.role === 'witness';
    return presence === 'joined' && isOut !== true;
  });
  return hasNode ? undefined : 'no node can run resources';
}

/** Why the copy of the data is not fit. */
function staleData(
  config: ClusterConfig,
  { instances, members }: ClusterStatus,
  ticket: TicketConfig,
): string | undefined {
  const joined = new Set(members.filter((it) => it.presence === 'joined').map(({ node }) => node));
  for (const { id } of dataOf(config, ticket)) {
    const copies = instances.filter(
      (status) => primitiveOf(status.instance) === id && works(status) && joined.has(status.node),
    );
    const [first] = copies;
    if (first === undefined) return `${id} does not run`;
    if (first.unfit === undefined || copies.some(({ unfit }) => unfit === undefined)) continue;
    return `${id} is not fit: ${unfitText(first.unfit)}`;
  }
  return undefined;
}

function allowedLag(config: ClusterConfig, ticket: TicketConfig): string | undefined {
  return dataOf(config, ticket).flatMap(({ id }) => settingsOf(config, id).fit?.lag ?? [])[0];
}
