import { PassThrough } from 'node:stream';
import { describe, expect, test } from 'vitest';
import { type LiveScreen, showLive, type Terminal } from '../../../src/cli/screen/live-screen.ts';

interface Counter {
  readonly keys: readonly string[];
  readonly ticks: number;
}

/** A terminal of 40 × 6 with nobody before it. */
function fakeTerminal(): Terminal & {
  readonly typed: (text: string) => void;
  readonly seen: () => string;
} {
  const size = { columns: 40, rows: 6, isTTY: true };
  const raw = { isTTY: true, setRawMode: () => stdin, ref: () => stdin, unref: () => stdin };
  const stdin = Object.assign(new PassThrough(), raw);
  const stdout = Object.assign(new PassThrough(), size);
  let seen = '';
  stdout.on('data', (chunk: Buffer) => {
    seen += chunk.toString();
  });
  return {
    stdin: stdin as unknown as NodeJS.ReadStream,
    stdout: stdout as unknown as NodeJS.WriteStream,
    typed: (text) => void stdin.write(text),
    seen: () => seen,
  };
}

async function until(what: () => boolean): Promise<void> {
  await expect.poll(what, { timeout: 10_000, interval: 10 }).toBe(true);
}

describe('a live screen', () => {
  test('draws the state, hands over keys, shows what came of them, and stops following at its end', async () => {
    let tick: (() => void) | undefined;
    let isFollowed = true;
    let drawn = '';
    const screen: LiveScreen<Counter> = {
      initial: { keys: [], ticks: 0 },
      draw: ({ keys, ticks }, { columns, rows }) => {
        drawn = `${ticks} ticks, keys ${keys.join(' ')}.`;
        return [drawn, `${columns}x${rows}`];
      },
      key: (state, key) => ({
        state: { ...state, keys: [...state.keys, key] },
        isOver: key === 'q',
        ...(key === 'r'
          ? { run: async () => (now: Counter) => ({ ...now, keys: [...now.keys, 'ran'] }) }
          : {}),
      }),
      follow: (change) => {
        tick = () => change((state) => ({ ...state, ticks: state.ticks + 1 }));
        return () => {
          isFollowed = false;
        };
      },
    };
    const terminal = fakeTerminal();
    const end = showLive(screen, terminal);
    await until(() => terminal.seen().includes('0 ticks, keys .'));
    // The last line stays free.
    expect(terminal.seen()).toContain('40x5');
    tick?.();
    await until(() => drawn.startsWith('1 ticks'));
    terminal.typed('\u{1b}[A');
    await until(() => drawn.includes('keys up'));
    terminal.typed('r');
    await until(() => drawn.includes('up r ran'));
    terminal.typed('q');
    await end;
    expect(isFollowed).toBe(false);
  });
});
