import { spanText } from '../../../model/text/duration.ts';
import type { Paint } from '../../../screen/paint.ts';
import { cut } from '../../../screen/safe-text.ts';
import type { Screen } from '../../../screen/status-screen.ts';
import { type Row, tableLines } from '../../../screen/table.ts';
import { partCount, partSet, withoutParts } from '../model/part-set.ts';
import type { ArrayRun, EndedParts, PartEnd } from '../model.ts';

export interface PartCounts {
  readonly total: number;
  readonly done: number;
  readonly failed: number;
  readonly running: number;
  /** The nodes that have parts. */
  readonly nodes: number;
}

export function countParts({ parts, spread }: ArrayRun): PartCounts {
  const total = partCount(parts.only);
  const failed = partCount(spread.failed);
  const busy = spread.nodes.filter(({ taken }) => taken.length > 0);
  const held = busy.flatMap(({ taken }) => taken.map((item) => partCount(item.parts)));
  const running = held.reduce((sum, count) => sum + count, 0);
  const done = total - failed - running - partCount(spread.waiting);
  return { total, done, failed, running, nodes: busy.length };
}

/** `120 of 200 parts done, 2 failed`. */
export function countsText({ total, done, failed }: PartCounts): string {
  return `${done} of ${total} parts done${failed === 0 ? '' : `, ${failed} failed`}`;
}

const BAR_MAX = 24;
/** A shorter bar says nothing. */
const BAR_MIN = 8;

/** One line that fits a terminal: a bar, and as much text as there is room for. */
export function progressText(
  counts: PartCounts,
  ranMs: number,
  width: number,
  paint: Paint,
): string {
  const short = countsText(counts);
  const where = counts.nodes === 1 ? 'on 1 node' : `on ${counts.nodes} nodes`;
  const long = `${short}, ${where}, ${spanText(ranMs)}`;
  // The last column stays empty: some terminals begin a new line there.
  const roomFor = (text: string): number => width - 2 - text.length;
  const text = roomFor(long) >= BAR_MIN ? long : short;
  if (roomFor(text) < BAR_MIN) return cut(text, Math.max(1, width - 1));
  return `${barOf(counts, Math.min(BAR_MAX, roomFor(text)), paint)} ${text}`;
}

function barOf({ total, done, failed }: PartCounts, width: number, paint: Paint): string {
  const good = Math.floor((done / total) * width);
  const bad = Math.min(width - good, Math.ceil((failed / total) * width));
  const rest = '░'.repeat(width - good - bad);
  return `${paint('good', '█'.repeat(good))}${paint('bad', '█'.repeat(bad))}${rest}`;
}

/** The parts of a run that failed, with the node of each one. */
export function failedPartLines(
  failures: readonly (PartEnd & { readonly node: string })[],
  { width, paint }: Screen,
): readonly string[] {
  const rows = failures.map(({ part, node, durationMs, outcome, exitCode, reason }): Row => {
    const how = exitCode === undefined ? outcome.replace('-', ' ') : `exit code ${exitCode}`;
    return [String(part), node, spanText(durationMs), { text: how, mood: 'bad' }, reason];
  });
  return tableLines(['PART', 'NODE', 'TIME', 'RESULT', 'LAST LINE'], rows, width, paint);
}

/**
 * The parts of a run that did not succeed, and whose end no node has reported; undefined: there are none. The output of a
 * part is only on its node, which may be down.
 */
export function unlistedPartsText(
  ended: EndedParts | undefined,
  listed: readonly Pick<PartEnd, 'part'>[],
): string | undefined {
  if (ended === undefined) return undefined;
  const { run, done, left } = ended;
  const unlisted =
    left === undefined ? undefined : withoutParts(left, partSet(listed.map(({ part }) => part)));
  const count = unlisted === undefined ? run - done - listed.length : partCount(unlisted);
  if (count <= 0) return undefined;
  const [word, they, their] = count === 1 ? ['part', 'it', 'its'] : ['parts', 'they', 'their'];
  const which = unlisted === undefined ? `${count} ${word}` : `${word} ${unlisted}`;
  return `no record of ${which}: ${they} did not run, or ${their} node does not answer`;
}
