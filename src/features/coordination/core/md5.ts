const shifts = [
  [7, 12, 17, 22],
  [5, 9, 14, 20],
  [4, 11, 16, 23],
  [6, 10, 15, 21],
] as const;

/** As RFC 1321 defines them. */
const constants = Array.from({ length: 64 }, (_, i) =>
  Math.floor(Math.abs(Math.sin(i + 1)) * 2 ** 32),
);

const rotate = (value: number, bits: number): number => (value << bits) | (value >>> (32 - bits));

/** MD5 (RFC 1321) of a byte string: SASL's DIGEST-MD5 has it. Not for anything that must be secure. */
export function md5(message: string): Buffer {
  const padded = Buffer.alloc(((message.length + 8) >>> 6) * 64 + 64);
  padded.write(message, 'latin1');
  padded[message.length] = 0x80;
  padded.writeUInt32LE(message.length * 8, padded.length - 8);
  const state = new Uint32Array([0x67452301, 0xefcdab89, 0x98badcfe, 0x10325476]);
  for (let at = 0; at < padded.length; at += 64) addBlock(state, padded.subarray(at, at + 64));
  const hash = Buffer.alloc(16);
  for (const [at, word] of state.entries()) hash.writeUInt32LE(word, at * 4);
  return hash;
}

function addBlock(state: Uint32Array, block: Buffer): void {
  let [a = 0, b = 0, c = 0, d = 0] = state;
  for (let i = 0; i < 64; i += 1) {
    const round = i >>> 4;
    const word = block.readUInt32LE(4 * wordOf(round, i));
    const sum = (a + mix(round, b, c, d) + word + (constants[i] ?? 0)) | 0;
    [a, b, c, d] = [d, (b + rotate(sum, shifts[round]?.[i & 3] ?? 0)) | 0, b, c];
  }
  for (const [at, word] of [a, b, c, d].entries()) state[at] = (state[at] ?? 0) + word;
}

/** The word of the block that a step adds. */
function wordOf(round: number, step: number): number {
  if (round === 0) return step;
  if (round === 1) return (5 * step + 1) & 15;
  return (round === 2 ? 3 * step + 5 : 7 * step) & 15;
}

function mix(round: number, b: number, c: number, d: number): number {
  if (round === 0) return (b & c) | (~b & d);
  if (round === 1) return (b & d) | (c & ~d);
  return round === 2 ? b ^ c ^ d : c ^ (b | ~d);
}
