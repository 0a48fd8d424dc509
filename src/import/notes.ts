/**
 * adapted: the import has changed it, or the user must do something. left-out: it has no counterpart. comment: a
 * comment of the original.
 */
export type NoteKind = 'adapted' | 'left-out' | 'comment';

/** Something to say about a part of the original. */
export interface Note {
  /** The place in the new configuration that it belongs to; empty for the whole. */
  readonly path: readonly string[];
  readonly kind: NoteKind;
  readonly text: string;
  /** Line of the original; undefined: the note is about something that is not in it. */
  readonly line: number | undefined;
  /** Further lines of the same file. */
  readonly also?: readonly number[];
  /** The file with these lines, where the original has several. */
  readonly file?: string;
  /** The result does not work like the original until the user has decided or done something. */
  readonly needsDecision?: true | undefined;
}

/** Something with a line of its own in the original. */
interface Lined {
  readonly line: number;
  /** Undefined: the file that is imported. */
  readonly file?: string | undefined;
}

/** `line 4`, `lines 4, 9`, `alpha.conf, line 4`; undefined without a line. */
export function linesText({ line, also = [], file }: Omit<Note, 'text'>): string | undefined {
  if (line === undefined) return undefined;
  const lines = [line, ...also];
  const where = `${lines.length === 1 ? 'line' : 'lines'} ${lines.join(', ')}`;
  return file === undefined ? where : `${file}, ${where}`;
}

/** Something that people have described for other people. */
interface Described {
  readonly attributes: { readonly description?: string };
  readonly comments?: readonly string[];
}

/** Collects notes. The same text about the same place is kept once, with all its lines in that file. */
export class Notes {
  readonly #notes = new Map<string, { readonly first: Note; readonly lines: Set<number> }>();

  add(note: Note): void {
    const key = `${note.path.join('/')} ${note.text}`;
    const { first, lines } = this.#notes.get(key) ?? { first: note, lines: new Set<number>() };
    this.#notes.set(key, { first, lines });
    if (note.line === undefined || note.file !== first.file || note.kind === 'comment') return;
    for (const line of [note.line, ...(note.also ?? [])]) if (line !== first.line) lines.add(line);
  }

  list(): readonly Note[] {
    return [...this.#notes.values()].map(({ first, lines }) =>
      lines.size === 0 ? first : { ...first, also: [...lines] },
    );
  }

  /** Notes about a place of the new configuration, which comes from this element. */
  at(element: Lined | undefined, ...path: readonly string[]): Place {
    return new Place(this, path, element);
  }
}

/** A place of the new configuration and the line of the original that it comes from. */
export class Place {
  readonly path: readonly string[];
  readonly #notes: Notes;
  readonly #origin: Lined | undefined;

  constructor(notes: Notes, path: readonly string[], origin: Lined | undefined) {
    this.path = path;
    this.#notes = notes;
    this.#origin = origin;
  }

  /** The same place, for a part with its own line. */
  from(part: Lined | undefined): Place {
    return part === undefined ? this : new Place(this.#notes, this.path, part);
  }

  line(line: number | undefined): Place {
    return line === undefined ? this : new Place(this.#notes, this.path, { line });
  }

  adapted(text: string): void {
    this.#add('adapted', text);
  }

  leftOut(text: string): void {
    this.#add('left-out', text);
  }

  /** A note that the summary shows first and in full. */
  decide(text: string, kind: 'adapted' | 'left-out' = 'adapted'): void {
    this.#add(kind, text, { needsDecision: true });
  }

  /** Takes over the description of an element and the comments beside it. */
  describe({ attributes, comments = [] }: Described): void {
    const texts = [...comments, attributes.description ?? ''];
    for (const line of texts.flatMap((text) => text.split(/\r?\n/))) {
      if (line.trim() !== '') this.#add('comment', line.trim());
    }
  }

  #add(kind: NoteKind, text: string, more: Pick<Note, 'needsDecision'> = {}): void {
    const { line, file } = this.#origin ?? {};
    const place = file === undefined ? { line } : { line, file };
    this.#notes.add({ path: this.path, kind, text, ...place, ...more });
  }
}
