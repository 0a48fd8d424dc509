import { closeSync, openSync, readFileSync, readSync, writeSync } from 'node:fs';

/** Flips one bit of the byte at this place. A second call restores it. */
export function flipBit(path: string, at: number): void {
  const file = openSync(path, 'r+');
  const byte = Buffer.alloc(1);
  readSync(file, byte, 0, 1, at);
  writeSync(file, Buffer.of(byte.readUInt8() ^ (1 << (at % 8))), 0, 1, at);
  closeSync(file);
}

/** The size of the records in an undamaged segment. */
export function recordBytes(path: string): number {
  const data = readFileSync(path);
  const last = data.lastIndexOf(data.subarray(0, 8));
  return last + 16 + data.readUInt32BE(last + 8);
}
