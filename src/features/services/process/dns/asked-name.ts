import { recordType } from './message.ts';

/** What a name in a question stands for. */
export type AskedName =
  | { readonly kind: 'service'; readonly service: string; readonly tag: string | undefined }
  | { readonly kind: 'node'; readonly node: string }
  /** An address in hexadecimal digits: as a name, or of which the name is wanted. */
  | { readonly kind: 'address' | 'reverse'; readonly hex: string }
  /** The domain itself. */
  | { readonly kind: 'domain' }
  /** The name has no records, but there are names below it: resolvers that ask for one part after the other go on. */
  | { readonly kind: 'between' }
  | { readonly kind: 'unknown' }
  /** The name is not in the domain: other servers know it. */
  | { readonly kind: 'foreign' };

/** The domain of all names, and the second one that may stand before it, as Consul has for its data centers. */
export interface Domain {
  /** The domain's parts in lower case. */
  readonly labels: readonly string[];
  readonly datacenter: string;
}

const kinds: ReadonlySet<string> = new Set(['service', 'node', 'addr']);
const between: AskedName = { kind: 'between' };
const unknown: AskedName = { kind: 'unknown' };

/** Reads the parts of a name, which are in lower case. */
export function askedName(
  labels: readonly string[],
  type: number,
  { labels: domain, datacenter }: Domain,
): AskedName {
  if (labels.at(-1) === 'arpa') return reverseName(labels.slice(0, -1));
  const own = labels.slice(0, Math.max(0, labels.length - domain.length));
  if (!domain.every((label, at) => labels[own.length + at] === label)) return { kind: 'foreign' };
  if (own.length === 0) return { kind: 'domain' };
  if (own.length === 1 && own[0] === datacenter && !kinds.has(datacenter)) return between;
  // A cluster may be called `service`, too.
  const mayBeKind = kinds.has(datacenter) && !kinds.has(own.at(-2) ?? '');
  const hasDatacenter = own.length > 1 && own.at(-1) === datacenter && !mayBeKind;
  const kindAt = own.length - (hasDatacenter ? 2 : 1);
  const kind = own[kindAt] ?? '';
  const parts = own.slice(0, kindAt);
  if (kinds.has(kind)) return parts.length === 0 ? between : nameOf(kind, parts);
  // RFC 2782: the label `service` is not needed in `_web._tcp.consul`.
  const named = own.slice(0, kindAt + 1);
  const isRecordName = named.every((label) => label.startsWith('_'));
  return type === recordType.srv && isRecordName ? nameOf('service', named) : unknown;
}

function nameOf(kind: string, parts: readonly string[]): AskedName {
  const [first = '', second = ''] = parts;
  if (kind === 'node') return { kind: 'node', node: parts.join('.') };
  if (kind === 'addr') {
    const isAddress = parts.length === 1 && /^(?:[0-9a-f]{8}|[0-9a-f]{32})$/.test(first);
    return isAddress ? { kind: 'address', hex: first } : unknown;
  }
  if (parts.every((label) => label.startsWith('_'))) {
    if (parts.length === 1) return between;
    if (parts.length > 2) return unknown;
    const tag = second === '_tcp' ? undefined : second.slice(1);
    return { kind: 'service', service: first.slice(1), tag };
  }
  const tag = parts.length === 1 ? undefined : parts.slice(0, -1).join('.');
  return { kind: 'service', service: parts.at(-1) ?? '', tag };
}

/** `1.2.0.192.in-addr.arpa`, and 32 digits before `ip6.arpa`. */
function reverseName(labels: readonly string[]): AskedName {
  const digits = labels.slice(0, -1).reverse();
  const family = labels.at(-1);
  const [count, pattern] =
    family === 'in-addr' ? ([4, /^\d{1,3}$/] as const) : ([32, /^[0-9a-f]$/] as const);
  if (family !== 'in-addr' && family !== 'ip6') return { kind: 'foreign' };
  if (digits.length > count || !digits.every((digit) => pattern.test(digit))) return unknown;
  if (digits.length < count) return between;
  const hex = count === 32 ? digits : digits.map((digit) => hexByte(Number(digit)));
  return { kind: 'reverse', hex: hex.join('') };
}

function hexByte(value: number): string {
  return value.toString(16).padStart(2, '0');
}
