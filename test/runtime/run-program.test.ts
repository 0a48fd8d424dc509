import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { endText, outputOf, type ProgramEnd, ProgramError } from '../../src/base/program-end.ts';
import { programHint } from '../../src/cli/program-hint.ts';
import { runProgram } from '../../src/runtime/for-commands/run-program.ts';
import {
  runProgram as runOnNode,
  runProgramSync as runOnNodeSync,
} from '../../src/runtime/run-program.ts';
import { isAlive } from '../lab/processes.ts';
import { removeScratch } from '../remove-scratch.ts';

const modules = join(import.meta.dirname, '../../src');
/** Longer than a busy machine needs. */
const patience = { timeout: 20_000 };
const shell = (script: string): readonly string[] => ['/bin/sh', '-c', script];

describe.each([
  { where: 'in a command', run: runProgram },
  { where: 'on a node', run: runOnNode },
])('a program that is run to its end $where', ({ run }) => {
  it('returns its exit code and what it printed', async () => {
    const argv = shell('echo out; echo err >&2; exit 3');
    const said = { stdout: 'out\n', stderr: 'err\n' };
    expect(await run(argv)).toEqual({ argv, kind: 'exited', exitCode: 3, detail: '', ...said });
  });

  it('reads its input', async () => {
    expect(await run(['cat'], { input: 'one\ntwo' })).toMatchObject({ stdout: 'one\ntwo' });
  });

  it('may end without reading its input', async () => {
    expect(await run(['true'], { input: 'x'.repeat(1 << 20) })).toMatchObject({ exitCode: 0 });
  });

  it('gets variables in addition to the usual ones', async () => {
    const env = { COLOUR: 'green' };
    const { stdout } = await run(shell(`echo "$COLOUR $PATH"`), { env });
    expect(stdout).toMatch(/^green .*\/bin/);
  });

  it('is ended by a signal', async () => {
    const end = await run(shell('kill -KILL $$'));
    expect(end).toMatchObject({ kind: 'signalled', exitCode: undefined, detail: 'SIGKILL' });
    expect(endText(end)).toBe('/bin/sh was ended by SIGKILL');
  });

  it('is ended at its time limit with all that it has started', async () => {
    const end = await run(shell('echo begun; sleep 99 & wait'), { timeoutMs: 300 });
    expect(end).toMatchObject({ kind: 'timed-out', exitCode: undefined, stdout: 'begun\n' });
    expect(endText(end)).toBe('/bin/sh did not end within 0.3 s: begun');
  });

  it('may be missing', async () => {
    const end = await run(['no-such-program', '--help']);
    expect(end).toMatchObject({ kind: 'missing', exitCode: undefined });
    expect(endText(end)).toBe('no-such-program is not installed');
  });

  it('may be no program', async () => {
    const end = await run(['/etc/passwd']);
    expect(end).toMatchObject({ kind: 'not-started', exitCode: undefined });
    expect(endText(end)).toMatch(/^\/etc\/passwd could not be started: .*EACCES/);
  });
});

it.each([
  { file: 'runtime/for-commands/run-program.ts', signal: 'SIGTERM', options: '{}' },
  { file: 'runtime/run-program.ts', signal: 'SIGKILL', options: '{ endsWithParent: true }' },
] as const)('a program of $file ends when $signal ends its parent', async (parent) => {
  const directory = mkdtempSync(join(tmpdir(), 'program-'));
  const file = join(directory, 'pid');
  const argv = shell(`echo $$ > ${file}; exec sleep 99`);
  const script = `import { runProgram } from '${join(modules, parent.file)}';
    const end = runProgram(${JSON.stringify(argv)}, ${parent.options});
    console.log('it runs');
    await end;`;
  const child = spawn(process.execPath, ['--input-type=module', '-e', script]);
  try {
    // The program may be faster than its parent, which must be prepared for the signal.
    await once(child.stdout, 'data');
    const pid = (): number => Number(readFileSync(file, 'utf8'));
    await expect.poll(pid, patience).toBeGreaterThan(0);
    expect(isAlive(pid())).toBe(true);
    child.kill(parent.signal);
    await expect.poll(() => isAlive(pid()), patience).toBe(false);
  } finally {
    child.kill('SIGKILL');
    removeScratch(directory);
  }
});

describe('in a command', () => {
  it('a program that prints too much is ended', async () => {
    const end = await runProgram(['yes'], { outputMax: 10 });
    expect(end).toMatchObject({ kind: 'output-limit', stdout: 'y\ny\ny\ny\ny\n' });
  });

  it('lines are reported while the program runs', async () => {
    const lines: string[] = [];
    const onLine = (line: string): void => void lines.push(line);
    const end = await runProgram(shell('echo one; printf two; echo err >&2'), { onLine });
    expect(
      lines
        .join('')
        .match(/one\n|two|err\n/g)
        ?.toSorted(),
    ).toEqual(['err\n', 'one\n', 'two']);
    expect(end).toMatchObject({ exitCode: 0, stdout: 'one\ntwo', stderr: 'err\n' });
  });

  it('binary output is kept', async () => {
    const { stdout } = await runProgram(shell(`printf '\\377\\000'`), { encoding: 'latin1' });
    expect(stdout).toBe('\xff\0');
  });
});

describe('on a node', () => {
  it('a program has ended when it has, whatever it leaves in the background', async () => {
    const end = await runOnNode(shell('sleep 9 & echo sent; exit 3'));
    expect(end).toMatchObject({ exitCode: 3, stdout: 'sent\n' });
  });

  it('a program that prints much goes on, and the beginning is kept', async () => {
    const { exitCode, stdout } = await runOnNode(shell('yes | head -c 9000000; exit 4'));
    expect(exitCode).toBe(4);
    expect(stdout.length).toBeLessThan(5_000_000);
  });

  it('a program can be cancelled', async () => {
    const signal = AbortSignal.abort();
    expect(await runOnNode(['sleep', '99'], { signal })).toMatchObject({ kind: 'cancelled' });
  });

  it.each<[string, readonly string[], Partial<ProgramEnd>]>([
    ['exits', shell('echo out; exit 3'), { kind: 'exited', exitCode: 3, stdout: 'out\n' }],
    ['hangs', ['sleep', '99'], { kind: 'timed-out', detail: '0.3 s' }],
    ['is missing', ['no-such-program'], { kind: 'missing' }],
  ])('a program can be waited for that %s', (_, argv, end) => {
    expect(runOnNodeSync(argv, 300)).toMatchObject(end);
  });
});

describe('a program that must succeed', () => {
  const failure = async (argv: readonly string[]): Promise<unknown> =>
    await runProgram(argv)
      .then(outputOf)
      .catch((error: unknown) => error);

  it('gives its output', async () => {
    expect(await failure(['echo', 'done'])).toBe('done\n');
  });

  it('fails with its last words and the command to see more', async () => {
    const error = await failure(['ls', '/no/such/place']);
    expect(error).toBeInstanceOf(ProgramError);
    expect(error).toMatchObject({
      message: expect.stringMatching(/^ls ended with exit code 2: .*No such file or directory$/),
    });
    expect(programHint(error as ProgramError)).toBe('to see why, run: ls /no/such/place');
  });
});
