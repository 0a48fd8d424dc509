import { isAddress, isIpv4 } from './ip-address.ts';

/** Maximum number of addresses of one resource. */
export const ADDRESSES_MAX = 1024;

/**
 * The addresses that the parameter `ip` names: one, several with commas or blanks between, and ranges
 * (`192.0.2.10-192.0.2.59/24`, `192.0.2.10-59/24`, `2001:db8::10-2001:db8::1f/64`).
 * @returns each as ADDRESS or ADDRESS/PREFIX, or in words what is wrong
 */
export function readAddressList(text: string): readonly string[] | string {
  const items = text.split(/[\s,]+/).filter((item) => item !== '');
  if (items.length === 0) return 'ip is missing';
  const addresses: string[] = [];
  for (const item of items) {
    const found = item.includes('-') ? readRange(item) : isAddress(item) ? [item] : undefined;
    if (found === undefined) return `ip is not an IP address: ${item}`;
    addresses.push(...found);
    if (addresses.length > ADDRESSES_MAX) return `ip names more than ${ADDRESSES_MAX} addresses`;
  }
  const hosts = addresses.map((address) => address.split('/')[0]);
  const twice = hosts.find((host, i) => hosts.indexOf(host) < i);
  return twice === undefined ? addresses : `ip names ${twice} twice`;
}

/** Only the last part of a range's addresses differs. */
function readRange(text: string): readonly string[] | undefined {
  const [range = '', prefix] = text.split('/', 2);
  const [first = '', last = '', ...more] = range.split('-');
  const ending = prefix === undefined ? '' : `/${prefix}`;
  if (more.length > 0 || !isAddress(`${first}${ending}`)) return undefined;
  const [mark, base] = isIpv4(first) ? (['.', 10] as const) : ([':', 16] as const);
  const cut = first.lastIndexOf(mark) + 1;
  const head = first.slice(0, cut);
  const until = last.includes(mark) ? last : head + last;
  if (!isAddress(until) || !until.startsWith(head) || until.slice(cut).includes(mark)) {
    return undefined;
  }
  const from = Number.parseInt(first.slice(cut) || '0', base);
  const to = Number.parseInt(until.slice(cut) || '0', base);
  if (!(from <= to) || to - from >= ADDRESSES_MAX) return undefined;
  return Array.from(
    { length: to - from + 1 },
    (_, i) => `${head}${(from + i).toString(base)}${ending}`,
  );
}
