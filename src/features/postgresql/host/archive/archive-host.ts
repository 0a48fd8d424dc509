import { isSameData } from '../../../../base/same-data.ts';
import { journal } from '../../../../runtime/journal.ts';
import { WorkQueue } from '../../../../runtime/work-queue.ts';
import type { Stall } from '../../model/archive/archive.ts';
import type { RunningPrimary, Survey, Task } from '../../model/archive/protocol.ts';
import { includes } from '../../model/archive/ranges.ts';
import { numberOf } from '../../model/archive/wal-names.ts';
import { lastTerm } from '../../model/replicas/lineage.ts';
import type { Server } from '../server/server.ts';
import { type Archiver, archiverQuery, slotQuery } from './archive-queries.ts';
import { setMarks } from './marks.ts';
import { Pusher } from './pusher.ts';
import { dataMark, type Listing, Outdated, savedPath, takeStock } from './stock-taking.ts';

/** A file may wait this long for an archiver that fails, or that finishes no other file. */
const FAILS_SECONDS = 10;
const HANGS_SECONDS = 60;
const LED_TERMS_KEPT = 20;
const TIMELINES_KEPT = 100;

const discardScript = `cd "$PGDATA.unarchived" || exit; xargs rm -f; rmdir [0-9]* 2>/dev/null || true`;

/** The work for the WAL archive on one server. It takes no turn with the steps of the keeper, so it delays none of them. */
export class ArchiveHost {
  readonly server: Server;
  readonly #pusher: Pusher;
  readonly #turns = new WorkQueue();
  #handed = new Set<string>();
  /** What the last survey has seen. */
  #seen: { readonly archiver: Archiver | undefined; readonly mark: unknown; readonly end: number } =
    { archiver: undefined, mark: undefined, end: 0 };
  #error: string | undefined;

  constructor(server: Server) {
    this.server = server;
    this.#pusher = new Pusher(server);
  }

  /** Never rejects. Only a survey has a result. */
  take(call: Task | 'survey'): Promise<Survey | undefined> {
    return this.#turns
      .run(() => (call === 'survey' ? this.#survey() : this.#perform(call)))
      .catch((error: Error) => {
        if (error instanceof Outdated) return undefined;
        const { message } = error;
        if (message !== this.#error)
          journal('info', `agent: ${this.server.around.resource}: WAL archive: ${message}`);
        this.#error = message;
        return undefined;
      });
  }

  close(): void {
    this.#pusher.close();
  }

  async #survey(): Promise<Survey | undefined> {
    const { server } = this;
    const mark = dataMark(server);
    const archiver = await server.session.ask<Archiver>(archiverQuery).catch(() => undefined);
    if (!isSameData(mark, dataMark(server))) return undefined;
    if (archiver?.timeline && archiver.mode !== 'off') await this.#noteTerm(archiver);
    const reached = isSameData(mark, this.#seen.mark) ? this.#seen.end : 0;
    const listing = await takeStock(server, archiver, reached);
    if (!isSameData(mark, dataMark(server))) return undefined;
    this.#seen = { archiver, mark, end: archiver?.position ?? reached };
    const { archive } = server.around.set() ?? {};
    const isOwed = (name: string): boolean =>
      archive !== undefined && includes(archive.owed, numberOf(archive, name) ?? 0);
    const leads = archiver?.timeline && server.note.leads?.timeline === archiver.timeline;
    if (!leads) this.#handed.clear();
    return {
      ...listing,
      ...this.#pusher.results(isOwed),
      server: archiver && {
        ...archiver,
        primary: leads ? this.#primary(archiver, listing) : undefined,
      },
    };
  }

  #primary(archiver: Archiver, listing: Listing): RunningPrimary {
    const { files, readySince, timelines, backupAt } = listing;
    this.#handed = new Set([...this.#handed, ...readySince.keys()].filter((it) => files.has(it)));
    return {
      timelines: timelines.slice(-TIMELINES_KEPT),
      handed: new Set(this.#handed),
      stall: stallOf(archiver, readySince, Date.now() / 1000),
      backupAt,
    };
  }

  async #noteTerm({ identity, timeline }: Archiver): Promise<void> {
    const { label, leads, strayedAt, ledTerms = [] } = this.server.noteFor(identity);
    if (label === undefined || leads?.timeline !== timeline || strayedAt !== undefined) return;
    const own = { term: lastTerm(label.lineage), timeline: Number.parseInt(timeline ?? '', 16) };
    if (!ledTerms.some((it) => isSameData(it, own)))
      await this.server.amend({ ledTerms: [...ledTerms, own].slice(-LED_TERMS_KEPT) });
  }

  async #perform(task: Task): Promise<undefined> {
    const { server } = this;
    const { archiver, mark } = this.#seen;
    if (!isSameData(mark, dataMark(server))) return;
    await setMarks(server, task.marks);
    for (const [name, how] of task.marks) if (how === 'again') this.#handed.add(name);
    this.#pusher.take(task, mark);
    if (task.discards.length > 0) {
      const input = task.discards.map(savedPath).join('\n');
      await server.installation.sh(discardScript, [], { input });
    }
    const query = archiver && slotQuery(archiver, task.keepsFrom);
    if (query !== undefined) await server.session.ask(query);
  }
}

/** A slow archiver that finishes one file after the other is not stuck. */
export function stallOf(
  { failedFile, succeededAt }: Pick<Archiver, 'failedFile' | 'succeededAt'>,
  readySince: ReadonlyMap<string, number>,
  nowSeconds: number,
): Stall | undefined {
  const [file, since = nowSeconds] = [...readySince].toSorted(([, a], [, b]) => a - b)[0] ?? [];
  if (file === undefined) return undefined;
  const waited = nowSeconds - Math.max(since, succeededAt ?? 0);
  if (failedFile !== null && readySince.has(failedFile) && waited > FAILS_SECONDS)
    return { kind: 'fails', file: failedFile };
  return waited > HANGS_SECONDS ? { kind: 'hangs', file } : undefined;
}
