import { EtcdError } from './etcd-error.ts';
import {
  type Entry,
  entryAnswer,
  isInRange,
  type KeyEvent,
  type KeyRange,
  type Keyspace,
  sizeOf,
} from './keyspace.ts';
import type {
  Comparison,
  DeleteOperation,
  KeyOperation,
  Operation,
  PutOperation,
  RangeOperation,
  Target,
  Transaction,
} from './read-transaction.ts';

/** Every node that is asked keeps all keys in its memory. */
const KEYS_MAX = 10_000;
const BYTES_MAX = 32 << 20;
/** A value is stored twice in one request to the tree, which takes 1 MiB by default. */
const CHANGE_BYTES_MAX = 256 << 10;

export interface Outcome extends BranchAnswers {
  /** Empty: it changes nothing, and makes no revision. */
  readonly events: readonly KeyEvent[];
  /** The revision after it. */
  readonly revision: number;
}

/** Which branch of a transaction has run, and the answer of each of its operations. */
interface BranchAnswers {
  readonly succeeded: boolean;
  readonly answers: readonly OperationAnswer[];
}

interface OperationAnswer {
  readonly kind: Operation['kind'];
  /** Undefined for a nested transaction, whose header etcd leaves empty. */
  readonly revision: number | undefined;
  readonly fields: object;
}

/** What a transaction would do with these keys, which remain unchanged. Throws an `EtcdError` if it must not be done. */
export function evaluate(keys: Keyspace, transaction: Transaction): Outcome {
  const draft = new Draft(keys);
  const branch = draft.transact(transaction);
  checkRoom(keys, draft.events);
  return { ...branch, events: draft.events, revision: draft.revision };
}

/** The fields of the answer to a transaction, without its header. */
export function transactionFields({ succeeded, answers }: BranchAnswers): object {
  const responses = answers.map(({ kind, revision, fields }) => ({
    [`response_${kind}`]: { header: { revision }, ...fields },
  }));
  return { succeeded, responses };
}

/** The keys with the changes of the operations so far. */
class Draft {
  readonly #keys: Keyspace;
  readonly #events = new Map<string, KeyEvent>();
  #readBytes = 0;

  constructor(keys: Keyspace) {
    this.#keys = keys;
  }

  get revision(): number {
    return this.#keys.revision + Math.sign(this.#events.size);
  }

  get events(): readonly KeyEvent[] {
    return [...this.#events.values()];
  }

  /** As in etcd, the comparisons of all levels see the keys as they were before the request. */
  transact({ compare, success, failure }: Transaction): BranchAnswers {
    const succeeded = compare.every((comparison) => holds(this.#keys, comparison));
    const answers = (succeeded ? success : failure).map((operation) => this.#answer(operation));
    return { succeeded, answers };
  }

  #answer(operation: Operation): OperationAnswer {
    const { kind } = operation;
    if (kind === 'txn') {
      return { kind, revision: undefined, fields: transactionFields(this.transact(operation)) };
    }
    const fields = this.#perform(operation);
    return { kind, revision: this.revision, fields };
  }

  #perform(operation: KeyOperation): object {
    if (operation.kind === 'range') return this.#range(operation);
    return operation.kind === 'put' ? this.#put(operation) : this.#delete(operation);
  }

  #range(operation: RangeOperation): object {
    const { revision, limit, sortBy, createdIn, changedIn } = operation;
    if (revision > 0 && revision !== this.revision) {
      const why = revision > this.revision ? 'is a future revision' : 'has been compacted';
      throw new EtcdError('range', `etcdserver: mvcc: required revision ${why}`);
    }
    const all = this.#entriesIn(operation);
    if (operation.countOnly) return { count: all.length };
    const direction = operation.isDescending ? -1 : 1;
    const found = all
      .filter((it) => isWithin(it.createdAt, createdIn) && isWithin(it.changedAt, changedIn))
      .sort((a, b) => direction * order(fieldOf(a, sortBy), fieldOf(b, sortBy)));
    const shown = (limit > 0 ? found.slice(0, limit) : found).map((entry) =>
      operation.keysOnly ? { ...entry, value: '' } : entry,
    );
    return { kvs: this.#answers(shown), more: shown.length < found.length, count: all.length };
  }

  #put({ key, value, lease, wantsBefore }: PutOperation): object {
    const [before] = this.#entriesIn({ key, end: '' });
    const newValue = value ?? before?.value;
    const newLease = lease ?? before?.lease;
    if (newValue === undefined || newLease === undefined) {
      throw new EtcdError('invalid', 'etcdserver: key not found');
    }
    const changedAt = this.#keys.revision + 1;
    const { createdAt = changedAt, version = 0 } = before ?? {};
    const times = { createdAt, changedAt, version: version + 1 };
    const entry = { key, value: newValue, lease: newLease, ...times };
    this.#events.set(key, { key, entry, before });
    return { prev_kv: wantsBefore && before !== undefined && entryAnswer(before) };
  }

  #delete(operation: DeleteOperation): object {
    const found = this.#entriesIn(operation);
    for (const before of found) {
      this.#events.set(before.key, { key: before.key, entry: undefined, before });
    }
    return { deleted: found.length, prev_kvs: this.#answers(operation.wantsBefore ? found : []) };
  }

  /** In the order of their keys. */
  #entriesIn(range: KeyRange): readonly Entry[] {
    const unchanged = this.#keys.entriesIn(range).filter(({ key }) => !this.#events.has(key));
    const written = this.events.flatMap(({ key, entry }) =>
      entry !== undefined && isInRange(key, range) ? [entry] : [],
    );
    return [...unchanged, ...written].sort((a, b) => order(a.key, b.key));
  }

  /** One transaction could ask for all keys many times. */
  #answers(entries: readonly Entry[]): readonly object[] {
    for (const entry of entries) this.#readBytes += sizeOf(entry) + 100;
    if (this.#readBytes > 2 * BYTES_MAX) {
      throw new EtcdError('exhausted', 'the answer would be too large: read fewer keys');
    }
    return entries.map(entryAnswer);
  }
}

const noEntry: Entry = { key: '', value: '', createdAt: 0, changedAt: 0, version: 0, lease: 0n };
const orders = { EQUAL: [0], GREATER: [1], LESS: [-1], NOT_EQUAL: [-1, 1] };

/** A missing key has zeros, but no value to compare. */
function holds(keys: Keyspace, comparison: Comparison): boolean {
  const { target, result, to } = comparison;
  const fits = (entry: Entry): boolean =>
    orders[result].includes(order(fieldOf(entry, target), to));
  const entries = keys.entriesIn(comparison);
  return entries.length > 0 ? entries.every(fits) : target !== 'VALUE' && fits(noEntry);
}

const fields = {
  KEY: 'key',
  VERSION: 'version',
  CREATE: 'createdAt',
  MOD: 'changedAt',
  VALUE: 'value',
  LEASE: 'lease',
} as const;

type Field = string | number | bigint;

function fieldOf(entry: Entry, target: Target): Field {
  return entry[fields[target]];
}

function order(a: Field, b: Field): number {
  return a < b ? -1 : Number(a > b);
}

function isWithin(revision: number, [least, most]: RangeOperation['createdIn']): boolean {
  return revision >= least && (most === 0n || revision <= most);
}

function checkRoom(keys: Keyspace, events: readonly KeyEvent[]): void {
  const sum = (of: (entry: Entry | undefined) => number, side: 'entry' | 'before'): number =>
    events.reduce((total, event) => total + of(event[side]), 0);
  const one = (entry: Entry | undefined): number => Number(entry !== undefined);
  const written = sum(sizeOf, 'entry');
  if (written > CHANGE_BYTES_MAX) {
    const text = `the request writes ${written} bytes, and the limit is ${CHANGE_BYTES_MAX}`;
    throw new EtcdError('invalid', text);
  }
  const count = keys.count + sum(one, 'entry') - sum(one, 'before');
  const bytes = keys.bytes + written - sum(sizeOf, 'before');
  if (count > Math.max(KEYS_MAX, keys.count) || bytes > Math.max(BYTES_MAX, keys.bytes)) {
    const text = `there is room for ${KEYS_MAX} keys with ${BYTES_MAX >> 20} MiB together: delete some`;
    throw new EtcdError('exhausted', text);
  }
}
