/* Lists the WAL of a server, whether it runs or not. */

import { isSameData } from '../../../../base/same-data.ts';
import type { LedTerm, Mark, SavedFile, Stock } from '../../model/archive/protocol.ts';
import type { Timeline } from '../../model/archive/wal-names.ts';
import { positionIn } from '../server/disk-state.ts';
import type { Server } from '../server/server.ts';

declare module '../server/note-file.ts' {
  interface Note {
    /** The last terms in which the data was a primary that archives. A repair ends them, because it replaces the marks. */
    readonly ledTerms?: readonly LedTerm[] | undefined;
  }
}

/** The copy that makes a replica is a base backup too, but no restore can begin with it. It has this label. */
const OWN_LABEL = 'holdfast';

/** `$1`: the history file of a primary, or nothing. `$2`: the control file is needed. The last line shows that the list is whole. */
const script = `if cd "$PGDATA.unarchived" 2>/dev/null; then find . -path './[0-9]*' -type f -printf 'saved %P\\n'; fi
if cd "$PGDATA/pg_wal" 2>/dev/null; then
  find . -ignore_readdir_race -maxdepth 1 -name '[0-9A-F]*' -printf 'file %f\\n'
  find archive_status -ignore_readdir_race -name '*.ready' -printf 'ready %f %Ts\\n' -o -name '*.done' -printf 'done %f\\n'
  [ ! -f "$1" ] || sed 's/^/history /' "$1"
  [ -z "$1" ] || grep -sLxE 'LABEL: ${OWN_LABEL}' ./*.backup | xargs -r grep -sh '^START WAL' | sed 's/^/backup /'
  [ -z "$2" ] || pg_controldata | sed 's/^/control /'
fi
echo end`;

/** A repair or a promotion has changed the data in the meantime. That is no failure of the archive. */
export class Outdated extends Error {}

export interface Position {
  readonly identity: string;
  readonly position: number;
  /** Null for a replica. */
  readonly timeline: string | null;
}

export interface Listing extends Stock {
  /** When each file that waits for the archiver got its mark, in seconds since 1970. */
  readonly readySince: ReadonlyMap<string, number>;
  /** These two are known only for a primary. */
  readonly timelines: readonly Timeline[];
  readonly backupAt: number | undefined;
}

/** `live` must be older than the call. `reached`: a position that a stopped server is known to have. */
export async function takeStock(
  server: Server,
  live: Position | undefined,
  reached: number = 0,
): Promise<Listing> {
  const before = dataMark(server);
  const words = [live?.timeline ? `${live.timeline}.history` : '', live ? '' : 'yes'];
  const text = await server.installation.sh(script, words);
  if (!text.endsWith('end\n')) throw new Error('pg_wal has too many files');
  if (!isSameData(before, dataMark(server))) throw new Outdated('its data has changed');
  const lines = (kind: string): readonly string[] =>
    text.match(new RegExp(`(?<=^${kind} ).*\\S.*`, 'gm')) ?? [];
  const control = (name: string): string | undefined => lines(`control ${name}:`)[0]?.trim();
  const note = server.noteFor(live?.identity ?? control('Database system identifier'));
  const known = ['Latest checkpoint location', 'Minimum recovery ending location'].map(
    (name) => positionIn(control(name)) ?? 0,
  );
  // A stopped primary has all that its successor has got from it.
  const end = live?.position ?? (note.leads ? Infinity : Math.max(reached, ...known));
  const readySince = new Map(
    lines('ready').map((line) => [line.split('.ready')[0] ?? '', Number(line.split(' ')[1])]),
  );
  const done = new Set(lines('done'));
  const markOf = (name: string): Mark =>
    readySince.has(name) ? 'ready' : done.has(`${name}.done`) ? 'done' : 'none';
  const backups = lines('backup').flatMap((line) => positionIn(line) ?? []);
  return {
    label: note.isProven ? note.label : undefined,
    end: Math.min(end, note.strayedAt ?? Infinity),
    ledTerms: note.ledTerms ?? [],
    files: new Map(lines('file').map((name) => [name, markOf(name)])),
    saved: lines('saved').flatMap((path) => savedAt(path) ?? []),
    readySince,
    timelines: live?.timeline ? timelinesIn(lines('history'), live.timeline) : [],
    backupAt: backups.length > 0 ? Math.max(...backups) : undefined,
  };
}

/** It changes before a repair touches pg_wal. */
export function dataMark({ note }: Server): unknown {
  return [note.identity, note.label, note.isProven, note.isBroken, note.strayedAt];
}

/** The path below `$PGDATA.unarchived`. */
export function savedPath({ term, name, isDone }: SavedFile): string {
  return `${term}/${name}${isDone ? '.done' : ''}`;
}

function savedAt(path: string): SavedFile | undefined {
  const [, term, name, done] = /^(\d+)\/([\dA-F]{24})(\.done)?$/.exec(path) ?? [];
  return name === undefined ? undefined : { term: Number(term), name, isDone: done !== undefined };
}

/** Each line of a history file has an ancestor, and the position at which the next timeline begins. */
export function timelinesIn(history: readonly string[], own: string): readonly Timeline[] {
  const entries = history.filter((line) => /^\s*\d/.test(line));
  const ids = [...entries.map((line) => Number.parseInt(line, 10)), Number.parseInt(own, 16)];
  return ids.map((id, at) => ({ id, start: positionIn(entries[at - 1]) ?? 0 }));
}
