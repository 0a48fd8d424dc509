import { safeText } from '../../../screen/safe-text.ts';
import type { Screen } from '../../../screen/status-screen.ts';
import { type Row, tableLines } from '../../../screen/table.ts';
import { type MirrorStatus, mirrorText } from '../problems.ts';

/** The mirrors in `holdfast site status`. */
export function mirrorLines(
  mirrors: readonly MirrorStatus[],
  wallMs: number,
  { width, paint }: Pick<Screen, 'width' | 'paint'>,
): readonly string[] {
  if (mirrors.length === 0) return [];
  const rows = mirrors.map((it): Row => {
    const mood = it.state === 'original' || it.state === 'current' ? 'good' : 'warn';
    const state = { text: mirrorText(it, wallMs), mood } as const;
    return [it.mirror, safeText(it.data), it.from, state, it.node ?? '-'];
  });
  const notes = mirrors.flatMap(({ mirror, state, trouble }) => {
    if (state === 'has-own-data') return `to give up that data: holdfast site overwrite ${mirror}`;
    return trouble === undefined ? [] : `${mirror}: ${safeText(trouble)}`;
  });
  const table = tableLines(['MIRROR', 'DATA', 'FROM', 'STATE', 'COPIED BY'], rows, width, paint);
  return ['', ...table, ...(notes.length === 0 ? [] : ['', ...notes])];
}
