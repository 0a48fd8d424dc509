import { chmodSync, existsSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { type IpAnswer, IpBatch } from '../../../src/runtime/gate/ip-batch.ts';
import { removeScratch } from '../../remove-scratch.ts';

/**
 * Behaves as `ip -json -force -batch -` does, on commands of this test's own. With the argument `late` it keeps its output
 * until it ends, as a program may do whose standard output is no terminal.
 */
const standIn = `#!/bin/sh
echo run >> "$0.runs"
exec 3>&1
[ "$1" != late ] || exec > "$0.out"
n=0
while read -r word rest; do
  n=$((n+1))
  case "$word" in
    item) echo "[{\\"is\\":\\"\${rest#show }\\"}]" ;;
    ok) ;;
    leak) eval "kept$n=\\$rest"; echo "\${rest%% *} $$" >> "$0.done" ;;
    die) echo "$rest" >&2; exit 1 ;;
    fail) echo "$rest" >&2; echo "Command failed -:$n" >&2 ;;
    *) echo "Object \\"$word\\" is unknown, try \\"ip help\\"." >&2; echo "Command failed -:$n" >&2 ;;
  esac
done
[ "$1" != late ] || cat "$0.out" >&3
`;

describe.each([
  ['each line immediately', []],
  ['all of it at its end', ['late']],
])('an ip process that prints %s', (_, others) => {
  let directory = '';
  let batch: IpBatch;
  beforeEach(() => {
    directory = mkdtempSync(join(tmpdir(), 'holdfast-ip-'));
    const program = join(directory, 'ip');
    writeFileSync(program, standIn);
    chmodSync(program, 0o755);
    batch = new IpBatch([program, ...others]);
  });
  afterEach(() => {
    batch.close();
    removeScratch(directory);
  });

  const run = (...commands: string[]): Promise<IpAnswer> =>
    new Promise((resolve) => batch.run(commands, resolve));

  const answer = (
    shown: readonly string[],
    errors: readonly [number, string][] = [],
  ): IpAnswer => ({
    shown: shown.map((is) => ({ is })),
    errors: new Map(errors),
    isCutOff: false,
  });

  test('output and failures come back to whoever asked', async () => {
    const answers = await Promise.all([
      run('item show one', 'fail first reason', 'item show two'),
      run('ok'),
      run('fail second reason'),
      run('item show three'),
    ]);
    expect(answers).toEqual([
      answer(['one', 'two'], [[1, 'first reason']]),
      answer([]),
      answer([], [[0, 'second reason']]),
      answer(['three']),
    ]);
  });

  test('a failure of what was posted belongs to no request', async () => {
    batch.post(['fail lost', 'fail lost too']);
    expect(await run('item show mine')).toEqual(answer(['mine']));
  });

  test('when the process ends, what was asked fails with its last words, and another one goes on', async () => {
    expect(await run('item show one', 'die no such word')).toEqual({
      shown: [],
      errors: new Map([[0, 'no such word']]),
      isCutOff: true,
    });
    expect(await run('item show two')).toEqual(answer(['two']));
    expect(readFileSync(join(directory, 'ip.runs'), 'utf8')).toBe('run\nrun\n');
  });

  test('what was asked before a close is still answered', async () => {
    const last = run('item show last');
    batch.close();
    expect(await last).toEqual(answer(['last']));
  });

  test('commands keep their order across a restart, and are carried out before a close', async () => {
    const done: string[] = [];
    const noted = (name: string): Promise<unknown> =>
      run('ok').then(({ isCutOff }) => done.push(isCutOff ? `${name} is cut off` : name));
    const first = noted('first');
    batch.restart();
    const second = noted('second');
    batch.close();
    await Promise.all([first, second]);
    expect(done).toEqual(['first', 'second']);
  });

  test('no process is started after a close, also for what follows from an answer', async () => {
    const following = run('item show last').then(() => {
      batch.post(['ok']);
      return run('item show more');
    });
    batch.close();
    expect(await following).toMatchObject({ shown: [], isCutOff: true });
    batch.start();
    expect(await run('ok')).toMatchObject({ isCutOff: true });
    expect(readFileSync(join(directory, 'ip.runs'), 'utf8')).toBe('run\n');
  });
});

describe('an ip process that', () => {
  /** Runs commands, the first of which leak this number of bytes each. Returns the processes that carried them out. */
  async function processesFor(bytes: number): Promise<readonly string[]> {
    const directory = mkdtempSync(join(tmpdir(), 'holdfast-ip-'));
    const program = join(directory, 'ip');
    writeFileSync(program, standIn, { mode: 0o755 });
    const batch = new IpBatch([program]);
    const done = (): readonly string[][] =>
      readFileSync(`${program}.done`, 'utf8')
        .trim()
        .split('\n')
        .map((line) => line.split(' '));
    try {
      // The commands go on while a new process starts, however long that takes.
      const isOver = (count: number): boolean =>
        count >= 200 && (bytes === 0 || done()[0]?.[1] !== done().at(-1)?.[1]);
      let count = 0;
      for (; !isOver(count); count += 1) {
        expect(count).toBeLessThan(2000);
        batch.post([`leak ${count} ${'x'.repeat(count < 80 ? bytes : 0)}`]);
        const answer = await new Promise<IpAnswer>((resolve) =>
          batch.run(['item show it'], resolve),
        );
        expect(answer).toEqual({ shown: [{ is: 'it' }], errors: new Map(), isCutOff: false });
      }
      expect(done().map(([number]) => Number(number))).toEqual([...Array(count).keys()]);
      return [...new Set(done().map(([, pid = '']) => pid))];
    } finally {
      batch.close();
      removeScratch(directory);
    }
  }

  test('leaks memory is replaced, and no command is lost or out of order', async () => {
    const [first, ...later] = await processesFor(24_000);
    expect(later).toHaveLength(1);
    expect(existsSync(`/proc/${first}`)).toBe(false);
  }, 60_000);

  test('does not grow stays', async () => {
    expect(await processesFor(0)).toHaveLength(1);
  }, 60_000);
});

test('a program that is not there fails what is asked', async () => {
  const batch = new IpBatch(['/nowhere/ip']);
  const { errors, isCutOff } = await new Promise<IpAnswer>((resolve) => batch.run(['x'], resolve));
  expect([isCutOff, errors.get(0)]).toEqual([true, expect.stringMatching(/nowhere.*ENOENT/)]);
});
