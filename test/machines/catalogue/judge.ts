import type { StatusProblem } from '../../../src/api/status-problem.ts';
import type { ClassKind } from './row.ts';

/** The name under which a cleanup command writes to a ledger. */
export const cleanupWriter = 'cleanup';

export interface LedgerLine {
  readonly host: string;
  readonly writer: string;
}

export type Problem = Pick<StatusProblem, 'severity' | 'code' | 'about' | 'text'>;

/** A client that got nothing for as long as the test waits. */
export interface Outage {
  readonly when: string;
  readonly error: string;
  /** What `status` reported at the end of the wait; undefined if it did not answer. */
  readonly problems: readonly Problem[] | undefined;
}

/** A look at `status` while a server was dead, or did not listen at its floating address. */
export interface Lapse {
  /** Counts the separate times at which the server was in that state. */
  readonly episode: number;
  readonly atMs: number;
  readonly fault: string;
  readonly isGreen: boolean;
}

/** How long `status` may say "no problems" during a lapse. */
const greenMaxMs = 10_000;

/** What was seen of one row during one event. An event fills in the optional fields that apply to it. */
export interface RowEvidence {
  readonly name: string;
  readonly expectedClass: ClassKind;
  /** The lines that were appended during the event. */
  readonly ledger: readonly LedgerLine[];
  /** The times, since the event began, at which two hosts ran the server or had the mount. */
  readonly overlapsMs: readonly number[];
  readonly outages: readonly Outage[];
  readonly lapses: readonly Lapse[];
  /** The hosts that have its processes or its mount after the event. */
  readonly holders: readonly string[];
  readonly reportedClass?: { readonly kind: string; readonly reason: string };
  /** The main processes of a service that must keep them. */
  readonly processes?: { readonly before: readonly string[]; readonly after: readonly string[] };
  /** The results of new connections to the owner's own address, before and during its cut. */
  readonly ownAddress?: { readonly before: string; readonly during: string };
}

export interface HostEvidence {
  readonly name: string;
  readonly wasReset: boolean;
  /** The times, since the event began, of questions that systemd did not answer. */
  readonly unansweredMs: readonly number[];
  readonly frozenGroups: readonly string[];
  readonly missingRoutes: readonly string[];
}

export interface Evidence {
  /** What `status` reported while all rows ran, before any fault of the event. */
  readonly warnings: readonly Problem[];
  readonly rows: readonly RowEvidence[];
  readonly hosts: readonly HostEvidence[];
  /** Steps of the event that failed, such as a command or the return of a node. */
  readonly failedSteps: readonly string[];
}

/** A line for each broken rule: `ROW OR HOST: RULE: DETAILS`. */
export function judge(evidence: Evidence): readonly string[] {
  const about = (name: string, lines: Iterable<string>): readonly string[] =>
    [...lines].map((line) => `${name}: ${line}`);
  return [
    ...evidence.rows.flatMap((row) => [
      ...about(row.name, ownership(row, evidence)),
      ...about(row.name, service(row, evidence)),
    ]),
    ...evidence.hosts.flatMap((host) => about(host.name, health(host))),
    ...about('cluster: failed step', evidence.failedSteps),
  ];
}

function* ownership(row: RowEvidence, { warnings }: Evidence): Iterable<string> {
  const { expectedClass, reportedClass, overlapsMs } = row;
  const isWarned = warnedOf(warnings).includes(row.name);
  if (reportedClass !== undefined && reportedClass.kind !== expectedClass) {
    yield `class: ${reportedClass.kind} (${reportedClass.reason}), expected ${expectedClass}`;
  }
  if (reportedClass !== undefined && isWarned !== (expectedClass === 'unstoppable')) {
    yield `warning: status ${isWarned ? 'warns' : 'does not warn'} of a missing failover`;
  }
  if (row.holders.length > 1) yield `left over: it is still on ${row.holders.join(' and ')}`;
  if (overlapsMs.length > 0) yield `two owners: it ran on two hosts ${span(overlapsMs)}`;
  const late = Map.groupBy(lateLines(row.ledger), ({ host, writer }) => `${writer} on ${host}`);
  for (const [who, lines] of late) {
    const rule = lines[0]?.writer === cleanupWriter ? 'late cleanup' : 'two owners';
    yield `${rule}: ${who} wrote ${lines.length}× after the successor had started`;
  }
}

function* service(row: RowEvidence, { rows }: Evidence): Iterable<string> {
  // The trouble of another row must not hide a screen that would be green without it.
  const isOfOther = ({ about }: Problem): boolean =>
    rows.some((it) => it !== row && it.name === about?.replace(/-(?:base|group)$/, ''));
  for (const { when, error, problems } of row.outages) {
    yield `no answer: ${when}: ${error}`;
    if (problems?.every((it) => it.severity === 'note' || isStanding(it) || isOfOther(it))) {
      yield `green status: ${when}, status reports no problem with it`;
    }
  }
  for (const looks of greenSpans(row.lapses)) {
    const times = looks.map(({ atMs }) => atMs);
    if (Math.max(...times) - Math.min(...times) > greenMaxMs)
      yield `no problems: ${looks.at(-1)?.fault}, and status was green ${span(times)}`;
  }
  const { processes, ownAddress } = row;
  if (processes !== undefined) {
    const { before, after } = processes;
    if (before.length === 0 || before.some((it) => !after.includes(it))) {
      yield `other processes: [${before.join(' ')}] became [${after.join(' ')}]`;
    }
  }
  if (ownAddress && (ownAddress.before !== 'accepted' || ownAddress.during !== 'refused')) {
    yield `own address: a connection was ${ownAddress.before} before the cut, and ${ownAddress.during} during it`;
  }
}

function* health(host: HostEvidence): Iterable<string> {
  if (host.wasReset) yield 'reset: the host went down by itself';
  if (host.unansweredMs.length > 0) yield `systemd hangs: no answer ${span(host.unansweredMs)}`;
  for (const group of host.frozenGroups) yield `left frozen: ${group}`;
  for (const route of host.missingRoutes) yield `lost route: ${route}`;
}

/** This warning is there all the time, so it explains no outage. */
export function isStanding({ code }: Problem): boolean {
  return code === 'unstoppable';
}

/** The resources in the standing warning. Its reasons are left out, because they can have the name of a row as a word. */
function warnedOf(problems: readonly Problem[]): readonly string[] {
  return problems
    .filter(isStanding)
    .flatMap(({ about, text }) => [
      about ?? '',
      ...(/failover for (.*?), because/.exec(text)?.[1]?.split(/, | and /) ?? []),
    ]);
}

/** The lines of hosts that already had a successor. No event moves a service back to where it was. */
function lateLines(ledger: readonly LedgerLine[]): readonly LedgerLine[] {
  const owners: string[] = [];
  return ledger.filter(({ host, writer }) => {
    if (writer !== cleanupWriter && !owners.includes(host)) owners.push(host);
    return owners.slice(0, -1).includes(host);
  });
}

/** The green looks that follow each other within one episode. */
function greenSpans(lapses: readonly Lapse[]): Iterable<readonly Lapse[]> {
  let warnings = 0;
  const spans = Map.groupBy(lapses, ({ episode, isGreen }) =>
    isGreen ? `${episode} ${warnings}` : `warning ${warnings++}`,
  );
  return spans.values();
}

function span(timesMs: readonly number[]): string {
  const seconds = (ms = 0): string => (ms / 1000).toFixed(1);
  return `from ${seconds(timesMs[0])} to ${seconds(timesMs.at(-1))} s`;
}

/** Whether an event may have left something behind that would spoil the next one. */
export function isDamage(finding: string): boolean {
  return !/^\S+: (?:class|warning|own address|other processes|late cleanup|no problems):/.test(
    finding,
  );
}
