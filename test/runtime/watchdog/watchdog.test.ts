import { mkdirSync, mkdtempSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import { waitOfRecord } from '../../../src/model/fencing/fence-disk.ts';
import {
  certainEndMs,
  longestRestartMs,
  parseWatchdog,
  watchdogWaitMs,
} from '../../../src/model/fencing/watchdog.ts';
import { nodeId } from '../../../src/model/ids.ts';
import { isHeldByInit } from '../../../src/runtime/watchdog/device-facts.ts';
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
function counts(seconds: number, more: Readonly<Record<string, string>> = {}): { sys: string } {
  const sys = join(directory, 'sys');
  mkdirSync(join(sys, 'watchdog0'), { recursive: true });
  for (const [name, value] of Object.entries({ timeout: seconds, ...more })) {
    writeFileSync(join(sys, 'watchdog0', name), `${value}\n`);
  }
  return { sys };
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

  test('gets less time for a restart than a slow device could count beyond the wait of the others', () => {
    for (const [timeoutMs, leaseMs] of [
      [1000, 5000],
      [5000, 4000],
      [2000, 30_000],
    ] as const) {
      const slowMs = 2 * longestRestartMs({ device, timeoutMs }, leaseMs);
      expect(slowMs).toBeLessThanOrEqual(leaseMs + watchdogWaitMs(timeoutMs));
    }
  });

  test.each([
    [{ options: '0x8080' }, false],
    [{ options: '0x8180', state: 'inactive' }, true],
    [{ options: '0x8080', nowayout: '1' }, true],
    // Linux 6.1 has no `options`: the device is stopped after a close, or has counted on after one.
    [{ state: 'inactive' }, false],
    [{ state: 'active' }, true],
  ])('of which the kernel says %j is accepted: %s', (facts, isAccepted) => {
    const open = (): void => Watchdog.open({ device, timeoutMs: 2000 }, counts(2, facts)).close();
    if (isAccepted) open();
    else expect(open).toThrow(/no magic close.*nowayout=1/);
  });

  describe('whose timeout wdctl cannot set', () => {
    const setting = { device: '/dev/full', timeoutMs: 2000 };

    function wdctlSays(text: string): void {
      writeFileSync(join(directory, 'wdctl'), `#!/bin/sh\necho '${text}' >&2\nexit 1\n`, {
        mode: 0o755,
      });
      vi.stubEnv('PATH', directory);
      onTestFinished(() => void vi.unstubAllEnvs());
    }

    test('is refused with a longer time to try', () => {
      wdctlSays('wdctl: cannot set timeout for /dev/watchdog0: Invalid argument');
      expect(() => Watchdog.open(setting)).toThrow(
        /Invalid argument.*try HOLDFAST_WATCHDOG='.* 5s'/,
      );
    });

    test('is refused with the programs that may use it', () => {
      wdctlSays('wdctl: /dev/watchdog0: watchdog already in use, terminating.');
      expect(() => Watchdog.open(setting)).toThrow(/another program uses.*RuntimeWatchdogSec/);
    });

    test('needs no wdctl, which would stop it, if an earlier heart has set the timeout', () => {
      wdctlSays('it was called');
      Watchdog.open(setting, { wasSet: true }).close();
    });
  });

  test('is found among the open files of the first process', () => {
    const descriptors = join(directory, 'fd');
    mkdirSync(descriptors);
    symlinkSync('/dev/null', join(descriptors, '0'));
    expect(isHeldByInit(device, descriptors)).toBe(false);
    symlinkSync('/dev/watchdog', join(descriptors, '9'));
    expect(isHeldByInit(device, descriptors)).toBe(true);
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
    expect(certainEndMs({ selfStopMs: 500 })).toBe(500);
    expect(certainEndMs({ selfStopMs: 500, watchdogMs: 2000 })).toBe(8500);
    expect(certainEndMs({ selfStopMs: 10_000, watchdogMs: 2000 })).toBe(10_000);
  });

  test('gives the same wait in the record of an older heart as in a new one', () => {
    const owner = { node: nodeId('alpha'), incarnation: 7, since: 3 };
    expect(waitOfRecord({ ...owner, watchdogMs: 5000 })).toBe(20_000);
    expect(waitOfRecord({ ...owner, watchdogMs: 20_000, timeoutMs: 5000 })).toBe(20_000);
  });
});
