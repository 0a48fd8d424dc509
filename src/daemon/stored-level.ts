import type { NodeMachine } from '../core/node/node-machine.ts';
import { gateLevelOf } from '../model/former-levels.ts';
import type { NodeId } from '../model/ids.ts';
import { LOWERING_LEVEL } from '../model/levels.ts';
import type { LevelFile } from '../runtime/disk/level-file.ts';

/** Keeps the level file true. It names a lower level only when a snapshot on the disk has replaced all newer entries. */
export class StoredLevel {
  readonly #file: LevelFile;
  #snapshotIndex: number;
  /** The snapshots on their way to the disk, oldest first. */
  #writing: readonly { readonly ticket: number; readonly index: number }[] = [];

  constructor(file: LevelFile, snapshotIndex: number) {
    this.#file = file;
    this.#snapshotIndex = snapshotIndex;
  }

  writes(ticket: number, snapshotIndex: number | undefined): void {
    if (snapshotIndex !== undefined)
      this.#writing = [...this.#writing, { ticket, index: snapshotIndex }];
  }

  /** All writes up to this one are on the disk. */
  written(ticket: number): void {
    const last = this.#writing.findLast((it) => it.ticket <= ticket);
    if (last === undefined) return;
    this.#snapshotIndex = last.index;
    this.#writing = this.#writing.filter((it) => it.ticket > ticket);
  }

  look({ state, newerEntry, isOutdated }: NodeMachine, self: NodeId): void {
    const isConverted = newerEntry <= this.#snapshotIndex && this.#writing.length === 0;
    const own = Math.max(state.level, gateLevelOf(state.member(self)));
    const stored = this.#file.level ?? 1;
    if (newerEntry > this.#snapshotIndex) this.#file.set(Math.max(own, stored, LOWERING_LEVEL));
    else if (own > stored || (isConverted && !isOutdated)) this.#file.set(own);
  }
}
