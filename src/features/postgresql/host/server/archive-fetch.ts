/*
 * A replica whose source no longer has the WAL that it needs may get it from the archive. An archive also has WAL that no later primary
 * has, so the replica gets only files of the source's own history which the log knows to be archived, and it is unproven meanwhile (D8).
 */

import { quoted } from '../../../../model/text/shell-words.ts';
import type { Archive } from '../../model/archive/archive.ts';
import { common } from '../../model/archive/ranges.ts';
import { nameOf, numberOf, segmentAt } from '../../model/archive/wal-names.ts';

/** `oldest`: the first file that the source still has, without its timeline. Undefined: the archive cannot close the gap. */
export function guardedRestore(
  command: string,
  archive: Pick<Archive, 'owed' | 'segmentBytes' | 'timelines'>,
  position: number,
  oldest: string,
): string | undefined {
  const first = segmentAt(archive, position);
  const end = numberOf(archive, `00000000${oldest}`) ?? 0;
  if (first >= end || common(archive.owed, [[first, end]]).length > 0) return undefined;
  const starts = archive.timelines.map(({ start }) => segmentAt(archive, start));
  const edges = [...new Set([first, ...starts.filter((it) => it > first && it < end), end])];
  const tests = edges
    .slice(1)
    .map((to, at) => [edges[at] ?? first, to - 1].map((it) => nameOf(archive, it)))
    .map(([from, to]) => `f >= "x${from}" && f <= "x${to}"`);
  // PostgreSQL would shut down after the exit code 127 of a misspelled program.
  return `LC_ALL=C awk -v f=x%f 'BEGIN { exit !(length(f) == 25 && (${tests.join(' || ')})) }' && sh -c ${quoted(command)} || exit 1`;
}
