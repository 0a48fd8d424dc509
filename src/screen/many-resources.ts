import type { StatusProblem } from '../api/status-problem.ts';
import type { ResourceView } from '../api/view/resource-view.ts';
import { needsAttention } from './brief-tables.ts';

/** With more rows than this, `status` leaves out the members of healthy groups. */
export const ROWS_MAX = 24;
/** Rows for the resources that need attention, even if the screen is full. */
const TROUBLED_ROWS_MIN = 6;

export interface FewRows {
  readonly views: readonly ResourceView[];
  /** A line about the resources that are left out; undefined: each has a row. */
  readonly rest: string | undefined;
}

/** Those that need attention come first, with their members if all of them fit. Each other one gets at most one row. */
export function fewRows(
  views: readonly ResourceView[],
  problems: readonly StatusProblem[],
  rows: number,
): FewRows {
  const named = new Set(problems.map(({ about }) => about?.split(':')[0]));
  const isTroubled = (tree: readonly ResourceView[]): boolean =>
    tree.some((it) => needsAttention(it) || named.has(it.name));
  const trees = treesOf(views);
  const troubled = trees.filter(isTroubled);
  const calm = trees.filter((it) => !isTroubled(it));
  const room = Math.max(rows, TROUBLED_ROWS_MIN);
  const first = troubled.flat().length <= room ? troubled.flat() : topsOf(troubled).slice(0, room);
  const last = topsOf(calm).slice(0, Math.max(0, rows - first.length));
  const hiddenTroubled = Math.max(0, troubled.length - room);
  const hidden = hiddenTroubled + calm.length - last.length;
  const how =
    hiddenTroubled === 0 ? ' without a problem' : `, of which ${hiddenTroubled} need attention`;
  return {
    views: [...first, ...last],
    rest: hidden === 0 ? undefined : `… and ${hidden} more${how}: holdfast resource list`,
  };
}

function treesOf(views: readonly ResourceView[]): readonly (readonly ResourceView[])[] {
  const trees: ResourceView[][] = [];
  for (const view of views) {
    if (view.depth === 0) trees.push([view]);
    else trees.at(-1)?.push(view);
  }
  return trees;
}

function topsOf(trees: readonly (readonly ResourceView[])[]): readonly ResourceView[] {
  return trees.flatMap((tree) => tree.slice(0, 1));
}
