/* What one node does for the archive, and reports to the log, after a survey of its host. */

import type { NodeId } from '../../../../model/ids.ts';
import { lastTerm } from '../replicas/lineage.ts';
import type { ReplicaSet } from '../replicas/replica-set.ts';
import {
  type Archive,
  type ArchiveChange,
  beforeBackup,
  firstOfTerm,
  type Holding,
  overdue,
  termOf,
} from './archive.ts';
import { type Hosts, holeOf, shareOf } from './holders.ts';
import type { Mark, Push, RunningPrimary, Survey, Task } from './protocol.ts';
import { below, common, END, includes, type Ranges, rangesOf, union, without } from './ranges.ts';
import { isCurrent, soundFiles } from './stock.ts';
import { nameOf, numberOf, segmentAt } from './wal-names.ts';

/** The most files in one list of a task. */
const BATCH = 200;

export interface Scene {
  readonly set: ReplicaSet;
  readonly self: NodeId;
  readonly hosts: Hosts;
  /** Present nodes that have not reported yet are no longer waited for. */
  readonly isLate: boolean;
}

export interface Duty {
  readonly change?: ArchiveChange | undefined;
  readonly task?: Task | undefined;
}

/** An owed file that this node has under its right name. */
interface Found extends Push {
  readonly file: number;
  readonly mark: Mark;
  readonly isArchived: boolean;
}

export const restTask: Task = { keepsFrom: undefined, marks: [], pushes: [], discards: [] };

export function dutyOf(scene: Scene, survey: Survey): Duty {
  const { set, self } = scene;
  const { archive } = set;
  const { server } = survey;
  const primary =
    set.primary?.node === self && isCurrent(set, survey) ? server?.primary : undefined;
  const head = { kind: 'archive', term: lastTerm(set.lineage) } as const;
  if (primary && server?.mode === 'off')
    return { change: archive && { ...head, archiver: 'off' }, task: restTask };
  if (archive?.isDescribed) return new Work(scene, archive, survey, primary).duty();
  if (!primary || !server) return { task: archive ? undefined : restTask };
  const layout = { segmentBytes: server.segmentBytes, timelines: primary.timelines };
  if (archive !== undefined) return { change: { ...head, layout } };
  // A new record owes only what the archiver still has to do.
  const waiting = [...survey.files].flatMap(([name, mark]) =>
    mark === 'ready' ? (numberOf(layout, name) ?? []) : [],
  );
  const done = without([[-END, segmentAt(layout, survey.end)]], rangesOf(waiting));
  return { change: { ...head, layout, done } };
}

class Work {
  readonly #scene: Scene;
  readonly #archive: Archive;
  readonly #survey: Survey;
  /** Undefined unless this node is the primary. */
  readonly #primary: RunningPrimary | undefined;
  readonly #overdue: Ranges;
  readonly #found: readonly Found[];
  /** The overdue files that this node has, and that are not known to be archived. */
  readonly #held: readonly Found[];

  constructor(scene: Scene, archive: Archive, survey: Survey, primary: RunningPrimary | undefined) {
    [this.#scene, this.#archive, this.#survey, this.#primary] = [scene, archive, survey, primary];
    this.#overdue = overdue(archive, scene.set.lineage);
    this.#found = this.#find();
    const archived = rangesOf(this.#found.filter((it) => it.isArchived).map(({ file }) => file));
    const open = without(this.#overdue, archived);
    this.#held = this.#found.filter(({ file }) => includes(open, file));
  }

  duty(): Duty {
    const archive = this.#archive;
    const primary = this.#primary;
    const archived = rangesOf(this.#found.filter((it) => it.isArchived).map(({ file }) => file));
    const done = common(archive.owed, union(archived, this.#removed(), this.#givenUp()));
    const archiver = primary && { stall: primary.stall, backup: this.#backup(primary) };
    return {
      change: { kind: 'archive', term: archive.term, done, holding: this.#holding(), archiver },
      task: {
        keepsFrom: this.#firstKept() * archive.segmentBytes,
        marks: this.#marks().slice(0, BATCH),
        pushes: this.#pushes().slice(0, BATCH),
        discards: this.#discards().slice(0, BATCH),
        backup: archive.backup,
        isAway: archive.stall !== undefined,
      },
    };
  }

  #find(): readonly Found[] {
    const archive = this.#archive;
    const survey = this.#survey;
    const { set } = this.#scene;
    const pushed = new Set(survey.pushed);
    const saved = survey.saved.flatMap(({ term, name, isDone }): Found | readonly Found[] => {
      const file = numberOf(archive, name);
      if (file === undefined || termOf(archive, set.lineage, file) !== term) return [];
      return { name, file, savedIn: term, mark: 'none', isArchived: isDone };
    });
    const sound = soundFiles(archive, set, survey).map((it) =>
      it.mark === 'done' && this.#primary?.handed.has(it.name) ? { ...it, isArchived: true } : it,
    );
    return [...sound, ...saved]
      .filter(({ name, file }) => includes(archive.owed, file) && name === nameOf(archive, file))
      .map((it) => (pushed.has(it.name) ? { ...it, isArchived: true } : it))
      .toSorted((a, b) => a.file - b.file);
  }

  /** A primary removes a segment of its own term only after its archiver has finished it. */
  #removed(): Ranges {
    const archive = this.#archive;
    const { files, end } = this.#survey;
    if (this.#primary === undefined) return [];
    const there = [...files.keys()].flatMap((name) => numberOf(archive, name) ?? []);
    const first = firstOfTerm(archive, this.#scene.set.lineage);
    return without([[first, segmentAt(archive, end)]], rangesOf(there));
  }

  /** A newer base backup ends the debt of the files that no node has, and of those that the archive still refuses afterwards. */
  #givenUp(): Ranges {
    const archive = this.#archive;
    const { set, hosts } = this.#scene;
    const hole = holeOf(archive, set, hosts);
    const isFinal = hole.nodes.length === 0 && hosts.present.length === hosts.all.length;
    const refused = this.#refusals().flatMap(({ name, backup }) =>
      backup === archive.backup ? (numberOf(archive, name) ?? []) : [],
    );
    const untried = hosts.all.map((node) => {
      const { files = this.#overdue, refused: failed = [] } = archive.holdings[node] ?? {};
      return hosts.present.includes(node) ? without(files, failed) : [];
    });
    const lost = this.#primary && isFinal ? without(hole.files, this.#holding().files) : [];
    const hopeless = union(lost, without(rangesOf(refused), union(...untried)));
    return common(common(hopeless, this.#overdue), beforeBackup(archive));
  }

  #backup({ backupAt }: RunningPrimary): number | undefined {
    const { backup = -1, owed } = this.#archive;
    const segment = backupAt === undefined ? -1 : segmentAt(this.#archive, backupAt);
    return segment > backup && !includes(owed, segment) ? segment : this.#archive.backup;
  }

  #refusals(): Survey['failures'] {
    return this.#survey.failures.filter(({ isAway }) => !isAway);
  }

  #holding(): Holding {
    const errors = new Map(this.#refusals().map(({ name, error }) => [name, error]));
    const refused = this.#held.filter(({ name }) => errors.has(name));
    return {
      files: rangesOf(this.#held.map(({ file }) => file)),
      refused: rangesOf(refused.map(({ file }) => file)),
      error: errors.get(refused[0]?.name ?? ''),
    };
  }

  /** A file is kept until the log knows that it is archived. A hole that this node cannot fill keeps no WAL here. */
  #firstKept(): number {
    const first = firstOfTerm(this.#archive, this.#scene.set.lineage);
    const [coming = first] = common(this.#archive.owed, [[first, END]])[0] ?? [];
    const kept = this.#found.find((it) => it.file >= 0 && it.savedIn === undefined);
    return Math.min(kept?.file ?? coming, coming);
  }

  #share(): Ranges {
    const { set, self, hosts, isLate } = this.#scene;
    const { holdings } = this.#archive;
    // The report of the previous primary says what it has archived, and a command may refuse a file for the second time.
    const isHeard = isLate || hosts.present.every((node) => node in holdings);
    return isHeard ? shareOf(this.#archive, set, hosts, self) : [];
  }

  /** Files that have not been tried go first, so that a refused one blocks no other. */
  #pushes(): readonly Push[] {
    const { server, failures } = this.#survey;
    const hasArchiver = this.#primary !== undefined || server?.mode === 'always';
    const isMarked = this.#primary !== undefined && server?.hasLibrary;
    const left = this.#held.filter(
      ({ mark, savedIn }) =>
        savedIn === undefined && (isMarked || (hasArchiver && mark === 'ready')),
    );
    const share = without(this.#share(), rangesOf(left.map(({ file }) => file)));
    const failed = new Map(failures.map(({ name }, at) => [name, at]));
    const own = new Map(
      this.#held
        .filter(({ file }) => includes(share, file))
        .map(({ name, savedIn }) => [name, { name, savedIn }]),
    );
    const stall = this.#primary?.stall;
    const checks = stall?.kind === 'fails' ? [{ name: stall.file, isCheck: true }] : [];
    return [...own.values(), ...checks.filter(({ name }) => !own.has(name))].toSorted(
      (a, b) => (failed.get(a.name) ?? -1) - (failed.get(b.name) ?? -1),
    );
  }

  #marks(): Task['marks'] {
    const primary = this.#primary;
    const { server } = this.#survey;
    if (server === undefined || !isCurrent(this.#scene.set, this.#survey)) return [];
    const outdated = server.mode === 'always' ? [] : this.#outdated();
    const share = this.#share();
    const marks = this.#found.flatMap(
      ({ name, file, mark, savedIn, isArchived }): Task['marks'] => {
        if (primary === undefined || isArchived || savedIn !== undefined) return [];
        // After a crash a segment may lack its mark. The server would add it only when it wants to remove the file.
        if (!includes(this.#overdue, file)) return mark === 'none' ? [[name, 'ready']] : [];
        if (server.hasLibrary)
          return mark !== 'ready' && includes(share, file) ? [[name, 'again']] : [];
        // The archiver tries nothing after a file that is refused, so this node takes that file over.
        return primary.stall?.kind === 'fails' && primary.stall.file === name
          ? [[name, 'none']]
          : [];
      },
    );
    // Two promotions can leave the same segment unfinished. No restore reads that file, so it must not block the archiver.
    const { kind, file = '' } = primary?.stall ?? {};
    const partial = kind === 'fails' && file.endsWith('.partial') ? [file] : [];
    return [...marks, ...[...outdated, ...partial].map((name) => [name, 'done'] as const)];
  }

  /** After a promotion, the archiver would send these files, although the archive has them or no restore reads them. */
  #outdated(): readonly string[] {
    const archive = this.#archive;
    const { files, end } = this.#survey;
    const first = firstOfTerm(archive, this.#scene.set.lineage);
    const settled = without(below([[-END, END]], segmentAt(archive, end)), archive.owed);
    return [...files].flatMap(([name, mark]) => {
      const file = numberOf(archive, name);
      if (mark === 'done') return [];
      if (file === undefined) return mark === 'ready' && !this.#survey.server?.primary ? name : [];
      return (name === nameOf(archive, file) ? includes(settled, file) : file < first) ? name : [];
    });
  }

  #discards(): Task['discards'] {
    const archive = this.#archive;
    return this.#survey.saved.filter(({ term, name }) => {
      const file = numberOf(archive, name);
      // The files of an earlier origin are not those that this record speaks of.
      const isKnown = this.#scene.set.lineage.some((it) => it.term <= term);
      return isKnown && file !== undefined && !includes(archive.owed, file);
    });
  }
}
