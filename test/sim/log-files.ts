import { type DiskImage, emptyImage } from './disk-image.ts';

/**
 * The damage of a host's log, which only the next start notices. It stands for the reader of `runtime/disk`, whose tests
 * damage real files.
 */
export class LogFiles {
  /** The content before the damaged place; undefined: no file is damaged. */
  #readable: DiskImage | undefined;

  get isDamaged(): boolean {
    return this.#readable !== undefined;
  }

  damage(readable: DiskImage): void {
    this.#readable = readable;
  }

  /** The disk after an agent has opened the log, as with `LogStore.openToRepair`. */
  open(image: DiskImage): DiskImage {
    const readable = image.condition === 'differs' ? image : this.#readable;
    this.#readable = undefined;
    return readable === undefined ? image : this.replacement(readable);
  }

  /** The log that takes the place of a damaged one. */
  replacement(_readable: DiskImage): DiskImage {
    return { ...emptyImage(), condition: 'damaged' };
  }
}
