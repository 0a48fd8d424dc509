import { randomInt } from 'node:crypto';
import type { Part, PartResult } from '../parts.ts';
import type { Piece } from './pieces.ts';
import type { SoakRecord } from './record.ts';

export interface SoakRunOptions {
  readonly record: SoakRecord;
  readonly commit: string;
  readonly lanes: number;
  /** Infinity without a limit. */
  readonly minutesLeft: () => number;
  /** Makes what a piece needs. Its time does not count as that of the piece. */
  readonly prepare: (piece: Piece) => Promise<void>;
  readonly perform: (part: Part) => Promise<PartResult>;
  readonly report: (result: PartResult) => void;
}

/** A shorter rest of the time is not worth the turn of a timed piece. */
const sliceMinutesMin = 1;

/** One call of the soak: runs each piece at most once, in its turn, and records the results. */
export class SoakRun {
  readonly results: PartResult[] = [];
  /** The time was too short to start or to finish these. */
  readonly postponed: Piece[] = [];
  readonly #options: SoakRunOptions;

  constructor(options: SoakRunOptions) {
    this.#options = options;
  }

  async run(pieces: readonly Piece[]): Promise<void> {
    const { record, minutesLeft } = this.#options;
    const queue = record.inTurn(pieces);
    const isShared = Number.isFinite(minutesLeft()) && queue.every(({ isTimed }) => isTimed);
    await (isShared ? this.#shareTime(queue) : this.#fillLanes(queue));
  }

  /** Parts without an end of their own use all the time, in equal shares. */
  async #shareTime(queue: readonly Piece[]): Promise<void> {
    const firsts = queue.filter((piece) => queue.find(({ part }) => part === piece.part) === piece);
    const minutes = this.#options.minutesLeft() / firsts.length;
    for (const piece of firsts) {
      if (minutes > 0) await this.#attempt(piece, minutes);
      else this.postponed.push(piece);
    }
  }

  async #fillLanes(queue: readonly Piece[]): Promise<void> {
    const { lanes, prepare } = this.#options;
    const running = new Set<Promise<unknown>>();
    for (const piece of queue) {
      if (this.#minutesFor(piece) !== undefined) {
        while (running.size >= (piece.isAlone ? 1 : lanes)) await Promise.race(running);
        await prepare(piece);
      }
      // Waiting and preparing have taken time.
      const minutes = this.#minutesFor(piece);
      if (minutes === undefined) {
        this.postponed.push(piece);
        continue;
      }
      const work: Promise<unknown> = this.#attempt(piece, minutes).then(() => running.delete(work));
      running.add(work);
      if (piece.isAlone) await work;
    }
    await Promise.all(running);
  }

  /** The time that a piece gets now; undefined if too little is left. */
  #minutesFor(piece: Piece): number | undefined {
    const left = this.#options.minutesLeft();
    const { last, unfinishedSeconds = 0 } = this.#options.record.read(piece);
    if (piece.isTimed) {
      const wanted = (last?.result === 'failed' ? last.minutes : undefined) ?? piece.minutes;
      return left < sliceMinutesMin ? undefined : Math.min(left, wanted);
    }
    // Without the margin, a piece that is too long would use up each call of the same length.
    const seconds = Math.max(last?.seconds ?? piece.minutes * 60, 1.5 * unfinishedSeconds);
    return seconds < left * 60 ? left : undefined;
  }

  async #attempt(piece: Piece, minutes: number): Promise<void> {
    const { record, commit, perform, report } = this.#options;
    const { last } = record.read(piece);
    const failure = last?.result === 'failed' ? last : undefined;
    // New seeds would pass without any repair.
    const seed = failure?.seed ?? randomInt(1_000_000_000);
    const command = piece.command({ seed, minutes, directory: record.directory });
    const isBounded = !piece.isTimed && minutes < command.minutesMax;
    const result = await perform({
      ...command,
      name: piece.name,
      ...(isBounded && { minutesMax: minutes }),
      ...(piece.isRandom && { note: `from seed ${seed}` }),
    });
    const { seconds, failed, details } = result;
    if (isBounded && result.isTimedOut) {
      record.write(piece, { last, unfinishedSeconds: seconds });
      this.postponed.push(piece);
      return;
    }
    const endedAt = new Date().toISOString();
    const run = {
      commit,
      endedAt,
      seconds,
      ...(piece.isRandom && { seed: firstFailingSeed(details) ?? seed }),
      ...(piece.isTimed && { minutes: Math.floor(minutes * 10) / 10 }),
    };
    if (failed > 0) record.write(piece, { last: { result: 'failed', ...run, details } });
    else if (failure !== undefined && minutes < (failure.minutes ?? 0)) {
      // A shorter run may have ended before the place of the failure.
      record.write(piece, { last: { ...failure, endedAt } });
    } else record.write(piece, { last: { result: 'passed', ...run } });
    this.results.push(result);
    report(result);
  }
}

/** The simulator prints the command that replays each failure. */
function firstFailingSeed(details = ''): number | undefined {
  const seeds = [...details.matchAll(/^FAIL (?:.*--)?seed (\d+)/gm)].map(([, seed]) =>
    Number(seed),
  );
  return seeds.length === 0 ? undefined : Math.min(...seeds);
}
