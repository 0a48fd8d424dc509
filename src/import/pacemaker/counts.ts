import type { Place } from '../notes.ts';
import type { Texts } from './pairs.ts';

/** Settings and attributes that are whole numbers, of copies or ports. */
export class Counts {
  readonly #texts: Texts;
  readonly #lines: ReadonlyMap<string, number>;
  readonly #place: Place;

  constructor(texts: Texts, lines: ReadonlyMap<string, number>, place: Place) {
    this.#texts = texts;
    this.#lines = lines;
    this.#place = place;
  }

  at(name: string): Place {
    return this.#place.line(this.#lines.get(name));
  }

  /** A number from 0 to `max`; undefined where none is written, or no number. */
  of(name: string, max: number = 10_000): number | undefined {
    const text = this.#texts[name];
    if (text === undefined) return undefined;
    const value = Number.parseInt(text, 10);
    if (Number.isNaN(value)) {
      this.at(name).leftOut(`${name}=${text} is not a number`);
      return undefined;
    }
    const used = Math.min(Math.max(0, value), max);
    if (used !== value) this.at(name).adapted(`${name}=${text}: from 0 to ${max} is possible here`);
    return used;
  }
}
