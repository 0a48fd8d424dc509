import type { ClientReport, ServerReport } from '../core/report.ts';
import { textOf } from '../tree/wire.ts';
import { pathsBySession } from './four-letter-words.ts';
import {
  environmentOf,
  fullVersion,
  hex,
  monitored,
  rounded,
  type ServerView,
  settingsOf,
  shownEphemerals,
  shownWatches,
} from './server-view.ts';

type Answer = Readonly<Record<string, unknown>>;

interface Command {
  /** The first one is shown in the answer. */
  readonly names: readonly string[];
  /** The command shows paths: only for programs on this host. */
  readonly local?: boolean;
  readonly answer: (view: ServerView) => Answer;
}

const commands: readonly Command[] = [
  { names: ['configuration', 'conf', 'config'], answer: configuration },
  { names: ['connections', 'cons'], answer: connections },
  { names: ['dump'], local: true, answer: dump },
  { names: ['environment', 'env', 'envi'], answer: () => Object.fromEntries(environmentOf()) },
  { names: ['is_read_only', 'isro'], answer: ({ report }) => ({ read_only: isReadOnly(report) }) },
  { names: ['leader', 'lead'], answer: leader },
  { names: ['monitor', 'mntr'], answer: (view) => Object.fromEntries(monitored(view)) },
  { names: ['ruok'], answer: () => ({}) },
  { names: ['server_stats', 'srvr'], answer: serverStats },
  { names: ['stats', 'stat'], answer: (view) => ({ ...serverStats(view), ...connections(view) }) },
  { names: ['watch_summary', 'wchs'], answer: watchSummary },
  { names: ['watches', 'wchc'], local: true, answer: watches },
  { names: ['watches_by_path', 'wchp'], local: true, answer: watchesByPath },
];

/** Names of all commands, for `/commands`. */
export const adminCommands: readonly string[] = commands.flatMap(({ names }) => names.slice(0, 1));

/** The answer of `/commands/NAME`; undefined if there is no such command for this caller. */
export function answerCommand(
  name: string,
  view: ServerView,
  isLocal: boolean,
): Answer | undefined {
  const command = commands.find(({ names }) => names.includes(name));
  if (command === undefined || (command.local === true && !isLocal)) return undefined;
  const error =
    view.report.mode === undefined && command.names[0] !== 'ruok'
      ? 'This ZooKeeper instance is not currently serving requests'
      : null;
  return { ...command.answer(view), command: command.names[0], error };
}

function configuration(view: ServerView): Answer {
  const snakeCase = (name: string): string =>
    name.replaceAll(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`);
  return Object.fromEntries(settingsOf(view).map(([name, value]) => [snakeCase(name), value]));
}

function connections({ report }: ServerView): Answer {
  return { connections: report.clients().map(connection), secure_connections: [] };
}

function connection(client: ClientReport): Answer {
  return {
    remote_socket_address: client.address,
    outstanding_requests: client.queued,
    packets_received: client.received,
    packets_sent: client.sent,
    session_id: client.session,
    session_timeout: client.timeoutMs,
    last_latency: Math.round(client.lastLatencyMs),
    avg_latency: Math.round(client.latency.averageMs),
    max_latency: Math.round(client.latency.greatestMs),
  };
}

function dump(view: ServerView): Answer {
  const paths = shownEphemerals(view).map(([session, its]) => [hex(session), its.map(textOf)]);
  return { session_id_to_ephemeral_paths: Object.fromEntries(paths) };
}

function leader({ report, file }: ServerView): Answer {
  const member = file.members.find(({ node }) => node === report.raft.leader);
  return {
    is_leader: report.raft.role === 'leader',
    leader_id: member?.number ?? null,
    leader_ip: member?.hosts[0] ?? '',
  };
}

function isReadOnly({ mode }: ServerReport): boolean {
  return mode === 'read-only';
}

function serverStats({ report }: ServerView): Answer {
  const { latency, counts, mode } = report;
  return {
    version: fullVersion,
    read_only: isReadOnly(report),
    server_stats: {
      packets_sent: report.sent,
      packets_received: report.received,
      max_latency: Math.round(latency.greatestMs),
      min_latency: Math.round(latency.leastMs),
      avg_latency: rounded(latency.averageMs),
      num_alive_client_connections: report.connections,
      outstanding_requests: report.outstanding,
      server_state: mode ?? 'none',
      last_processed_zxid: report.zxid,
    },
    node_count: counts.nodes,
  };
}

function watchSummary({ report }: ServerView): Answer {
  const { watches: total, watchedPaths, watchingClients } = report.counts;
  return { num_connections: watchingClients, num_paths: watchedPaths, num_total_watches: total };
}

function watches(view: ServerView): Answer {
  const bySession = [...pathsBySession(shownWatches(view))].map(([id, paths]) => [hex(id), paths]);
  return { session_id_to_watched_paths: Object.fromEntries(bySession) };
}

function watchesByPath(view: ServerView): Answer {
  const byPath = shownWatches(view).map(([path, sessions]) => [textOf(path), sessions.map(hex)]);
  return { path_to_session_ids: Object.fromEntries(byPath) };
}
