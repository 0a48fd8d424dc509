import type { Slot, SlotAccess, SlotAnswer } from '../../model/fencing/fence-disk.ts';
import {
  BLOCK_BYTES,
  blockText,
  headerTrouble,
  orderBlock,
  readHeader,
  readSlot,
  watchBlock,
} from './disk-blocks.ts';
import { DiskWorker } from './disk-worker.ts';

/**
 * The slots on the fence disks of a cluster. Every read checks the header, and the machines write only after a read: so
 * nothing is written to a disk that has become something else.
 */
export class FenceDisks {
  readonly #cluster: string;
  readonly #wrap: (argv: readonly string[]) => readonly string[];
  readonly #workers = new Map<string, DiskWorker>();

  /** `wrap`: see `DiskWorker`. */
  constructor(
    cluster: string,
    wrap: (argv: readonly string[]) => readonly string[] = (argv) => argv,
  ) {
    this.#cluster = cluster;
    this.#wrap = wrap;
  }

  /** Never fails, and takes as long as the disk does. */
  async access(access: SlotAccess): Promise<SlotAnswer> {
    const { disk, slot } = access;
    if (access.kind === 'read') {
      const slots = await this.slots(disk, slot, 1);
      const reading = typeof slots === 'string' ? slots : (slots[0] ?? 'it is too small');
      return { kind: 'read-done', disk, reading };
    }
    const [at, text] =
      access.kind === 'write-watch'
        ? [watchBlock(slot), blockText('watch', access.watch)]
        : [orderBlock(slot), blockText('order', access.order)];
    return { kind: 'write-done', disk, error: await this.#worker(disk).write(at, text) };
  }

  /** Empties the block for orders in a slot. Returns why that failed. */
  withdraw(disk: string, slot: number): Promise<string | undefined> {
    return this.#worker(disk).write(orderBlock(slot), '');
  }

  /** A text says why they cannot be read. */
  async slots(disk: string, first: number, count: number): Promise<readonly Slot[] | string> {
    const bytes = await this.#worker(disk).read(watchBlock(first), 2 * count);
    if (typeof bytes === 'string') return bytes;
    return (
      headerTrouble(readHeader(bytes.subarray(0, BLOCK_BYTES)), this.#cluster) ??
      Array.from({ length: count }, (_, at) =>
        readSlot(bytes.subarray(watchBlock(at) * BLOCK_BYTES, watchBlock(at + 1) * BLOCK_BYTES)),
      )
    );
  }

  /** Ends the processes of all other disks. */
  keepOnly(disks: readonly string[]): void {
    for (const [disk, worker] of this.#workers) {
      if (disks.includes(disk)) continue;
      this.#workers.delete(disk);
      worker.close();
    }
  }

  #worker(disk: string): DiskWorker {
    const worker = this.#workers.get(disk) ?? new DiskWorker(disk, this.#wrap);
    this.#workers.set(disk, worker);
    return worker;
  }
}
