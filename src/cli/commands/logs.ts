import { string as stringArg } from '@oclif/core/args';
import { custom, string } from '@oclif/core/flags';
import type { ArgInput, FlagInput } from '@oclif/core/interfaces';
import { ClusterCommand } from '../cluster-command.ts';
import { linesFlag, switchFlag } from '../flags.ts';
import { chooseSources } from '../logs/choose-sources.ts';
import { followJournals } from '../logs/follow-journals.ts';
import type { LineSource, NodeLine } from '../logs/line-source.ts';
import { missingBecause } from '../logs/node-journal.ts';
import { sinceFlag } from '../moment-flag.ts';
import { awayText, clockText, logLine } from '../screen/log-line.ts';
import { UserError } from '../user-error.ts';

interface LogsResult {
  readonly lines: readonly NodeLine[];
  /** Nodes that could not be asked, and why. */
  readonly missing: Readonly<Record<string, string>>;
}

/** The priorities as syslog calls them, and journalctl. */
const priorities = ['emerg', 'alert', 'crit', 'err', 'warning', 'notice', 'info', 'debug'] as const;
const otherNames: Readonly<Record<string, string>> = { error: 'err', warn: 'warning' };

export default class Logs extends ClusterCommand {
  static override summary = 'Show the logs of all nodes, merged by time.';
  static override description =
    'The logs of the agents and of the units and processes that the cluster runs, with the events of the cluster between them. Nodes that do not answer are named on standard error.';
  static override examples: string[] = [
    'logs',
    'logs --since=2h --priority=warning',
    'logs web --follow',
    'logs --node=alpha --node=bravo --lines=500',
  ];
  static override args: ArgInput<{ resource: string | undefined }> = {
    resource: stringArg({ description: 'only lines about this resource, group or clone' }),
  };
  static override flags: FlagInput<{
    node: string[] | undefined;
    resource: string | undefined;
    since: number | undefined;
    priority: number;
    lines: number;
    follow: boolean;
  }> = {
    node: string({ description: 'only this node; may be repeated', multiple: true }),
    resource: string({ description: 'the same as the argument RESOURCE' }),
    since: sinceFlag('start at this time: 2h (ago), or 2026-11-20T14:00:00Z'),
    priority: custom<number>({
      char: 'p',
      description: `minimum priority: ${priorities.join(', ')}`,
      helpValue: 'LEVEL',
      default: 6,
      parse: async (text) => priorityOf(text),
    })(),
    lines: linesFlag(100, 2000, ', without --since'),
    follow: switchFlag('keep showing new lines until interrupted', 'f'),
  };

  readonly #missing = new Map<string, string>();

  async run(): Promise<LogsResult> {
    const { args, flags } = await this.parse(Logs);
    const { node: nodes, resource = args.resource, priority, since, follow } = flags;
    if (resource !== (args.resource ?? resource)) {
      const text = `'${args.resource}' and --resource=${resource} are two resources: name only one`;
      throw new UserError('bad-request', text);
    }
    const wish = { nodes, resource, priority };
    const { journals, sources, trouble } = await chooseSources(this.client, wish);
    if (trouble !== undefined) this.#report(`only the journal of this host: ${trouble}`);
    const width = Math.max(...sources.map(({ node }) => node.length));
    const lines: NodeLine[] = [];
    const show = (line: NodeLine): void => {
      if (!this.jsonEnabled()) this.log(logLine(line, width, this.paint));
      else if (follow) process.stdout.write(`${JSON.stringify(line)}\n`);
      else lines.push(line);
    };
    if (since === undefined) {
      const pages = await Promise.all(sources.map((it) => this.#newest(it, flags.lines)));
      const all = pages.flat().toSorted((a, b) => a.atMs - b.atMs);
      for (const line of all.slice(-flags.lines)) show(line);
    } else {
      const readers = sources.map((source) => this.#since(source, since));
      for await (const line of mergeLines(readers)) show(line);
    }
    for (const { node, aheadMs } of journals)
      if (aheadMs !== 0) this.#report(clockText(node, aheadMs));
    if (this.#missing.size === sources.length && !follow) {
      throw new UserError('unavailable', 'no node answers', 'journalctl -u holdfast');
    }
    if (follow) {
      const report = (node: string, trouble: string | undefined): void =>
        this.#report(awayText(node, trouble));
      await followJournals(sources, new Set(this.#missing.keys()), { show, report });
    }
    return { lines, missing: Object.fromEntries(this.#missing) };
  }

  async #newest(source: LineSource, limit: number): Promise<readonly NodeLine[]> {
    try {
      return await source.newest(limit);
    } catch (error) {
      this.#isAway(source.node, missingBecause(error));
      return [];
    }
  }

  /** A node that goes away in between ends there; the others go on. */
  async *#since(source: LineSource, sinceMs: number): AsyncGenerator<NodeLine, void> {
    try {
      yield* source.since(sinceMs);
    } catch (error) {
      this.#isAway(source.node, missingBecause(error));
    }
  }

  #isAway(node: string, trouble: string): void {
    this.#missing.set(node, trouble);
    this.#report(awayText(node, trouble));
  }

  /** Beside the lines, which may go into a pipe. */
  #report(text: string): void {
    process.stderr.write(`holdfast: ${text}\n`);
  }
}

function priorityOf(text: string): number {
  const word = otherNames[text] ?? text;
  const number = /^[0-7]$/.test(word) ? Number(word) : priorities.indexOf(word as 'err');
  if (number >= 0) return number;
  throw new UserError(
    'bad-request',
    `--priority: '${text}' is not one of ${priorities.join(', ')}`,
  );
}

/**
 * Merges sorted sources. It holds one line of each source, and asks for the next one when that line has been returned.
 */
async function* mergeLines(
  sources: readonly AsyncGenerator<NodeLine, void>[],
): AsyncGenerator<NodeLine, void> {
  const first = await Promise.all(sources.map((source) => source.next()));
  const heads = first.flatMap(({ value }, i) => {
    const source = sources[i];
    return value === undefined || source === undefined ? [] : [{ line: value, source }];
  });
  for (;;) {
    const earliest = heads.reduce<(typeof heads)[number] | undefined>(
      (best, head) => (best === undefined || head.line.atMs < best.line.atMs ? head : best),
      undefined,
    );
    if (earliest === undefined) return;
    yield earliest.line;
    const { value } = await earliest.source.next();
    if (value === undefined) heads.splice(heads.indexOf(earliest), 1);
    else earliest.line = value;
  }
}
