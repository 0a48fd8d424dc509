import { type Instant, msBetween } from '../../../base/instant.ts';
import type { LogCondition } from '../../../core/raft/contract.ts';
import type { RaftStatus } from '../../../core/raft/status.ts';
import type { NodeId } from '../../../model/ids.ts';
import type { TreeCounts } from '../tree/contract.ts';
import type { Client } from './client.ts';
import type { Clients } from './clients.ts';
import type { LatencyReport } from './latency.ts';
import type { ReplicatedState } from './replicated-state.ts';

export interface ClientReport {
  readonly address: string;
  readonly session: number;
  readonly queued: number;
  readonly received: number;
  readonly sent: number;
  readonly connectedMs: number;
  readonly silentMs: number;
  readonly timeoutMs: number;
  readonly lastOperation: number;
  readonly lastXid: number;
  /** The zxid of the last answer. */
  readonly lastZxid: number;
  readonly lastLatencyMs: number;
  readonly latency: LatencyReport;
}

/**
 * `read-only`: there is no leader, and clients that accept it can read. `undefined`: it serves no clients, because there
 * is no leader or its state is still being loaded.
 */
export type ServerMode =
  | 'leader'
  | 'follower'
  | 'observer'
  | 'standalone'
  | 'read-only'
  | undefined;

export interface ServerReport {
  readonly mode: ServerMode;
  readonly zxid: number;
  readonly counts: TreeCounts;
  readonly raft: RaftStatus;
  readonly condition: LogCondition;
  readonly outstanding: number;
  readonly connections: number;
  readonly received: number;
  readonly sent: number;
  readonly latency: LatencyReport;
  readonly clients: () => readonly ClientReport[];
}

export function serverReport(
  self: NodeId,
  state: ReplicatedState,
  clients: Clients,
  outstanding: number,
  now: Instant,
): ServerReport {
  const raft = state.raft.status(now);
  const { received, sent, count } = clients;
  return {
    mode: state.isLoading ? undefined : modeOf(raft, self),
    zxid: state.tree.zxid,
    counts: state.tree.counts(),
    raft,
    condition: state.raft.condition,
    outstanding,
    connections: count,
    received,
    sent,
    latency: clients.latency.report,
    clients: () => [...clients.all].map((client) => clientReport(client, now)),
  };
}

function modeOf({ role, leader, configuration }: RaftStatus, self: NodeId): ServerMode {
  if (leader === undefined) return undefined;
  const { voters, learners } = configuration;
  if (role === 'leader') return voters.length + learners.length === 1 ? 'standalone' : 'leader';
  return voters.includes(self) ? 'follower' : 'observer';
}

function clientReport(client: Client, now: Instant): ClientReport {
  return {
    address: client.address,
    session: client.session,
    queued: client.queue.length,
    received: client.received,
    sent: client.sent,
    connectedMs: msBetween(client.since, now),
    silentMs: msBetween(client.heardAt, now),
    timeoutMs: client.tree?.session.timeoutMs ?? 0,
    lastOperation: client.lastOperation,
    lastXid: client.lastXid,
    lastZxid: client.lastZxid,
    lastLatencyMs: client.latency.last,
    latency: client.latency.report,
  };
}
