import { isName } from '../model/ids.ts';
import type { Place } from './notes.ts';

/** Longest name; longer ids are cut. */
const NAME_MAX = 64;

/**
 * Maps the ids of the original to valid names. An id that is too long or has other characters is changed everywhere,
 * and never to a name that is already used.
 */
export class Names {
  readonly #isWritten: boolean;
  readonly #byId = new Map<string, string>();
  readonly #taken: Set<string>;
  readonly #lines = new Map<string, number>();

  /** `isWritten`: whether the names must fit into a file; else ids are their own names. */
  constructor(ids: Iterable<string>, isWritten: boolean) {
    this.#isWritten = isWritten;
    // Ids that can stay as they are keep their names, also where a changed one comes first.
    this.#taken = new Set([...ids].filter(isName));
  }

  of(id: string): string {
    if (!this.#isWritten || isName(id)) return id;
    const known = this.#byId.get(id);
    if (known !== undefined) return known;
    const name = this.#free(usable(id));
    this.#byId.set(id, name);
    return name;
  }

  /**
   * The name of something that begins here. Of several with one id, which Pacemaker itself refuses, the first has the
   * name that others use, and each next one a name of its own.
   */
  define(id: string, { line }: { readonly line: number }, place: (name: string) => Place): string {
    const first = this.#lines.get(id);
    if (first === undefined) {
      this.#lines.set(id, line);
      const name = this.of(id);
      if (name !== id) place(name).adapted(`was named '${id}', which is not a valid name here`);
      return name;
    }
    const name = this.#free(this.of(id));
    const text = `the id '${id}' occurs twice; rules refer to the one in line ${first}, this one is now ${name}`;
    place(name).adapted(text);
    return name;
  }

  /** Keeps the name of an id from being given by `another`. */
  reserve(id: string): void {
    this.#taken.add(this.of(id));
  }

  /** One more name, for something that was a part of what has this id. */
  another(id: string): string {
    return this.#free(this.of(id));
  }

  /** A name that nothing else has, as near as possible to the wanted one. */
  #free(wanted: string): string {
    let name = wanted;
    for (let i = 2; this.#taken.has(name); i += 1) {
      const end = `-${i}`;
      name = `${wanted.slice(0, NAME_MAX - end.length)}${end}`;
    }
    this.#taken.add(name);
    return name;
  }
}

function usable(id: string): string {
  const plain = id.replaceAll(/[^A-Za-z0-9._-]/g, '_').replace(/^[._-]+/, '');
  return (plain === '' ? 'unnamed' : plain).slice(0, NAME_MAX);
}
