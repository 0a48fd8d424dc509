import type { Readable, Writable } from 'node:stream';
import { type NewHostKey, SshError } from './ssh-error.ts';

export interface SshOptions {
  /** A file in place of the user's, as `ssh -F`. */
  readonly configFile: string | undefined;
  /** Unknown hosts are accepted and remembered; a changed key is still refused. */
  readonly acceptNewHostKeys: boolean;
  /** Asks a person whether to trust an unknown host key. */
  readonly trusts?: ((key: NewHostKey) => Promise<boolean>) | undefined;
}

export interface RemoteResult {
  readonly exitCode: number;
  readonly stdout: string;
  readonly stderr: string;
}

/** A command that runs on a host. */
export interface RemoteCommand {
  readonly stdin: Writable;
  readonly stdout: Readable;
  readonly stderr: Readable;
  /** Its exit code, after all its output. Undefined: the connection was lost. */
  readonly ended: Promise<number | undefined>;
  readonly abort: () => void;
}

/** A login on a host, by ssh2 or by ssh(1). */
export interface SshSession {
  readonly user: string;
  /**
   * Starts a command. The caller must attach its listeners in `onStart`: the whole output of a short command can arrive in
   * one packet, before the promise resolves.
   */
  start(command: string, onStart: (started: RemoteCommand) => void): Promise<RemoteCommand>;
  close(): void;
}

/** Of what a command prints, no more than this is kept. */
const outputMax = 4 << 20;

export function connectionLost(cause?: unknown): SshError {
  return new SshError('lost', 'the connection was lost', 'run the same command again', cause);
}

/** Runs a command with this on its standard input, and waits for its end. */
export async function runRemote(
  session: SshSession,
  command: string,
  input: string | Readable,
  timeoutMs: number,
  onStderr?: (text: string) => void,
): Promise<RemoteResult> {
  const output = { stdout: '', stderr: '' };
  const { stdin, ended, abort } = await session.start(command, (started) => {
    for (const name of ['stdout', 'stderr'] as const) {
      started[name].setEncoding('utf8');
      started[name].on('data', (text: string) => {
        if (output[name].length < outputMax) output[name] += text;
        if (name === 'stderr') onStderr?.(text);
      });
    }
  });
  const { promise: late, reject } = Promise.withResolvers<never>();
  const timer = setTimeout(() => {
    const words = `'${command.slice(0, 40)}' did not end within ${timeoutMs / 1000} s`;
    reject(new SshError('timeout', words, 'look what keeps the host busy, then run it again'));
    abort();
  }, timeoutMs);
  if (typeof input === 'string') stdin.end(input);
  else input.pipe(stdin);
  const exitCode = await Promise.race([late, ended]).finally(() => clearTimeout(timer));
  if (exitCode === undefined) throw connectionLost();
  return { exitCode, ...output };
}
