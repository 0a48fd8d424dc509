/**
 * Proves from PostgreSQL's own data that a former primary may follow the present one (ADR 63). A server that was shut
 * down cleanly ends its write-ahead log (WAL) with a checkpoint. If the primary has this very record in its history, it
 * has all earlier ones: the copy is an older state of the primary, like any replica that was off for a while.
 */

import { join } from 'node:path';
import { endText, type ProgramEnd } from '../../../base/program-end.ts';
import { asUser, lookUpUser } from '../../../runtime/resources/service-command.ts';
import { runProgram } from '../../../runtime/run-program.ts';
import type { PgsqlCopy } from '../model/pgsql-agent.ts';
import { findServer } from './running-server.ts';

/** `contained`: the primary has everything of the copy. `differs`: that can never be proven. `unknown`: not now. */
export type Comparison =
  | { readonly kind: 'contained'; readonly position: string }
  | {
      readonly kind: 'differs' | 'unknown';
      readonly why: string;
      /** The primary may be the wrong one, so the cluster does not copy it by itself. */
      readonly needsPerson?: true;
      readonly isRemoved?: true;
    };

/** A place in the WAL of a database. */
interface WalPlace {
  readonly system: string;
  readonly timeline: number;
  readonly position: string;
}

/** The last checkpoint of a stopped server: its last record if it `isShutDown` as a primary. */
interface FinalCheckpoint extends WalPlace {
  readonly isShutDown: boolean;
  readonly wasReplica: boolean;
  readonly segment: string;
  readonly segmentBytes: bigint;
}

type WalRecord = Pick<FinalCheckpoint, 'position' | 'segment' | 'segmentBytes'>;
type Run = (...argv: readonly string[]) => Promise<ProgramEnd>;

/** Less than any checkpoint record, and more than its header with the checksum, also across the end of a page. */
const RECORD_BYTES = 64n;
const TIMEOUT_MS = 15_000;
const NOT_FETCHED = 3;

/** The position of a replica, the size of a segment, and whether it has tried all its sources of WAL in vain (since PostgreSQL 13). */
const replayQuestion = `select pg_last_wal_replay_lsn(), pg_size_bytes(current_setting('wal_segment_size')),
  exists(select from pg_stat_activity where wait_event = 'RecoveryRetrieveRetryInterval')`;

/**
 * Fetches one segment of WAL from the primary, and compares its beginning with the local one. pg_receivewal begins at the
 * segment and timeline of the file that it finds.
 */
const compareScript = `receiver=$1 connection=$2 own=$3 end=$4 bytes=$5
place=$(mktemp -d) || exit 2
trap 'rm -rf "$place"' EXIT
trap 'exit 2' TERM
fetched=$place/\${own##*/}
: > "$fetched.partial"
"$receiver" --directory="$place" --dbname="$connection" --endpos="$end" --no-loop --no-password || exit ${NOT_FETCHED}
cmp --bytes="$bytes" "$own" "$fetched"*`;

/** Changes nothing, here or on the primary. */
export async function compareWithPrimary(
  copy: PgsqlCopy,
  signal?: AbortSignal,
): Promise<Comparison> {
  const run = await runnerFor(copy, signal);
  if (typeof run === 'string') return unknown(run);
  const primary = await placeOfPrimary(copy, run);
  if ('kind' in primary) return primary;
  const own = await finalCheckpoint(copy, run);
  if ('kind' in own) return own;
  const leftAt = await endOfTimeline(copy, own, primary, run);
  if (typeof leftAt !== 'string') return leftAt;
  if (own.wasReplica) return differs('it could not follow the primary as a replica');
  if (!own.isShutDown)
    return differs(
      'it was not shut down cleanly as a primary, so it may have commits that the primary lacks',
    );
  if (positionOf(leftAt) <= positionOf(own.position)) return differs(lacksText(leftAt, own));
  return await compareRecords(copy, own, run);
}

/** Why a running replica can never follow the primary; undefined: that is not proven. */
export async function divergenceOfReplica(
  copy: PgsqlCopy,
  signal?: AbortSignal,
): Promise<string | undefined> {
  const run = await runnerFor(copy, signal);
  const server = await findServer(copy.dataDirectory);
  if (typeof run === 'string' || typeof server === 'string') return undefined;
  const local = `host='${server.socketDirectory}' port=${server.port} dbname=template1 replication=database`;
  // The position is read first: one of a later timeline would look like a divergence.
  const questions = ['-c', replayQuestion, '-c', 'IDENTIFY_SYSTEM'];
  const end = await run(copy.psql, '-XqAtw', '-d', local, ...questions);
  const [position, segmentBytes = '', isStarved, system, timeline] = end.stdout.split(/[|\n]/);
  if (end.exitCode !== 0 || !position || !system) return undefined;
  const own = { system, timeline: Number(timeline), position };
  const primary = await placeOfPrimary(copy, run);
  if ('kind' in primary) return undefined;
  const leftAt = await endOfTimeline(copy, own, primary, run);
  if (typeof leftAt !== 'string') return undefined;
  if (positionOf(leftAt) < positionOf(position))
    return primary.timeline > own.timeline ? lacksText(leftAt, own) : undefined;
  if (isStarved !== 't') return undefined;
  const found = await compareRecords(copy, segmentAt(own, BigInt(segmentBytes)), run);
  return found.kind === 'differs' && found.isRemoved ? found.why : undefined;
}

/** The beginning of the segment that has a position. A replica asks its primary for whole segments. */
function segmentAt({ timeline, position }: WalPlace, segmentBytes: bigint): WalRecord {
  const start = positionOf(position) - (positionOf(position) % segmentBytes);
  const numbers = [timeline, start >> 32n, (start & 0xffff_ffffn) / segmentBytes];
  const segment = numbers.map((it) => it.toString(16).toUpperCase().padStart(8, '0')).join('');
  return { position: positionText(start), segment, segmentBytes };
}

function lacksText(leftAt: string, { position }: WalPlace): string {
  return `the primary lacks the end of its WAL (from ${leftAt} to ${position})`;
}

/** Runs programs as the owner of the data; a text says why that is not possible. */
export async function runnerFor(
  copy: PgsqlCopy,
  signal: AbortSignal | undefined,
): Promise<Run | string> {
  const owner = await lookUpUser(copy.owner);
  if (typeof owner === 'string') return owner;
  return (...argv) =>
    runProgram(asUser(owner, argv), {
      // Without a value libpq looks for .pgpass in the home directory of the owner.
      env: { ...copy.environment, HOME: '' },
      timeoutMs: TIMEOUT_MS,
      endsWithParent: true,
      ...(signal === undefined ? {} : { signal }),
    });
}

async function finalCheckpoint(copy: PgsqlCopy, run: Run): Promise<FinalCheckpoint | Comparison> {
  const end = await run(join(copy.programDirectory, 'pg_controldata'), copy.dataDirectory);
  if (end.exitCode === 1) return doubtful(`its data cannot be read (${errorOf(end)})`);
  if (end.exitCode !== 0) return unknown(endText(end));
  // pg_controldata prints the values of a damaged file too, after a warning.
  if (/^WARNING/m.test(end.stdout + end.stderr)) return doubtful('its pg_control is damaged');
  const field = (name: string): string =>
    new RegExp(`^${name}: *(.*)$`, 'm').exec(end.stdout)?.[1] ?? '';
  return {
    isShutDown: field('Database cluster state') === 'shut down',
    wasReplica: field('Database cluster state') === 'shut down in recovery',
    system: field('Database system identifier'),
    timeline: Number(field("Latest checkpoint's TimeLineID")),
    position: field('Latest checkpoint location'),
    segment: field("Latest checkpoint's REDO WAL file"),
    segmentBytes: BigInt(field('Bytes per WAL segment')),
  };
}

async function askPrimary(
  copy: PgsqlCopy,
  command: string,
  run: Run,
): Promise<string | Comparison> {
  const { psql, connection, primaryHost } = copy;
  const end = await run(psql, '-XqAtw', '-d', `${connection} replication=true`, '-c', command);
  if (end.exitCode === 0) return end.stdout;
  return unknown(`no primary answers at ${primaryHost} (${errorOf(end)})`);
}

async function placeOfPrimary(copy: PgsqlCopy, run: Run): Promise<WalPlace | Comparison> {
  const answer = await askPrimary(copy, 'IDENTIFY_SYSTEM', run);
  if (typeof answer !== 'string') return answer;
  const [system = '', timeline, position = ''] = answer.trim().split('|');
  return { system, timeline: Number(timeline), position };
}

/** The position up to which the primary has followed the timeline of the copy. */
async function endOfTimeline(
  copy: PgsqlCopy,
  own: WalPlace,
  { system, timeline, position }: WalPlace,
  run: Run,
): Promise<string | Comparison> {
  if (system !== own.system)
    return doubtful(`the server at ${copy.primaryHost} has another database`);
  if (timeline < own.timeline) return doubtful('the primary has an older timeline');
  if (timeline === own.timeline) return position;
  const history = await askPrimary(copy, `TIMELINE_HISTORY ${timeline}`, run);
  if (typeof history !== 'string') return history;
  // The name of the file and a bar, then a line for each earlier timeline: number, end, reason.
  const leftAt = new RegExp(`(?:^|\\|)${own.timeline}\\t(\\S+)`, 'm').exec(history)?.[1];
  return leftAt ?? doubtful(`the primary never had its timeline ${own.timeline}`);
}

/**
 * Numbers of timelines are not unique: two replicas that were promoted without knowing of each other choose the same. So
 * the records themselves are compared. This also shows that the primary still has the WAL that the copy needs next.
 */
async function compareRecords(
  { programDirectory, dataDirectory, connection }: PgsqlCopy,
  { position, segment, segmentBytes }: WalRecord,
  run: Run,
): Promise<Comparison> {
  const offset = positionOf(position) % segmentBytes;
  const bytes = offset + RECORD_BYTES < segmentBytes ? offset + RECORD_BYTES : segmentBytes;
  const last = positionText(positionOf(position) - offset + bytes - 1n);
  const receiver = join(programDirectory, 'pg_receivewal');
  const own = join(dataDirectory, 'pg_wal', segment);
  const end = await run(
    'sh',
    '-c',
    compareScript,
    'sh',
    receiver,
    connection,
    own,
    last,
    `${bytes}`,
  );
  if (end.exitCode === 0) return { kind: 'contained', position };
  if (end.exitCode === 1) return differs(`its WAL differs from that of the primary in ${segment}`);
  // The primary speaks its own language, but names the file that it has removed.
  const isRemoved = end.exitCode === NOT_FETCHED && /\b[0-9A-F]{24}\b/.test(end.stderr);
  if (isRemoved)
    return {
      kind: 'differs',
      why: `the primary no longer has the WAL since ${position}`,
      isRemoved,
    };
  return unknown(`the WAL of the primary cannot be read (${errorOf(end)})`);
}

/** A position in the WAL (LSN), such as `0/3000028`, as a number of bytes. */
export function positionOf(text: string): bigint {
  const [high = '', low = ''] = text.split('/');
  return (BigInt(`0x${high}`) << 32n) + BigInt(`0x${low}`);
}

function positionText(position: bigint): string {
  return `${(position >> 32n).toString(16)}/${(position & 0xffff_ffffn).toString(16)}`;
}

/** The error of a program of PostgreSQL, without the hints that follow it. */
export function errorOf(end: ProgramEnd): string {
  return /^\w+: (?:error|fatal): (.*)$/m.exec(end.stderr)?.[1] ?? endText(end);
}

function differs(why: string): Comparison {
  return { kind: 'differs', why };
}

function doubtful(why: string): Comparison {
  return { kind: 'differs', why, needsPerson: true };
}

function unknown(why: string): Comparison {
  return { kind: 'unknown', why };
}
