/** The nesting of blocks and of variables. Files of people have less than ten levels. */
export const DEPTH_MAX = 50;

/** Includes, aliases and variables can make a small file endless, so all text that they produce is counted. */
export class TextBudget {
  #leftChars: number = GROWN_CHARS_MAX;

  /** False if the text so far exceeds the limit. */
  take(chars: number): boolean {
    this.#leftChars -= chars;
    return this.#leftChars >= 0;
  }
}

const GROWN_CHARS_MAX = 16_000_000;

/** A file counts as at least this much, so that empty ones are limited too. */
export const FILE_CHARS_MIN = 1000;

export const grownText: string = `its variables, aliases and other files give more than ${GROWN_CHARS_MAX} characters`;
