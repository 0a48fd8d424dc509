import type { Prng } from '../../../src/base/prng.ts';
import { op } from '../../../src/features/coordination/tree/operations.ts';
import type { EventQueue } from '../event-queue.ts';
import {
  type Answer,
  createRecord,
  deleteRecord,
  pathRecord,
  readRecord,
  readStat,
  setDataRecord,
} from './client-codec.ts';
import { SimClient } from './sim-client.ts';
import type { SimGroup } from './sim-group.ts';
import type { Witness } from './witness.ts';

/** Registers that all write and read. */
export const registers = ['/r0', '/r1', '/r2'] as const;
const pipelineMax = 4;
/** Of a time in which only pings are sent. */
const pauseChance = 0.004;
const pausesUntilMs = 10_000;

/** A program that uses the service, and checks what it alone can see. */
export class SimUser {
  readonly client: SimClient;
  readonly #queue: EventQueue;
  readonly #prng: Prng;
  readonly #witness: Witness;
  readonly #fail: (text: string) => void;
  /** Watched paths, with the last change that was known when the watch was set. */
  readonly #watched = new Map<string, number>();
  readonly #own: string;
  /** Version of the own node after the last write with an answer, and writes without one since then. */
  #version = 0;
  #unsure = 0;
  #count = 0;
  #isBusy = true;
  done = 0;

  constructor(
    name: string,
    group: SimGroup,
    queue: EventQueue,
    prng: Prng,
    witness: Witness,
    fail: (text: string) => void,
  ) {
    this.#queue = queue;
    this.#prng = prng;
    this.#witness = witness;
    this.#fail = fail;
    this.#own = `/own-${name}`;
    this.client = new SimClient(name, group, queue, prng, {
      connected: (isNew) => this.#connected(isNew),
      event: (_, path) => this.#watched.delete(path),
      fail,
    });
    this.#work();
  }

  /** Begins no more requests. */
  rest(): void {
    this.#isBusy = false;
  }

  #connected(isNew: boolean): void {
    if (isNew) this.#watched.clear();
    this.#renewWatches();
    this.client.request(op.create, createRecord(this.#own, '', 0), () => {});
    for (const path of registers)
      this.client.request(op.create, createRecord(path, '', 0), () => {});
  }

  /** ZooKeeper's client sends this first: an earlier answer would raise the zxid past changes that no watch has reported. */
  #renewWatches(): void {
    if (this.#watched.size === 0) return;
    const paths = [...this.#watched.keys()];
    const zxid = this.client.lastZxid;
    this.client.request(
      op.setWatches,
      (out) => {
        out.long(zxid);
        out.int(paths.length);
        for (const path of paths) out.data(path);
        out.int(0);
        out.int(0);
      },
      () => {},
    );
  }

  #work(): void {
    const isPausing = this.#prng.chance(pauseChance) && this.#queue.now < pausesUntilMs;
    const waitMs = isPausing ? this.#prng.integer(1000, 8000) : this.#prng.fraction() * 30;
    this.#queue.after(waitMs, () => {
      const { client } = this;
      if (this.#isBusy && client.isOpen && client.outstanding < pipelineMax) this.#act();
      this.#work();
    });
  }

  #act(): void {
    const path = this.#prng.pick(registers);
    const choice = this.#prng.integer(0, 99);
    if (choice < 25) this.#write(path);
    else if (choice < 45) this.#writeOwn();
    else if (choice < 60) this.#read(path, this.#prng.chance(0.5));
    else if (choice < 80) this.#readFresh(path);
    else if (choice < 90) this.#changeEphemeral();
    else if (choice < 99) {
      // A read between two writes must show the first one only.
      this.#write(path);
      this.#read(path, false);
      this.#write(path);
    } else this.client.move();
  }

  #nextValue(): string {
    this.#count += 1;
    return `${this.client.name}-${this.#count}`;
  }

  #write(path: string): void {
    const value = this.#nextValue();
    const beganAt = this.#queue.now;
    const newest = this.#witness.newest;
    this.client.request(op.setData, setDataRecord(path, value, -1), (answer) => {
      const wasRefused = answer !== undefined && answer.error !== 0;
      if (wasRefused) return;
      const endedAt = answer === undefined ? Infinity : this.#queue.now;
      this.#witness.call(path, { written: value, read: undefined, beganAt, endedAt });
      if (answer === undefined) return;
      this.#answered(answer, newest);
      const { mzxid, version } = readStat(answer.record);
      this.#witness.write({ path, value, zxid: mzxid, version });
      this.#shows(path, mzxid);
    });
  }

  /** No other client writes this node, so each write must add one to its version. */
  #writeOwn(): void {
    const newest = this.#witness.newest;
    this.client.request(op.setData, setDataRecord(this.#own, this.#nextValue(), -1), (answer) => {
      if (answer === undefined) {
        this.#unsure += 1;
        return;
      }
      if (answer.error !== 0) return;
      this.#answered(answer, newest);
      const { version } = readStat(answer.record);
      const least = this.#version + 1;
      if (version < least || version > least + this.#unsure) {
        this.#fail(
          `${this.#own} has version ${version} in place of ${least}: written twice, or lost`,
        );
      }
      this.#version = version;
      this.#unsure = 0;
    });
  }

  #read(path: string, watch: boolean): void {
    this.client.request(op.getData, readRecord(path, watch), (answer) => {
      if (answer === undefined || answer.error !== 0) return;
      this.#answered(answer, 0);
      this.#take(path, answer, watch);
    });
  }

  /** `sync`, and a read behind it: must show every write that was finished when it began. */
  #readFresh(path: string): void {
    const beganAt = this.#queue.now;
    const newest = this.#witness.newest;
    this.client.request(op.sync, pathRecord(path), () => {});
    this.client.request(op.getData, readRecord(path, false), (answer) => {
      if (answer === undefined || answer.error !== 0) return;
      if (answer.zxid < newest) this.#fail(`${path}: sync shows ${answer.zxid}, not ${newest}`);
      this.#answered(answer, 0);
      const read = this.#take(path, answer, false);
      this.#witness.call(path, { written: undefined, read, beganAt, endedAt: this.#queue.now });
    });
  }

  #changeEphemeral(): void {
    const path = `/ephemeral-${this.client.name}-${this.#prng.integer(0, 2)}`;
    const isNew = this.#prng.chance(0.7);
    const record = isNew ? createRecord(path, '', 1) : deleteRecord(path, -1);
    this.client.request(isNew ? op.create : op.delete, record, () => {});
  }

  #take(path: string, answer: Answer, watch: boolean): string {
    const value = answer.record.data() ?? '';
    const { mzxid, version } = readStat(answer.record);
    this.#witness.read({ path, value, zxid: answer.zxid, mzxid, version });
    this.#shows(path, mzxid);
    if (watch && !this.#watched.has(path)) this.#watched.set(path, mzxid);
    return value;
  }

  /** An answer shows this change: the event of a watch must have come before. */
  #shows(path: string, mzxid: number): void {
    const known = this.#watched.get(path);
    if (known === undefined || mzxid <= known) return;
    this.#fail(`${this.client.name} sees change ${mzxid} of ${path} without an event`);
    this.#watched.delete(path);
  }

  #answered({ zxid }: Answer, newest: number): void {
    this.done += 1;
    this.#witness.answers += 1;
    if (newest > 0 && zxid <= newest) {
      this.#fail(`${this.client.name}: a write at ${zxid} began after ${newest} was finished`);
    }
  }
}
