/** A mistake in a Compose file or in a file of variables, because of which nothing is imported. */
export class ComposeMistake extends Error {
  /** Undefined: the Compose file itself. */
  readonly file: string | undefined;
  readonly line: number;
  readonly hint: string | undefined;

  constructor(
    { file, line }: { readonly file?: string | undefined; readonly line: number },
    message: string,
    hint?: string,
  ) {
    super(message);
    this.file = file;
    this.line = line;
    this.hint = hint;
  }
}
