import { WorkQueue } from '../../../../runtime/work-queue.ts';
import type { AgentLink } from './agent-link.ts';
import type { CatalogCopy } from './catalog-copy.ts';

/** The wait until the copy has what the agent has. */
const SEEN_MS = 1000;

/** Brings the copy up to date with the quorum. One question to the agent serves all clients that have come before it. */
export class CurrentCatalog {
  readonly #link: AgentLink;
  readonly #copy: CatalogCopy;
  /** Resolves when the copy has every change that was confirmed before this call; otherwise rejects with the reason. */
  readonly confirm: () => Promise<void> = new WorkQueue().shared(() => this.#ask());

  constructor(link: AgentLink, copy: CatalogCopy) {
    this.#link = link;
    this.#copy = copy;
  }

  async #ask(): Promise<void> {
    const client = this.#link.client();
    // The agent answers any read of a section only when its state is that of the quorum. This one is small.
    await client.readSection('services', 'in-maintenance');
    const { catalog } = await client.ask('catalog', {
      after: this.#copy.catalog?.version,
      wait: 0,
    });
    if (catalog === undefined) return;
    await this.#copy.has(catalog.version, SEEN_MS);
    if ((this.#copy.catalog?.version ?? 0) < catalog.version) {
      throw new Error('the list of this node is behind');
    }
  }
}
