import { existsSync, mkdirSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { Prng } from '../../src/base/prng.ts';
import { WatchdogMeasure } from '../../src/heart/watchdog-measure.ts';
import { WatchdogTrial } from '../../src/heart/watchdog-trial.ts';
import {
  measuredVariable,
  watchdogIn,
  watchdogVariable,
} from '../../src/model/fencing/watchdog.ts';
import { resetBoundMs, type TrialState } from '../../src/model/fencing/watchdog-trial.ts';
import { bootName } from '../../src/runtime/reset-notes.ts';
import { deviceIdentity } from '../../src/runtime/watchdog/device-facts.ts';
import { removeScratch } from '../remove-scratch.ts';

describe('a trial', () => {
  beforeEach(() => void vi.useFakeTimers());
  afterEach(() => void vi.useRealTimers());

  interface Outcome {
    readonly isReset: boolean;
    /** What the disk has at the end. */
    readonly livedMs: number | undefined;
    readonly state: TrialState | undefined;
  }

  /** A device with a timeout of 5 s that resets after `realMs`. */
  async function run(realMs: number, writeMs: () => number, leaseMs = 1e9): Promise<Outcome> {
    const began = Date.now();
    let livedMs: number | undefined;
    let state: TrialState | undefined;
    let isReset = false;
    let isRemoved = false;
    let reset: NodeJS.Timeout | undefined;
    new WatchdogTrial({
      timeoutMs: 5000,
      nowMs: () => Date.now(),
      hasLease: () => Date.now() - began < leaseMs,
      write: async (value) => {
        await new Promise((resolve) => setTimeout(resolve, writeMs()));
        if (!isRemoved) livedMs = value;
      },
      remove: async () => {
        [livedMs, isRemoved] = [undefined, true];
      },
      starve: () => {
        reset = setTimeout(() => {
          isReset = true;
          vi.clearAllTimers();
        }, realMs);
      },
      feedAgain: () => clearTimeout(reset),
      report: (news) => {
        state = news;
      },
    });
    await vi.advanceTimersByTimeAsync(60_000);
    return { isReset, livedMs, state };
  }

  test('gives no result or an upper bound, also for the next tick, however its disk stalls', async () => {
    const prng = new Prng(1);
    let results = 0;
    for (let round = 0; round < 60; round += 1) {
      const realMs = prng.integer(4500, 13_000);
      const stall = prng.pick([0, 0.01, 0.05]);
      const writeMs = (): number => prng.integer(1, prng.chance(stall) ? 3000 : 150);
      const { isReset, livedMs } = await run(realMs, writeMs);
      expect(livedMs !== undefined).toBe(isReset);
      if (livedMs === undefined) continue;
      results += 1;
      const leastMs = realMs > 10_000 ? realMs + 1000 : Math.min(realMs + 1000, 10_000);
      expect(resetBoundMs(5000, livedMs)).toBeGreaterThanOrEqual(leastMs);
    }
    expect(results).toBeGreaterThan(20);
    expect(results).toBeLessThan(60);
  });

  test.each([
    { realMs: 1e8, leaseMs: 1e9, reason: /has not reset the host within 25s/ },
    { realMs: 9600, leaseMs: 6000, reason: /lost its lease/ },
    { realMs: 9600, leaseMs: 0, reason: /has no lease/ },
  ])('is called off, and leaves nothing: $reason', async ({ realMs, leaseMs, reason }) => {
    expect(await run(realMs, () => 5, leaseMs)).toEqual({
      isReset: false,
      livedMs: undefined,
      state: { phase: 'called-off', reason: expect.stringMatching(reason) },
    });
  });
});

describe('a measurement', () => {
  let directory: string;
  let setting: string;
  let file: string;

  beforeEach(() => {
    directory = mkdtempSync(join(tmpdir(), 'watchdog-trial-'));
    setting = `${directory}/watchdog0 5s`;
    file = join(directory, 'watchdog-measurement');
    writeFileSync(join(directory, 'watchdog0'), '');
  });
  afterEach(() => removeScratch(directory));

  const measure = (): WatchdogMeasure => new WatchdogMeasure({ run: directory, state: directory });

  function measured(livedMs: number, boot = 'former'): void {
    const identity = deviceIdentity({ device: `${directory}/watchdog0`, timeoutMs: 5000 });
    writeFileSync(file, JSON.stringify({ boot, identity, timeoutMs: 5000, livedMs }));
  }

  async function startedWith(text: string): Promise<ReturnType<typeof watchdogIn>> {
    const env = { [watchdogVariable]: text, [measuredVariable]: `1 ${text}` };
    await measure().resume(env);
    return watchdogIn(env);
  }

  test.each([
    [4950, 6500],
    [9500, 10_000],
    [14_000, 15_500],
    [2000, undefined],
  ])('of a host that lived for %i ms gives %s', async (livedMs, resetMs) => {
    measured(livedMs);
    expect((await startedWith(setting))?.resetMs).toBe(resetMs);
  });

  test('does not count for another timeout or device, or if it is damaged', async () => {
    measured(4950);
    expect((await startedWith(`${directory}/watchdog0 6s`))?.resetMs).toBeUndefined();
    expect((await startedWith(`${directory}/watchdog1 5s`))?.resetMs).toBeUndefined();
    writeFileSync(file, readFileSync(file, 'utf8').slice(0, -3));
    expect((await startedWith(setting))?.resetMs).toBeUndefined();
  });

  test('still lengthens the wait after a change, if the device was slower than all known ones', async () => {
    measured(14_000);
    expect((await startedWith(`${directory}/watchdog0 10s`))?.resetMs).toBe(31_000);
  });

  test('is removed by the next heart if there was no reset', async () => {
    measured(4950, bootName());
    expect((await startedWith(setting))?.resetMs).toBeUndefined();
    expect(existsSync(file)).toBe(false);
  });

  test('keeps its setting through a restart, and not through a stop', async () => {
    measured(4950);
    await startedWith(setting);
    const longer = `${directory}/watchdog0 20s`;
    expect(await startedWith(longer)).toMatchObject({ timeoutMs: 5000, resetMs: 6500 });
    measure().release();
    expect(await startedWith(longer)).toMatchObject({ timeoutMs: 20_000, resetMs: undefined });
  });

  test.each([
    ['class/watchdog/watchdog0/identity', true],
    ['class/watchdog/watchdog0/pretimeout', true],
    ['class/dmi/id/bios_version', true],
    ['class/dmi/id/product_uuid', true],
    ['module/sbsa_gwdt/parameters/action', true],
    ['module/ipmi_watchdog/parameters/timeout', false],
    ['module/ext4/parameters/any', false],
  ])('depends on /sys/%s: %s', (path, depends) => {
    const sys = join(directory, 'sys');
    mkdirSync(join(sys, path, '..'), { recursive: true });
    const identityWith = (value: string): string => {
      writeFileSync(join(sys, path), value);
      return deviceIdentity({ device: `${directory}/watchdog0`, timeoutMs: 5000 }, sys);
    };
    expect(identityWith('1') !== identityWith('2')).toBe(depends);
  });
});
