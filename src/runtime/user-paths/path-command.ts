import { spawn } from 'node:child_process';
import { getSystemErrorMap } from 'node:util';

const environment = { PATH: '/usr/bin:/bin', LC_ALL: 'C' };

/** The ends of commands that were killed and still wait in the kernel, by their keys. */
const stuck = new Map<string, Promise<unknown>>();

/**
 * Runs a program of coreutils, and returns its output; undefined: the signal came first. Errors have the `code` of the system
 * call. Not `runProgram`, because the output is bytes, and because no second process may follow one that cannot be killed.
 * @param key the same for commands that would hang for the same reason
 */
export async function pathCommand(
  key: string,
  [file, ...args]: readonly [string, ...string[]],
  signal: AbortSignal,
): Promise<Buffer | undefined> {
  if (signal.aborted) return undefined;
  const { promise: aborted, resolve } = Promise.withResolvers<undefined>();
  const abort = (): void => resolve(undefined);
  signal.addEventListener('abort', abort);
  try {
    await Promise.race([stuck.get(key), aborted]);
    if (signal.aborted) return undefined;
    const child = spawn(file, args, {
      cwd: '/',
      env: environment,
      stdio: ['ignore', 'pipe', 'pipe'],
    });
    const pieces: Buffer[] = [];
    let words = '';
    child.stdout?.on('data', (piece: Buffer) => pieces.push(piece));
    child.stderr?.on('data', (piece: Buffer) => {
      words += piece;
    });
    const ended = new Promise<number | null | Error>((end) =>
      child.once('close', end).on('error', end),
    );
    const end = await Promise.race([ended, aborted]);
    if (end === 0) return Buffer.concat(pieces);
    // A program that cannot be started says nothing about the path.
    if (end !== undefined)
      throw end instanceof Error
        ? new Error(end.message)
        : errorOf(words.trim().replace(/ \(os error \d+\)$/, ''));
    child.kill('SIGKILL');
    stuck.set(key, ended);
    void ended.then(() => stuck.get(key) === ended && stuck.delete(key));
    return undefined;
  } finally {
    signal.removeEventListener('abort', abort);
  }
}

/** coreutils end their messages with the text of the error number. Those of uutils add the number, which is cut off before. */
function errorOf(words: string): NodeJS.ErrnoException {
  const isMeant = ([, text]: readonly [string, string]): boolean =>
    words.toLowerCase().endsWith(`: ${text}`);
  // libuv has words of its own for this one.
  const usual = words.endsWith('Is a directory') ? 'EISDIR' : 'EIO';
  const [code = usual] = getSystemErrorMap().values().find(isMeant) ?? [];
  return Object.assign(new Error(`${code}: ${words.replace(/^\w+: /, '')}`), { code });
}
