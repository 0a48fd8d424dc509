import fc from 'fast-check';
import { expect, test } from 'vitest';
import { ClientFrames } from '../../../../src/features/coordination/process/client-frames.ts';

const bytesMax = 300;

function framed(length: number, fill: number): Buffer {
  const frame = Buffer.alloc(4 + length, fill);
  frame.writeInt32BE(length);
  return frame;
}

test('frames come out whole, however the bytes are cut, and those that are too large are reported', () => {
  const lengths = fc.array(fc.integer({ min: 0, max: 2 * bytesMax }), { maxLength: 12 });
  const cuts = fc.array(fc.integer({ min: 1, max: 400 }), { minLength: 1 });
  fc.assert(
    fc.property(lengths, cuts, (sizes, steps) => {
      const seen: string[] = [];
      const frames = new ClientFrames({
        onFrame: (frame) => seen.push(`${frame.length} of ${frame[0] ?? 'nothing'}`),
        onOversized: (head, bytes) => seen.push(`too large: ${bytes} of ${head[0]}`),
      });
      const bytes = Buffer.concat(sizes.map((size, at) => framed(size, at)));
      for (let at = 0, cut = 0; at < bytes.length; cut += 1) {
        const step = steps[cut % steps.length] ?? 1;
        expect(frames.push(bytes.subarray(at, at + step), bytesMax)).toBe(true);
        at += step;
      }
      expect(seen).toEqual(
        sizes.map((size, at) => {
          if (size > bytesMax) return `too large: ${size} of ${at}`;
          return `${size} of ${size === 0 ? 'nothing' : at}`;
        }),
      );
    }),
  );
});

test('bytes that are no frames are refused', () => {
  const frames = new ClientFrames({ onFrame: () => {}, onOversized: () => {} });
  expect(frames.push(Buffer.from('GET / HTTP/1.1'), bytesMax)).toBe(false);
});
