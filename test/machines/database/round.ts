import type { Prng } from '../../../src/base/prng.ts';
import type { Host } from '../../lab/host.ts';
import type { Archive } from './archive.ts';
import type { Database, Roles } from './database.ts';
import type { Judge } from './judge.ts';

/** What a random fault works with. The roles are those at the beginning of the round. */
export interface Round extends Roles {
  readonly db: Database;
  readonly archive: Archive;
  readonly judge: Judge;
  readonly random: Prng;
  /** The primary in half of the rounds, otherwise `replica`. */
  readonly victim: Host;
  /** From 0 to 12 s, which is on both sides of the time after which a node is lost. */
  readonly ms: number;
  /** Adds what the fault has chosen to the list of faults. */
  readonly note: (text: string) => void;
}

/** A fault may leave hosts off or throttled, the archive slow or absent, and backups and consumers running. */
export type Faults = Readonly<Record<string, (round: Round) => Promise<unknown>>>;
