/**
 * Exchanges several files so that a node has all old ones or all new ones (docs/dev/adr/0123). The name of the journal says how far
 * an exchange is, because a rename needs no room on a full disk:
 *
 *     staging    new files and hard links of the old ones are made beside the paths; nothing has changed
 *     changing   the files are renamed into place, tested and loaded; `undo` puts the old ones back
 *     done       the new files stay
 */

import {
  chmodSync,
  chownSync,
  closeSync,
  constants,
  existsSync,
  fchmodSync,
  fchownSync,
  fstatSync,
  fsyncSync,
  ftruncateSync,
  futimesSync,
  lchownSync,
  linkSync,
  lstatSync,
  mkdirSync,
  openSync,
  readFileSync,
  renameSync,
  rmdirSync,
  rmSync,
  symlinkSync,
  unlinkSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { writeSecurely } from '../../../../runtime/pki/secure-files.ts';
import type { Change, Entry } from '../../model/tree.ts';
import { journalPath, type Phase, phases } from '../journal-place.ts';
import { copyAttributes, setAcl } from './attributes.ts';
import {
  atPlace,
  FileTrouble,
  flushDirectory,
  inDirectory,
  inOwnDirectory,
  unlessMissing,
} from './directories.ts';
import { idOf } from './owners.ts';

/** An entry with the numbers of its owners on this host. */
export type Local = Entry & { readonly uid: number; readonly gid: number };

/** One path that changes. */
export interface Step {
  readonly place: string;
  /** A directory on the same mount. */
  readonly work: string;
  readonly before: Local | undefined;
  readonly after: Local | undefined;
  /** For a file that a mount shows elsewhere: its inode, which gets the new content. Both sides are staged as copies. */
  readonly inode?: string | undefined;
}

export interface Journal {
  readonly resource: string;
  /** The boot in which the exchange began. */
  readonly boot: string;
  /** The directory with copies of the former files. */
  readonly saved: string;
  /** A directory comes before its contents. */
  readonly steps: readonly Step[];
}

type Side = 'before' | 'after';

export function stepOf({ before, after }: Change, place: string, work: string): Step {
  const local = (entry: Entry | undefined): Local | undefined =>
    entry && { ...entry, uid: idOf('passwd', entry.owner), gid: idOf('group', entry.group) };
  return { place, work, before: local(before), after: local(after) };
}

/** The one exchange that a node can have at a time. After an error, `recover` must follow. */
export class Exchange {
  readonly #directory: string;
  readonly #beforeWrite: () => void;

  /** `beforeWrite` is called wherever the power may fail. */
  constructor(directory: string, beforeWrite: () => void = () => {}) {
    this.#directory = directory;
    this.#beforeWrite = beforeWrite;
  }

  /** Puts the new files in place, until `keep` or `recover`. `contents` has those of both sides. */
  begin(journal: Journal, contents: ReadonlyMap<string, Buffer>): void {
    if (this.pending() !== undefined) throw new FileTrouble('an earlier push is not cleared up');
    const { steps, saved } = journal;
    writeSecurely(journalPath(this.#directory, 'staging'), JSON.stringify(journal), 0o600);
    const works = new Set(steps.map(({ work }) => work));
    for (const work of works) {
      this.#beforeWrite();
      atPlace(work, (held) => mkdirSync(held, { mode: 0o700 }));
      inDirectory(work, (held, descriptor) => {
        setAcl(descriptor, undefined, dirname(work));
        chmodSync(held, 0o700);
      });
    }
    const copies = new Set<string>();
    for (const [i, step] of steps.entries()) {
      this.#beforeWrite();
      stage(step, i, contents);
      if (step.before !== undefined && step.before.kind !== 'directory')
        copies.add(saveCopy(saved, step.before, contents.get(step.before.content)));
    }
    for (const directory of [...works, ...[...works].map((it) => dirname(it)), ...copies]) {
      flushDirectory(directory);
    }
    this.#advance('staging', 'changing');
    this.#bring(steps, 'after');
  }

  keep(): void {
    this.#advance('changing', 'done');
    this.recover();
  }

  pending(): (Journal & { readonly phase: Phase }) | undefined {
    const phase = phases.find((it) => existsSync(journalPath(this.#directory, it)));
    return (
      phase && { ...JSON.parse(readFileSync(journalPath(this.#directory, phase), 'utf8')), phase }
    );
  }

  /** Ends an exchange: unless it was kept, the former files return. It can be interrupted, and repeated. */
  recover(): void {
    const journal = this.pending();
    if (journal === undefined) return;
    const { phase, steps, saved } = journal;
    if (phase === 'changing') {
      this.#bring(steps, 'before');
      this.#advance('changing', 'staging');
    }
    for (const work of new Set(steps.map((step) => step.work))) {
      this.#beforeWrite();
      unlessMissing(() => atPlace(work, (held) => rmSync(held, { recursive: true, force: true })));
      unlessMissing(() => flushDirectory(dirname(work)));
    }
    if (phase !== 'done') rmSync(saved, { recursive: true, force: true });
    this.#beforeWrite();
    unlinkSync(journalPath(this.#directory, phase === 'done' ? phase : 'staging'));
    flushDirectory(this.#directory);
  }

  #advance(from: Phase, to: Phase): void {
    this.#beforeWrite();
    renameSync(journalPath(this.#directory, from), journalPath(this.#directory, to));
    flushDirectory(this.#directory);
  }

  /** Leads from any state between the two sides to one of them. No directory is renamed, because overlayfs refuses that. */
  #bring(steps: readonly Step[], side: Side): void {
    for (const step of steps.toReversed()) {
      this.#beforeWrite();
      unlessMissing(() => atPlace(step.place, (held) => makeRoom(held, step, side)));
    }
    for (const [i, step] of steps.entries()) {
      this.#beforeWrite();
      put(step, i, side);
    }
    for (const directory of new Set(steps.map(({ place }) => dirname(place)))) {
      unlessMissing(() => flushDirectory(directory));
    }
  }
}

function stage(
  { place, work, before, after, inode }: Step,
  i: number,
  contents: ReadonlyMap<string, Buffer>,
): void {
  inOwnDirectory(work, (held) => {
    const former = `${held}/before-${i}`;
    if (before !== undefined && inode !== undefined)
      create(former, before, contents.get(before.content));
    else if (before !== undefined && before.kind !== 'directory')
      atPlace(place, (old) => linkSync(old, former));
    if (after === undefined || after.kind === 'directory') return;
    const isFile = before?.kind === 'file' && lstatSync(former).isFile();
    const model = isFile ? { path: former, hasAcl: before.acl !== undefined } : undefined;
    create(`${held}/after-${i}`, after, contents.get(after.content), model);
  });
}

/** Returns the directory of the copy. */
export function saveCopy(directory: string, entry: Local, bytes: Buffer | undefined): string {
  const path = join(directory, entry.path);
  mkdirSync(dirname(path), { recursive: true, mode: 0o700 });
  create(path, entry, bytes);
  return dirname(path);
}

/** `model`: a file whose extended attributes it gets. */
function create(
  path: string,
  entry: Local,
  bytes: Buffer | undefined,
  model?: { readonly path: string; readonly hasAcl: boolean },
): void {
  const { kind, content, uid, gid } = entry;
  if (kind === 'link') {
    symlinkSync(content, path);
    lchownSync(path, uid, gid);
    return;
  }
  if (bytes === undefined) throw new FileTrouble(`${entry.path} has changed during the push`);
  const file = openSync(path, 'wx', 0o600);
  try {
    if (model !== undefined) copyAttributes(model.path, file, entry.path);
    fill(file, entry, bytes, model?.hasAcl === true);
  } finally {
    closeSync(file);
  }
}

/** Until the file is whole, others have no right that it lacks before or afterwards. */
function fill(file: number, entry: Local, bytes: Buffer, mayHaveAcl: boolean): void {
  const { path, uid, gid, acl, mode, mtimeMs } = entry;
  fchmodSync(file, (fstatSync(file).mode & mode & 0o077) | 0o600);
  writeFileSync(file, bytes);
  ftruncateSync(file, bytes.length);
  fchownSync(file, uid, gid); // It clears the set-user-ID bit and the capabilities, so it comes first.
  if (mayHaveAcl || acl !== undefined) setAcl(file, acl, path);
  fchmodSync(file, mode);
  futimesSync(file, new Date(), new Date(mtimeMs));
  fsyncSync(file);
}

/** Writes the staged content into the file itself. Returns false if the path has another inode now. */
function rewrite(target: string, staged: string, entry: Local, inode: string): boolean {
  const { O_WRONLY, O_NOFOLLOW, O_NONBLOCK } = constants;
  const file = unlessMissing(() => openSync(target, O_WRONLY | O_NOFOLLOW | O_NONBLOCK));
  if (file === undefined) return false;
  try {
    if (String(fstatSync(file, { bigint: true }).ino) !== inode) return false;
    fill(file, entry, readFileSync(staged), true);
    return true;
  } finally {
    closeSync(file);
  }
}

/** Removes what a rename cannot replace. */
function makeRoom(held: string, step: Step, side: Side): void {
  const wanted = step[side]?.kind;
  if (!lstatSync(held).isDirectory()) {
    if (wanted === undefined || wanted === 'directory') unlinkSync(held);
    return;
  }
  try {
    if (wanted !== 'directory') rmdirSync(held);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOTEMPTY') throw error;
    // The service or a user has written into a new directory, and those files stay.
    if (side === 'before' && wanted === undefined) return;
    throw new FileTrouble(`${step.place} has excluded or special files: remove it there`);
  }
}

function put(step: Step, i: number, side: Side): void {
  const { place, work, inode, [side]: entry } = step;
  if (entry === undefined) return;
  if (entry.kind === 'directory') {
    atPlace(place, (held) => existsSync(held) || mkdirSync(held, { mode: 0o700 }));
    inDirectory(place, (held, descriptor) => {
      chownSync(held, entry.uid, entry.gid);
      setAcl(descriptor, entry.acl, entry.path);
      chmodSync(held, entry.mode);
      fsyncSync(descriptor);
    });
    return;
  }
  inOwnDirectory(work, (held) => {
    const staged = `${held}/${side}-${i}`;
    // An interrupted recovery has put it back already.
    if (side === 'before' && lstatSync(staged, { throwIfNoEntry: false }) === undefined) return;
    atPlace(place, (target) => {
      if (inode === undefined || !rewrite(target, staged, entry, inode)) renameSync(staged, target);
    });
  });
}
