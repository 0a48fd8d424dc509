import { expect, test } from 'vitest';
import { UnsavedEvents } from './unsaved-events.ts';

test('a power failure loses only the time since the first event that the disk lacks', () => {
  const first = { report: 1 };
  const second = { report: 2 };
  const lostMs = (onDisk: readonly { report: number }[]): number => {
    const events = new UnsavedEvents();
    events.written([first], 1000);
    events.written([first, second], 1600);
    return events.poweredOff(onDisk, 2000);
  };
  expect([[], [first], [first, second]].map(lostMs)).toEqual([1000, 400, 0]);
});
