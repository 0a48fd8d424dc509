import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { quoted } from '../../model/text/shell-words.ts';
import { runProgram } from '../../runtime/for-commands/run-program.ts';
import { WorkQueue } from '../../runtime/work-queue.ts';
import { opensshError } from './openssh-error.ts';
import { SshError } from './ssh-error.ts';
import type { RemoteCommand, SshOptions, SshSession } from './ssh-session.ts';
import { type SshSettings, type SshTarget, sshArguments } from './ssh-settings.ts';

export interface OpenSshLogin {
  readonly target: SshTarget;
  readonly settings: SshSettings;
  readonly options: SshOptions;
  readonly hasCertificate: boolean;
}

/** Long enough to touch a hardware key, or to confirm in an agent. */
const loginMs = 60_000;
const checkMs = 5000;
/** The exit code of ssh(1) for its own failures. */
const sshFailed = 255;
const ready = 'holdfast-logged-in';

/** Settings for interactive logins, which would change or disturb a command. */
const plain = asOptions([
  'RequestTTY=no',
  'RemoteCommand=none',
  'ClearAllForwardings=yes',
  'ForwardAgent=no',
  'ForwardX11=no',
  'PermitLocalCommand=no',
  'ControlPersist=no',
  'LogLevel=ERROR',
]);

/** A hardware key signs for one program at a time, so each login waits for the previous one. */
const logins = new WorkQueue();

/**
 * A login by ssh(1). One process logs in and holds the connection (its option -M), and all commands use
 * that. It ends when its input closes, so also if this program is killed.
 */
export class OpenSshSession implements SshSession {
  readonly user: string;
  readonly #holder: ChildProcessWithoutNullStreams;
  readonly #socket: string;

  private constructor(user: string, holder: ChildProcessWithoutNullStreams, socket: string) {
    this.user = user;
    this.#holder = holder;
    this.#socket = socket;
  }

  /** Throws a `SshError`. */
  static open(login: OpenSshLogin): Promise<OpenSshSession> {
    return logins.run(() => OpenSshSession.#logIn(login));
  }

  static #logIn(login: OpenSshLogin): Promise<OpenSshSession> {
    const { target, settings, options } = login;
    // Not in $TMPDIR: the path of a socket has at most 107 bytes.
    const directory = mkdtempSync('/tmp/holdfast-ssh-');
    const socket = join(directory, 'socket');
    const holder = ssh([
      ...['-M', '-S', socket, ...plain],
      ...loginArguments(target, settings.jumps, options),
      `echo ${ready}; exec cat >/dev/null`,
    ]);
    const { promise, resolve, reject } = Promise.withResolvers<OpenSshSession>();
    const timer = setTimeout(() => {
      const message = `the login did not end within ${loginMs / 1000} s`;
      reject(new SshError('timeout', message, 'touch the hardware key when it blinks'));
      holder.kill();
    }, loginMs);
    const output = { stdout: '', stderr: '' };
    holder.stderr.on('data', (data: Buffer) => {
      output.stderr += data;
    });
    holder.stdout.on('data', (data: Buffer) => {
      output.stdout += data;
      if (!output.stdout.includes(`${ready}\n`)) return;
      clearTimeout(timer);
      resolve(new OpenSshSession(settings.user, holder, socket));
    });
    holder.on('error', (cause) => {
      const message = `ssh cannot be run: ${cause.message}`;
      reject(new SshError('configuration', message, 'install the client of OpenSSH', cause));
    });
    holder.on('close', () => {
      clearTimeout(timer);
      rmSync(directory, { recursive: true, force: true });
      reject(opensshError(output.stderr, login));
    });
    return promise;
  }

  async start(command: string, onStart: (started: RemoteCommand) => void): Promise<RemoteCommand> {
    // Without the holder, ssh(1) would log in again.
    const shared = ['-F', 'none', '-S', this.#socket, '-o', 'ProxyCommand=false'];
    const child = ssh([...shared, '-T', '--', 'host', command]);
    const closed = new Promise<number | undefined>((resolve) => {
      child.on('error', () => resolve(undefined));
      child.on('close', (code) => resolve(code ?? undefined));
    });
    const ended = closed.then(async (code) => {
      if (code !== sshFailed) return code;
      const check = ['ssh', ...shared, '-O', 'check', 'host'];
      return (await runProgram(check, { timeoutMs: checkMs })).exitCode === 0 ? code : undefined;
    });
    const { stdin, stdout, stderr } = child;
    const abort = (): void => {
      child.kill();
      // The holder has copies of them.
      for (const stream of [stdin, stdout, stderr]) stream.destroy();
    };
    const started = { stdin, stdout, stderr, ended, abort };
    onStart(started);
    return started;
  }

  close(): void {
    this.#holder.kill();
  }
}

/** Without a terminal (`detached`), so that nothing asks for a password. */
function ssh(argv: readonly string[]): ChildProcessWithoutNullStreams {
  const child = spawn('ssh', argv, { detached: true });
  child.stdin.on('error', () => {}); // A command may end before its input.
  return child;
}

/** ssh(1) passes no options on to the process for a jump host, so this builds that command itself. */
function loginArguments(
  target: SshTarget,
  jumps: readonly SshTarget[],
  options: SshOptions,
): readonly string[] {
  const settings = [
    'BatchMode=yes',
    `StrictHostKeyChecking=${options.acceptNewHostKeys ? 'accept-new' : 'yes'}`,
    'ConnectTimeout=30',
    'ServerAliveInterval=5',
    'ServerAliveCountMax=3',
  ];
  const jump = jumps.at(-1);
  if (jump !== undefined) {
    const words = loginArguments(jump, jumps.slice(0, -1), options).map(quoted).join(' ');
    settings.push(`ProxyCommand=ssh -W '[%h]:%p' ${words.replaceAll('%', '%%')}`);
  }
  return [...asOptions(settings), ...sshArguments(target, options.configFile)];
}

function asOptions(settings: readonly string[]): readonly string[] {
  return settings.flatMap((setting) => ['-o', setting]);
}
