import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { logInKernel } from '../../src/heart/kernel-log.ts';
import { LateStops } from '../../src/heart/late-stops.ts';
import { ResetRecord } from '../../src/heart/reset-record.ts';
import type { ResetNote } from '../../src/model/fencing/reset-note.ts';
import { bootName, resetNoteDirectory } from '../../src/runtime/reset-notes.ts';
import { eventually } from '../eventually.ts';
import { removeScratch } from '../remove-scratch.ts';

const watchdog = { device: '/dev/watchdog0', timeoutMs: 4000 };
const stuck = ['process 7 (dd)'];
const late = 'it had lost its lease, and process 7 (dd) did not stop in time';

describe('the record of resets', () => {
  let lines: string[];
  let note: ResetNote | undefined;
  let atEnd: ResetNote | undefined;
  let record: ResetRecord;
  let stops: LateStops;

  beforeEach(() => {
    vi.useFakeTimers();
    [lines, note, atEnd] = [[], undefined, undefined];
    const write = (now: ResetNote, last: ResetNote | undefined): void => {
      [note, atEnd] = [now, last];
    };
    record = new ResetRecord({ open: () => {}, write }, (line) => lines.push(line));
    stops = new LateStops(record);
  });
  afterEach(() => {
    vi.useRealTimers();
  });

  function stop(...signals: readonly ('term' | 'kill')[]): void {
    stops.noted({ kind: 'lease-ended', incarnation: 1 });
    for (const signal of signals) {
      stops.signalled(1, signal);
      stops.progress(1, stuck);
    }
  }

  it('says nothing of processes that the first kill ends', () => {
    record.watchdogIs(undefined);
    stop('term', 'term', 'kill');
    expect([lines, note?.reason]).toEqual([[], undefined]);
  });

  it('has the reason of a late stop before the reset, and does not repeat it then', () => {
    stop('term', 'kill', 'kill', 'kill');
    expect(note?.reason).toBe(late);
    record.resets(late);
    expect(lines).toEqual([`this host is about to be reset: ${late}`, 'resetting this host']);
    expect(atEnd).toBeUndefined();
  });

  it('takes the reason back if the stop ends after all, or the heart does', () => {
    stop('kill', 'kill');
    expect(atEnd).toMatchObject({ reason: undefined });
    stops.progress(1, []);
    expect(note?.reason).toBeUndefined();
    expect(lines.at(-1)).toBe('this host is not reset after all');
  });

  it('takes it back for good on a host that cannot be reset', () => {
    stop('kill', 'kill');
    record.resets(late);
    record.cannotReset();
    stop('kill');
    expect(note?.reason).toBeUndefined();
  });

  it('names the ticket whose deadline has passed', () => {
    stops.noted({ kind: 'deadline-passed', ticket: 'shop' });
    stop('kill', 'kill');
    expect(note?.reason).toMatch(/^the time for the resources of ticket shop had ended, and proc/);
  });

  it('foresees a watchdog that is shorter than the stop', () => {
    record.watchdogIs(watchdog);
    stop('term');
    vi.advanceTimersByTime(2000);
    expect(note?.reason).toBe(`its watchdog was no longer fed: ${late}`);
    record.watchdogFed();
    expect(note?.reason).toBeUndefined();
  });

  it('foresees a watchdog that a fence disk holds back, each time', () => {
    record.diskIs({ device: 'san', incarnation: 5 });
    expect(note, 'the note of the previous heart stays').toBeUndefined();
    record.watchdogIs(watchdog);
    record.leaseIs(false);
    for (let time = 0; time < 2; time += 1) {
      record.watchdogFed();
      vi.advanceTimersByTime(1999);
      expect(note).toMatchObject({ reason: undefined, isCutOff: true });
      vi.advanceTimersByTime(1);
      expect(note?.reason).toContain('could not read the disks of the fence device san');
    }
  });
});

describe('on the disk', () => {
  let directory: string;
  beforeEach(() => {
    directory = mkdtempSync(join(tmpdir(), 'reset-'));
  });
  afterEach(() => {
    removeScratch(directory);
  });

  it('a heart that is killed with an armed watchdog leaves that as the reason', async () => {
    const source = (name: string): string =>
      JSON.stringify(new URL(`../../src/heart/${name}.ts`, import.meta.url).href);
    const program = `
      import { ResetNoteFile } from ${source('reset-note-file')};
      import { ResetRecord } from ${source('reset-record')};
      const record = new ResetRecord(new ResetNoteFile(process.argv[1]), () => {});
      record.watchdogIs({ device: '/dev/watchdog0', timeoutMs: 60000 });
      process.stdin.resume();`;
    const heart = spawn(process.execPath, ['--input-type=module', '-e', program, directory]);
    const path = join(resetNoteDirectory(directory), bootName());
    const note = (): ResetNote => JSON.parse(readFileSync(path, 'utf8'));
    try {
      await eventually(() => expect(note().watchdog).toBe('/dev/watchdog0'));
      expect(note().reason).toBeUndefined();
    } finally {
      heart.kill('SIGKILL');
      await once(heart, 'exit');
    }
    await eventually(() => expect(note().reason).toContain('holdfast had ended or was killed'));
  });

  it("the kernel's log gets one line, and is never created", () => {
    const path = join(directory, 'kmsg');
    logInKernel(path, 'lost');
    expect(existsSync(path)).toBe(false);
    writeFileSync(path, '');
    logInKernel(path, 'process 7 (a\nb)');
    expect(readFileSync(path, 'utf8')).toBe('<2>holdfast: process 7 (a b)\n');
  });
});
