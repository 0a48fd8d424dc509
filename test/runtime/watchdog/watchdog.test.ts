import { mkdirSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { certainEndMs, parseWatchdog } from '../../../src/model/watchdog.ts';
import { Watchdog } from '../../../src/runtime/watchdog/watchdog.ts';
import { removeScratch } from '../../remove-scratch.ts';

let directory: string;
let device: string;

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'watchdog-'));
  device = join(directory, 'watchdog0');
  writeFileSync(device, '');
});
afterEach(() => removeScratch(directory));

/** The kernel says that the device counts so long. */
function counts(seconds: number): string {
  const sys = join(directory, 'sys');
  mkdirSync(join(sys, 'watchdog0'), { recursive: true });
  writeFileSync(join(sys, 'watchdog0', 'timeout'), `${seconds}\n`);
  return sys;
}

describe('a watchdog', () => {
  test('is fed by a byte, and let go by the letter V and nothing after it', () => {
    const watchdog = Watchdog.open({ device, timeoutMs: 2000 }, counts(2));
    watchdog.feed();
    watchdog.feed();
    watchdog.disarm();
    expect(readFileSync(device, 'utf8')).toBe('\0\0V');
  });

  test('goes on counting in a restart: its last word is no V', () => {
    const watchdog = Watchdog.open({ device, timeoutMs: 2000 }, counts(2));
    watchdog.leave(5000);
    expect(readFileSync(device, 'utf8')).toBe('');
  });

  test('is let go in a restart where it would count longer than others wait', () => {
    const watchdog = Watchdog.open({ device, timeoutMs: 2000 }, counts(2));
    counts(8);
    expect(() => watchdog.leave(5000)).toThrow(/counts 8 s, not 6 s/);
    expect(readFileSync(device, 'utf8')).toBe('V');
  });

  test('that counts longer than others will wait is refused with the inequality, and let go', () => {
    const open = (): unknown => Watchdog.open({ device, timeoutMs: 2000 }, counts(10));
    expect(open).toThrow(/resets after 10 s, not 2 s.*10 s ≤ 2 s does not hold/);
    expect(readFileSync(device, 'utf8')).toBe('V');
  });

  test('that is not there is refused', () => {
    const open = (): unknown => Watchdog.open({ device: `${device}x`, timeoutMs: 2000 });
    expect(open).toThrow(/there is no watchdog device/);
  });
});

describe('the setting of a watchdog', () => {
  test('names a device and whole seconds', () => {
    expect(parseWatchdog('/dev/watchdog0 2s')).toEqual({
      device: '/dev/watchdog0',
      timeoutMs: 2000,
    });
    expect(parseWatchdog(undefined)).toBeUndefined();
    expect(parseWatchdog('  ')).toBeUndefined();
    for (const wrong of [
      'watchdog 2s',
      '/dev/watchdog',
      '/dev/watchdog 2',
      '/dev/watchdog 1500ms',
    ]) {
      expect(parseWatchdog(wrong)).toMatch(/HOLDFAST_WATCHDOG/);
    }
    expect(parseWatchdog('/dev/watchdog 2min')).toMatch(/outside 1s to 1min/);
  });

  test('lengthens the wait for a take-over until the reset is certain, and never shortens it', () => {
    expect(certainEndMs(500, undefined)).toBe(500);
    expect(certainEndMs(500, 2000)).toBe(2500);
    expect(certainEndMs(10_000, 2000)).toBe(10_000);
  });
});
