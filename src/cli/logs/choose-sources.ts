import { hostname } from 'node:os';
import { ClusterError } from '../../client/cluster-error.ts';
import type { ControlClient } from '../../client/control-client.ts';
import type { ClusterEvent, Happening } from '../../model/event.ts';
import { eventText } from '../../model/event-text.ts';
import { resourceId } from '../../model/ids.ts';
import { nodeDirectories } from '../../model/nodes/node-directories.ts';
import { resourceById } from '../../model/resources/resources.ts';
import { namesOneOf } from '../../model/text/names-in-text.ts';
import { checkKnown, nodeNames, resourceNames } from '../known-names.ts';
import type { LineSource, NodeLine } from './line-source.ts';
import { type JournalClient, NodeJournal } from './node-journal.ts';

export interface LogWish {
  /** Undefined: of all nodes. */
  readonly nodes: readonly string[] | undefined;
  readonly resource: string | undefined;
  readonly priority: number;
}

export interface ChosenSources {
  readonly journals: readonly NodeJournal[];
  /** The journals, and the events of the cluster. */
  readonly sources: readonly LineSource[];
  /** Why there is only this host's journal, where that is so. */
  readonly trouble: string | undefined;
}

/** Events that need attention, with their priority in syslog; the rest is ordinary (6). */
const priorities: Partial<Readonly<Record<Happening['kind'], number>>> = {
  'node-lost': 3,
  'node-down': 4,
  'node-reset': 3,
  'contact-lost': 3,
  'lease-ended': 3,
  failed: 4,
  'alone-failed': 4,
  refused: 4,
  'fence-failed': 3,
  'fence-device-failed': 4,
};

const PAGE_EVENTS = 1000;

/** Whom to ask. Without an agent the journal of this host is read: then it is needed most. */
export async function chooseSources(client: ControlClient, wish: LogWish): Promise<ChosenSources> {
  const { nodes, resource: name, priority } = wish;
  const resource = name === undefined ? undefined : resourceId(name);
  const filter = { priority, resource };
  try {
    const status = await client.status();
    const known = nodeNames(status);
    for (const node of nodes ?? []) checkKnown('node', node, known);
    if (name !== undefined) checkKnown('resource', name, resourceNames(status.resources));
    const found = resource === undefined ? undefined : resourceById(status, resource);
    const about = [nodes, found && resourceNames([found])].filter((names) => names !== undefined);
    const journals = (nodes ?? known).map((node) => new NodeJournal(client, node, filter));
    const sources = [...journals, new EventLines(client, priority, about)];
    return { journals, sources, trouble: undefined };
  } catch (error) {
    const isDown = error instanceof ClusterError && ['unavailable', 'timeout'].includes(error.code);
    if (!isDown) throw error;
    const own = new NodeJournal(await ownJournal(), hostname(), filter);
    return { journals: [own], sources: [own], trouble: error.message };
  }
}

async function ownJournal(): Promise<JournalClient> {
  const { readJournal } = await import('../../host-answers/journal/read-journal.ts');
  const { run } = nodeDirectories(process.env);
  return {
    journal: async (_node, query) => {
      const { resource, priority = 6, limit = 100, waitMs = 0, sinceMs, after } = query;
      const names = resource === undefined ? undefined : [resource];
      const whole = { resource, priority, limit, waitMs, sinceMs, after };
      const value = await readJournal(run, whole, { units: [], identifiers: [], names });
      return { value, clock: undefined };
    },
  };
}

/** The events of the cluster, between the log lines of its nodes. */
class EventLines implements LineSource {
  readonly node = 'cluster';
  readonly #client: Pick<ControlClient, 'events'>;
  readonly #priority: number;
  readonly #about: readonly (readonly string[])[];
  #after: number | undefined;

  /** `about`: only events that have a name of each of these lists. */
  constructor(
    client: Pick<ControlClient, 'events'>,
    priority: number,
    about: readonly (readonly string[])[],
  ) {
    this.#client = client;
    this.#priority = priority;
    this.#about = about;
  }

  async newest(limit: number): Promise<readonly NodeLine[]> {
    const { last } = await this.#client.events(Number.MAX_SAFE_INTEGER, 1, 0);
    // Of what a filter leaves out there may be much in between.
    const span = this.#about.length === 0 && this.#priority >= 6 ? limit : 10_000;
    const { events } = await this.#client.events(Math.max(0, last - span), 10_000, 0);
    this.#after = last;
    return this.#lines(events).slice(-limit);
  }

  async *since(sinceMs: number): AsyncGenerator<NodeLine, void> {
    const recent: ClusterEvent[] = [];
    for (;;) {
      const { events } = await this.#client.events(this.#after ?? 0, PAGE_EVENTS, 0);
      this.#after = events.at(-1)?.number ?? this.#after ?? 0;
      recent.push(...events.filter(({ atMs }) => atMs >= sinceMs));
      if (events.length < PAGE_EVENTS) break;
    }
    // An event of another node can enter the log after a later one of the leader.
    yield* this.#lines(recent.toSorted((a, b) => a.atMs - b.atMs));
  }

  async next(waitMs: number): Promise<readonly NodeLine[]> {
    const { events } = await this.#client.events(this.#after ?? 0, PAGE_EVENTS, waitMs);
    this.#after = events.at(-1)?.number ?? this.#after;
    return this.#lines(events);
  }

  #lines(events: readonly ClusterEvent[]): readonly NodeLine[] {
    return events
      .map((event) => ({
        atMs: event.atMs,
        priority: priorities[event.what.kind] ?? 6,
        source: 'holdfast',
        text: eventText(event),
        node: this.node,
      }))
      .filter(({ priority }) => priority <= this.#priority)
      .filter(({ text }) => this.#about.every((names) => namesOneOf(text, names)));
  }
}
