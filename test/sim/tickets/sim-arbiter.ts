import { isDeepStrictEqual } from 'node:util';
import type { Instant } from '../../../src/base/instant.ts';
import type { Prng } from '../../../src/base/prng.ts';
import {
  ARBITER_FILES,
  type ArbiterDisk,
  type ArbiterState,
  readState,
  writeState,
} from '../../../src/features/sites/arbiter/arbiter-file.ts';
import { ArbiterVotes } from '../../../src/features/sites/arbiter/arbiter-votes.ts';
import type { Ballot, BallotAnswer } from '../../../src/features/sites/model/messages.ts';
import type { TicketWorld, Voter } from './ticket-world.ts';

const identity = { certificatePem: '', keyPem: '', fingerprint: '' };
const empty: ArbiterState = { identity, trusted: [], invitations: [], records: [] };

class WriteError extends Error {}

/** An arbiter with the product's votes and files, on a disk that can fail. */
export class SimArbiter implements Voter {
  readonly name: string;
  run = 0;
  /** The share of the writes that fail. */
  writeErrors = 0;
  readonly #now: () => Instant;
  readonly #world: TicketWorld | undefined;
  #files = new Map<string, string>();
  #state = empty;
  /** Its files must have the state of its last answer, or that of a write that failed after it. */
  #isKnown = true;
  #votes: ArbiterVotes | undefined;

  constructor(name: string, now: () => Instant, world?: TicketWorld) {
    this.name = name;
    this.#now = now;
    this.#world = world;
    this.powerOn();
  }

  get isOn(): boolean {
    return this.#votes !== undefined;
  }

  powerOff(): void {
    this.#votes = undefined;
  }

  powerOn(): void {
    if (this.isOn) return;
    const { state = empty, isUneven } = readState(this.#disk);
    const isSame = isDeepStrictEqual(state, JSON.parse(JSON.stringify(this.#state)));
    if (this.#isKnown && !isSame) this.#world?.fail(`lost state: of ${this.name}`);
    this.#state = state;
    this.#isKnown = true;
    this.run += 1;
    this.#votes = new ArbiterVotes(this.#now());
    if (isUneven) this.#unlessWriteFails(() => writeState(this.#disk, state));
  }

  loseDisk(): void {
    this.#replaceDisk(new Map());
  }

  /** Returns what switches it off and gives it the disk of this moment. */
  snapshot(): () => void {
    const files = new Map(this.#files);
    return () => this.#replaceDisk(new Map(files));
  }

  /** Flips a bit in one file, cuts it or removes it, unless the other one is damaged already. */
  damageFile(prng: Prng): void {
    const read = (name: string): string | undefined => this.#files.get(name);
    if (readState({ ...this.#disk, read }).faults.length > 0) return;
    const name = prng.pick(ARBITER_FILES);
    const bytes = Buffer.from(this.#files.get(name) ?? ' ');
    const at = prng.integer(0, bytes.length - 1);
    const kind = prng.pick(['flip', 'cut', 'remove']);
    if (kind === 'flip') bytes.writeUInt8(bytes.readUInt8(at) ^ (1 << prng.integer(0, 7)), at);
    if (kind === 'remove') this.#files.delete(name);
    else this.#files.set(name, bytes.subarray(0, kind === 'cut' ? at : undefined).toString());
  }

  receive(from: string, ballot: Ballot, reply: (answer: BallotAnswer) => void): void {
    const votes = this.#votes;
    if (votes === undefined) return;
    const write = (records: ArbiterState['records']): void => {
      const state = { ...this.#state, records };
      writeState(this.#disk, state);
      this.#state = state;
      this.#isKnown = true;
    };
    this.#unlessWriteFails(() =>
      reply(votes.answer(this.#state.records, from, ballot, this.#now(), write)),
    );
  }

  readonly #disk: ArbiterDisk = {
    read: (name) => (this.#isHidden(name) ? '' : this.#files.get(name)),
    write: (name, text) => {
      const prng = this.#world?.prng;
      const fails = this.writeErrors > 0 && prng?.chance(this.writeErrors) === true;
      // The error may also come after the file was replaced.
      if (!fails || prng?.chance(0.3)) this.#files.set(name, text);
      if (!fails) return;
      this.#isKnown = false;
      throw new WriteError();
    },
  };

  #isHidden(name: string): boolean {
    return this.#world?.bug === 'copy-unread' && name !== ARBITER_FILES[0];
  }

  #replaceDisk(files: Map<string, string>): void {
    this.powerOff();
    this.#files = files;
    this.#isKnown = false;
  }

  #unlessWriteFails(action: () => void): void {
    try {
      action();
    } catch (error) {
      if (!(error instanceof WriteError)) throw error;
    }
  }
}
