import { isIpv4, isIpv6 } from './ip-address.ts';

/** The network of an address, `10.0.0.0/24`, in one spelling. */
export function networkOf(address: string, prefix: number): string {
  if (!address.includes(':')) {
    const value = valueOf4(address);
    return `${text4(value - (value % 2 ** (32 - prefix)))}/${prefix}`;
  }
  const hidden = BigInt(128 - prefix);
  return `${text6((valueOf6(address) >> hidden) << hidden)}/${prefix}`;
}

/** The network of `ADDRESS/PREFIX`; undefined: the text is invalid. */
export function parseNetwork(text: string): string | undefined {
  const [address = '', prefix = '', ...more] = text.split('/');
  const bits = isIpv4(address) ? 32 : address.includes(':') ? 128 : 0;
  const isSound = more.length === 0 && /^\d{1,3}$/.test(prefix) && Number(prefix) <= bits;
  return isSound ? networkOf(address, Number(prefix)) : undefined;
}

/** The 4 or 16 bytes of an address; undefined: the text is none. */
export function addressBytes(address: string): Uint8Array | undefined {
  if (isIpv4(address)) return Uint8Array.from(address.split('.'), Number);
  if (!isIpv6(address)) return undefined;
  const value = valueOf6(address);
  return Uint8Array.from({ length: 16 }, (_, at) =>
    Number((value >> BigInt(120 - 8 * at)) & 0xffn),
  );
}

function valueOf4(address: string): number {
  return address.split('.').reduce((sum, part) => sum * 256 + Number(part), 0);
}

function valueOf6(address: string): bigint {
  const [head = '', tail] = address.split('::');
  const groups = (text: string): readonly string[] =>
    text === ''
      ? []
      : text.split(':').flatMap((group) => (group.includes('.') ? groupsOf4(group) : [group]));
  const before = groups(head);
  const after = tail === undefined ? [] : groups(tail);
  const zeros = Array.from({ length: 8 - before.length - after.length }, () => '0');
  return [...before, ...zeros, ...after].reduce(
    (sum, group) => sum * 65_536n + BigInt(`0x${group}`),
    0n,
  );
}

function groupsOf4(address: string): readonly string[] {
  const value = valueOf4(address);
  return [Math.floor(value / 65_536).toString(16), (value % 65_536).toString(16)];
}

function text4(value: number): string {
  return [24, 16, 8, 0].map((shift) => Math.floor(value / 2 ** shift) % 256).join('.');
}

function text6(value: bigint): string {
  const groups = Array.from({ length: 8 }, (_, i) =>
    ((value >> BigInt(112 - 16 * i)) & 0xffffn).toString(16),
  );
  const text = groups.join(':');
  // The longest run of zeros is left out (RFC 5952); the first of equals.
  const runs = [...text.matchAll(/\b0(?::0)+\b/g)].sort((a, b) => b[0].length - a[0].length);
  const [longest] = runs;
  if (longest === undefined) return text;
  const before = text.slice(0, longest.index).replace(/:$/, '');
  const after = text.slice(longest.index + longest[0].length).replace(/^:/, '');
  return `${before}::${after}`;
}
