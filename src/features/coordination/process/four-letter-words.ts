import type { ClientReport, ServerReport } from '../core/report.ts';
import { textOf } from '../tree/wire.ts';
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

/** Length of a word. */
export const wordBytes = 4;

const notServing = 'This ZooKeeper instance is not currently serving requests\n';

interface Word {
  /** Answered also while the server has no leader. */
  readonly always?: boolean;
  /** The answer shows paths, and costs time with many nodes: only for programs on this host. */
  readonly local?: boolean;
  readonly text: (view: ServerView) => string;
}

const words: ReadonlyMap<string, Word> = new Map<string, Word>([
  ['ruok', { always: true, text: () => 'imok' }],
  ['isro', { always: true, text: ({ report }) => accessOf(report) }],
  ['srvr', { text: ({ report }) => `${versionLine()}${summary(report)}` }],
  ['stat', { text: ({ report }) => `${versionLine()}${clientLines(report)}\n${summary(report)}` }],
  ['cons', { text: ({ report }) => `${connectionLines(report)}\n` }],
  ['mntr', { text: (view) => lines(monitored(view), (name, value) => `zk_${name}\t${value}`) }],
  ['conf', { always: true, text: (view) => `${settingLines(view)}${memberLines(view)}` }],
  ['envi', { always: true, text: () => `Environment:\n${lines(environmentOf(), equals)}` }],
  ['wchs', { text: watchSummary }],
  ['wchc', { local: true, text: watchesByClient }],
  ['wchp', { local: true, text: watchesByPath }],
  ['dump', { local: true, text: sessionDump }],
]);

export function isWord(text: string): boolean {
  return words.has(text);
}

/** The answer to a word that `isWord` knows. Monitoring tools read it by regular expressions. */
export function answerWord(name: string, view: ServerView, isLocal: boolean): string {
  const word = words.get(name);
  if (word === undefined || (word.local === true && !isLocal)) {
    return `${name} is not executed because it is not in the whitelist.\n`;
  }
  if (view.report.mode === undefined && word.always !== true) return notServing;
  return word.text(view);
}

/** Clients that can only read here look for a server that answers `rw`. */
function accessOf({ mode }: ServerReport): string {
  if (mode === undefined) return 'null';
  return mode === 'read-only' ? 'ro' : 'rw';
}

function versionLine(): string {
  return `Zookeeper version: ${fullVersion}\n`;
}

function summary({
  latency,
  received,
  sent,
  connections,
  outstanding,
  zxid,
  mode,
  counts,
}: ServerReport): string {
  const { leastMs, averageMs, greatestMs } = latency;
  const times = `${Math.round(leastMs)}/${rounded(averageMs)}/${Math.round(greatestMs)}`;
  return [
    `Latency min/avg/max: ${times}`,
    `Received: ${received}`,
    `Sent: ${sent}`,
    `Connections: ${connections}`,
    `Outstanding: ${outstanding}`,
    `Zxid: ${hex(zxid)}`,
    `Mode: ${mode}`,
    `Node count: ${counts.nodes}`,
    '',
  ].join('\n');
}

function clientLines(report: ServerReport): string {
  return ['Clients:', ...report.clients().map((client) => ` ${briefly(client)})`), ''].join('\n');
}

function connectionLines(report: ServerReport): string {
  return report
    .clients()
    .map((client) => ` ${briefly(client)}${details(client)})\n`)
    .join('');
}

function briefly({ address, queued, received, sent }: ClientReport): string {
  return `/${address}[1](queued=${queued},recved=${received},sent=${sent}`;
}

function details(client: ClientReport): string {
  if (client.session === 0) return '';
  const { latency } = client;
  const now = Date.now();
  const parts = [
    `sid=${hex(client.session)}`,
    `lop=${operationNames.get(client.lastOperation) ?? 'NA'}`,
    `est=${Math.round(now - client.connectedMs)}`,
    `to=${client.timeoutMs}`,
    ...(client.lastXid >= 0 ? [`lcxid=${hex(client.lastXid)}`] : []),
    `lzxid=${hex(client.lastZxid)}`,
    `lresp=${Math.round(now - client.silentMs)}`,
    `llat=${Math.round(client.lastLatencyMs)}`,
    `minlat=${Math.round(latency.leastMs)}`,
    `avglat=${Math.round(latency.averageMs)}`,
    `maxlat=${Math.round(latency.greatestMs)}`,
  ];
  return `,${parts.join(',')}`;
}

/** The names of operations, as ZooKeeper shortens them. */
const operationNames: ReadonlyMap<number, string> = new Map([
  [1, 'CREA'],
  [2, 'DELE'],
  [3, 'EXIS'],
  [4, 'GETD'],
  [5, 'SETD'],
  [6, 'GETA'],
  [7, 'SETA'],
  [8, 'GETC'],
  [9, 'SYNC'],
  [11, 'PING'],
  [12, 'GETC'],
  [14, 'MULT'],
  [15, 'CREA'],
  [100, 'AUTH'],
  [101, 'SETW'],
  [-11, 'CLOS'],
]);

function settingLines(view: ServerView): string {
  return lines(settingsOf(view), equals);
}

function memberLines({ tree }: ServerView): string {
  return `membership: \n${textOf(tree.settings.members)}\n`;
}

function watchSummary({ report }: ServerView): string {
  const { watches, watchedPaths, watchingClients } = report.counts;
  return `${watchingClients} connections watching ${watchedPaths} paths\nTotal watches:${watches}\n`;
}

function watchesByPath(view: ServerView): string {
  return shownWatches(view)
    .map(
      ([path, sessions]) => `${textOf(path)}\n${sessions.map((id) => `\t${hex(id)}\n`).join('')}`,
    )
    .join('');
}

function watchesByClient(view: ServerView): string {
  return [...pathsBySession(shownWatches(view))]
    .map(([session, paths]) => `${hex(session)}\n${paths.map((path) => `\t${path}\n`).join('')}`)
    .join('');
}

/** Watched paths by session, as texts. */
export function pathsBySession(
  watched: Iterable<readonly [path: string, sessions: readonly number[]]>,
): ReadonlyMap<number, readonly string[]> {
  const bySession = new Map<number, string[]>();
  for (const [path, sessions] of watched) {
    for (const session of sessions) {
      const paths = bySession.get(session) ?? [];
      paths.push(textOf(path));
      bySession.set(session, paths);
    }
  }
  return bySession;
}

function sessionDump(view: ServerView): string {
  const sessions = [...view.tree.sessions()];
  const ephemerals = shownEphemerals(view);
  return [
    'SessionTracker dump:',
    `Global Sessions(${sessions.length}):`,
    ...sessions.map(({ id, timeoutMs }) => `${hex(id)}\t${timeoutMs}ms`),
    'ephemeral nodes dump:',
    `Sessions with Ephemerals (${ephemerals.length}):`,
    ...ephemerals.flatMap(([session, paths]) => [
      `${hex(session)}:`,
      ...paths.map((path) => `\t${textOf(path)}`),
    ]),
    '',
  ].join('\n');
}

function lines(
  pairs: readonly (readonly [string, string | number])[],
  line: (name: string, value: string | number) => string,
): string {
  return pairs.map(([name, value]) => `${line(name, value)}\n`).join('');
}

function equals(name: string, value: string | number): string {
  return `${name}=${value}`;
}
