import { EtcdError } from './etcd-error.ts';
import { isInRange, type KeyRange } from './keyspace.ts';
import type { Message } from './message.ts';

const sortOrders = ['NONE', 'ASCEND', 'DESCEND'] as const;
const sortTargets = ['KEY', 'VERSION', 'CREATE', 'MOD', 'VALUE'] as const;
const compareResults = ['EQUAL', 'GREATER', 'LESS', 'NOT_EQUAL'] as const;
const compareTargets = ['VERSION', 'CREATE', 'MOD', 'VALUE', 'LEASE'] as const;

export type Target = (typeof sortTargets | typeof compareTargets)[number];

/** 0 is no limit. */
type Bounds = readonly [least: bigint, most: bigint];

export interface RangeOperation extends KeyRange {
  readonly kind: 'range';
  readonly limit: number;
  readonly revision: number;
  readonly sortBy: Target;
  readonly isDescending: boolean;
  readonly keysOnly: boolean;
  readonly countOnly: boolean;
  readonly createdIn: Bounds;
  readonly changedIn: Bounds;
}

export interface PutOperation {
  readonly kind: 'put';
  readonly key: string;
  /** Undefined: it stays as it is. */
  readonly value: string | undefined;
  readonly lease: bigint | undefined;
  readonly wantsBefore: boolean;
}

export interface DeleteOperation extends KeyRange {
  readonly kind: 'delete_range';
  readonly wantsBefore: boolean;
}

export type KeyOperation = RangeOperation | PutOperation | DeleteOperation;

export interface NestedTransaction extends Transaction {
  readonly kind: 'txn';
}

export type Operation = KeyOperation | NestedTransaction;

export interface Comparison extends KeyRange {
  readonly target: Target;
  readonly result: (typeof compareResults)[number];
  readonly to: string | bigint;
}

export interface Transaction {
  readonly compare: readonly Comparison[];
  readonly success: readonly Operation[];
  readonly failure: readonly Operation[];
}

/** As etcd's default of `--max-txn-ops`. */
const OPERATIONS_MAX = 128;
/** Comparisons and operations of one request on all levels. Each can take a pass over all keys, while other clients wait. */
const ITEMS_MAX = 1024;
const KEY_BYTES_MAX = 1024;

const comparedFields: Readonly<Record<(typeof compareTargets)[number], string>> = {
  VERSION: 'version',
  CREATE: 'create_revision',
  MOD: 'mod_revision',
  VALUE: 'value',
  LEASE: 'lease',
};

/** Each reader throws an `EtcdError` if the request is invalid whatever the keys are. */
export function readTransaction(request: Message): Transaction {
  const transaction = readLevel(request, OPERATIONS_MAX);
  const count = itemCount(transaction);
  if (count > ITEMS_MAX) {
    const text = `the request has ${count} comparisons and operations, and the limit is ${ITEMS_MAX}`;
    throw new EtcdError('invalid', text);
  }
  checkOverlaps(transaction);
  return transaction;
}

/** The operation itself, or for a transaction those of both branches on all levels. */
export function keyOperationsOf(operation: Operation): readonly KeyOperation[] {
  if (operation.kind !== 'txn') return [operation];
  return [...operation.success, ...operation.failure].flatMap(keyOperationsOf);
}

/** As in etcd, the longest list of a transaction counts against the limit of the transactions inside it. */
function readLevel(request: Message, limit: number): Transaction {
  const lists = ['compare', 'success', 'failure'].map((name) => request.messages(name));
  const left = limit - Math.max(...lists.map(({ length }) => length));
  if (left < 0) throw invalid('too many operations in txn request');
  const [compare = [], success = [], failure = []] = lists;
  return {
    compare: compare.map(readComparison),
    success: success.map((operation) => readOperation(operation, left)),
    failure: failure.map((operation) => readOperation(operation, left)),
  };
}

function itemCount({ compare, success, failure }: Transaction): number {
  return [...success, ...failure].reduce(
    (count, operation) => count + 1 + (operation.kind === 'txn' ? itemCount(operation) : 0),
    compare.length,
  );
}

export function readRange(request: Message): RangeOperation {
  const bounds = (name: string): Bounds => [
    request.integer(`min_${name}_revision`),
    request.integer(`max_${name}_revision`),
  ];
  return {
    kind: 'range',
    ...readKeyRange(request),
    limit: Number(request.integer('limit')),
    revision: Number(request.integer('revision')),
    sortBy: request.word('sort_target', sortTargets),
    isDescending: request.word('sort_order', sortOrders) === 'DESCEND',
    keysOnly: request.flag('keys_only'),
    countOnly: request.flag('count_only'),
    createdIn: bounds('create'),
    changedIn: bounds('mod'),
  };
}

export function readPut(request: Message): PutOperation {
  const { key } = readKeyRange(request);
  const value = request.bytes('value');
  const lease = request.integer('lease');
  const keepsValue = request.flag('ignore_value');
  const keepsLease = request.flag('ignore_lease');
  if (keepsValue && value !== '') throw invalid('value is provided');
  if (keepsLease && lease !== 0n) throw invalid('lease is provided');
  if (key.length > KEY_BYTES_MAX) {
    const text = `the key has ${key.length} bytes, and the limit is ${KEY_BYTES_MAX}`;
    throw new EtcdError('invalid', text);
  }
  return {
    kind: 'put',
    key,
    value: keepsValue ? undefined : value,
    lease: keepsLease ? undefined : lease,
    wantsBefore: request.flag('prev_kv'),
  };
}

export function readDelete(request: Message): DeleteOperation {
  return { kind: 'delete_range', ...readKeyRange(request), wantsBefore: request.flag('prev_kv') };
}

function readKeyRange(request: Message): KeyRange {
  const key = request.bytes('key');
  if (key === '') throw invalid('key is not provided');
  return { key, end: request.bytes('range_end') };
}

function readComparison(request: Message): Comparison {
  const target = request.word('target', compareTargets);
  const field = comparedFields[target];
  const to = target === 'VALUE' ? request.bytes(field) : request.integer(field);
  return { ...readKeyRange(request), target, result: request.word('result', compareResults), to };
}

/** A key that is written must not be written or deleted again. Two branches may do that, because only one of them runs. */
function checkOverlaps({ success, failure }: Transaction): void {
  for (const branch of [success, failure]) {
    const earlier: KeyOperation[] = [];
    for (const operation of branch) {
      if (operation.kind === 'txn') checkOverlaps(operation);
      const own = keyOperationsOf(operation);
      if (own.some((a) => earlier.some((b) => overwrites(a, b) || overwrites(b, a)))) {
        throw invalid('duplicate key given in txn request');
      }
      earlier.push(...own);
    }
  }
}

function overwrites(put: KeyOperation, other: KeyOperation): boolean {
  if (put.kind !== 'put' || other.kind === 'range') return false;
  return other.kind === 'put' ? other.key === put.key : isInRange(put.key, other);
}

const readers = {
  request_range: readRange,
  request_put: readPut,
  request_delete_range: readDelete,
};

function readOperation(request: Message, limit: number): Operation {
  for (const [name, read] of Object.entries(readers)) {
    const operation = request.message(name);
    if (operation !== undefined) return read(operation);
  }
  const nested = request.message('request_txn');
  if (nested === undefined) throw invalid('key not found');
  return { kind: 'txn', ...readLevel(nested, limit) };
}

function invalid(text: string): EtcdError {
  return new EtcdError('invalid', `etcdserver: ${text}`);
}
