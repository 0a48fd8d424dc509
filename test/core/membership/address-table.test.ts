import { describe, expect, it } from 'vitest';
import { instant } from '../../../src/base/instant.ts';
import { AddressTable } from '../../../src/core/membership/address-table.ts';
import type { HeartEffect } from '../../../src/core/membership/heart-machine.ts';
import type { HeldAddress } from '../../../src/core/membership/heart-protocol.ts';
import { instanceId } from '../../../src/model/ids.ts';

const now = instant(0);

/** A new object each time, as messages of the agent bring it. */
function address(last = 10): HeldAddress {
  return { instance: instanceId('ip'), address: `192.0.2.${last}`, prefix: 24, device: 'net0' };
}

function requestOf(effect: HeartEffect): number {
  return effect.kind === 'set-address' ? effect.request : 0;
}

describe('the floating addresses of a heart', () => {
  it('keeps one that was set twice before the first answer came', () => {
    const table = new AddressTable([], now);
    const first = requestOf(table.set(1, 1, address(), now));
    const second = requestOf(table.set(2, 1, address(), now));
    expect(table.done(first, undefined, () => true).undo).toBeUndefined();
    expect(table.done(second, undefined, () => true).undo).toBeUndefined();
    expect(table.held).toEqual([address()]);
  });

  it('keeps one that was taken away and set again before the first answer came', () => {
    const table = new AddressTable([], now);
    const first = requestOf(table.set(1, 1, address(), now));
    table.remove(2, 1, address());
    table.set(3, 1, address(), now);
    expect(table.done(first, undefined, () => true).undo).toBeUndefined();
    expect(table.held).toEqual([address()]);
  });

  it('keeps one though an earlier try to set it failed', () => {
    const table = new AddressTable([], now);
    const first = requestOf(table.set(1, 1, address(), now));
    const second = requestOf(table.set(2, 1, address(), now));
    table.done(first, 'no such device', () => true);
    expect(table.done(second, undefined, () => true).undo).toBeUndefined();
    expect(table.held).toEqual([address()]);
  });

  it('no longer renews one that is taken away by another name of its device', () => {
    const table = new AddressTable([{ ...address(), device: 'net0:1' }], now);
    table.remove(1, 1, address());
    expect(table.held).toEqual([]);
  });

  it('takes one away again where the gate was shut while it was being set', () => {
    const table = new AddressTable([], now);
    const first = requestOf(table.set(1, 1, address(), now));
    table.clear(false);
    expect(table.done(first, undefined, () => true).undo).toMatchObject({
      kind: 'remove-address',
      held: address(),
    });
  });
});
