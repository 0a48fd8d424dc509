/** A text is not a Pacemaker configuration, or one with a mistake in it; the message says why. */
export class NotCib extends Error {
  /** The text is a CIB, but a damaged one. */
  readonly isBroken: boolean;

  constructor(message: string, isBroken: boolean = false, cause?: unknown) {
    super(message, cause === undefined ? {} : { cause });
    this.isBroken = isBroken;
  }
}
