const exitCodes = { usage: 64, unavailable: 69 } as const;

/** The soak cannot do what it was asked. The message says why, and what helps. */
export class SoakError extends Error {
  readonly kind: keyof typeof exitCodes;
  readonly exitCode: number;

  constructor(kind: keyof typeof exitCodes, message: string) {
    super(message);
    this.kind = kind;
    this.exitCode = exitCodes[kind];
  }
}
