import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { inIdleTime, PartRunner, summary } from '../../build/parts.ts';
import { isAlive } from '../lab/processes.ts';

describe('parts of a check', () => {
  let directory: string;
  let runner: PartRunner;
  beforeAll(() => {
    directory = mkdtempSync(join(tmpdir(), 'holdfast-parts-'));
    runner = new PartRunner(directory);
    vi.spyOn(console, 'log').mockReturnValue();
  });
  afterAll(() => {
    vi.restoreAllMocks();
    rmSync(directory, { recursive: true });
  });

  it('are judged by their exit codes, and what they said is kept', async () => {
    const argv = ['/bin/sh', '-c', 'echo one; echo two >&2; exit 3'];
    const [result] = await runner.runBeside([{ name: 'a b', argv, minutesMax: 1 }], 1);
    expect(result).toMatchObject({ name: 'a b', passed: 0, failed: 1 });
    expect(result?.details?.split('\n').toSorted()).toEqual(['one', 'two']);
    expect(readFileSync(join(directory, 'a-b.txt'), 'utf8')).toContain('one\n');
  });

  it('count their checks themselves where they can', async () => {
    const part = { name: 'c', argv: ['echo', '7'], minutesMax: 1 };
    const count = ({ output }: { readonly output: string }) => ({ passed: +output, failed: 0 });
    expect(await runner.runBeside([{ ...part, count }], 1)).toMatchObject([{ passed: 7 }]);
  });

  it('are ended with all that they have started when their time is over', async () => {
    const started = join(directory, 'pid');
    const argv = ['/bin/sh', '-c', `sleep 1000 & echo $! > ${started}; wait`];
    const [result] = await runner.runBeside([{ name: 'd', argv, minutesMax: 0.02 }], 1);
    expect(result).toMatchObject({ failed: 1 });
    expect(result?.details).toContain('d did not end within 1.2 s');
    const pid = Number(readFileSync(started, 'utf8'));
    await expect.poll(() => isAlive(pid)).toBe(false);
  });

  it('run with the lowest priority if asked, and leave that of this process alone', async () => {
    const own = () => readFileSync('/proc/self/stat', 'utf8').split(' ');
    const argv = ['cut', '-d', ' ', '-f', '6,19', '/proc/self/stat'];
    await runner.runQuietly(inIdleTime({ name: 'idle', argv, minutesMax: 1 }));
    const [session, nice] = readFileSync(join(directory, 'idle.txt'), 'utf8').trim().split(' ');
    expect(nice).toBe('19');
    expect(session).not.toBe(own()[5]);
  });

  it('that cannot be started have failed', async () => {
    const part = { name: 'e', argv: ['/nowhere/program'], minutesMax: 1 };
    expect(await runner.runBeside([part], 1)).toMatchObject([{ passed: 0, failed: 1 }]);
  });
});

it('the summary has a line for each part, then the failures, then the sums alone', () => {
  const parts = [
    { name: 'unit tests', passed: 4000, failed: 0, seconds: 171.4, note: 'from seed 7' },
    { name: 'models', passed: 10, failed: 2, seconds: 59.7, details: 'base FAIL' },
  ];
  expect(summary(parts, 231)).toBe(`
== Time of each part
   2:51  unit tests: 4000 passed, 0 failed (from seed 7)
   1:00  models: 10 passed, 2 failed
   3:51  in all

== Result
--- models
base FAIL

failed: models (2)
4010 passed, 2 failed`);
});
