import type { Progress } from '../../provision/remote/host-work.ts';
import { type Paint, paintFor } from '../../screen/paint.ts';
import { safeText } from '../../screen/safe-text.ts';

/**
 * Shows how work on several hosts goes on: on a terminal one line for each host, which changes; elsewhere a line for each
 * thing that was done.
 */
export class ProgressLines {
  readonly #output: NodeJS.WriteStream;
  readonly #paint: Paint;
  readonly #latest = new Map<string, Progress>();
  #drawn = 0;

  /** @param hosts in the order in which they are shown */
  constructor(output: NodeJS.WriteStream, hosts: readonly string[]) {
    this.#output = output;
    this.#paint = paintFor(output.isTTY, process.env);
    for (const host of hosts) this.#latest.set(host, { host, state: 'doing', text: '' });
  }

  show(progress: Progress): void {
    const { host, state, text } = progress;
    if (!this.#output.isTTY) {
      if (state !== 'doing') this.#output.write(`${safeText(`${host}: ${text}`)}\n`);
      return;
    }
    this.#latest.set(host, progress);
    const lines = [...this.#latest.values()].map((it) => this.#line(it));
    const up = this.#drawn > 0 ? `\u{1b}[${this.#drawn}A` : '';
    this.#output.write(`${up}${lines.map((line) => `\u{1b}[2K${line}\n`).join('')}`);
    this.#drawn = lines.length;
  }

  #line({ host, state, text }: Progress): string {
    const names = [...this.#latest.keys()].map((name) => name.length);
    const column = Math.max(...names);
    // A wrapped line would leave a second one when it is redrawn.
    const words = safeText(text).slice(0, Math.max(10, this.#output.columns - column - 5));
    const mark = state === 'failed' ? 'bad' : state === 'done' ? 'good' : 'dim';
    return `  ${host.padEnd(column)}  ${this.#paint(mark, words)}`;
  }
}
