import { lackOfRoom } from '../../model/room.ts';
import { rescueUnarchived } from '../archive/rescue.ts';
import {
  besideScript,
  directScript,
  exchangeScript,
  keepScript,
  renameScript,
  tidyScript,
} from './copy-scripts.ts';
import { hasUserFiles } from './disk-state.ts';
import { placeBeside } from './places.ts';
import { type Progress, type Repair, runRepair, timeText } from './repairs.ts';
import { measureDisks } from './room.ts';
import { ENDLESS_MS, type Server } from './server.ts';

type Copy = Extract<Repair, { readonly kind: 'copy' }>;

/** After a failure the note says whether the previous data is still whole. */
export async function copy(server: Server, step: Copy, progress: Progress): Promise<void> {
  const { installation, note, around } = server;
  const { source, label, old } = step;
  const { hasFiles, identity } = await server.disk();
  const hasData = hasFiles && !note.isBroken;
  const isOwn = server.noteFor(identity).label?.set === label.set;
  const isGivenUp = around.set()?.discarded?.includes(around.self);
  if (hasData && old !== 'keep' && !isOwn && !isGivenUp && (await hasUserFiles(installation)))
    throw new Error('it has data that holdfast has not copied');
  await rescueUnarchived(server, progress.signal);
  const { tablespaces } = await server.askSource(source);
  const version = String(installation.version);
  const words = [await server.placeOf(source), server.slotOf(source.key), version, ...tablespaces];
  // Even the rest of an interrupted rewind stays if there is room: it may be all that is left if the source fails.
  const isHeld = hasData
    ? old === 'hold'
    : identity !== undefined && !isGivenUp && (await fitsBeside(server));
  if (isHeld) {
    await removeLeftovers(server, tablespaces);
    try {
      await runRepair(server, besideScript, words, progress);
      // The source must have had its term to the end, or the data may be of a later one.
      await server.askSource(source);
    } catch (error) {
      await removeLeftovers(server, tablespaces);
      throw error;
    }
    await server.amend({ isBroken: true });
    await installation.sh(exchangeScript, [version]);
    return;
  }
  if (hasData && old === 'keep') await keep(server, progress);
  await server.amend({ isBroken: true });
  progress.onCleared();
  await runRepair(server, directScript, words, progress);
  await server.askSource(source);
}

/** Removes what a full copy has left inside the data of a server. */
export async function removeLeftovers(
  { installation }: Server,
  tablespaces: readonly string[] = [],
): Promise<void> {
  const words = [String(installation.version), ...tablespaces];
  await installation.sh(tidyScript, words, { timeoutMs: ENDLESS_MS });
}

async function fitsBeside({ installation }: Server): Promise<boolean> {
  const isWhole = (await installation.sh('[ -d "$PGDATA/pg_wal/" ] || echo no')) === '';
  return isWhole && lackOfRoom(await measureDisks(installation), 0) === undefined;
}

async function keep(server: Server, progress: Progress): Promise<void> {
  const { installation } = server;
  const time = timeText();
  const way = (await installation.sh(renameScript, [time])).trim();
  if (way === '') return;
  const place =
    way === 'below'
      ? `${await placeBeside(installation, 'before')}/`
      : `${installation.dataDirectory}.before-`;
  await installation.sh(keepScript, [place + time, `${place}unfinished`], {
    timeoutMs: ENDLESS_MS,
    signal: progress.signal,
  });
}
