import { type LevelChange, levelChanges } from './level-changes.ts';

/** The rows of the levels above `from` up to `to`, newest first. */
export function rowsBetween(
  from: number,
  to: number,
): readonly (LevelChange & { readonly level: number })[] {
  return levelChanges
    .filter(({ level }) => level > from && level <= to)
    .flatMap(({ level, changes }) => changes.map((row) => ({ ...row, level })));
}

/** What an upgrade from one feature level to another changes: one sentence for each change, without a full stop. */
export function changesBetween(from: number, to: number): readonly string[] {
  return rowsBetween(from, to).map(({ change }) => plainText(change).replace(/\. .*/, ''));
}

/** Markdown as text for a terminal. */
export function plainText(markdown: string): string {
  return markdown
    .replaceAll(/\[([^\]]+)\]\([^)]+\)/g, '$1')
    .replaceAll(/`([^`]*)`|\*\*/g, (_, code?: string) => (code === undefined ? '' : `"${code}"`));
}
