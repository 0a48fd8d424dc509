import { addMs, type Instant, msBetween } from '../../../base/instant.ts';
import { entryOf } from '../tree/entry.ts';

/** An entry with more groups would make a slow follower wait too long for its first byte. */
const entryBytesMax = 8 << 20;
/** The pause after a refusal, which lasts as long as a transfer of the leadership. */
const retryMs = 20;

/** Entries under way at the same time. */
const entriesMax = 3;

interface EntryUnderWay {
  readonly index: number;
  readonly bytes: number;
}

/**
 * The leader's side of the batches: makes one entry of all groups that have arrived. As with the batches, a second entry
 * follows before the first one is applied only if it is at least as large: otherwise the same work would be divided into
 * more writes to the disk.
 */
export class EntryMaker {
  #groups: Uint8Array[] = [];
  #bytes = 0;
  readonly #underWay: EntryUnderWay[] = [];
  /** When the last entry was made; before the first one: when this node began to lead. */
  #lastAt: Instant;
  #isFirst = true;
  #retryAt: Instant | undefined;

  constructor(now: Instant) {
    this.#lastAt = now;
  }

  get lastAt(): Instant {
    return this.#lastAt;
  }

  get retryAt(): Instant | undefined {
    return this.#retryAt;
  }

  add(group: Uint8Array): void {
    this.#groups.push(group);
    this.#bytes += group.length;
  }

  /** The next entry, if it is time for one. */
  make(applied: number, wallClockMs: number, now: Instant): Uint8Array | undefined {
    if (this.#retryAt !== undefined && now < this.#retryAt) return undefined;
    this.#retryAt = undefined;
    while ((this.#underWay[0]?.index ?? Infinity) <= applied) this.#underWay.shift();
    const underWay = this.#underWay.reduce((sum, { bytes }) => sum + bytes, 0);
    if (this.#groups.length === 0 || this.#bytes < underWay) return undefined;
    if (this.#underWay.length >= entriesMax) return undefined;
    const passedMs = this.#isFirst ? 0 : Math.floor(msBetween(this.#lastAt, now));
    return entryOf(wallClockMs, passedMs, this.#groups.slice(0, this.#fitting()));
  }

  proposed(index: number, now: Instant): void {
    const taken = this.#groups.splice(0, this.#fitting());
    const bytes = taken.reduce((sum, { length }) => sum + length, 0);
    this.#bytes -= bytes;
    this.#underWay.push({ index, bytes });
    this.#lastAt = now;
    this.#isFirst = false;
  }

  refused(now: Instant): void {
    this.#retryAt = addMs(now, retryMs);
  }

  /** Number of groups in the next entry: at least one. */
  #fitting(): number {
    let bytes = 0;
    const end = this.#groups.findIndex((group, at) => {
      bytes += group.length;
      return at > 0 && bytes > entryBytesMax;
    });
    return end === -1 ? this.#groups.length : end;
  }
}
