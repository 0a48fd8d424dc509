import { needRole } from '../consul/context.ts';
import type { HttpAnswer, HttpCall } from '../http/call.ts';
import { Refusal } from '../http/refusal.ts';
import { type Found, readKey, readKeyNames, readKeys } from './key-reads.ts';
import type { KeyService } from './key-service.ts';
import type { KeyRange } from './key-waiters.ts';
import type { Condition } from './put-decision.ts';
import type { StoredValue } from './stored-value.ts';
import { type Reader, waitFor, wantedBy } from './wait-for.ts';

const valueBytesMax = 512 * 1024;
const keyBytesMax = 2048;
const flagsMax = 2n ** 64n - 1n;

/** `/v1/kv/KEY`: the path and the query as clients of Consul send them. */
export async function answerKeys(call: HttpCall, service: KeyService): Promise<HttpAnswer> {
  const key = call.path.slice('/v1/kv/'.length);
  if (Buffer.byteLength(key) > keyBytesMax) {
    throw new Refusal(400, `the key is longer than ${keyBytesMax} bytes, which is the limit`);
  }
  switch (call.method) {
    case 'GET':
    case 'HEAD':
      return await read(key, call, service);
    case 'PUT':
    case 'POST':
      needRole(call, 'register');
      refuseCopy(key, false, service);
      return await put(key, call, service);
    case 'DELETE':
      needRole(call, 'register');
      refuseCopy(key, call.query.has('recurse'), service);
      return await remove(key, call, service);
    default:
      throw new Refusal(405, `method ${call.method} not allowed`);
  }
}

/** The coordination service refuses this too, but key by key, and without naming the site. */
function refuseCopy(key: string, isPrefix: boolean, { copiedKeys }: KeyService): void {
  const copy = copiedKeys.find(
    ({ prefix }) => key.startsWith(prefix) || (isPrefix && prefix.startsWith(key)),
  );
  if (copy === undefined) return;
  const what = copy.prefix === '' ? 'all keys' : `the keys in ${copy.prefix}`;
  throw new Refusal(
    403,
    `Permission denied: ${what} are a read-only copy: change them on ${copy.from}`,
  );
}

async function read(key: string, call: HttpCall, service: KeyService): Promise<HttpAnswer> {
  const { query } = call;
  if (query.has('keys')) {
    const separator = query.get('separator') ?? query.get('seperator') ?? '';
    const range: KeyRange = { key, isPrefix: true };
    return await answerRead(
      call,
      service,
      range,
      (tree) => readKeyNames(tree, key),
      (names) => {
        const found = separator === '' ? names : firstParts(names, key.length, separator);
        return names.length === 0 && key !== '' ? undefined : { status: 200, body: found };
      },
    );
  }
  const isPrefix = query.has('recurse');
  if (key === '' && !isPrefix) throw new Refusal(400, 'Missing key name');
  const reader: Reader<StoredValue> = (tree) =>
    isPrefix ? readKeys(tree, key) : readKey(tree, key);
  return await answerRead(call, service, { key, isPrefix }, reader, (values) => {
    const [first] = values;
    if (first === undefined) return undefined;
    if (query.has('raw') && !isPrefix) return { status: 200, body: first.value };
    const headers = { 'content-type': 'application/json' };
    return { status: 200, headers, body: `[${values.map(rowOf).join(',')}]` };
  });
}

/** `answer` gives undefined where nothing was found. */
async function answerRead<T>(
  call: HttpCall,
  service: KeyService,
  range: KeyRange,
  reader: Reader<T>,
  answer: (items: readonly T[]) => HttpAnswer | undefined,
): Promise<HttpAnswer> {
  const kind = call.query.has('keys') ? 'names' : 'values';
  const found = await waitFor(service, range, wantedBy(call, kind), reader);
  // The client has gone.
  if (found === undefined) return { status: 499 };
  const { headers, ...rest } = answer(found.items) ?? { status: 404 };
  return { ...rest, headers: { ...headers, ...indexHeaders(found) } };
}

export function indexHeaders({ index }: Pick<Found<unknown>, 'index'>): Record<string, string> {
  return {
    'x-consul-index': String(index),
    'x-consul-knownleader': 'true',
    'x-consul-lastcontact': '0',
  };
}

/** The row as JSON: the flags may be larger than the numbers of JavaScript. */
function rowOf({ key, value, flags, locks, session, createdAt, changedAt }: StoredValue): string {
  const fields: readonly (readonly [name: string, json: string])[] = [
    ['LockIndex', String(locks)],
    ['Key', JSON.stringify(key)],
    ['Flags', flags],
    ['Value', value.length === 0 ? 'null' : `"${value.toString('base64')}"`],
    ...(session === undefined ? [] : [['Session', `"${session}"`] as const]),
    ['CreateIndex', String(createdAt)],
    ['ModifyIndex', String(changedAt)],
  ];
  return `{${fields.map(([name, json]) => `"${name}":${json}`).join(',')}}`;
}

/** The keys up to the next separator behind the prefix, each once. */
function firstParts(
  names: readonly string[],
  prefixLength: number,
  separator: string,
): readonly string[] {
  const parts = names.map((name) => {
    const at = name.indexOf(separator, prefixLength);
    return at === -1 ? name : name.slice(0, at + separator.length);
  });
  return [...new Set(parts)];
}

async function put(
  key: string,
  { query, body }: HttpCall,
  service: KeyService,
): Promise<HttpAnswer> {
  if (key === '') throw new Refusal(400, 'Missing key name');
  refuseTogether(query, ['cas', 'acquire', 'release']);
  if (body.length > valueBytesMax) {
    const text = `Request body(${body.length} bytes) too large, max size: ${valueBytesMax} bytes`;
    throw new Refusal(413, text);
  }
  const condition = conditionIn(query);
  const done = await service.keys.put({ key, value: body, flags: flagsIn(query), condition });
  if (done !== 'no-session') return json(done);
  const session = 'session' in condition ? condition.session : '';
  throw new Refusal(500, `invalid session ${JSON.stringify(session)}`);
}

async function remove(key: string, { query }: HttpCall, service: KeyService): Promise<HttpAnswer> {
  refuseTogether(query, ['recurse', 'cas']);
  if (query.has('recurse')) {
    await service.keys.deleteAll(key);
    return json(true);
  }
  if (key === '') throw new Refusal(400, 'Missing key name');
  const index = query.has('cas') ? numberIn(query, 'cas') : undefined;
  return json(await service.keys.delete(key, index));
}

function conditionIn(query: URLSearchParams): Condition {
  if (query.has('cas')) return { kind: 'cas', index: numberIn(query, 'cas') };
  for (const kind of ['acquire', 'release'] as const) {
    const session = query.get(kind);
    if (session === null) continue;
    if (session === '') throw new Refusal(500, 'missing session');
    return { kind, session };
  }
  return { kind: 'none' };
}

function numberIn(query: URLSearchParams, name: string): number {
  const text = query.get(name) ?? '';
  if (/^\d{1,16}$/.test(text)) return Number(text);
  throw new Refusal(400, `Invalid ${name}: it must be a whole number`);
}

function flagsIn(query: URLSearchParams): string {
  const text = query.get('flags') ?? '0';
  if (/^\d{1,20}$/.test(text) && BigInt(text) <= flagsMax) return String(BigInt(text));
  throw new Refusal(400, 'Invalid flags: they must be a whole number below 2^64');
}

function refuseTogether(query: URLSearchParams, names: readonly string[]): void {
  if (names.filter((name) => query.has(name)).length < 2) return;
  throw new Refusal(400, `Conflicting flags: ${query.toString()}`);
}

export function json(value: boolean): HttpAnswer {
  return { status: 200, headers: { 'content-type': 'application/json' }, body: String(value) };
}
