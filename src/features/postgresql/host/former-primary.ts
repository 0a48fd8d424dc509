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

/** `contained`: the primary has everything of the copy. `differs`: that can never be proven. `unknown`: not now. */
export type Comparison =
  | { readonly kind: 'contained'; readonly position: string }
  | { readonly kind: 'differs' | 'unknown'; readonly why: string };

/** The last record of a server that was shut down. */
interface FinalCheckpoint {
  readonly system: string;
  readonly timeline: number;
  readonly position: string;
  readonly segment: string;
  readonly segmentBytes: bigint;
}

type Run = (...argv: readonly string[]) => Promise<ProgramEnd>;

/** Less than any checkpoint record, and more than its header with the checksum, also across the end of a page. */
const RECORD_BYTES = 64n;
const TIMEOUT_MS = 15_000;
const NOT_FETCHED = 3;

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
  const owner = await lookUpUser(copy.owner);
  if (typeof owner === 'string') return unknown(owner);
  const run: Run = (...argv) =>
    runProgram(asUser(owner, argv), {
      // Without a value libpq looks for .pgpass in the home directory of the owner.
      env: { ...copy.environment, HOME: '' },
      timeoutMs: TIMEOUT_MS,
      endsWithParent: true,
      ...(signal === undefined ? {} : { signal }),
    });
  const own = await finalCheckpoint(copy, run);
  if ('kind' in own) return own;
  return (await compareHistory(copy, own, run)) ?? (await compareRecords(copy, own, run));
}

async function finalCheckpoint(copy: PgsqlCopy, run: Run): Promise<FinalCheckpoint | Comparison> {
  const end = await run(join(copy.programDirectory, 'pg_controldata'), copy.dataDirectory);
  if (end.exitCode === 1) return differs(`its data cannot be read (${errorOf(end)})`);
  if (end.exitCode !== 0) return unknown(endText(end));
  // pg_controldata prints the values of a damaged file too, after a warning.
  if (/^WARNING/m.test(end.stdout + end.stderr)) return differs('its pg_control is damaged');
  const field = (name: string): string =>
    new RegExp(`^${name}: *(.*)$`, 'm').exec(end.stdout)?.[1] ?? '';
  if (field('Database cluster state') !== 'shut down') {
    return differs('it was not shut down cleanly, so it may have commits that the primary lacks');
  }
  return {
    system: field('Database system identifier'),
    timeline: Number(field("Latest checkpoint's TimeLineID")),
    position: field('Latest checkpoint location'),
    segment: field("Latest checkpoint's REDO WAL file"),
    segmentBytes: BigInt(field('Bytes per WAL segment')),
  };
}

/** Undefined: the primary has followed the timeline of the copy beyond its last record. */
async function compareHistory(
  { psql, connection, primaryHost }: PgsqlCopy,
  own: FinalCheckpoint,
  run: Run,
): Promise<Comparison | undefined> {
  const ask = (command: string): Promise<ProgramEnd> =>
    run(psql, '-XqAtw', '-d', `${connection} replication=true`, '-c', command);
  const noAnswer = (end: ProgramEnd): Comparison =>
    unknown(`no primary answers at ${primaryHost} (${errorOf(end)})`);
  const identity = await ask('IDENTIFY_SYSTEM');
  if (identity.exitCode !== 0) return noAnswer(identity);
  const [system, timeline, present] = identity.stdout.trim().split('|');
  if (system !== own.system) return differs(`the server at ${primaryHost} has another database`);
  if (Number(timeline) < own.timeline) return differs('the primary has an older timeline');
  let leftAt = present;
  if (Number(timeline) > own.timeline) {
    const history = await ask(`TIMELINE_HISTORY ${timeline}`);
    if (history.exitCode !== 0) return noAnswer(history);
    // The name of the file and a bar, then a line for each earlier timeline: number, end, reason.
    leftAt = new RegExp(`(?:^|\\|)${own.timeline}\\t(\\S+)`, 'm').exec(history.stdout)?.[1];
  }
  if (leftAt === undefined) return differs(`the primary never had its timeline ${own.timeline}`);
  if (positionOf(leftAt) > positionOf(own.position)) return undefined;
  return differs(`the primary lacks the end of its WAL (from ${leftAt} to ${own.position})`);
}

/**
 * Numbers of timelines are not unique: two replicas that were promoted without knowing of each other choose the same. So
 * the records themselves are compared. This also shows that the primary still has the WAL that the copy needs next.
 */
async function compareRecords(
  { programDirectory, dataDirectory, connection }: PgsqlCopy,
  { position, segment, segmentBytes }: FinalCheckpoint,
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
  if (isRemoved) return differs(`the primary no longer has the WAL since ${position}`);
  return unknown(`the WAL of the primary cannot be read (${errorOf(end)})`);
}

/** A position in the WAL (LSN), such as `0/3000028`, as a number of bytes. */
function positionOf(text: string): bigint {
  const [high = '', low = ''] = text.split('/');
  return (BigInt(`0x${high}`) << 32n) + BigInt(`0x${low}`);
}

function positionText(position: bigint): string {
  return `${(position >> 32n).toString(16)}/${(position & 0xffff_ffffn).toString(16)}`;
}

/** The error of a program of PostgreSQL, without the hints that follow it. */
function errorOf(end: ProgramEnd): string {
  return /^\w+: (?:error|fatal): (.*)$/m.exec(end.stderr)?.[1] ?? endText(end);
}

function differs(why: string): Comparison {
  return { kind: 'differs', why };
}

function unknown(why: string): Comparison {
  return { kind: 'unknown', why };
}
