import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { fileNameOf, timeText } from '../parts.ts';
import type { Piece } from './pieces.ts';
import { SoakError } from './soak-error.ts';

/** How a piece ended when it last ran to its end. */
export interface LastRun {
  readonly result: 'passed' | 'failed';
  /** With `-dirty` if the checkout had other changes. */
  readonly commit: string;
  /** ISO 8601, in UTC. */
  readonly endedAt: string;
  readonly seconds: number;
  /** After a failure the next run begins with this seed. */
  readonly seed?: number | undefined;
  /** The time that a timed piece was given. */
  readonly minutes?: number | undefined;
  readonly details?: string | undefined;
}

export interface Entry {
  readonly last?: LastRun | undefined;
  /** A later run was ended by `--minutes` after this time. */
  readonly unfinishedSeconds?: number | undefined;
}

const entrySchema: z.ZodType<Entry> = z.object({
  last: z
    .object({
      result: z.enum(['passed', 'failed']),
      commit: z.string(),
      endedAt: z.iso.datetime(),
      seconds: z.number(),
      seed: z.number().optional(),
      minutes: z.number().optional(),
      details: z.string().optional(),
    })
    .optional(),
  unfinishedSeconds: z.number().optional(),
});

/** The results of all pieces. Each has a file that is replaced in one step, so a killed run loses only the running pieces. */
export class SoakRecord {
  readonly directory: string;

  constructor(directory: string) {
    this.directory = directory;
  }

  /** Throws SoakError for a damaged file, which may be that of a failure. */
  read(piece: Piece): Entry {
    const path = this.#pathOf(piece);
    if (!existsSync(path)) return {};
    try {
      return entrySchema.parse(JSON.parse(readFileSync(path, 'utf8')));
    } catch {
      throw new SoakError(
        'unavailable',
        `cannot read the result in ${path}; remove the file, and ${piece.name} runs again`,
      );
    }
  }

  write(piece: Piece, entry: Entry): void {
    const path = this.#pathOf(piece);
    writeFileSync(`${path}.new`, `${JSON.stringify(entry, undefined, 2)}\n`, { flush: true });
    renameSync(`${path}.new`, path);
  }

  /** Pieces that never ran come first, then those whose last run is the oldest. */
  inTurn(pieces: readonly Piece[]): readonly Piece[] {
    return pieces
      .map((piece) => ({ piece, atMs: new Date(this.read(piece).last?.endedAt ?? 0).getTime() }))
      .toSorted((one, other) => one.atMs - other.atMs)
      .map(({ piece }) => piece);
  }

  failed(pieces: readonly Piece[]): readonly Piece[] {
    return pieces.filter((piece) => this.read(piece).last?.result === 'failed');
  }

  /** A row of a table: result, commit, end, duration and name. */
  line(piece: Piece): string {
    const { last } = this.read(piece);
    const cells = [
      (last?.result ?? 'not run').padEnd(7),
      (last?.commit ?? '').padEnd(14),
      (last?.endedAt.slice(0, 16).replace('T', ' ') ?? '').padEnd(16),
      (last === undefined ? '' : timeText(last.seconds)).padStart(6),
    ];
    return [...cells, piece.name].join('  ');
  }

  totals(pieces: readonly Piece[]): string {
    const results = pieces.map((piece) => this.read(piece).last?.result);
    const count = (result?: string): number => results.filter((it) => it === result).length;
    return `pieces in the record: ${count('passed')} passed, ${count('failed')} failed, ${count()} not run`;
  }

  #pathOf({ name }: Piece): string {
    return join(this.directory, `${fileNameOf(name)}.result.json`);
  }
}
