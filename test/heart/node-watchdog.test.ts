import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import { NodeWatchdog } from '../../src/heart/node-watchdog.ts';
import { Watchdog } from '../../src/runtime/watchdog/watchdog.ts';
import { removeScratch } from '../remove-scratch.ts';

let directory: string;
let device: string;
let other: string;

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'node-watchdog-'));
  mkdirSync(join(directory, 'run'));
  [device, other] = [join(directory, 'dog0'), join(directory, 'dog1')];
  for (const path of [device, other]) writeFileSync(path, '');
});
afterEach(() => removeScratch(directory));

/** What a heart of this node has; those before it have ended. */
function ofNextHeart(): NodeWatchdog {
  return new NodeWatchdog(join(directory, 'run'));
}

const wordsOf = (path: string): string => readFileSync(path, 'utf8');

describe('a watchdog that a heart has left counting', () => {
  beforeEach(() => {
    const former = ofNextHeart();
    former.arm(`${device} 2s`);
    former.feed();
    former.leave(5000);
    expect(wordsOf(device)).not.toContain('V');
  });

  test('is let go by the next heart where the setting is gone, and only once', () => {
    ofNextHeart().arm(undefined);
    expect(wordsOf(device)).toBe('V');
    writeFileSync(device, '');
    ofNextHeart().arm(undefined);
    expect(wordsOf(device)).toBe('');
  });

  test('is let go where the setting names another device, which is armed', () => {
    const next = ofNextHeart();
    next.arm(`${other} 2s`);
    next.feed();
    expect([wordsOf(device), wordsOf(other)]).toEqual(['V', '\0\0']);
    ofNextHeart().disarm();
    expect(wordsOf(other)).toContain('V');
  });

  test('counts on while a heart that cannot start puts down what is left, and is let go after that', () => {
    const next = ofNextHeart();
    expect(() => next.arm(`${other}`)).toThrow(/HOLDFAST_WATCHDOG/);
    expect(() => next.arm(`${directory}/none 2s`)).toThrow(/there is no watchdog device/);
    expect(wordsOf(device)).toBe('');
    next.disarm();
    expect(wordsOf(device)).toBe('V');
  });

  test('is not opened before the first feed by a heart that finds resources without a lease', () => {
    writeFileSync(device, 'unopened');
    const next = ofNextHeart();
    next.arm(`${device} 2s`, true);
    expect(wordsOf(device)).toBe('unopened');
    next.feed();
    expect(wordsOf(device)).toBe('\0');
  });

  test('is no concern where the device is gone: no file takes its place', () => {
    rmSync(device);
    ofNextHeart().arm(undefined);
    expect(existsSync(device)).toBe(false);
  });
});

test('a heart that ends for good leaves nothing for the next one to let go', () => {
  const heart = ofNextHeart();
  heart.arm(`${device} 2s`);
  heart.disarm();
  expect(wordsOf(device)).toBe('\0V');
  writeFileSync(device, '');
  ofNextHeart().arm(undefined);
  expect(wordsOf(device)).toBe('');
});

describe('a watchdog on which a fence disk relies', () => {
  test('is opened and fed only with permission, and stays armed', () => {
    let mayFeed = false;
    const bond = { mayFeed: () => mayFeed, mayDisarm: () => false };
    const watchdog = new NodeWatchdog(join(directory, 'run'), bond);
    writeFileSync(device, 'unopened');
    watchdog.arm(`${device} 2s`);
    watchdog.feed();
    expect(wordsOf(device)).toBe('unopened');
    mayFeed = true;
    watchdog.feed();
    watchdog.feed();
    mayFeed = false;
    watchdog.feed();
    watchdog.disarm();
    expect(wordsOf(device)).toBe('\0\0');
  });

  test('is never stopped in a restart, neither by this heart nor by the next one', () => {
    const bond = { mayFeed: () => true, mayDisarm: () => false };
    const open = vi.spyOn(Watchdog, 'open');
    onTestFinished(() => open.mockRestore());
    const watchdog = new NodeWatchdog(join(directory, 'run'), bond);
    watchdog.arm(`${device} 2s`);
    watchdog.leave(5000);
    expect(wordsOf(device)).toBe('\0');
    new NodeWatchdog(join(directory, 'run'), bond).arm(`${device} 2s`);
    expect(open.mock.calls.map(([, options]) => options?.wasSet)).toEqual([false, true]);
  });

  test.each([
    { jobs: '', mayDisarm: false, resets: 1 },
    { jobs: '81 reboot.target start waiting', mayDisarm: false, resets: 1 },
    { jobs: '81 poweroff.target start waiting', mayDisarm: false, resets: 0 },
    { jobs: '', mayDisarm: true, resets: 0 },
  ])('does not wait for its reset when holdfast stops: %j', ({ jobs, mayDisarm, resets }) => {
    writeFileSync(join(directory, 'systemctl'), `#!/bin/sh\necho '${jobs}'\n`, { mode: 0o755 });
    vi.stubEnv('PATH', directory);
    onTestFinished(() => void vi.unstubAllEnvs());
    const reset = vi.fn();
    const bond = { mayFeed: () => false, mayDisarm: () => mayDisarm };
    new NodeWatchdog(join(directory, 'run'), bond).end(reset);
    expect(reset).toHaveBeenCalledTimes(resets);
  });
});
