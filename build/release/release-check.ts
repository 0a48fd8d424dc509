import { existsSync, mkdirSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { type PartResult, verdict } from '../parts.ts';
import type { Call } from '../soak/call.ts';
import { estimateMinutes, hoursText } from '../soak/estimate.ts';
import type { Piece } from '../soak/pieces.ts';
import { SoakRecord } from '../soak/record.ts';
import { SoakError } from '../soak/soak-error.ts';
import { cleanCommit } from './candidate.ts';
import { PREPARATION_MINUTES } from './plan.ts';

export interface ReleaseCheckOptions {
  /** The checkout. */
  readonly root: string;
  readonly commit: string;
  /** Has one record for each commit. */
  readonly directory: string;
  readonly pieces: readonly Piece[];
}

/** The pieces run one after the other, so that no piece fails because of the load of another. */
const lanes = 1;

/** The check of one commit, over as many calls as it takes. */
export class ReleaseCheck {
  readonly record: SoakRecord;
  readonly #options: ReleaseCheckOptions;

  constructor(options: ReleaseCheckOptions) {
    this.#options = options;
    this.record = new SoakRecord(join(options.directory, options.commit));
  }

  /** The pieces that have not passed on this commit. */
  get open(): readonly Piece[] {
    return this.#options.pieces.filter((it) => this.record.read(it).last?.result !== 'passed');
  }

  /** Runs the open pieces. Throws SoakError if the checkout is not that of the commit, before or after any piece. */
  async run(runCall: (call: Call) => Promise<unknown>): Promise<void> {
    await this.#checkCheckout();
    const { open: pieces, record } = this;
    if (pieces.length === 0) return;
    for (const piece of pieces) if (piece.isRandom) this.#inheritFailure(piece);
    const review = async (result: PartResult): Promise<PartResult> => {
      await this.#checkCheckout();
      // vitest succeeds if a file or a title was renamed and nothing matches.
      if (result.passed + result.failed > 0) return result;
      return { ...result, failed: 1, details: 'No test has run.' };
    };
    const { commit } = this.#options;
    await runCall({ pieces, record, commit, minutes: Infinity, lanes, review });
  }

  /** Each piece with its estimate and its result, and the time that is left. */
  plan(): string {
    const { open, record } = this;
    const rows = this.#options.pieces.map(
      (piece) => `${hoursText(piece.minutes).padStart(6)}  ${record.line(piece)}`,
    );
    const minutes = estimateMinutes(open, record, lanes);
    const estimate = `Estimate for the pieces that have not passed: ${hoursText(minutes)}, or ${hoursText(minutes + PREPARATION_MINUTES)} on a new machine.`;
    return [...rows, open.length === 0 ? 'All pieces have passed.' : estimate].join('\n');
  }

  /** What has failed, and `N passed, N failed` for the pieces of all calls. A piece that has not run counts as failed. */
  verdict(): string {
    return verdict(
      this.#options.pieces.map((piece) => {
        const { last } = this.record.read(piece);
        const passed = last?.result === 'passed' ? 1 : 0;
        const details = last === undefined ? 'It has not run.' : (last.details ?? '');
        return { name: piece.name, seconds: 0, passed, failed: 1 - passed, details };
      }),
    );
  }

  /** Takes over the latest run of a random piece on any commit if that has failed, because new seeds could pass without a repair. */
  #inheritFailure(piece: Piece): void {
    const { directory } = this.#options;
    if (!existsSync(directory) || this.record.read(piece).last !== undefined) return;
    const last = readdirSync(directory)
      .flatMap((name) => new SoakRecord(join(directory, name)).read(piece).last ?? [])
      .toSorted((one, other) => one.endedAt.localeCompare(other.endedAt))
      .at(-1);
    if (last?.result !== 'failed') return;
    mkdirSync(this.record.directory, { recursive: true });
    this.record.write(piece, { last });
  }

  async #checkCheckout(): Promise<void> {
    const { root, commit } = this.#options;
    const present = await cleanCommit(root);
    if (present === commit) return;
    throw new SoakError(
      'unavailable',
      `the checkout has changed from ${commit} to ${present}; check out ${commit} to continue`,
    );
  }
}
