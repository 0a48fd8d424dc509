import { basename } from 'node:path';
import { linesText, type Note, type Notes } from '../notes.ts';
import type { Origin } from './mistake.ts';
import type { Statement } from './parse.ts';

type Path = Note['path'];
type Kind = 'adapted' | 'left-out';

interface Remark {
  /** The block in the original: `vrrp_instance`, `VI_1`. */
  readonly path: Path;
  readonly kind: Kind;
  readonly text: string;
  readonly at: Origin | undefined;
  /** Settings that are left out for this reason. */
  readonly name?: string;
  readonly needsDecision?: true | undefined;
}

/** Where blocks are in the new configuration: by their `path`, or by their first words (`vrrp_script alive`). */
export type Places = ReadonlyMap<Path | string, Path>;

/**
 * Collects notes about settings of keepalived.conf until it is known where their blocks are in the new configuration. It also
 * knows which statements were used, so that each other one gets a note.
 */
export class Remarks {
  readonly #remarks: Remark[] = [];
  readonly #used = new Set<Statement>();

  /** These statements have an effect on the result. That says nothing about those in their braces. */
  use(statements: readonly Statement[]): void {
    for (const statement of statements) this.#used.add(statement);
  }

  /** Uses the last statement with this name in a block. */
  last({ block }: Statement, name: string): Statement | undefined {
    const found = block.findLast((it) => it.name === name);
    if (found !== undefined) this.#used.add(found);
    return found;
  }

  /** The lines that are left out, each with its block. */
  leftOutLines(): ReadonlySet<Origin | undefined> {
    return new Set(this.#remarks.filter(({ kind }) => kind === 'left-out').map(({ at }) => at));
  }

  /** Notes each statement that is neither used nor left out with its block. */
  noteUnused(statements: readonly Statement[]): void {
    const leftOut = this.leftOutLines();
    const visit = (statement: Statement): void => {
      if (leftOut.has(statement.at)) return;
      if (this.#used.has(statement)) statement.block.forEach(visit);
      else this.without([], statement, 'it is repeated, or has no meaning in this place');
    };
    statements.forEach(visit);
  }

  adapted(path: Path, at: Origin | undefined, text: string): void {
    this.#remarks.push({ path, kind: 'adapted', text, at });
  }

  /** The result does not work like the original until the user has checked or done something. */
  decide(path: Path, at: Origin | undefined, text: string, kind: Kind = 'adapted'): void {
    this.#remarks.push({ path, kind, text, at, needsDecision: true });
  }

  leftOut(path: Path, at: Origin | undefined, text: string): void {
    this.#remarks.push({ path, kind: 'left-out', text, at });
  }

  /** Settings with the same reason share a note. Their values are not repeated: one of them may be a password. */
  without(path: Path, { name, at }: Statement, reason: string): void {
    this.#remarks.push({ path, kind: 'left-out', text: reason, at, name });
  }

  /** @param files those of the nodes; if there is only one, the notes do not repeat its name */
  write(notes: Notes, places: Places, files: readonly string[]): void {
    const placed = this.#remarks.map((remark) => {
      const path = places.get(remark.path) ?? places.get(remark.path.join(' ')) ?? remark.path;
      return { ...remark, path };
    });
    const groups = Map.groupBy(placed, ({ path, kind, text, at, name }) =>
      JSON.stringify([path, kind, text, at?.file, name === undefined]),
    );
    const names = shortNames([...files, ...placed.flatMap(({ at }) => at?.file ?? [])]);
    const ofFiles: Note[] = [];
    for (const [first, ...others] of groups.values()) {
      if (first === undefined) continue;
      const { path, kind, text, at, needsDecision } = first;
      const all = [first, ...others];
      const settings = [...new Set(all.flatMap(({ name }) => name ?? []))].join(', ');
      const lines = [...new Set(all.flatMap((remark) => remark.at?.line ?? []))].toSorted(
        (a, b) => a - b,
      );
      const file = at === undefined ? undefined : (names.get(at.file) ?? at.file);
      ofFiles.push({
        path,
        kind,
        text: settings === '' ? text : `${settings}: ${text}`,
        line: lines[0],
        ...(lines.length > 1 ? { also: lines.slice(1) } : {}),
        ...(file === undefined || file === '' ? {} : { file }),
        ...(needsDecision ? { needsDecision } : {}),
      });
    }
    const same = Map.groupBy(ofFiles, ({ path, text }) => JSON.stringify([path, text]));
    for (const [first, ...others] of same.values()) {
      const also = others.flatMap((other) => linesText(other) ?? []).map((at) => `; also in ${at}`);
      if (first !== undefined) notes.add({ ...first, text: `${first.text}${also.join('')}` });
    }
  }
}

/** Files without their directories, where that is clear; a single file has no name. */
function shortNames(files: readonly string[]): ReadonlyMap<string, string> {
  const paths = [...new Set(files)];
  if (paths.length === 1) return new Map(paths.map((path) => [path, '']));
  const isClear = new Set(paths.map((path) => basename(path))).size === paths.length;
  return new Map(paths.map((path) => [path, isClear ? basename(path) : path]));
}
