import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { instant } from '../../src/base/instant.ts';
import type { HeartMemory } from '../../src/core/membership/heart-machine.ts';
import { FormerAgent } from '../../src/heart/former-agent.ts';
import { HeartMemoryFile } from '../../src/heart/heart-memory.ts';
import { endRun, nextRun, raiseRun } from '../../src/heart/run-number.ts';
import { holdAlone } from '../../src/heart/sole-heart.ts';
import { AlreadyRunning, isShortage, startProblem } from '../../src/heart/start-problem.ts';
import type { NodeDirectories } from '../../src/model/nodes/node-directories.ts';
import { removeScratch } from '../remove-scratch.ts';

let directory: string;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'heart-'));
});
afterEach(() => {
  removeScratch(directory);
});

function directories(): NodeDirectories {
  const run = join(directory, 'run');
  mkdirSync(run, { recursive: true });
  return { etc: directory, state: directory, run };
}

const memory: HeartMemory = {
  incarnation: 5,
  leaseUntil: instant(1000.25),
  selfStopMs: 500,
  gateOpen: true,
  keptGateOpen: false,
  addresses: [],
  guards: [],
  retired: 2,
  configure: undefined,
  voters: undefined,
  peerRuns: [],
};

describe('the memory of a heart', () => {
  it('is found by the next heart on the same boot', () => {
    new HeartMemoryFile(directory).store(memory);
    expect(new HeartMemoryFile(directory).load()).toEqual(memory);
  });

  it('is nothing where there is none, where it is torn, and after a reboot', () => {
    const file = new HeartMemoryFile(directory);
    expect(file.load()).toBeUndefined();
    writeFileSync(join(directory, 'heart.json'), '{"boot":"x","mem');
    expect(file.load()).toBeUndefined();
    writeFileSync(join(directory, 'heart.json'), JSON.stringify({ boot: 'another', memory }));
    expect(file.load()).toBeUndefined();
  });

  it('has the end of the lease as it was renewed last, of its own incarnation only', () => {
    const file = new HeartMemoryFile(directory);
    file.store(memory);
    file.storeLease(5, instant(1200.5));
    file.storeLease(5, instant(1300.5));
    expect(file.load()).toEqual({ ...memory, leaseUntil: 1300.5 });
    new HeartMemoryFile(directory).storeLease(6, instant(1400));
    expect(file.load()).toEqual(memory);
  });

  it('goes from a former version to this one', () => {
    const { peerRuns, ...former } = memory;
    new HeartMemoryFile(directory).store(former as HeartMemory);
    expect(new HeartMemoryFile(directory).load()).toEqual({ ...former, peerRuns });
  });
});

describe('the number of a run', () => {
  it('is greater than each before, also where the counter was lost or damaged', () => {
    let last = 0;
    const next = (): number => {
      const { run } = nextRun(directories());
      expect(run).toBeGreaterThan(last);
      last = run;
      return run;
    };
    for (let run = 0; run < 100; run += 1) next();
    writeFileSync(join(directory, 'heart-run'), 'damaged\n');
    next();
    rmSync(join(directory, 'run'), { recursive: true }); // Another boot.
    mkdirSync(join(directory, 'run'));
    next();
    writeFileSync(join(directory, 'heart-run'), `${last + 1_000_000_000}\n`);
    rmSync(join(directory, 'run', 'heart-run.json'));
    expect(next()).toBeGreaterThan(1_000_000_000);
  });

  it('needs the disk for few of many runs on one boot', () => {
    const path = join(directory, 'heart-run');
    const seen = new Set<string>();
    for (let run = 0; run < 40; run += 1) {
      nextRun(directories());
      seen.add(readFileSync(path, 'utf8'));
    }
    expect(seen.size).toBe(2);
  });

  it('fits into the 32 bits of a datagram, whatever the clock says', () => {
    const clock = vi.spyOn(Date, 'now').mockReturnValue(Date.UTC(2200, 0));
    onTestFinished(() => clock.mockRestore());
    expect(nextRun(directories()).run).toBeLessThan(2 ** 31);
  });

  it('passes that of a copy, unless a peer names one that would use up the 32 bits', () => {
    nextRun(directories());
    raiseRun(join(directory, 'run'), 2 ** 31);
    expect(nextRun(directories()).run).toBe(2 ** 31 + 1);
    raiseRun(join(directory, 'run'), 2 ** 32 - 1);
    expect(nextRun(directories()).run).toBe(2 ** 31 + 2);
  });

  it('tells of a run that crashed, and of none that ended in order', () => {
    expect(nextRun(directories()).crashedBeganMsAgo).toBeUndefined();
    expect(nextRun(directories()).crashedBeganMsAgo).toBeGreaterThanOrEqual(0);
    endRun(join(directory, 'run'));
    expect(nextRun(directories()).crashedBeganMsAgo).toBeUndefined();
  });
});

describe('the agent of the heart before', () => {
  it('is ended if it is still there, and never another process with its number', async () => {
    const child = spawn('sleep', ['100']);
    const ended = once(child, 'exit');
    new FormerAgent(directory).remember(child.pid);
    expect(new FormerAgent(directory).end()).toBe(true);
    await ended;
    expect(child.signalCode).toBe('SIGKILL');
    expect(new FormerAgent(directory).end()).toBe(false);
    const other = JSON.stringify({ pid: process.pid, startTime: 1 });
    writeFileSync(join(directory, 'agent.json'), other);
    expect(new FormerAgent(directory).end()).toBe(false);
  });

  it('is nobody where nothing is known', () => {
    expect(new FormerAgent(directory).end()).toBe(false);
    writeFileSync(join(directory, 'agent.json'), '{"pid":0,"startTime":0}');
    expect(new FormerAgent(directory).end()).toBe(false);
  });
});

describe('one heart on a machine', () => {
  it('keeps another one of the same node away, and not that of another node', async () => {
    const held = await holdAlone(directory);
    await expect(holdAlone(directory)).rejects.toThrow(
      'another agent of this node is already running',
    );
    const other = await holdAlone(`${directory}-other`);
    other.close();
    held.close();
    await once(held, 'close');
    (await holdAlone(directory)).close();
  });
});

describe('why a heart cannot start', () => {
  it('is one line where a person can mend it, and unknown otherwise', () => {
    const error = (code: string): Error => Object.assign(new Error('x'), { code, path: '/run/h' });
    expect(startProblem(new AlreadyRunning('it runs'))).toBe('it runs');
    expect(startProblem(error('EROFS'))).toBe('/run/h: the file system is read-only');
    expect(startProblem(error('EACCES'))).toContain('must run as root');
    expect(startProblem(new TypeError('a bug'))).toBeUndefined();
    expect(isShortage(error('ENOSPC'))).toBe(true);
    expect(isShortage(error('EROFS'))).toBe(false);
  });
});
