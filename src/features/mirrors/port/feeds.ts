import type { ClusterConfig } from '../../../model/config.ts';
import type { TreeClient } from '../../coordination/client/tree-client.ts';
import { SiteRefusal } from '../../sites/host/site-wire.ts';
import { NO_FEED, type Page, readPageQuestion } from '../model/pages.ts';
import { isCopiedTo, type MirrorConfig, partOf, sourceOf } from '../model.ts';
import { Feed, type FeedTimes } from './feed.ts';

/** After a shorter loss of the line only the changes are sent, after a longer one all nodes. */
const KEPT_MS = 600_000;

interface OpenFeed {
  readonly id: string;
  readonly feed: Promise<Feed>;
  askedAt: number;
}

/** Answers other sites with the originals that the configuration of this cluster gives them. */
export class Feeds {
  readonly #config: () => ClusterConfig | undefined;
  readonly #openTree: () => Promise<TreeClient>;
  readonly #times: FeedTimes | undefined;
  /** By site and mirror. */
  readonly #open = new Map<string, OpenFeed>();

  constructor(
    config: () => ClusterConfig | undefined,
    openTree: () => Promise<TreeClient>,
    times?: FeedTimes,
  ) {
    this.#config = config;
    this.#openTree = openTree;
    this.#times = times;
  }

  async answer(site: string, value: unknown): Promise<Page | typeof NO_FEED> {
    const question = readPageQuestion(value);
    if (question === undefined) throw new SiteRefusal('the question is malformed');
    const mirror = this.#offered(site, question.mirror, question.source);
    const key = `${site} ${mirror.id}`;
    let open = this.#open.get(key);
    if (open?.id !== question.feed) {
      if (question.page !== 0) return NO_FEED;
      this.#close(key);
      const feed = this.#openTree().then((tree) => new Feed(tree, partOf(mirror), this.#times));
      open = { id: question.feed, feed, askedAt: 0 };
      this.#open.set(key, open);
    }
    open.askedAt = performance.now();
    try {
      return (await (await open.feed).page(question.page)) ?? NO_FEED;
    } catch (error) {
      if (this.#open.get(key) === open) this.#close(key);
      throw error;
    }
  }

  /** Closes the feeds for which no site has asked within this time. */
  closeUnused(keptMs: number = KEPT_MS): void {
    for (const [key, { askedAt }] of this.#open) {
      if (performance.now() - askedAt >= keptMs) this.#close(key);
    }
  }

  #offered(site: string, name: string, source: string): MirrorConfig {
    const config = this.#config();
    const mirror = config?.mirrors?.find(({ id }) => id === name);
    if (mirror === undefined || mirror.from !== config?.name || !isCopiedTo(mirror, site)) {
      throw new SiteRefusal(`its mirrors: do not give this to ${site}`);
    }
    if (sourceOf(mirror) === source) return mirror;
    throw new SiteRefusal(`there this mirror is ${sourceOf(mirror)}`);
  }

  #close(key: string): void {
    this.#open.get(key)?.feed.then(
      (feed) => feed.close(),
      () => undefined, // The site that asked has got this error.
    );
    this.#open.delete(key);
  }
}
