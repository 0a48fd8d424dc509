import { Refusal } from '../http/refusal.ts';

/** The spellings of Go's `strconv.ParseBool`. */
const spellings: ReadonlyMap<string, boolean> = new Map([
  ...['1', 't', 'T', 'true', 'True', 'TRUE'].map((text) => [text, true] as const),
  ...['0', 'f', 'F', 'false', 'False', 'FALSE'].map((text) => [text, false] as const),
]);

/** `?NAME=true` or `?NAME=false`. `bare`: what the name without a value means. Undefined: the query lacks it. */
export function flagIn(query: URLSearchParams, name: string, bare?: boolean): boolean | undefined {
  const text = query.get(name);
  if (text === null) return undefined;
  const flag = text === '' ? bare : spellings.get(text);
  if (flag !== undefined) return flag;
  throw new Refusal(400, `Invalid value for ${name}: it must be true or false`);
}

/** `?consistent`: the client prefers an error to an answer that may be old. */
export function isConsistent(query: URLSearchParams): boolean {
  if (!query.has('consistent')) return false;
  if (!query.has('stale')) return true;
  throw new Refusal(400, 'Cannot specify ?stale with ?consistent: choose one');
}
