import { rescueUnarchived } from '../archive/rescue.ts';
import { positionIn, segmentName } from './disk-state.ts';
import { placeBeside } from './places.ts';
import { type Progress, type Repair, runRepair, timeText } from './repairs.ts';
import { ENDLESS_MS, type Server } from './server.ts';

type Rewind = Extract<Repair, { readonly kind: 'rewind' }>;

/** D9: pg_rewind cannot repair this data, which it has not touched. */
export class Unrewindable extends Error {}

/** Saves the WAL from the segment `$1` to `$2` as `$3` in the directory `$4`, and keeps the last five of those. */
const saveScript = `umask 077; place=$4; mkdir -p "$place/.new"; cd "$PGDATA/pg_wal"
rm -f "$place"/.new/*
ls | awk -v from="x$1" -v to="x$2" '/history$/ || (length == 24 && "x" substr($0, 9) >= from && "x" substr($0, 9) <= to)' |
  xargs cp -t "$place/.new"
cd "$place"; sync .new/*; rm -rf ./*-"\${3#*-}"; mv .new "$3"; sync .
ls -d [0-9]*T*Z-* | head -n -5 | xargs rm -rf`;

const rewindScript =
  'exec pg_rewind -D "$PGDATA" --source-server="$1" --no-ensure-shutdown --progress $2';

/** pg_rewind prints this when it has compared the two, before it changes a file. */
const planned = 'need to copy';
/** Any other error of pg_rewind is about the files or the settings, so another attempt would meet it again. */
const passing =
  /connect|could not (fetch|send|run|execute|prepare|receive|set up)|unexpected result|permission denied for|shut down cleanly|No space left/i;

/** pg_rewind reads the timeline of the source, and the end of our WAL, from control files. A checkpoint makes them current. */
export async function prepareRewind(
  server: Server,
  { source }: Rewind,
  { signal }: Progress,
): Promise<void> {
  await Promise.all([
    server.askOf(source, 'checkpoint', { timeoutMs: ENDLESS_MS, signal }),
    server.session.checkpoint(ENDLESS_MS),
  ]);
}

/** `end`: where the WAL of this copy ends. After a failure the note says whether the data is still whole. */
export async function rewind(
  server: Server,
  step: Rewind,
  end: number,
  progress: Progress,
): Promise<void> {
  const { installation } = server;
  const place = await server.placeOf(step.source);
  await tryRewind(server, place, step.fork, progress);
  await rescueUnarchived(server, progress.signal, end);
  const { segmentBytes } = await server.disk();
  const range = [step.fork, end].map((it) => segmentName(it, segmentBytes));
  const name = `${timeText()}-${step.fork.toString(16)}`;
  const words = [...range, name, await placeBeside(installation, 'diverged')];
  await installation.sh(saveScript, words, { timeoutMs: ENDLESS_MS, signal: progress.signal });
  await server.amend({ isBroken: true });
  let said = '';
  await runRepair(server, rewindScript, [place, ''], progress, (piece) => {
    if (said.length < 10_000) said += piece;
  }).catch(async (error: Error) => {
    if (!said.includes(planned) && said.includes('error:'))
      await server.amend({ isBroken: undefined });
    throw error;
  });
  // The source must have had its term to the end, or the data may be of a later one.
  await server.askSource(step.source);
}

/** Throws unless a dry run gets as far as the first change. */
async function tryRewind(
  server: Server,
  place: string,
  fork: number,
  progress: Progress,
): Promise<void> {
  let said = '';
  await runRepair(server, rewindScript, [place, '--dry-run'], progress, (piece, end) => {
    said += piece;
    if (said.includes(planned)) end();
  }).catch((error: Error) => {
    const isLasting = error.message.startsWith('pg_rewind: error:') && !passing.test(error.message);
    throw isLasting ? new Unrewindable(error.message) : error;
  });
  // pg_rewind compares the numbers of timelines, and two primaries can have used the same one.
  const found = positionIn(/diverged at .*/.exec(said)?.[0]) ?? Infinity;
  if (found > fork || !said.includes(planned))
    throw new Unrewindable('pg_rewind has not found where the WAL diverges');
}
