import type { ClusterConfig, PrimitiveConfig } from '../../../model/config.ts';
import { certainEndMs, type StopTimes } from '../../../model/fencing/watchdog.ts';
import type { ResourceId } from '../../../model/ids.ts';
import { kindOf } from '../../../model/kinds/kinds.ts';
import { promotedMaxOf } from '../../../model/resources/resources.ts';
import { primitivesNamed } from '../../../model/rules/primitives-named.ts';
import { relationsOf } from '../../../model/rules/relations.ts';
import { usersOf } from '../../../model/runs/ticket-users.ts';
import type { TicketConfig } from '../model.ts';

/** The times of an automatic ticket at this site, in ms. They follow each other. */
export interface TicketTimes {
  /** From the sending of a ballot to the end of the lease that its votes give. */
  readonly leaseMs: number;
  /** Then the resources have this long to stop in order. */
  readonly stopMs: number;
  /** The sum, with the time to kill what is left: for this long voters vote for no other site (K5). */
  readonly holdMs: number;
}

export const ROUNDS_PER_LEASE = 10;
export const LEASE_MS: Readonly<Record<TicketConfig['profile'], number>> = {
  default: 15_000,
  fast: 6000,
};

/** For the log entries that revoke the ticket and order the stops. */
const DECIDE_MS = 1000;
/** An agent may hang just before it would kill the resources. Its heart notices that within 3.5 s; a new one acts in 0.5 s. */
const HUNG_AGENT_MS = 4000;
/** R16: twice the bound for the rate of a clock, and a little more. */
const DRIFT = 0.0021;

export function ticketTimes(
  config: ClusterConfig,
  ticket: TicketConfig,
  members: readonly StopTimes[] = [],
): TicketTimes {
  const { agentGraceMs, selfStopMs } = config.options;
  const leaseMs = LEASE_MS[ticket.profile];
  // A node learns of a renewal up to one round late.
  const slackMs = DECIDE_MS + leaseMs / ROUNDS_PER_LEASE;
  const stopMs = slackMs + (ticket.stopWithinMs ?? longestStop(config, ticket.id).ms);
  const ends = members.map(certainEndMs);
  const killMs = HUNG_AGENT_MS + agentGraceMs + Math.max(selfStopMs, ...ends);
  return { leaseMs, stopMs, holdMs: Math.ceil((leaseMs + stopMs + killMs) * (1 + DRIFT)) };
}

/** Resources that stop one after the other, and the sum of their timeouts. */
export interface StopChain {
  readonly ms: number;
  readonly resources: readonly ResourceId[];
}

const noChain: StopChain = { ms: 0, resources: [] };
const known = new WeakMap<ClusterConfig, Map<string, StopChain>>();

/** The longest way to stop a resource of a ticket, after all that depends on it. */
export function longestStop(config: ClusterConfig, ticket: string): StopChain {
  const byTicket = known.get(config) ?? new Map<string, StopChain>();
  known.set(config, byTicket);
  const chain = byTicket.get(ticket) ?? findLongestStop(config, ticket);
  byTicket.set(ticket, chain);
  return chain;
}

function findLongestStop(config: ClusterConfig, ticket: string): StopChain {
  const users = usersOf(config, ticket);
  const dependents = dependentsIn(config);
  const chains = new Map<ResourceId, StopChain>();
  const chainOf = (primitive: PrimitiveConfig): StopChain => {
    const { id, agent, operations } = primitive;
    const found = chains.get(id);
    if (found !== undefined) return found;
    chains.set(id, noChain); // Ends a cycle.
    const before = longest((dependents.get(id) ?? []).map(chainOf));
    const { stopTimeoutMs, demoteTimeoutMs = stopTimeoutMs } = operations;
    const demoteMs = promotedMaxOf(config, id) > 0 ? demoteTimeoutMs : 0;
    // The heart removes an address within milliseconds.
    const isInstant = kindOf(agent).isInstant || users.get(id)?.isPromotedOnly === true;
    const ms = demoteMs + (isInstant ? 0 : stopTimeoutMs);
    const chain = ms === 0 ? before : { ms: before.ms + ms, resources: [...before.resources, id] };
    chains.set(id, chain);
    return chain;
  };
  return longest([...users.values()].map(({ primitive }) => chainOf(primitive)));
}

function longest(chains: readonly StopChain[]): StopChain {
  return chains.reduce((best, chain) => (chain.ms > best.ms ? chain : best), noChain);
}

/** For each primitive, those that stop before it. */
function dependentsIn(config: ClusterConfig): ReadonlyMap<ResourceId, readonly PrimitiveConfig[]> {
  const rules = config.rules.filter(({ kind }) => kind === 'order' || kind === 'order-sets');
  const dependents = new Map<ResourceId, readonly PrimitiveConfig[]>();
  for (const { dependent, primary } of relationsOf({ resources: config.resources, rules })) {
    const later = primitivesNamed(config, dependent);
    for (const { id } of primitivesNamed(config, primary)) {
      dependents.set(id, [...(dependents.get(id) ?? []), ...later]);
    }
  }
  return dependents;
}
