import { expect, it } from 'vitest';
import { decodeMessage, messageBytes } from '../../../src/runtime/dbus/bus-message.ts';
import { MalformedMessage, ValueReader } from '../../../src/runtime/dbus/value-reader.ts';

const bytesOf = (hex: string): Buffer => Buffer.from(hex.replaceAll(' ', ''), 'hex');

it.each([
  ['sss', true, '03000000 666f6f00 01000000 2b00 0000 03000000 62617200', ['foo', '+', 'bar']],
  ['at', false, '00000008 00000000 0000000000000005', [[5n]]],
  ['v', false, '017400 0000000000 0000000000000005', [5n]],
])(
  'reads the example of the specification for %s, and refuses each part of it',
  (signature, isLittleEndian, hex, values) => {
    const bytes = bytesOf(hex);
    expect(new ValueReader(bytes, isLittleEndian).values(signature)).toEqual(values);
    for (let length = 0; length < bytes.length; length += 1) {
      const reader = new ValueReader(bytes.subarray(0, length), isLittleEndian);
      expect(() => reader.values(signature)).toThrow(MalformedMessage);
    }
  },
);

it('reads a reply of a big-endian host', () => {
  const bytes = bytesOf(
    '42020001 00000004 00000001 0000000f 05017500 00000009 08016700 017500 00 0000002a',
  );
  expect(messageBytes(bytes)).toBe(bytes.length);
  const message = decodeMessage(bytes);
  expect([message.type, message.replySerial, message.readBody()]).toEqual([2, 9, [42]]);
});

it.each([
  ['a()', '08000000 00000000 0000000000000000', 'a structure is empty'],
  ['(u', '00000000', 'is incomplete'],
  ['a', '00000000', 'is incomplete'],
  ['z', '00000000', 'is unknown'],
  ['au', '02000000 00000000', 'longer than it says'],
  ['ay', 'ffffffff', 'cut off'],
  ['v', '017600'.repeat(10_000), 'nested too deeply'],
])('refuses a malformed value of the type %s', (signature, hex, reason) => {
  const read = (): unknown => new ValueReader(bytesOf(hex), true).values(signature);
  expect(read).toThrow(MalformedMessage);
  expect(read).toThrow(reason);
});
