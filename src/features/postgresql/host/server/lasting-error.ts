import { journal } from '../../../../runtime/journal.ts';

/** Steps fail for a moment at each change of the primary, so only an error that lasts is reported. */
const QUIET_MS = 5000;

/** The error of work that is tried again and again. */
export class LastingError {
  readonly #resource: string;
  #last: { readonly text: string; readonly sinceMs: number } | undefined;

  constructor(resource: string) {
    this.#resource = resource;
  }

  get text(): string | undefined {
    return this.#last && performance.now() - this.#last.sinceMs > QUIET_MS
      ? this.#last.text
      : undefined;
  }

  failed({ message: text }: Error): void {
    if (text !== this.#last?.text) journal('info', `agent: ${this.#resource}: ${text}`);
    this.#last = { text, sinceMs: this.#last?.sinceMs ?? performance.now() };
  }

  clear(): void {
    this.#last = undefined;
  }
}
