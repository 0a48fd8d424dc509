import { type Call, isLinearizable } from './linearizability.ts';

export interface SeenWrite {
  readonly path: string;
  readonly value: string;
  readonly zxid: number;
  readonly version: number;
}

export interface SeenRead {
  readonly path: string;
  readonly value: string;
  /** Of the answer: what the server had applied. */
  readonly zxid: number;
  readonly mzxid: number;
  readonly version: number;
}

/** What all clients have seen, and whether it fits together. */
export class Witness {
  readonly #fail: (text: string) => void;
  readonly #writes = new Map<string, SeenWrite[]>();
  readonly #reads: SeenRead[] = [];
  readonly #calls = new Map<string, Call[]>();
  readonly #byZxid = new Map<number, SeenWrite>();
  readonly #hashes = new Map<number, string>();
  /** The last write of which a client knows: later requests must come after it. */
  newest = 0;
  answers = 0;

  constructor(fail: (text: string) => void) {
    this.#fail = fail;
  }

  write(write: SeenWrite): void {
    const other = this.#byZxid.get(write.zxid);
    if (other !== undefined) this.#fail(`${write.value} and ${other.value} have one zxid`);
    this.#byZxid.set(write.zxid, write);
    this.#listOf(this.#writes, write.path).push(write);
    this.newest = Math.max(this.newest, write.zxid);
  }

  read(read: SeenRead): void {
    this.#reads.push(read);
  }

  /** For the checker that trusts no zxid: all writes, and reads behind a `sync`. */
  call(path: string, call: Call): void {
    this.#listOf(this.#calls, path).push(call);
  }

  /** The state of a server after an entry of the log. */
  hash(server: string, index: number, hash: string): void {
    const known = this.#hashes.get(index);
    if (known !== undefined && known !== hash) {
      this.#fail(`${server} has another state than others after entry ${index}`);
    }
    this.#hashes.set(index, hash);
  }

  /** To be called at the end. */
  judge(): void {
    for (const writes of this.#writes.values()) {
      writes.sort((a, b) => a.zxid - b.zxid);
      for (const [at, { value, version }] of writes.entries()) {
        const before = writes[at - 1];
        if (before !== undefined && before.version >= version) {
          this.#fail(
            `${value} has version ${version} after ${before.value} with ${before.version}`,
          );
        }
      }
    }
    for (const read of this.#reads) this.#judgeRead(read);
    for (const [path, calls] of this.#calls) {
      if (!isLinearizable(calls, '')) this.#fail(`no order of the calls explains ${path}`);
    }
  }

  /** A read shows the last write up to the zxid of its answer. */
  #judgeRead({ path, value, zxid, mzxid, version }: SeenRead): void {
    if (mzxid > zxid) this.#fail(`${path}: an answer of ${zxid} shows a change of ${mzxid}`);
    const shown = this.#byZxid.get(mzxid);
    if (shown !== undefined && (shown.value !== value || shown.version !== version)) {
      this.#fail(`${path}: ${value} was read where ${shown.value} was written`);
    }
    const missed = this.#writes
      .get(path)
      ?.find((write) => write.zxid > mzxid && write.zxid <= zxid);
    if (missed !== undefined)
      this.#fail(`${path}: ${value} was read at ${zxid} after ${missed.value}`);
  }

  #listOf<T>(lists: Map<string, T[]>, path: string): T[] {
    const list = lists.get(path) ?? [];
    lists.set(path, list);
    return list;
  }
}
