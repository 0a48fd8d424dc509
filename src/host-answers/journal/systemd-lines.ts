import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import type { JournalLine, JournalPage, JournalQuery } from '../../api/host-questions.ts';
import { type InstanceId, instanceId, primitiveOf } from '../../model/ids.ts';
import { namesOneOf } from '../../model/text/names-in-text.ts';
import { instanceOfGroup } from '../../runtime/gate/group-instance.ts';
import { type JournalScope, ownUnit } from './journal-scope.ts';

/** Maximum number of characters of a page, however few lines these are. */
const PAGE_MAX_CHARS = 1_000_000;
const TEXT_MAX_CHARS = 4000;
/** A search for something rare ends here, with the lines found so far. */
const SEARCH_MAX_MS = 8000;
/** The time for lines that come with the first one that was waited for. */
const TOGETHER_MS = 100;

/** Agents run commands as the user of their service many times a minute, and PAM logs each of them. */
const sessionPattern = /^pam_\w+\([\w-]+:session\): session (?:opened|closed) for user /;

/** A place in time instead of one of systemd's cursors. */
const timePrefix = 'time:';

interface Entry {
  readonly cursor: string;
  readonly line: JournalLine;
  /** The entry is from the unit of the node, and not the output of a process of a resource. */
  readonly isOwn: boolean;
  /** The entry is from systemd, about the unit of the node. */
  readonly isAboutNode: boolean;
  /** The instance whose process has written it, inside the unit of the node. */
  readonly instance: InstanceId | undefined;
}

/** One page of the journal of systemd. */
export async function readSystemdLines(
  query: JournalQuery,
  scope: JournalScope,
): Promise<JournalPage> {
  const startedMs = Date.now();
  const isNewest = query.sinceMs === undefined && query.after === undefined;
  const page = await collect(query, scope, {
    argv: [...placeOf(query), ...(isNewest ? ['--reverse'] : [])],
    forMs: SEARCH_MAX_MS,
  });
  if (page.found.length === 0 && !isNewest && query.waitMs > 0) {
    const after = page.cursor === undefined ? placeOf(query) : [`--after-cursor=${page.cursor}`];
    const argv = ['--follow', '--no-tail', ...after];
    const waited = await collect(query, scope, { argv, forMs: query.waitMs, stopsSoon: true });
    return pageOf(waited.found, waited.cursor ?? page.cursor ?? placeAgain(query, startedMs), true);
  }
  const found = isNewest ? page.found.toReversed() : page.found;
  const cursor = isNewest ? page.first : page.cursor;
  return pageOf(found, cursor ?? placeAgain(query, startedMs), isNewest || page.isEnd);
}

function pageOf(found: readonly Entry[], cursor: string, isEnd: boolean): JournalPage {
  return { lines: found.map(({ line }) => line), cursor, isEnd };
}

/** Where nothing was read, the next page begins where this one did. */
function placeAgain({ after, sinceMs }: JournalQuery, startedMs: number): string {
  return after ?? `${timePrefix}${sinceMs ?? startedMs}`;
}

function placeOf({ after, sinceMs }: JournalQuery): readonly string[] {
  const since = (ms: number): string => `--since=@${(ms / 1000).toFixed(3)}`;
  if (after?.startsWith(timePrefix)) return [since(Number(after.slice(timePrefix.length)))];
  if (after !== undefined) return [`--after-cursor=${after}`];
  return sinceMs === undefined ? [] : [since(sinceMs)];
}

interface Search {
  readonly argv: readonly string[];
  readonly forMs: number;
  /** The search follows, and is over soon after its first line. */
  readonly stopsSoon?: boolean;
}

interface Found {
  readonly found: readonly Entry[];
  /** The cursors of the first and the last entry that was read, whether it was wanted or not. */
  readonly first: string | undefined;
  readonly cursor: string | undefined;
  /** The journal had no more. */
  readonly isEnd: boolean;
}

/** Reads lines as they come and ends journalctl when the page is full, so it is not run to its end. */
function collect(query: JournalQuery, scope: JournalScope, search: Search): Promise<Found> {
  const argv = ['--output=json', '--all', '--quiet', `--priority=${query.priority}`];
  const child = spawn('journalctl', [...argv, ...search.argv, ...matches(scope)], {
    stdio: ['ignore', 'pipe', 'ignore'],
  });
  const found: Entry[] = [];
  let first: string | undefined;
  let cursor: string | undefined;
  let chars = 0;
  let isWhole = true;
  const stop = (): void => {
    isWhole = false;
    child.kill('SIGKILL');
  };
  let timer = setTimeout(stop, search.forMs);
  const lines = createInterface({ input: child.stdout });
  lines.on('line', (text) => {
    const entry = isWhole || search.stopsSoon ? readEntry(text) : undefined;
    if (entry === undefined || found.length >= query.limit || chars > PAGE_MAX_CHARS) return;
    first ??= entry.cursor;
    cursor = entry.cursor;
    if (!isWanted(entry, scope)) return;
    found.push(entry);
    chars += entry.line.text.length;
    if (found.length >= query.limit || chars > PAGE_MAX_CHARS) stop();
    else if (search.stopsSoon && found.length === 1) {
      clearTimeout(timer);
      timer = setTimeout(stop, TOGETHER_MS);
    }
  });
  return new Promise((resolve, reject) => {
    child.on('error', reject);
    lines.on('close', () => {
      clearTimeout(timer);
      resolve({ found, first, cursor, isEnd: isWhole });
    });
  });
}

function isWanted(entry: Entry, { names }: JournalScope): boolean {
  const { line, isOwn, isAboutNode, instance } = entry;
  if (isOwn && sessionPattern.test(line.text)) return false;
  if (names === undefined) return true;
  if (isAboutNode) return false;
  if (instance !== undefined) return names.includes(primitiveOf(instance));
  return !isOwn || namesOneOf(`${line.source} ${line.text}`, names);
}

/** Matches for the lines of its units and processes, and those of systemd about them. */
function matches({ units, identifiers, names }: JournalScope): readonly string[] {
  const own = `_SYSTEMD_UNIT=${ownUnit}`;
  // For one resource, the output of the others is not even read: it can be so much that the search ends before its goal.
  const ofNode =
    names === undefined
      ? [[own]]
      : [
          [own, 'SYSLOG_IDENTIFIER=holdfast'],
          [own, '_TRANSPORT=syslog', '_TRANSPORT=journal'],
        ];
  const groups = [
    ...ofNode,
    [`UNIT=${ownUnit}`],
    ...units.flatMap((unit) => [[`_SYSTEMD_UNIT=${unit}`], [`UNIT=${unit}`]]),
    ...identifiers.map((name) => [`SYSLOG_IDENTIFIER=${name}`]),
  ];
  return groups.flatMap((fields, i) => (i === 0 ? fields : ['+', ...fields]));
}

function readEntry(text: string): Entry | undefined {
  let fields: Readonly<Record<string, unknown>>;
  try {
    fields = JSON.parse(text) as Readonly<Record<string, unknown>>;
  } catch {
    return undefined; // The end of a journal that is just being written.
  }
  const field = (name: string): string | undefined => textOf(fields[name]);
  const cursor = field('__CURSOR');
  if (cursor === undefined) return undefined;
  const unit = field('_SYSTEMD_UNIT') ?? field('UNIT');
  const source = field('SYSLOG_IDENTIFIER') ?? field('_COMM') ?? unit ?? 'unknown';
  const named = /^holdfast\/(.+)$/.exec(source)?.[1];
  const inside = unit === ownUnit ? instanceOfGroup(field('_SYSTEMD_CGROUP') ?? '') : undefined;
  return {
    cursor,
    isOwn: unit === ownUnit && named === undefined,
    isAboutNode: field('UNIT') === ownUnit,
    instance: named === undefined ? inside : instanceId(named),
    line: {
      atMs: Math.floor(Number(field('__REALTIME_TIMESTAMP')) / 1000),
      priority: Number(field('PRIORITY') ?? 6),
      source,
      text: (field('MESSAGE') ?? '').slice(0, TEXT_MAX_CHARS),
    },
  };
}

/** Text that is not UTF-8 comes as a list of bytes, and a repeated field as a list of texts. */
function textOf(value: unknown): string | undefined {
  if (typeof value === 'string') return value;
  if (!Array.isArray(value)) return undefined;
  if (value.every((item) => typeof item === 'number')) return Buffer.from(value).toString('utf8');
  return textOf(value[0]);
}
