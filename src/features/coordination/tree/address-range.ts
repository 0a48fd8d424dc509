import { addressBytes } from '../../../model/network/networks.ts';

/** Whether an id of the scheme `ip` is an address, or a range such as `192.0.2.0/24`. */
export function isAddressRange(text: string): boolean {
  return rangeOf(text) !== undefined;
}

/** Whether an address is the one of the range, or in it. */
export function isInRange(address: string, range: string): boolean {
  const wanted = rangeOf(range);
  const bytes = bytesOf(address);
  if (wanted === undefined || bytes?.length !== wanted.bytes.length) return false;
  return bytes.every((byte, at) => {
    const bits = Math.min(Math.max(wanted.bits - at * 8, 0), 8);
    const mask = (0xff00 >>> bits) & 0xff;
    return ((byte ^ (wanted.bytes[at] ?? 0)) & mask) === 0;
  });
}

function rangeOf(text: string): { readonly bytes: Uint8Array; readonly bits: number } | undefined {
  const slash = text.indexOf('/');
  const bytes = bytesOf(slash < 0 ? text : text.slice(0, slash));
  if (bytes === undefined) return undefined;
  if (slash < 0) return { bytes, bits: bytes.length * 8 };
  const bits = text.slice(slash + 1);
  return /^\d{1,3}$/.test(bits) && Number(bits) <= bytes.length * 8
    ? { bytes, bits: Number(bits) }
    : undefined;
}

/** As in ZooKeeper, the parts of IPv4 may have leading zeros, and IPv6 has no dotted form. */
function bytesOf(text: string): Uint8Array | undefined {
  if (text.includes(':')) return text.includes('.') ? undefined : addressBytes(text);
  return addressBytes(text.replace(/\b\d{2,3}\b/g, (part) => String(Number(part))));
}
