import { isUtf8 } from 'node:buffer';
import { hash } from 'node:crypto';
import {
  closeSync,
  constants,
  fstatSync,
  lstatSync,
  openSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  type Stats,
} from 'node:fs';
import { basename } from 'node:path';
import { sortedBy } from '../../../../base/order.ts';
import { reservedText } from '../../../../model/readiness/file-paths.ts';
import { BYTES_MAX, ENTRIES_MAX, type Entry, identityOf } from '../../model/tree.ts';
import { aclsOf } from './attributes.ts';
import {
  atPlace,
  FileTrouble,
  inDirectory,
  realPlace,
  unlessMissing,
  WORK_NAME,
} from './directories.ts';
import { nameOf } from './owners.ts';

/** The files that a configuration names. */
export interface Selection {
  readonly paths: readonly string[];
  readonly exclude: readonly string[];
  /** The directories of this node, if they are not the usual ones. */
  readonly reserved: readonly string[];
}

export interface Scan {
  readonly digest: string;
  readonly entries: readonly Entry[];
  /** By `content`. */
  readonly contents: ReadonlyMap<string, Buffer>;
  /** The place of each of `paths` whose directory exists, without links. */
  readonly roots: ReadonlyMap<string, string>;
}

/** An open editor is no change of the configuration. */
const ignored: readonly string[] = [WORK_NAME, '.*.sw?', '.#*'];
/** With this the list of entries fits into one message. */
const NAMES_MAX_CHARS = 600_000;

/** Reads all selected files. Sockets, pipes and devices are left out. Throws a `FileTrouble` beyond the limits. */
export function scan({ paths, exclude, reserved }: Selection): Scan {
  const reader = new TreeReader(exclude);
  const roots = new Map<string, string>();
  for (const path of paths) {
    const place = realPlace(path);
    if (place === undefined) continue;
    const refusal = reservedText(place, reserved);
    if (refusal !== undefined) throw new FileTrouble(refusal);
    roots.set(path, place);
    reader.read(path, place);
  }
  const acls = aclsOf([...reader.places.values()]);
  const entries = sortedBy(reader.entries, ({ path }) => path).map((entry) => {
    const acl = acls.get(reader.places.get(entry.path) ?? '');
    return acl === undefined ? entry : { ...entry, acl };
  });
  return { digest: digestOf(entries), entries, contents: reader.contents, roots };
}

export function digestOf(entries: readonly Entry[]): string {
  return hashOf(JSON.stringify(entries.map((entry) => [entry.path, identityOf(entry)])));
}

export function hashOf(data: string | Buffer): string {
  return hash('sha256', data, 'base64url');
}

/** Walks through directories, and follows no link. */
export class TreeReader {
  readonly entries: Entry[] = [];
  readonly contents: Map<string, Buffer> = new Map();
  /** By path, where each entry is. */
  readonly places: Map<string, string> = new Map();
  readonly #exclude: readonly RegExp[];
  #bytes = 0;
  #chars = 0;

  constructor(exclude: readonly string[]) {
    this.#exclude = [...ignored, ...exclude].map(patternOf);
  }

  /** `isHidden`: a directory above it is closed to other users. */
  read(path: string, place: string, isHidden: boolean = isClosed(place)): void {
    // A file that is removed during the walk is left out.
    const entry = unlessMissing(() => atPlace(place, (held) => this.#entry(path, held, isHidden)));
    if (entry === undefined) return;
    this.entries.push(entry);
    this.places.set(path, place);
    this.#chars += path.length + (entry.kind === 'link' ? entry.content.length : 0);
    if (this.entries.length > ENTRIES_MAX || this.#chars > NAMES_MAX_CHARS)
      throw beyond(`${ENTRIES_MAX} files and directories`, path);
    if (entry.kind !== 'directory') return;
    const names = unlessMissing(() => inDirectory(place, (held) => readdirSync(held, 'buffer')));
    for (const name of names ?? []) {
      const below = `${path}/${name}`;
      if (this.#exclude.some((it) => it.test(below) || it.test(basename(below)))) continue;
      if (!isUtf8(name)) throw new FileTrouble(`the name of ${below} is not UTF-8: rename it`);
      this.read(below, `${place}/${name}`, isHidden || (entry.mode & 0o001) === 0);
    }
  }

  #entry(path: string, held: string, isHidden: boolean): Entry | undefined {
    const facts = lstatSync(held);
    if (facts.isDirectory()) return entryOf(path, 'directory', facts, '');
    if (facts.isSymbolicLink()) return entryOf(path, 'link', facts, readlinkSync(held));
    if (!facts.isFile()) return undefined;
    const file = openSync(held, constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK);
    try {
      const opened = fstatSync(file);
      if (!opened.isFile()) return undefined;
      this.#bytes += opened.size;
      if (this.#bytes > BYTES_MAX) throw beyond(`${BYTES_MAX >> 20} MiB`, path);
      const bytes = readFileSync(file);
      const entry = { ...entryOf(path, 'file', opened, hashOf(bytes)), size: bytes.length };
      this.contents.set(entry.content, bytes);
      const isPrivate = isHidden || (entry.mode & 0o004) === 0 || bytes.includes('PRIVATE KEY');
      return isPrivate ? { ...entry, isPrivate } : entry;
    } finally {
      closeSync(file);
    }
  }
}

function entryOf(path: string, kind: Entry['kind'], facts: Stats, content: string): Entry {
  const owner = nameOf('passwd', facts.uid);
  const group = nameOf('group', facts.gid);
  const mode = kind === 'link' ? 0o777 : facts.mode & 0o7777;
  return { path, kind, mode, owner, group, content, size: 0, mtimeMs: Math.floor(facts.mtimeMs) };
}

function isClosed(place: string): boolean {
  const above = place.slice(0, place.lastIndexOf('/'));
  return above !== '' && ((lstatSync(above).mode & 0o001) === 0 || isClosed(above));
}

function beyond(limit: string, path: string): FileTrouble {
  return new FileTrouble(`they are more than ${limit}, at ${path}: name fewer, or use exclude`);
}

function patternOf(glob: string): RegExp {
  const escaped = glob.replace(/[\\^$.+()[\]{}|]/g, '\\$&');
  return new RegExp(`^${escaped.replaceAll('?', '[^/]').replace(/\*+/g, '[^/]*')}$`);
}
