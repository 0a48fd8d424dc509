import type { EventQueue } from '../event-queue.ts';
import { Violation } from '../observer.ts';
import type { Copy } from './copy.ts';
import { Ledger } from './ledger.ts';
import type { VolumePort } from './volume-port.ts';

const TICK_MS = 20;

/** The hosts of one simulation, as far as volumes are concerned. Nothing happens until `run`. */
export class Site {
  readonly ports: VolumePort[] = [];
  /** The directory of each service. */
  readonly uses: Map<string, string> = new Map();
  /** The volumes whose data a person has chosen, until their copies have met again. */
  readonly forced: Set<string> = new Set();
  ledger: Ledger = new Ledger();
  tell: (text: string) => void = () => {};
  readonly #queue: EventQueue;
  lastId = 0;

  constructor(queue: EventQueue) {
    this.#queue = queue;
  }

  nextId(): number {
    this.lastId += 1;
    return this.lastId;
  }

  copiesOf(volume: string): readonly Copy[] {
    return this.ports.flatMap(({ copies }) => copies.get(volume) ?? []);
  }

  run(): void {
    for (const port of this.ports) port.advance(TICK_MS);
    for (const volume of new Set(this.ports.flatMap(({ copies }) => [...copies.keys()])))
      this.#follow(volume);
    this.#queue.after(TICK_MS, () => this.run());
  }

  #follow(volume: string): void {
    const copies = this.copiesOf(volume);
    // Connected devices agree on the size of the smaller storage.
    const linked = copies.filter(({ device }) => device?.peer !== undefined);
    for (const it of linked)
      it.deviceMb = Math.min(...linked.map(({ note }) => note?.storageMb ?? 0));
    const writable = copies.filter(({ mount, device }) => mount && device?.confirms);
    if (writable.length > 1 && !this.forced.has(volume))
      throw new Violation('safety', 'two-mounts', `two hosts can write to ${volume}`);
    // The limit of the rule: the disk of the primary has failed, and the other copy has lost its cache.
    const failed = copies.find(({ backing }) => backing?.hasFailed);
    const dropped = copies.find(({ backing }) => backing?.hasDropped && !backing.hasFailed);
    if (failed === undefined || dropped?.backing === undefined) return;
    dropped.backing.hasDropped = false;
    for (const path of this.uses.values()) this.ledger.forgive(path);
  }
}
