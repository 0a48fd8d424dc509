/** Whether an id of the scheme `ip` is an address, or a range such as `192.0.2.0/24`. */
export function isAddressRange(text: string): boolean {
  return rangeOf(text) !== undefined;
}

/** Whether an address is the one of the range, or in it. */
export function isInRange(address: string, range: string): boolean {
  const wanted = rangeOf(range);
  const bytes = addressBytes(address);
  if (wanted === undefined || bytes?.length !== wanted.bytes.length) return false;
  return bytes.every((byte, at) => {
    const bits = Math.min(Math.max(wanted.bits - at * 8, 0), 8);
    const mask = (0xff00 >>> bits) & 0xff;
    return ((byte ^ (wanted.bytes[at] ?? 0)) & mask) === 0;
  });
}

function rangeOf(
  text: string,
): { readonly bytes: readonly number[]; readonly bits: number } | undefined {
  const slash = text.indexOf('/');
  const bytes = addressBytes(slash < 0 ? text : text.slice(0, slash));
  if (bytes === undefined) return undefined;
  if (slash < 0) return { bytes, bits: bytes.length * 8 };
  const bits = text.slice(slash + 1);
  return /^\d{1,3}$/.test(bits) && Number(bits) <= bytes.length * 8
    ? { bytes, bits: Number(bits) }
    : undefined;
}

function addressBytes(text: string): readonly number[] | undefined {
  return text.includes(':') ? bytesOfV6(text) : bytesOfV4(text);
}

function bytesOfV4(text: string): readonly number[] | undefined {
  const parts = text.split('.');
  const isAddress =
    parts.length === 4 && parts.every((p) => /^\d{1,3}$/.test(p) && Number(p) < 256);
  return isAddress ? parts.map(Number) : undefined;
}

function bytesOfV6(text: string): readonly number[] | undefined {
  const halves = text.split('::').map((half) => (half === '' ? [] : half.split(':')));
  const [before = [], after = []] = halves;
  const missing = 8 - before.length - after.length;
  if (halves.length > 2 || (halves.length === 2 ? missing < 1 : missing !== 0)) return undefined;
  const groups = [...before, ...Array<string>(missing).fill('0'), ...after];
  if (!groups.every((group) => /^[0-9a-f]{1,4}$/i.test(group))) return undefined;
  return groups.flatMap((group) => {
    const value = Number.parseInt(group, 16);
    return [value >>> 8, value & 0xff];
  });
}
