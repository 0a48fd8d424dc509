import type { Element, Remark } from '../element.ts';
import { type Pairs, Refused } from './pcs-words.ts';

/** An element that later commands may change. */
export interface Draft extends Element {
  readonly attributes: Record<string, string>;
  children: Draft[];
  parent?: Draft | undefined;
}

type Attributes = Readonly<Record<string, string | undefined>>;

const resourceKinds = ['primitive', 'group', 'clone', 'bundle'];

/** The configuration that the commands of a script have made so far. */
export class CibDraft {
  /** The line of the present command. */
  line = 1;
  readonly #byId = new Map<string, Draft>();
  /** By line and text, because a loop repeats them. */
  readonly #remarks = new Map<string, Remark>();
  /** For a wanted id, the suffix below which none is free. */
  readonly #suffixes = new Map<string, number>();
  readonly #configuration = this.make('configuration');

  get cib(): Element {
    return { ...this.make('cib', {}, [this.#configuration]), remarks: [...this.#remarks.values()] };
  }

  get isEmpty(): boolean {
    return this.#configuration.children.length === 0;
  }

  remark(kind: Remark['kind'], text: string, more: Pick<Remark, 'needsDecision'> = {}): void {
    this.#remarks.set(`${this.line} ${text}`, { kind, text, line: this.line, ...more });
  }

  /** An element that is in no place yet. Its id must be free. */
  make(name: string, given: Attributes = {}, children: readonly Draft[] = []): Draft {
    const known = Object.entries(given).filter(([, value]) => value !== undefined && value !== '');
    const attributes = Object.fromEntries(known) as Record<string, string>;
    if (hasOwnId(name) && this.#byId.has(attributes.id ?? '')) {
      throw new Refused(`the id ${attributes.id} is in use`);
    }
    const element: Draft = { name, attributes, children: [...children], line: this.line };
    for (const child of children) child.parent = element;
    return element;
  }

  /** Adds or moves an element: to the end, or before another child. */
  put(parent: Draft, element: Draft, before?: Draft): Draft {
    this.remove(element);
    const at = before === undefined ? -1 : parent.children.indexOf(before);
    parent.children.splice(at < 0 ? parent.children.length : at, 0, element);
    element.parent = parent;
    for (const [id, part] of idsIn(element)) this.#byId.set(id, part);
    return element;
  }

  remove(element: Draft): void {
    const { parent } = element;
    if (parent === undefined) return;
    parent.children = parent.children.filter((child) => child !== element);
    element.parent = undefined;
    this.#suffixes.clear();
    for (const [id] of idsIn(element)) this.#byId.delete(id);
  }

  section(name: string): Draft {
    return this.part(this.#configuration, name);
  }

  /** The first child of that name, which is made if there is none. */
  part(parent: Draft, name: string): Draft {
    const found = parent.children.find((child) => child.name === name);
    return found ?? this.put(parent, this.make(name));
  }

  find(id: string | undefined): Draft | undefined {
    return this.#byId.get(id ?? '');
  }

  /** The element with this id, which must be of one of the kinds. */
  get(id: string | undefined, kinds: readonly string[] = resourceKinds): Draft {
    const found = this.find(id);
    if (found !== undefined && kinds.includes(found.name)) return found;
    const what = kinds.includes('primitive') ? 'resource' : kinds[0]?.replace(/^rsc_.*/, 'rule');
    throw new Refused(`the script has made no ${what} ${id ?? ''}`.trim());
  }

  /** The id that pcs would choose. */
  freeId(wanted: string): string {
    const id = wanted.replaceAll(/[^\w.-]/g, '');
    if (!this.#byId.has(id)) return id;
    let suffix = this.#suffixes.get(id) ?? 1;
    while (this.#byId.has(`${id}-${suffix}`)) suffix += 1;
    this.#suffixes.set(id, suffix);
    return `${id}-${suffix}`;
  }

  /** Changes the first set of that name, such as `meta_attributes`. An empty value removes its pair. */
  setPairs(owner: Draft, setName: string, pairs: Pairs): void {
    if (Object.keys(pairs).length > 0) this.setIn(this.part(owner, setName), pairs);
  }

  setIn(set: Draft, pairs: Pairs): void {
    for (const [name, value] of Object.entries(pairs)) {
      const old = set.children.find(({ attributes }) => attributes.name === name);
      if (value !== '') this.put(set, this.make('nvpair', { name, value }), old);
      if (old !== undefined) this.remove(old);
    }
  }
}

/** The id of a reference is that of another element, and a node may be named like a resource. */
function hasOwnId(name: string): boolean {
  return !name.endsWith('_ref') && name !== 'node';
}

function idsIn(element: Draft): readonly (readonly [string, Draft])[] {
  const { id } = element.attributes;
  const own = id !== undefined && hasOwnId(element.name) ? [[id, element] as const] : [];
  return [...own, ...element.children.flatMap(idsIn)];
}

/** What carries out one command of pcs. `words` are those after its name. */
export type PcsCommand = (draft: CibDraft, words: readonly string[], around: Around) => void;

export interface Around {
  /** Such as `--group`, with their values. */
  readonly options: ReadonlyMap<string, string>;
  readonly metadataOf: MetadataOf;
}

/** The XML that an OCF agent prints about itself; undefined: it is not installed here. */
export type MetadataOf = (provider: string, type: string) => string | undefined;
