import type { NodeLinks, StatusReport } from '../../../../api/requests.ts';
import type { ControlClient } from '../../../../client/control-client.ts';
import { type ClusterEvent, UNREPORTED } from '../../../../model/event.ts';
import { knownEvents } from '../../../../timeline/timeline.ts';

/** What the agent of this node knows of the cluster. */
export interface ClusterAnswer {
  readonly status: StatusReport;
  readonly links: readonly NodeLinks[];
  /** The events by their numbers, then those that only this node knows. */
  readonly events: readonly ClusterEvent[];
}

export interface ClusterView {
  /** Undefined: the agent has never answered. */
  readonly answer: ClusterAnswer | undefined;
  /** The time since that answer, in ms. */
  readonly ageMs: number;
  /** Why there is no newer one; undefined: there is. */
  readonly failure: string | undefined;
}

/** A client of the agent of this node, made for each request: its socket may have moved. */
export type AgentClient = () => Pick<ControlClient, 'status' | 'events' | 'ask'>;

/** However many look at the page, the agent is asked at most once in this time. */
const ASK_MS = 1000;
/** A slow answer is shown to those who look next; these get the one before. */
const ANSWER_MS = 1500;
/** Nodes that do not answer delay what is known about the paths; the rest does not wait for it longer than this. */
const LINKS_MS = 300;
/** More than the cluster keeps. */
const EVENTS_ASKED = 10_000;
const EVENTS_KEPT = 2000;

/** Asks the agent while the page is open somewhere, and keeps the last answer. */
export class ClusterWatch {
  readonly #client: AgentClient;
  readonly #nowMs: () => number;
  #answer: ClusterAnswer | undefined;
  #answeredAtMs = 0;
  #failure: string | undefined;
  #askedAtMs = Number.NEGATIVE_INFINITY;
  #asking: Promise<void> | undefined;
  #links: readonly NodeLinks[] | undefined;
  #askingLinks: Promise<void> | undefined;

  /** `nowMs`: a monotonic clock. */
  constructor(client: AgentClient, nowMs: () => number = () => performance.now()) {
    this.#client = client;
    this.#nowMs = nowMs;
  }

  async look(): Promise<ClusterView> {
    if (this.#asking === undefined && this.#nowMs() - this.#askedAtMs >= ASK_MS) {
      this.#askedAtMs = this.#nowMs();
      this.#asking = this.#ask().finally(() => {
        this.#asking = undefined;
      });
    }
    await atMost(ANSWER_MS, this.#asking);
    const ageMs = this.#nowMs() - this.#answeredAtMs;
    return { answer: this.#answer, ageMs, failure: this.#failure };
  }

  async #ask(): Promise<void> {
    this.#askingLinks ??= this.#askLinks().finally(() => {
      this.#askingLinks = undefined;
    });
    try {
      const [status, events] = await Promise.all([
        this.#client().status(),
        this.#newEvents(),
        atMost(LINKS_MS, this.#askingLinks),
      ]);
      const links = this.#links ?? [{ node: status.self, links: status.links }];
      this.#answer = { status, events, links };
      this.#answeredAtMs = this.#nowMs();
      this.#failure = undefined;
    } catch (error) {
      this.#failure = error instanceof Error ? error.message : String(error);
    }
  }

  async #newEvents(): Promise<readonly ClusterEvent[]> {
    const known = (this.#answer?.events ?? []).filter(({ number }) => number !== UNREPORTED);
    const after = known.at(-1)?.number ?? 0;
    const answer = await this.#client().events(after, EVENTS_ASKED, 0);
    // This node belongs to another cluster now, whose numbers are lower.
    if (answer.last < after) return knownEvents(await this.#client().events(0, EVENTS_ASKED, 0));
    return [...known, ...knownEvents(answer)].slice(-EVENTS_KEPT);
  }

  async #askLinks(): Promise<void> {
    // Without an answer the status still has the paths of this node.
    this.#links = await this.#client()
      .ask('links', {})
      .then(
        ({ nodes }) => nodes,
        () => undefined,
      );
  }
}

/** Resolves with the work, and after this time without it. */
async function atMost(ms: number, work: Promise<void> | undefined): Promise<void> {
  if (work === undefined) return;
  const end = Promise.withResolvers<void>();
  const timer = setTimeout(end.resolve, ms);
  await Promise.race([work, end.promise]);
  clearTimeout(timer);
}
