import { readFileSync } from 'node:fs';
import type { JournalLine, JournalPage, JournalQuery } from '../../api/host-questions.ts';
import { namesOneOf } from '../../model/text/names-in-text.ts';
import { hasSystemd } from '../../runtime/has-systemd.ts';
import { journalKeepers, keptJournalPath, oldJournalPath } from '../../runtime/kept-journal.ts';
import { featureRunners } from '../../runtime/resources/runner.ts';
import type { JournalScope } from './journal-scope.ts';
import { readSystemdLines } from './systemd-lines.ts';

/** Younger lines are left for the next page: two programs write, and the other may be a moment late. */
const SETTLED_MS = 20;
const LOOK_EVERY_MS = 200;

/** One page of what this host's journal has of the cluster. Rejects where it cannot be read. */
export function readJournal(
  runDirectory: string,
  query: JournalQuery,
  scope: JournalScope,
): Promise<JournalPage> {
  if (hasSystemd()) return readSystemdLines(query, scope);
  return readKeptLines(runDirectory, query, scope);
}

/** The journal of a host without one: what heart, agent and containers have kept in memory. */
export async function readKeptLines(
  runDirectory: string,
  query: JournalQuery,
  { names, identifiers }: JournalScope,
): Promise<JournalPage> {
  const endsAt = performance.now() + query.waitMs;
  for (;;) {
    const own = keptLines(runDirectory).filter(
      ({ text }) => names === undefined || namesOneOf(text, names),
    );
    const all = [...own, ...(await resourceLines(runDirectory, identifiers))];
    const page = pageOf(
      all.toSorted((a, b) => a.atMs - b.atMs),
      query,
      Date.now() - SETTLED_MS,
    );
    if (page.lines.length > 0 || performance.now() >= endsAt) return page;
    await new Promise((resolve) => setTimeout(resolve, LOOK_EVERY_MS));
  }
}

function pageOf(
  all: readonly JournalLine[],
  { sinceMs, after, priority, limit }: JournalQuery,
  untilMs: number,
): JournalPage {
  const fromMs = Math.max(sinceMs ?? 0, after === undefined ? 0 : Number(after));
  const fitting = all.filter(
    (line) => line.atMs >= fromMs && line.atMs < untilMs && line.priority <= priority,
  );
  const isNewest = sinceMs === undefined && after === undefined;
  if (isNewest || fitting.length <= limit) {
    const lines = fitting.slice(-limit);
    return { lines, cursor: String(Math.max(untilMs, fromMs)), isEnd: true };
  }
  // All lines of a millisecond go into one page, because the next page begins with the next one.
  const lastMs = fitting[limit - 1]?.atMs ?? 0;
  const lines = fitting.filter(({ atMs }) => atMs <= lastMs);
  return { lines, cursor: String(lastMs + 1), isEnd: lines.length === fitting.length };
}

function keptLines(runDirectory: string): readonly JournalLine[] {
  return journalKeepers
    .map((keeper) => keptJournalPath(runDirectory, keeper))
    .flatMap((path) => [...linesOf(oldJournalPath(path)), ...linesOf(path)]);
}

/** The output that runners have kept, with the priorities that it would have in a journal. */
async function resourceLines(
  runDirectory: string,
  identifiers: readonly string[],
): Promise<readonly JournalLine[]> {
  const lines = identifiers.flatMap((source) =>
    featureRunners.map(async (runner) => {
      const kept = await runner.keptLines?.(runDirectory, source.replace(/^holdfast\//, ''));
      return (kept ?? []).map(({ atMs, isError, text }) => ({
        atMs,
        priority: isError ? 3 : 6,
        source,
        text,
      }));
    }),
  );
  return (await Promise.all(lines)).flat();
}

function linesOf(path: string): readonly JournalLine[] {
  let text: string;
  try {
    text = readFileSync(path, 'utf8');
  } catch {
    return []; // No lines yet.
  }
  return text.split('\n').flatMap((line) => {
    const match = /^(\d+) ([0-7]) (.*)$/.exec(line);
    if (match === null) return [];
    const [, at, priority, words = ''] = match;
    return [{ atMs: Number(at), priority: Number(priority), source: 'holdfast', text: words }];
  });
}
