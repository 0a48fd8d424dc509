import { createFlags, type TreeClient } from '../../coordination/client/tree-client.ts';
import { createParents, missing, unless } from '../../coordination/client/tree-copy.ts';
import { reasonOf } from '../../sites/host/site-wire.ts';
import { MIRRORS_PATH } from '../model.ts';
import { News, pause } from './news.ts';

/** No mirror can have this name. */
const OWNER_PATH = `${MIRRORS_PATH}/=owner`;
const RETRY_MS = 1000;

/**
 * Decides which node makes the copies of this cluster: the one whose session has an ephemeral node. That session also
 * writes the copies, so a former owner that does not know it yet can change nothing.
 */
export class CopyOwner {
  readonly #open: () => Promise<TreeClient>;
  readonly #self: string;
  readonly #news = new News();
  #session: TreeClient | undefined;
  #isOwner = false;
  #isClosed = false;
  #trouble: string | undefined;

  constructor(self: string, open: () => Promise<TreeClient>) {
    this.#self = self;
    this.#open = open;
    void this.#run();
  }

  /** Undefined: another node has the work, or none. */
  get tree(): TreeClient | undefined {
    return this.#isOwner ? this.#session : undefined;
  }

  /** Why this node has no session. */
  get trouble(): string | undefined {
    return this.#trouble;
  }

  /** Another node takes over immediately. */
  async close(): Promise<void> {
    this.#isClosed = true;
    this.#isOwner = false;
    this.#news.wake();
    await Promise.race([this.#session?.connection.close(), pause(RETRY_MS)]);
  }

  async #run(): Promise<void> {
    while (!this.#isClosed) {
      try {
        this.#session = await this.#open();
        this.#trouble = undefined;
        await this.#compete(this.#session);
      } catch (error) {
        this.#trouble = reasonOf(error);
      }
      this.#isOwner = false;
      void this.#session?.connection.close();
      await pause(RETRY_MS);
    }
  }

  /** Ends with the connection. */
  async #compete(tree: TreeClient): Promise<void> {
    let hasEnded = false;
    tree.connection.onEvent = () => this.#news.wake();
    tree.connection.onEnd = () => {
      hasEnded = true;
      this.#isOwner = false;
      this.#news.wake();
    };
    while (!hasEnded && !this.#isClosed) {
      const changed = this.#news.within(10 * RETRY_MS);
      if ((await unless(missing, tree.stat(OWNER_PATH, true))) === undefined) {
        await createParents(tree, OWNER_PATH);
        const made = tree.create(OWNER_PATH, Buffer.from(this.#self), createFlags.ephemeral);
        this.#isOwner = (await unless(['exists'], made)) !== undefined && !hasEnded;
      }
      await changed;
    }
  }
}
