/** A trouble that passes sooner is not worth a line. */
const LASTS_MS = 3000;

/** Says why a wait takes long: once for each reason, when that has lasted for a while. */
export class LastingNote {
  #text: string | undefined;
  #sinceMs = 0;
  #said: string | undefined;

  /** `text`: the present reason, or undefined if all is well. Returns what must be printed now. */
  next(text: string | undefined, nowMs: number): string | undefined {
    if (text !== this.#text) {
      this.#text = text;
      this.#sinceMs = nowMs;
    }
    if (text === undefined || text === this.#said || nowMs - this.#sinceMs < LASTS_MS) {
      return undefined;
    }
    this.#said = text;
    return text;
  }
}
