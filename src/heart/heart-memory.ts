import { openSync, readFileSync, rmSync, writeFileSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { type Instant, instant } from '../base/instant.ts';
import type { HeartMemory } from '../core/membership/heart-machine.ts';
import { withLease } from '../core/membership/memory-lease.ts';
import type { Incarnation } from '../core/membership/packet.ts';
import type { VoterNote } from '../core/membership/voter.ts';
import { replaceFile } from '../runtime/replace-file.ts';
import { bootId } from '../runtime/time/boot-id.ts';
import { isShortage } from './start-problem.ts';

/** The first line of the memory that this process saves. A guard that finds another one knows that a heart has taken over. */
export const memorySignature: string = `{"heart":"${process.pid}.${process.hrtime.bigint()}",`;

export function memoryPath(runDirectory: string): string {
  return join(runDirectory, 'heart.json');
}

/**
 * What a heart leaves to the next one on the same boot, in the run directory (memory, no disk). The boot is named, for
 * instants of another boot mean nothing. The end of the lease changes with every round, and has a file of its own: two
 * numbers that are written in place.
 */
export class HeartMemoryFile {
  readonly #path: string;
  readonly #notePath: string;
  readonly #leasePath: string;
  readonly #boot: string;
  #leaseFile: number | undefined;

  constructor(runDirectory: string) {
    this.#path = memoryPath(runDirectory);
    this.#notePath = join(runDirectory, 'heart-voter.json');
    this.#leasePath = join(runDirectory, 'heart-lease');
    this.#boot = bootId();
  }

  load(): HeartMemory | undefined {
    try {
      const stored = JSON.parse(readFileSync(this.#path, 'utf8')) as {
        readonly boot: string;
        readonly memory: HeartMemory;
      };
      if (stored.boot !== this.#boot) return undefined;
      // A heart of a former version left no runs.
      return this.#withLease({ ...stored.memory, peerRuns: stored.memory.peerRuns ?? [] });
    } catch {
      return undefined; // None, or torn by a crash amid the rename: as if nothing had run.
    }
  }

  store(memory: HeartMemory): void {
    const text = `${memorySignature}\n${JSON.stringify({ boot: this.#boot, memory }).slice(1)}`;
    replaceFile(this.#path, text);
  }

  loadNote(): VoterNote | undefined {
    try {
      const stored = JSON.parse(readFileSync(this.#notePath, 'utf8')) as {
        readonly boot: string;
        readonly note: VoterNote;
      };
      return stored.boot === this.#boot ? stored.note : undefined;
    } catch {
      return undefined; // None, or torn: the next heart waits for its agent.
    }
  }

  /** The former note goes first, which also works without room: an old one must never stay. */
  storeNote(note: VoterNote | undefined): void {
    rmSync(this.#notePath, { force: true });
    if (note === undefined) return;
    try {
      writeFileSync(this.#notePath, JSON.stringify({ boot: this.#boot, note }), { mode: 0o600 });
    } catch (error) {
      if (!isShortage(error)) throw error;
    }
  }

  /** Some microseconds; the kernel finishes a write of a process that is killed meanwhile. */
  storeLease(incarnation: Incarnation, until: Instant): void {
    try {
      this.#leaseFile ??= openSync(this.#leasePath, 'w', 0o600);
      writeSync(this.#leaseFile, Float64Array.of(incarnation, until), 0, leaseBytes, 0);
    } catch (error) {
      // The next run takes the lease for ended earlier than it is: that is safe.
      if (!isShortage(error)) throw error;
    }
  }

  #withLease(memory: HeartMemory): HeartMemory | undefined {
    try {
      const bytes = readFileSync(this.#leasePath);
      if (bytes.length !== leaseBytes) return memory;
      const [incarnation = 0, until = 0] = new Float64Array(Uint8Array.from(bytes).buffer);
      // Never back: the whole memory may be the newer one.
      if (until <= (memory.leaseUntil ?? 0)) return memory;
      return withLease(memory, incarnation, instant(until));
    } catch {
      return memory; // No lease was renewed.
    }
  }
}

const leaseBytes = 2 * Float64Array.BYTES_PER_ELEMENT;
