/** All that touches the files of users. It runs in a process of its own, because it may take long or hang. */

import { isUtf8 } from 'node:buffer';
import { mkdirSync, readdirSync, readFileSync, realpathSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { isWithin } from '../../../../model/readiness/file-paths.ts';
import { writeSecurely } from '../../../../runtime/pki/secure-files.ts';
import { bootId } from '../../../../runtime/time/boot-id.ts';
import {
  type Base,
  changesBetween,
  type Entry,
  identityOf,
  PIECE_BYTES,
  type Piece,
  type Tree,
} from '../../model/tree.ts';
import type { Certificate } from '../../model.ts';
import { basePath } from '../bases.ts';
import { maskedLine } from '../masked-line.ts';
import { label, UNREAD_ACL } from './attributes.ts';
import { firstCertificate } from './certificates.ts';
import { FileTrouble, inDirectory, unlessMissing, WORK_NAME } from './directories.ts';
import { Exchange, type Journal, type Step, saveCopy, stepOf } from './exchange.ts';
import { followLinks, placeOf } from './links.ts';
import { mountedFiles } from './mounted-files.ts';
import { digestOf, hashOf, type Scan, type Selection, scan, TreeReader } from './scan.ts';

/** The files of one resource. */
export interface Subject extends Selection {
  readonly resource: string;
}

export interface Survey {
  readonly tree: Tree;
  readonly certificate: Certificate | undefined;
}

export interface Installation extends Subject {
  /** The digest of this node's files when the decision was made. */
  readonly expected: string;
  readonly entries: readonly Entry[];
  /** The digest of `entries` in the log. */
  readonly digest: string;
  /** The contents that this node lacks, as pieces in base64. */
  readonly fetched: Readonly<Record<string, readonly string[]>>;
  /** Files are replaced that may exist nowhere else. */
  readonly hasOwnChanges: boolean;
}

type BaseFile = Base & { readonly entries: readonly Entry[] };

/** The number of pushes whose replaced files are kept, beside all with changes of this node. */
const REPLACED_MAX = 10;
const TEXT_MAX_BYTES = 128 << 10;

export class Jobs {
  readonly #directory: string;
  readonly #exchange: Exchange;

  constructor(directory: string, beforeWrite?: () => void) {
    // A full disk must not keep a node from comparing.
    this.#directory = unlessMissing(() => realpathSync(directory)) ?? directory;
    this.#exchange = new Exchange(this.#directory, beforeWrite);
  }

  survey(subject: Subject & { readonly warningMs: number }): Survey {
    const found = scan(subject);
    const links = followLinks(found);
    const { digest, entries } = found;
    const base = this.#base(subject);
    const edited = changesBetween(base?.entries ?? entries, entries).map(({ path }) => path);
    const common = base && { digest: base.digest, index: base.index, former: base.former };
    return {
      tree: { digest, entries, outside: links.outside, base: common, edited },
      certificate:
        subject.warningMs > 0 ? firstCertificate(found, links, subject.warningMs) : undefined,
    };
  }

  pieces(subject: Subject & { readonly pieces: readonly Piece[] }): readonly string[] {
    const { contents } = scan(subject);
    return subject.pieces.map(({ content, from, length }) => {
      const bytes = contents.get(content);
      if (bytes === undefined) throw new FileTrouble('its files have changed during the push');
      return bytes.subarray(from, from + length).toString('base64');
    });
  }

  texts(subject: Subject & { readonly contents: readonly string[] }): Record<string, string> {
    const { entries, contents } = scan(subject);
    const hidden = new Set(entries.flatMap(({ isPrivate, content }) => (isPrivate ? content : [])));
    const texts: Record<string, string> = {};
    let room = PIECE_BYTES / 2;
    for (const content of subject.contents.filter((it) => !hidden.has(it))) {
      const bytes = contents.get(content);
      if (bytes === undefined || bytes.length > Math.min(room, TEXT_MAX_BYTES)) continue;
      if (!isUtf8(bytes) || bytes.includes(0)) continue;
      texts[content] = bytes.toString();
      room -= bytes.length;
    }
    return texts;
  }

  mask(subject: Subject & { readonly output: string }): string {
    return maskedLine(subject.output, scan(subject));
  }

  /** Makes the present files the base, if they still have its digest. */
  remember(subject: Subject & { readonly base: Base }): boolean {
    const { digest, entries } = scan(subject);
    if (digest !== subject.base.digest) return false;
    const path = basePath(this.#directory, subject.resource);
    mkdirSync(dirname(path), { recursive: true, mode: 0o700 });
    writeSecurely(path, JSON.stringify({ ...subject.base, entries }), 0o600);
    return true;
  }

  /** Puts the files of a push in place, until `keep` or `recover`. Returns the directory with the replaced ones. */
  install(wanted: Installation): string {
    const { resource, entries, hasOwnChanges } = wanted;
    const present = scan(wanted);
    if (present.digest !== wanted.expected) throw new FileTrouble('its files are being changed');
    if (digestOf(entries) !== wanted.digest) throw new FileTrouble('it got other files');
    const contents = new Map([[hashOf(''), Buffer.alloc(0)], ...present.contents]);
    for (const pieces of Object.values(wanted.fetched)) {
      const bytes = Buffer.concat(pieces.map((piece) => Buffer.from(piece, 'base64')));
      contents.set(hashOf(bytes), bytes);
    }
    const works = [...present.roots.values()].map((root) => [root, workFor(root)] as const);
    const steps = withInodes(
      changesBetween(present.entries, entries).map((change) => {
        if ([change.before?.acl, change.after?.acl].includes(UNREAD_ACL))
          throw new FileTrouble(`${change.path} has an ACL: install the package acl on all nodes`);
        const place = checkedPlace(change.path, wanted, present);
        return stepOf(change, place, works.find(([root]) => isWithin(place, root))?.[1] ?? '');
      }),
    );
    mkdirSync(this.#directory, { recursive: true, mode: 0o700 });
    const saved = this.#newDirectory(resource, hasOwnChanges ? 'edited' : 'replaced');
    this.#exchange.begin({ resource, boot: bootId(), saved, steps }, contents);
    label(
      steps.flatMap(({ place, before, after }) =>
        after && !isRewrite(before, after) ? place : [],
      ),
    );
    return saved;
  }

  keep({ resource }: Pick<Subject, 'resource'>): void {
    this.#exchange.keep();
    const replaced = join(this.#directory, resource, 'replaced');
    const names = unlessMissing(() => readdirSync(replaced)) ?? [];
    for (const name of names.toSorted().slice(0, -REPLACED_MAX)) {
      rmSync(join(replaced, name), { recursive: true });
    }
  }

  /** Returns the resource whose former files have returned, if its service may have loaded the new ones in this boot. */
  recover(): string | undefined {
    const journal = this.#exchange.pending();
    const isUndone = journal?.phase === 'changing';
    if (isUndone) this.#saveLateEdits(journal);
    this.#exchange.recover();
    return isUndone && journal.boot === bootId() ? journal.resource : undefined;
  }

  /** After a power cut a user may have repaired a file before holdfast has started. */
  #saveLateEdits({ resource, steps }: Journal): void {
    const directory = this.#newDirectory(resource, 'edited');
    for (const { place, work, before, after } of steps) {
      const { path = place } = before ?? after ?? {};
      const reader = new TreeReader(['*']);
      try {
        reader.read(path, place, true);
        const [now] = reader.entries;
        if (now === undefined || now.kind === 'directory') continue;
        const isKnown = (it: Entry | undefined): boolean =>
          it !== undefined && identityOf({ ...it, acl: undefined }) === identityOf(now);
        if ([before, after].some(isKnown)) continue;
        const local = stepOf({ path, before: now, after: undefined }, place, work).before;
        if (local !== undefined) saveCopy(directory, local, reader.contents.get(now.content));
      } catch {
        // The former files must also return on a full disk.
      }
    }
  }

  #newDirectory(resource: string, kind: 'edited' | 'replaced'): string {
    const time = new Date().toISOString().replace(/[-:]/g, '');
    return join(this.#directory, resource, kind, time);
  }

  #base(subject: Subject): BaseFile | undefined {
    try {
      return JSON.parse(readFileSync(basePath(this.#directory, subject.resource), 'utf8'));
    } catch {
      return undefined; // Without a base, every difference counts as a change of this node.
    }
  }
}

function checkedPlace(path: string, { paths }: Subject, { roots }: Scan): string {
  const root = paths.find((it) => isWithin(path, it));
  if (root === undefined || /\/\.\.?(?:\/|$)/.test(path))
    throw new FileTrouble('it got other files');
  const place = placeOf(path, roots);
  if (place !== undefined) return place;
  throw new FileTrouble(`it has no directory ${dirname(root)}: create that there`);
}

/** Beside the path, where no `include` of the service finds it; inside, if the path is a mount point. */
function workFor(root: string): string {
  const mountOf = (directory: string): string | undefined =>
    inDirectory(directory, (_, descriptor) => {
      return /^mnt_id:.*$/m.exec(readFileSync(`/proc/self/fdinfo/${descriptor}`, 'utf8'))?.[0];
    });
  const own = unlessMissing(() => mountOf(root));
  return join(
    own === undefined || own === mountOf(dirname(root)) ? dirname(root) : root,
    WORK_NAME,
  );
}

function withInodes(steps: readonly Step[]): readonly Step[] {
  const rewritten = steps.filter(
    ({ before, after }) => after?.kind === 'file' && isRewrite(before, after),
  );
  const inodes = mountedFiles(rewritten.map(({ place }) => place));
  return steps.map((step) => ({ ...step, inode: inodes.get(step.place) }));
}

/** The path keeps its label: a directory stays, and a file takes over that of the former one. */
function isRewrite(before: Entry | undefined, after: Entry): boolean {
  return before?.kind === after.kind && after.kind !== 'link';
}
