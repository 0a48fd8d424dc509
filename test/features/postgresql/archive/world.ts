/* Servers that write, stream, archive and recycle WAL as PostgreSQL does, around the real rules of the archive. */
import { ok } from 'node:assert';
import type { Prng } from '../../../../src/base/prng.ts';
import {
  changedArchive,
  inLastTerm,
  termOf,
} from '../../../../src/features/postgresql/model/archive/archive.ts';
import { dutyOf } from '../../../../src/features/postgresql/model/archive/duty.ts';
import type {
  Failure,
  LedTerm,
  Mark,
  Push,
  SavedFile,
  Survey,
  Task,
} from '../../../../src/features/postgresql/model/archive/protocol.ts';
import { includes } from '../../../../src/features/postgresql/model/archive/ranges.ts';
import { filesToSave } from '../../../../src/features/postgresql/model/archive/stock.ts';
import {
  historyFiles,
  nameOf,
  numberOf,
  segmentAt,
  type Timeline,
} from '../../../../src/features/postgresql/model/archive/wal-names.ts';
import {
  extended,
  kinship,
  type Lineage,
  lastTerm,
} from '../../../../src/features/postgresql/model/replicas/lineage.ts';
import {
  emptySet,
  type ReplicaSet,
} from '../../../../src/features/postgresql/model/replicas/replica-set.ts';
import { type NodeId, nodeId, resourceId } from '../../../../src/model/ids.ts';

const segmentBytes = 2 ** 24;
const PARTIAL = 'partial';

interface Host {
  readonly node: NodeId;
  isOn: boolean;
  lineage: Lineage;
  timelines: readonly Timeline[];
  end: number;
  files: Map<string, { content: string; mark: Mark }>;
  ledTerms: readonly LedTerm[];
  saved: readonly (SavedFile & { readonly content: string })[];
  /** The first segment that its slot keeps. */
  slot: number;
  pushed: string[];
  failures: readonly Failure[];
  /** The file for which its archiver has failed. */
  failed?: string | undefined;
}

export type Bug = 'no slot' | 'no rescue' | 'marks outlast a repair';

export class World {
  readonly hosts: readonly Host[];
  /** It refuses each file for the second time. */
  readonly archive = new Map<string, string>();
  isAway = false;
  set: ReplicaSet;
  primary: Host;
  readonly #prng: Prng;
  readonly #bug: Bug | undefined;

  constructor(prng: Prng, bug?: Bug) {
    [this.#prng, this.#bug] = [prng, bug];
    const lineage = [{ term: 1, start: 0 }];
    this.hosts = ['alpha', 'bravo', 'charlie'].map((name) => ({
      node: nodeId(name),
      isOn: true,
      lineage,
      timelines: [{ id: 1, start: 0 }],
      end: 1,
      files: new Map(),
      ledTerms: [],
      saved: [],
      slot: 0,
      pushed: [],
      failures: [],
    }));
    this.primary = prng.pick(this.hosts);
    this.set = {
      ...emptySet(resourceId('db-server'), 0),
      origin: { id: 'set', identity: 'data' },
      lineage,
      primary: { node: this.primary.node, order: 1 },
    };
    this.tend(this.primary);
  }

  write(): void {
    if (!this.primary.isOn) return;
    const { end } = this.primary;
    const next = end + this.#prng.integer(1, 2 * segmentBytes);
    const switched = Math.ceil(next / segmentBytes) * segmentBytes;
    this.#fill(this.primary, this.#prng.chance(0.3) ? switched : next, 'ready');
  }

  follow(host: Host): void {
    const { primary } = this;
    if (host === primary || !host.isOn || !primary.isOn) return;
    const isPrefix = kinship(host.lineage, host.end, primary.lineage).kind === 'prefix';
    if (!isPrefix) this.repair(host);
    Object.assign(host, { lineage: primary.lineage, timelines: primary.timelines });
    for (const name of historyFiles(host.timelines).map((it) => this.#name(host, it)))
      if (!host.files.has(name)) host.files.set(name, { content: name, mark: 'done' });
    const some = this.#prng.integer(host.end, primary.end);
    this.#fill(host, this.#prng.chance(0.5) ? primary.end : some, 'done');
  }

  /** As pg_rewind, which copies pg_wal with its marks. */
  repair(host: Host): void {
    const { primary } = this;
    if (host === primary || !host.isOn || !primary.isOn) return;
    const files = this.#bug === 'no rescue' ? [] : filesToSave(this.set, this.#survey(host));
    const saved = files.map((it) => ({ ...it, content: host.files.get(it.name)?.content ?? '' }));
    Object.assign(host, {
      files: structuredClone(primary.files),
      lineage: primary.lineage,
      timelines: primary.timelines,
      end: primary.end,
      saved: [...host.saved, ...saved],
      ledTerms: this.#bug === 'marks outlast a repair' ? host.ledTerms : [],
      slot: segmentAt({ segmentBytes }, primary.end - 1),
    });
  }

  promote(host: Host): void {
    if (!host.isOn || host.lineage !== this.set.lineage) return;
    const term = lastTerm(this.set.lineage) + 1;
    const start = host.end;
    host.lineage = extended(host.lineage, { term, start });
    host.timelines = [...host.timelines.filter((it) => it.start < start), { id: term, start }];
    const history = this.#name(host, -term);
    host.files.set(history, { content: history, mark: 'ready' });
    host.failed = undefined;
    this.primary = host;
    const set = { ...this.set, lineage: host.lineage, primary: { node: host.node, order: term } };
    this.set = { ...set, archive: inLastTerm(set, 0) };
  }

  runArchiver(): void {
    const host = this.primary;
    const waiting = [...host.files].filter(([, it]) => it.mark === 'ready');
    const [name, file] = waiting.toSorted(([a], [b]) => (a < b ? -1 : 1))[0] ?? [];
    if (!host.isOn || name === undefined || file === undefined) return;
    host.failed = this.isAway || this.archive.has(name) ? name : undefined;
    if (host.failed !== undefined) return;
    this.archive.set(name, file.content);
    file.mark = 'done';
  }

  recycle(host: Host): void {
    const kept = segmentAt({ segmentBytes }, host.end - 1);
    for (const [name, file] of host.isOn ? host.files : []) {
      const number = numberOf({ segmentBytes }, name) ?? -1;
      if (number < 0 || number >= kept || (number >= host.slot && this.#bug !== 'no slot'))
        continue;
      if (host !== this.primary || file.mark === 'done') host.files.delete(name);
      else file.mark = 'ready';
    }
  }

  /** One survey with its consequences. The change may be lost, and the task may end early. */
  tend(host: Host, isLossy = false): void {
    if (!host.isOn) return;
    const own = { term: lastTerm(host.lineage), timeline: host.timelines.at(-1)?.id ?? 0 };
    if (host === this.primary) host.ledTerms = [...host.ledTerms, own].slice(-20);
    const all = this.hosts.map(({ node }) => node);
    const hosts = { all, present: this.hosts.flatMap((it) => (it.isOn ? it.node : [])) };
    const scene = { set: this.set, self: host.node, hosts, isLate: this.#prng.chance(0.2) };
    const { change, task } = dutyOf(scene, this.#survey(host));
    if (change !== undefined && !(isLossy && this.#prng.chance(0.3)))
      this.set = { ...this.set, archive: changedArchive(this.set, host.node, change, 0) };
    if (task !== undefined) this.#perform(host, task, isLossy ? this.#prng.integer(0, 3) : 1000);
  }

  /** The files of the lineage that the archive lacks, or has with other content. */
  missing(): readonly number[] {
    const { primary } = this;
    const segments = Array.from(
      { length: segmentAt({ segmentBytes }, primary.end) },
      (_, at) => at,
    );
    return [...historyFiles(primary.timelines), ...segments].filter(
      (file) => this.archive.get(this.#name(primary, file)) !== this.#content(primary, file),
    );
  }

  /** The invariant of the record. History files are owed only once the primary has reported them. */
  check(): void {
    const { owed = [], isDescribed } = this.set.archive ?? {};
    const forgotten = this.missing().filter(
      (it) => (it >= 0 || isDescribed) && !includes(owed, it),
    );
    ok(forgotten.length === 0, `the files ${forgotten} are neither archived nor owed`);
  }

  #perform(host: Host, task: Task, pushesMax: number): void {
    const keepsFrom = Math.min(task.keepsFrom ?? Infinity, host.end);
    host.slot = Math.max(host.slot, segmentAt({ segmentBytes }, keepsFrom));
    for (const [name, mark] of task.marks) {
      const file = host.files.get(name);
      if (file !== undefined) file.mark = mark === 'again' ? 'ready' : mark;
    }
    for (const push of task.pushes.slice(0, pushesMax)) this.#push(host, push, task);
    host.saved = host.saved.filter((it) => !task.discards.includes(it));
  }

  #push(host: Host, { name, savedIn, isCheck }: Push, { isAway }: Task): void {
    const file = host.files.get(name);
    const saved = host.saved.find((it) => it.name === name && it.term === savedIn);
    const { content = PARTIAL } = (savedIn === undefined ? file : saved) ?? {};
    if (!isCheck) {
      const right = this.#content(this.primary, numberOf({ segmentBytes }, name) ?? 0);
      ok(content === right, `${host.node} sends ${name} with ${content} instead of ${right}`);
      if (!this.isAway && !this.archive.has(name)) this.archive.set(name, content);
    }
    host.failures = host.failures.filter((it) => it.name !== name);
    if (this.isAway || this.archive.get(name) !== content)
      host.failures = [...host.failures, { name, error: 'refused', isAway }];
    else if (isCheck && file) file.mark = 'done';
    else host.pushed.push(name);
  }

  #survey(host: Host): Survey {
    const { failed: file, timelines } = host;
    const isStuck = file !== undefined && host.files.get(file)?.mark === 'ready';
    const stall = isStuck ? ({ kind: 'fails', file } as const) : undefined;
    const primary =
      host === this.primary ? { timelines, stall, handed: new Set<string>() } : undefined;
    return {
      ...host,
      label: { set: 'set', lineage: host.lineage },
      files: new Map([...host.files].map(([name, { mark }]) => [name, mark])),
      server: { mode: 'on', hasLibrary: false, segmentBytes, primary },
    };
  }

  #fill(host: Host, end: number, mark: Mark): void {
    for (let at = segmentAt({ segmentBytes }, host.end); at * segmentBytes < end; at += 1) {
      const isWhole = (at + 1) * segmentBytes <= end;
      const file = { content: this.#content(host, at), mark };
      host.files.set(this.#name(host, at), isWhole ? file : { content: PARTIAL, mark: 'none' });
    }
    host.end = end;
  }

  #name({ timelines }: Host, file: number): string {
    return nameOf({ segmentBytes, timelines }, file);
  }

  #content(host: Host, file: number): string {
    const term = termOf({ segmentBytes, timelines: [] }, host.lineage, file);
    return file < 0 ? this.#name(host, file) : `segment ${file} of term ${term}`;
  }
}
