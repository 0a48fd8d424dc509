import { isSameData } from '../../../base/same-data.ts';
import type { Port, PortAround } from '../../../daemon/port.ts';
import type { TreeClient } from '../../coordination/client/tree-client.ts';
import { coordinationPlace } from '../../coordination/model/coordination-place.ts';
import { readAgentAccess } from '../../coordination/port/agent-access.ts';
import { siteLinkOf } from '../../sites/port/site-link.ts';
import { MIRROR_TOPIC } from '../model/pages.ts';
import { BEHIND_MS, type Progress } from '../model/progress.ts';
import { copiesIn, type MirrorConfig, sourceOf } from '../model.ts';
import { type CopyRecord, mirrors } from '../state.ts';
import { openAgentTree } from './agent-tree.ts';
import { Copy } from './copy.ts';
import { CopyOwner } from './copy-owner.ts';
import { Feeds } from './feeds.ts';

/** A report with the same state as the last one waits this long, which bounds the entries in the log. */
const REPORT_MS = 10_000;

interface Work {
  readonly copy: Copy;
  readonly tree: TreeClient;
  readonly source: string;
}

/** Gives the originals of this cluster to other sites, and makes its copies while this node owns that work. */
export class TreeExchange implements Port {
  readonly #around: PortAround;
  readonly #feeds: Feeds;
  readonly #work = new Map<string, Work>();
  readonly #reportedAt = new Map<string, number>();
  #owner: CopyOwner | undefined;
  /** When this node last made the copies, or began to compete for that. Wall clock. */
  #workedAtMs = Date.now();

  constructor(around: PortAround) {
    this.#around = around;
    this.#feeds = new Feeds(() => around.state().config, this.#open);
    siteLinkOf(around).answer(MIRROR_TOPIC, (from, question) => this.#feeds.answer(from, question));
  }

  look(): void {
    this.#feeds.closeUnused();
    const wanted = copiesIn(this.#around.state().config);
    if (wanted.length > 0) this.#owner ??= new CopyOwner(this.#around.self, this.#open);
    else {
      void this.#owner?.close();
      this.#owner = undefined;
    }
    const tree = this.#owner?.tree;
    if (tree !== undefined) this.#workedAtMs = Date.now();
    for (const [id, work] of this.#work) {
      const isWanted = wanted.some((it) => it.id === id && sourceOf(it) === work.source);
      if (isWanted && work.tree === tree) continue;
      work.copy.stop();
      this.#work.delete(id);
    }
    for (const mirror of wanted) {
      if (tree !== undefined && !this.#work.has(mirror.id)) this.#begin(mirror, tree);
      this.#report(mirror);
    }
  }

  async close(): Promise<void> {
    this.#feeds.closeUnused(0);
    for (const { copy } of this.#work.values()) copy.stop();
    await this.#owner?.close();
  }

  readonly #open = (): Promise<TreeClient> =>
    openAgentTree(readAgentAccess(coordinationPlace(this.#around.directories).file));

  #begin(mirror: MirrorConfig, tree: TreeClient): void {
    const link = siteLinkOf(this.#around);
    const copy = new Copy({
      mirror,
      tree,
      ask: (question, timeoutMs) => link.ask(mirror.from, MIRROR_TOPIC, question, timeoutMs),
      accept: (isFree) => this.#accept(mirror, isFree),
    });
    this.#work.set(mirror.id, { copy, tree, source: sourceOf(mirror) });
  }

  /** Asks the quorum: an agent that has just started may have an old configuration. */
  async #accept(mirror: MirrorConfig, isFree: boolean): Promise<boolean> {
    const question = { kind: 'read-section', section: mirrors.name, request: 'list' } as const;
    const answer = await this.#around.ask({ ...question, body: {}, after: undefined });
    if (answer.kind !== 'section') throw new Error('this cluster has no quorum');
    const isAccepted = (answer.value as readonly CopyRecord[]).some(
      (it) => it.mirror === mirror.id && it.source === sourceOf(mirror) && it.isAccepted,
    );
    if (isAccepted || !isFree) return isAccepted;
    await this.#change('overwrite', mirror, {});
    return await this.#accept(mirror, false);
  }

  #report(mirror: MirrorConfig): void {
    const known = this.#around.state().sections.of(mirrors).get(mirror.id)?.progress;
    const found = this.#work.get(mirror.id)?.copy.progress ?? this.#abandoned(known);
    if (found === undefined) return;
    const progress: Progress = JSON.parse(JSON.stringify({ node: this.#around.self, ...found }));
    if (isSameData(progress, known)) return;
    const isNews = progress.state !== known?.state || progress.node !== known.node;
    const now = performance.now();
    if (!isNews && now < (this.#reportedAt.get(mirror.id) ?? 0) + REPORT_MS) return;
    this.#reportedAt.set(mirror.id, now);
    // What does not reach the log is reported again.
    this.#change('report', mirror, progress).catch(() => undefined);
  }

  /** This node has lost the coordination service, and no other node has taken over. */
  #abandoned(known: Progress | undefined): Omit<Progress, 'node'> | undefined {
    const trouble = this.#owner?.trouble;
    if (trouble === undefined || Date.now() - this.#workedAtMs < BEHIND_MS) return undefined;
    if (known?.node !== this.#around.self || known.state !== 'current') return undefined;
    return { state: 'behind', asOfMs: this.#workedAtMs - BEHIND_MS, trouble };
  }

  async #change(request: string, mirror: MirrorConfig, fields: object): Promise<void> {
    const answer = await this.#around.ask({
      kind: 'change-section',
      section: mirrors.name,
      request,
      body: { mirror: mirror.id, source: sourceOf(mirror), ...fields },
      what: `mirror ${mirror.id}`,
      by: this.#around.self,
    });
    if (answer.kind === 'error') throw new Error(answer.message);
  }
}
