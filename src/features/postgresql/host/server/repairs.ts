/* Both ways to replace data run while the server is down, and leave a replica that is not proven yet. */

import type { Step } from '../../model/replicas/protocol.ts';
import { rescueUnarchived } from '../archive/rescue.ts';
import { hasUserFiles, positionIn, segmentName } from './disk-state.ts';
import { placeBeside } from './places.ts';
import { ENDLESS_MS, type Server } from './server.ts';
import { psql } from './session.ts';

export type Repair = Extract<Step, { readonly kind: 'rewind' | 'copy' }>;

export interface Progress {
  readonly signal: AbortSignal;
  percent?: number;
  /** The previous data is kept if that was asked for, and is given up from here on. */
  readonly onCleared: () => void;
}

/** Saves the WAL from the segment `$1` to `$2` as `$3` in the directory `$4`, and keeps the last five of those. */
const saveScript = `umask 077; place=$4; mkdir -p "$place/.new"; cd "$PGDATA/pg_wal"
rm -f "$place"/.new/*
ls | awk -v from="x$1" -v to="x$2" '/history$/ || (length == 24 && "x" substr($0, 9) >= from && "x" substr($0, 9) <= to)' |
  xargs cp -t "$place/.new"
cd "$place"; sync .new/*; rm -rf ./*-"\${3#*-}"; mv .new "$3"; sync .
ls -d [0-9]*T*Z-* | head -n -5 | xargs rm -rf`;

/** Data on a mount point or on several disks cannot be renamed, so it is copied into one directory. */
const keepScript = `cd "$PGDATA"; kept=$PGDATA.before-$1
if ! mountpoint -q . && [ ! -L "$PGDATA" ] && [ ! -L pg_wal ] && [ -z "$(ls pg_tblspc)" ]; then exec mv -T "$PGDATA" "$kept"; fi
rm -rf "$PGDATA.keeping"; cp -aLT . "$PGDATA.keeping"; sync -f "$PGDATA.keeping"; mv -T "$PGDATA.keeping" "$kept"`;

/** The new copy is assumed to be as large as the present one. */
const roomScript = `place=\${PGDATA%/*}/
[ -w "$place" ] || { echo "the owner of the server cannot write to $place"; exit; }
needed=$(du -skL "$PGDATA" 2>/dev/null | cut -f1) free=$(df -kP "$place" | awk 'END { print $4 }')
[ "$needed" -lt "$free" ] || echo "that needs $((needed / 1024)) MiB in $place, and $((free / 1024)) MiB are free"`;

/** Until the copy is complete, links in the configuration directory remember where it writes WAL and tablespaces, for the next attempt. */
const copyScript = `umask 077; mkdir -p "$PGDATA"; cd "$PGDATA"; link=$ETC/holdfast.pg_wal
[ ! -L pg_wal ] || ln -sfn "$(readlink -f pg_wal)" "$link"
source=$1 slot=$2 version=$3; shift 3
rm -rf pg_tblspc/*/PG_"$version"_* "$ETC"/holdfast.space-*/PG_"$version"_*
find . -mindepth 1 -delete
for space; do [ -n "$(ls -A "$space" 2>/dev/null)" ] || ln -sfn "$space" "$ETC/holdfast.space-$((count += 1))"; done
set -- -d "$source" -S "$slot"
[ ! -L "$link" ] || { find "$link/" -mindepth 1 -delete; set -- "$@" --waldir="$(readlink "$link")"; }
exec pg_basebackup -D "$PGDATA" -w -c fast -X stream --no-manifest --progress "$@"`;

/** Why the present data cannot be kept beside a new copy. */
export async function whyNotKept(server: Server): Promise<string | undefined> {
  if (server.note.isBroken || !(await server.disk()).hasFiles) return undefined;
  return (await server.installation.sh(roomScript)).trim() || undefined;
}

/** Throws while nothing is changed yet, unless the source can give what the repair needs. Returns its system identifier. */
export async function checkSource(server: Server, { kind, source }: Repair): Promise<string> {
  const { installation, session } = server;
  const { identity } = await server.askSource(source);
  const place = await server.placeOf(source);
  await installation.sh('exec psql -Xqw -o /dev/null -d "$1 replication=true" -c IDENTIFY_SYSTEM', [
    place,
  ]);
  if (kind === 'rewind') {
    // pg_rewind reads the timeline of the source, and the end of our WAL, from control files. A checkpoint makes them current.
    await Promise.all([
      psql(installation, place, 'checkpoint', { timeoutMs: ENDLESS_MS }),
      session.checkpoint(ENDLESS_MS),
    ]);
  }
  return identity;
}

/** `end`: where the WAL of this copy ends. After a failure the note says whether a full copy has to follow. */
export async function rewind(
  server: Server,
  step: Extract<Repair, { kind: 'rewind' }>,
  end: number,
  progress: Progress,
): Promise<void> {
  await rescueUnarchived(server, progress.signal, end);
  const { installation } = server;
  const { segmentBytes } = await server.disk();
  const range = [step.fork, end].map((it) => segmentName(it, segmentBytes));
  const name = `${timeText()}-${step.fork.toString(16)}`;
  await installation.sh(saveScript, [...range, name, await placeBeside(installation, 'diverged')], {
    timeoutMs: ENDLESS_MS,
    signal: progress.signal,
  });
  const place = await server.placeOf(step.source);
  await server.amend({ isBroken: true });
  const said = { text: '' };
  const script =
    'exec pg_rewind -D "$PGDATA" --source-server="$1 dbname=postgres" --no-ensure-shutdown --progress';
  await run(server, script, [place], progress, said).catch(async (error: Error) => {
    const isUntouched = !said.text.includes('need to copy') && /connection/.test(error.message);
    if (isUntouched) await server.amend({ isBroken: undefined });
    throw error;
  });
  // pg_rewind compares the numbers of timelines, and two primaries can have used the same one.
  const fork = positionIn(/diverged at .*/.exec(said.text)?.[0]) ?? Infinity;
  if (fork > step.fork || said.text.includes('no rewind required'))
    throw new Error('pg_rewind has not found where the WAL diverges');
}

export async function copy(
  server: Server,
  step: Extract<Repair, { kind: 'copy' }>,
  progress: Progress,
): Promise<void> {
  await rescueUnarchived(server, progress.signal);
  const { installation, note } = server;
  const { hasFiles, identity } = await server.disk();
  const hasData = hasFiles && !note.isBroken;
  const isOwn = server.noteFor(identity).label?.set === step.label.set;
  if (hasData && step.keeps) await run(server, keepScript, [timeText()], progress);
  else if (hasData && !isOwn && (await hasUserFiles(installation)))
    throw new Error('it has data that holdfast has not copied');
  await server.amend({ isBroken: true });
  progress.onCleared();
  const words = [
    await server.placeOf(step.source),
    server.slotOf(step.source.key),
    String(installation.version),
    ...(await server.askSource(step.source)).tablespaces,
  ];
  await run(server, copyScript, words, progress);
}

/** The source must have had its term to the end, or the data may be of a later one. */
export async function complete(
  server: Server,
  { source, label }: Repair,
  identity: string,
): Promise<void> {
  await server.askSource(source);
  await server.installation.sh(
    'rm -f "$ETC/holdfast.pg_wal" "$ETC"/holdfast.space-*; cd "$PGDATA"; chmod go-w,o-rx .; : >standby.signal; sync .',
  );
  await server.amend({
    identity,
    label,
    isBroken: undefined,
    isProven: undefined,
    leads: undefined,
    strayedAt: undefined,
  });
}

async function run(
  server: Server,
  script: string,
  words: readonly string[],
  progress: Progress,
  said = { text: '' },
): Promise<void> {
  const onOutput = (piece: string): void => {
    if (said.text.length < 10_000) said.text += piece;
    for (const [, percent] of piece.matchAll(/\((\d+)%\)/g)) progress.percent = Number(percent);
  };
  await server.installation.sh(script, words, {
    timeoutMs: ENDLESS_MS,
    signal: progress.signal,
    onOutput,
  });
}

function timeText(): string {
  return new Date().toISOString().replaceAll(/[-:]|\.\d+/g, '');
}
