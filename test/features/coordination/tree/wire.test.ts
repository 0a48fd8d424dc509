import { describe, expect, test } from 'vitest';
import { BatchWriter, entryOf } from '../../../../src/features/coordination/tree/entry.ts';
import { op, wayOf } from '../../../../src/features/coordination/tree/operations.ts';
import {
  byteStringOf,
  textOf,
  WireReader,
  WireWriter,
} from '../../../../src/features/coordination/tree/wire.ts';
import { fc } from '../../../properties.ts';

function written(write: (out: WireWriter) => void): Buffer {
  const out = new WireWriter(1);
  write(out);
  return out.take();
}

describe('the client protocol', () => {
  test('longs are exact below 2^53, negative ones too', () => {
    fc.assert(
      fc.property(fc.maxSafeInteger(), (value) => {
        const bytes = written((out) => out.long(value));
        expect(bytes.readBigInt64BE()).toBe(BigInt(value));
        expect(new WireReader().reset(bytes).long()).toBe(value);
      }),
    );
  });

  test('ints and texts come back as they were written', () => {
    fc.assert(
      fc.property(fc.integer(), fc.string({ unit: 'grapheme' }), (value, text) => {
        const bytes = written((out) => {
          out.int(value);
          out.data(byteStringOf(text));
          out.data(undefined);
          out.bool(true);
        });
        const input = new WireReader().reset(bytes);
        expect(bytes.readInt32BE()).toBe(value | 0);
        expect(input.int()).toBe(value | 0);
        expect(textOf(input.text())).toBe(text);
        expect(input.data()).toBeUndefined();
        expect(input.bool()).toBe(true);
        expect(input.isAtEnd && !input.isBroken).toBe(true);
      }),
    );
  });

  test('a record that ends too early is broken, wherever it is cut', () => {
    const whole = written((out) => {
      out.data('/app');
      out.long(7);
    });
    for (let length = 0; length <= whole.length; length += 1) {
      const input = new WireReader().reset(whole, 0, length);
      input.text();
      input.long();
      expect(input.isBroken).toBe(length < whole.length);
    }
  });

  test('a text must not be null, and no length may be larger than the record', () => {
    for (const length of [-1, -2_000_000_000, 1, 2_147_483_647]) {
      const input = new WireReader().reset(written((out) => out.int(length)));
      expect(input.text()).toBe('');
      expect(input.isBroken).toBe(true);
    }
  });

  test('operations are answered by the log, by the tree or by the server of the connection', () => {
    expect(wayOf(op.create)).toBe('write');
    expect(wayOf(op.getData)).toBe('read');
    expect(wayOf(op.sync)).toBe('connection');
    expect([op.check, 20, -10, 99].map(wayOf)).toEqual(Array(4).fill('unknown'));
  });
});

describe('a batch', () => {
  test('numbers its operations, and begins again after it was taken', () => {
    const batch = new BatchWriter('alpha', 3);
    const empty = batch.bytes;
    expect([batch.addTidy(), batch.addClose(5, 5), batch.count]).toEqual([0, 1, 2]);
    const group = batch.take(1);
    expect(group.readInt32BE()).toBe(group.length - 4);
    expect([batch.count, batch.bytes, batch.addTidy()]).toEqual([0, empty, 0]);
    expect(entryOf(1000, 5, [group, group])).toHaveLength(16 + 2 * group.length);
  });
});
