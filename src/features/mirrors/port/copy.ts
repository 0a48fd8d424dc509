import { randomUUID } from 'node:crypto';
import { transact } from '../../coordination/client/transaction.ts';
import { openAcl, type TreeClient } from '../../coordination/client/tree-client.ts';
import { missing, unless, writeNodes } from '../../coordination/client/tree-copy.ts';
import { fixedPaths } from '../../services/model/key-path.ts';
import { reasonOf, SiteRefusal } from '../../sites/host/site-wire.ts';
import { NO_FEED, type PageQuestion, readPage } from '../model/pages.ts';
import { BEHIND_MS, type Progress, roundedLag } from '../model/progress.ts';
import { MIRRORS_PATH, type MirrorConfig, partOf, sourceOf } from '../model.ts';
import { CopyWriter, isEmpty } from './copy-writer.ts';
import { pause } from './news.ts';

export interface CopyParts {
  readonly mirror: MirrorConfig;
  /** The session that owns the work: when it has ended, the tree refuses all that this copy still sends. */
  readonly tree: TreeClient;
  readonly ask: (question: PageQuestion, timeoutMs: number) => Promise<unknown>;
  /** Whether the cluster lets the copy overwrite its place, by the newest state. `isFree`: that place is empty. */
  readonly accept: (isFree: boolean) => Promise<boolean>;
}

const ANSWER_MS = 6000;
/** After a failure there is more time, because a large node on a slow line may be the reason. */
const PATIENT_MS = 30_000;
const RETRY_MS = 1000;
/** A copy that fails begins again with all nodes. So it pauses for as long as it has worked, within these bounds. */
const RESTART_MS = 2000;
const RESTART_MAX_MS = 15_000;
/** Changes that follow each other quickly cross the line together. */
const BETWEEN_MS = 20;
/** The time of the copy is saved this often, for the node that takes over. */
const SAVE_MS = 5000;
/** The lag is the longest one within this time. */
const WINDOW_MS = 30_000;
const TROUBLE_MAX = 200;

/** Keeps the copy of one mirror up to date, until `stop`. */
export class Copy {
  readonly #parts: CopyParts;
  #isStopped = false;
  #isBlocked = false;
  /** The copy has all changes before this time of `performance.now()`. */
  #asOf: number | undefined;
  #savedAt = Number.NEGATIVE_INFINITY;
  /** When each rounded lag was last measured. */
  readonly #lags = new Map<number, number>();
  /** `#asOf` by the wall clock. */
  #asOfMs: number | undefined;
  #trouble: string | undefined;
  /** A node that takes over has until then to catch up, before it says anything. */
  readonly #quietUntil = performance.now() + ANSWER_MS;

  constructor(parts: CopyParts) {
    this.#parts = parts;
    void this.#run();
  }

  /** Undefined: it has just begun. */
  get progress(): Omit<Progress, 'node'> | undefined {
    const now = performance.now();
    if (this.#isBlocked) return { state: 'has-own-data' };
    if (this.#asOf !== undefined && now - this.#asOf < BEHIND_MS) {
      const recent = [...this.#lags].filter(([, at]) => now - at < WINDOW_MS);
      return { state: 'current', lagMs: Math.max(...recent.map(([lag]) => lag)) };
    }
    if (now < this.#quietUntil) return undefined;
    return { state: 'behind', asOfMs: this.#asOfMs, trouble: this.#trouble };
  }

  stop(): void {
    this.#isStopped = true;
  }

  async #run(): Promise<void> {
    while (!this.#isStopped) {
      const begunAt = performance.now();
      try {
        if (await this.#prepare()) await this.#follow();
        await pause(RETRY_MS);
      } catch (error) {
        this.#trouble = reasonOf(error).slice(0, TROUBLE_MAX);
        await pause(Math.min(RESTART_MS + performance.now() - begunAt, RESTART_MAX_MS));
      }
    }
  }

  /** False: the place of the copy has data of this cluster. */
  async #prepare(): Promise<boolean> {
    const { tree, mirror, accept } = this.#parts;
    const isFree = await isEmpty(tree, partOf(mirror));
    this.#isBlocked = !(await accept(isFree));
    const saved = await unless(missing, tree.data(this.#timePath));
    if (isFree || this.#isBlocked) {
      // The time of an earlier copy, which is gone or may have been changed since.
      if (saved !== undefined) await tree.delete(this.#timePath);
    } else this.#asOfMs ??= Number(saved?.data?.toString()) || undefined;
    if (this.#isBlocked) return false;
    if (mirror.keys !== undefined) {
      // Nothing happens if the discovery service has made them.
      await transact(
        tree,
        fixedPaths.map((path) => ({ kind: 'create', path })),
      );
    }
    return true;
  }

  /** Follows one feed until the other site has lost it. */
  async #follow(): Promise<void> {
    const { tree, mirror, ask } = this.#parts;
    const part = partOf(mirror);
    const writer = new CopyWriter(tree, part);
    const named = { mirror: mirror.id, source: sourceOf(mirror), feed: randomUUID() };
    for (let number = 0; !this.#isStopped; ) {
      const sentAt = performance.now();
      const timeoutMs = this.#trouble === undefined ? ANSWER_MS : PATIENT_MS;
      const answer = await ask({ ...named, page: number }, timeoutMs).catch((error: unknown) => {
        const trouble = `${mirror.from}: ${reasonOf(error)}`;
        if (error instanceof SiteRefusal) throw new Error(trouble);
        this.#trouble = trouble.slice(0, TROUBLE_MAX);
        return undefined;
      });
      if (answer === NO_FEED || this.#isStopped) return;
      if (answer === undefined) {
        await pause(RETRY_MS);
        continue;
      }
      const page = readPage(answer, part);
      if (page === undefined) throw new Error(`the answer of ${mirror.from} is no page of it`);
      await writer.write(page);
      number += 1;
      if (page.begunAfterMs === undefined) continue;
      this.#trouble = undefined;
      // The question arrived after it was sent, so this errs on the safe side, and compares no clocks.
      await this.#reached(Math.min(performance.now(), sentAt + page.begunAfterMs));
      await pause(BETWEEN_MS);
    }
  }

  async #reached(asOf: number): Promise<void> {
    const now = performance.now();
    // The lags from before a pause say nothing about the present.
    if (this.#asOf !== undefined && now - this.#asOf >= BEHIND_MS) this.#lags.clear();
    this.#lags.set(roundedLag(now - asOf), now);
    this.#asOf = asOf;
    this.#asOfMs = Math.floor(Date.now() - (now - asOf));
    if (now - this.#savedAt < SAVE_MS) return;
    this.#savedAt = now;
    const data = Buffer.from(String(this.#asOfMs));
    await writeNodes(this.#parts.tree, [{ path: this.#timePath, data, acl: openAcl }]);
  }

  get #timePath(): string {
    return `${MIRRORS_PATH}/${this.#parts.mirror.id}`;
  }
}
