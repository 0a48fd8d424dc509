import { randomUUID } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { refuseInDryRun } from '../../client/dry-run.ts';
import { quoted } from '../../model/text/shell-words.ts';
import { openSession } from '../ssh/open-session.ts';
import { SshError } from '../ssh/ssh-error.ts';
import {
  type RemoteResult,
  runRemote,
  type SshOptions,
  type SshSession,
} from '../ssh/ssh-session.ts';
import type { SshTarget } from '../ssh/ssh-settings.ts';

/** The questions to a host start about a hundred programs. A host that is gone is noticed earlier, by the keepalive of SSH. */
const shortMs = 120_000;
const uploadMs = 300_000;

/** A command that runs until its input ends. */
export interface Conversation {
  readonly say: (line: string) => void;
  readonly end: () => void;
  /** All of its output. */
  readonly ended: Promise<string>;
}
/** A login shell may lack the directories of the administrator; messages must be in the expected language. */
const words = `PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
export PATH LC_ALL=C DEBIAN_FRONTEND=noninteractive NEEDRESTART_SUSPEND=1
`;

export class RemoteCommandError extends Error {
  override readonly name = 'RemoteCommandError';
  readonly result: RemoteResult;

  constructor(message: string, result: RemoteResult) {
    super(message);
    this.result = result;
  }
}

/** A server on which one may do what root may. */
export class RemoteHost {
  readonly host: string;
  /** The host's own name, without a domain. */
  readonly hostname: string;
  readonly user: string;
  readonly #connection: SshSession;
  readonly #shell: string;

  private constructor(host: string, hostname: string, connection: SshSession, shell: string) {
    this.host = host;
    this.hostname = hostname;
    this.user = connection.user;
    this.#connection = connection;
    this.#shell = shell;
  }

  /** Throws a `SshError`, also where the user may not become root. */
  static async open(host: string, target: SshTarget, options: SshOptions): Promise<RemoteHost> {
    const connection = await openSession(target, options);
    try {
      const who = await runRemote(connection, `echo ${mark}; id -u; uname -n`, '', shortMs);
      const [uid = '', name = ''] = ownWords(who.stdout).split('\n');
      const hostname = name.split('.')[0] ?? '';
      if (uid === '0') return new RemoteHost(host, hostname, connection, 'sh -s');
      const sudo = await runRemote(connection, 'sudo -n true', '', shortMs);
      if (sudo.exitCode !== 0) throw noSudo(connection.user, sudo.stderr.trim());
      return new RemoteHost(host, hostname, connection, 'sudo -n sh -s');
    } catch (error) {
      connection.close();
      throw error;
    }
  }

  /** Runs a script of sh(1) as root. It is never seen in the list of processes: secrets may be in it. */
  async sh(
    script: string,
    timeoutMs: number = shortMs,
    onStderr?: (text: string) => void,
  ): Promise<RemoteResult> {
    refuseInDryRun(`change ${this.host}`);
    return await this.read(script, timeoutMs, onStderr);
  }

  /** `sh` for a script that changes nothing, so it also runs under `--dry-run`. */
  async read(
    script: string,
    timeoutMs: number = shortMs,
    onStderr?: (text: string) => void,
  ): Promise<RemoteResult> {
    const whole = `echo ${mark}\n${words}${script}`;
    const result = await runRemote(this.#connection, this.#shell, whole, timeoutMs, onStderr);
    return { ...result, stdout: ownWords(result.stdout) };
  }

  /** Like `sh`; throws a `RemoteCommandError` with the last lines of the script if it fails. */
  async shOrThrow(what: string, script: string, timeoutMs: number = shortMs): Promise<string> {
    refuseInDryRun(`change ${this.host}`);
    return await this.readOrThrow(what, script, timeoutMs);
  }

  async readOrThrow(what: string, script: string, timeoutMs: number = shortMs): Promise<string> {
    const result = await this.read(script, timeoutMs);
    if (result.exitCode === 0) return result.stdout;
    throw new RemoteCommandError(`${what}: ${lastWords(result)}`, result);
  }

  /** Copies a file into a new directory of root's alone, and checks it; gives its path there. */
  async upload(file: string, name: string, sha256: string): Promise<string> {
    const made = await this.shOrThrow('mktemp', 'mktemp -d /var/tmp/holdfast.XXXXXX');
    const path = `${made.trim()}/${name}`;
    const sink = `${this.#shell.replace(/sh -s$/, '')}sh -c ${quoted(`cat > ${quoted(path)}`)}`;
    const sent = await runRemote(this.#connection, sink, createReadStream(file), uploadMs);
    const check = `chmod 0755 ${quoted(made.trim())} && echo ${quoted(`${sha256}  ${path}`)} | sha256sum -c >/dev/null`;
    if (sent.exitCode === 0 && (await this.sh(check, shortMs)).exitCode === 0) return path;
    await this.sh(`rm -rf ${quoted(made.trim())}`);
    throw new RemoteCommandError(`the package arrived incomplete: ${lastWords(sent)}`, sent);
  }

  /** How far its clock is ahead of this machine's. */
  async clock(): Promise<{ readonly aheadMs: number; readonly toleranceMs: number }> {
    const before = Date.now();
    const { stdout } = await runRemote(this.#connection, `echo ${mark}; date +%s.%N`, '', shortMs);
    const after = Date.now();
    // The date of BusyBox may have whole seconds only.
    const [, seconds, ms] = /^(\d+)\.(\d{3})?/.exec(ownWords(stdout).trim()) ?? [];
    const grainMs = ms === undefined ? 500 : 0;
    const aheadMs = Number(seconds) * 1000 + Number(ms ?? grainMs) - (before + after) / 2;
    return { aheadMs, toleranceMs: grainMs + (after - before) / 2 };
  }

  /** A command as the user, whose input stays open until the caller ends it. */
  async converse(command: string, onText: (all: string) => void): Promise<Conversation> {
    let all = '';
    const { stdin, ended } = await this.#connection.start(command, ({ stdout, stderr }) => {
      stdout.setEncoding('utf8');
      stdout.on('data', (text: string) => {
        all += text;
        onText(all);
      });
      stderr.resume();
    });
    return {
      say: (line) => void stdin.write(`${line}\n`),
      end: () => stdin.end(),
      ended: ended.then(() => all),
    };
  }

  close(): void {
    this.#connection.close();
  }
}

/** A login shell can print anything before it (`~/.bashrc`). */
const mark = `holdfast-${randomUUID()}`;

function ownWords(stdout: string): string {
  const at = stdout.indexOf(`${mark}\n`);
  return at < 0 ? stdout : stdout.slice(at + mark.length + 1);
}

/** The last output of a program, which is most often why it failed. */
function lastWords({ stdout, stderr, exitCode }: RemoteResult): string {
  const lines = (text: string): readonly string[] =>
    text.split('\n').filter((it) => it.trim() !== '');
  const said = lines(stderr).length > 0 ? lines(stderr) : lines(stdout);
  return said.slice(-3).join('; ') || `it ended with code ${exitCode}`;
}

/** Why `sudo -n` failed, by its output. */
export function noSudo(user: string, words: string): SshError {
  const refuse = (message: string, fix: string): SshError =>
    new SshError('privileges', message, fix);
  if (/not found/.test(words)) {
    const message = `${user} is not root, and sudo is not installed`;
    return refuse(message, 'log in as root, or install sudo');
  }
  // sudoers(5), requiretty: the default of older distributions of the RHEL family.
  if (/must have a tty/.test(words)) {
    const message = `sudo lets ${user} become root only at a terminal (requiretty)`;
    return refuse(message, `echo 'Defaults:${user} !requiretty' > /etc/sudoers.d/${user}-tty`);
  }
  const message = `${user} may not become root without a password`;
  return refuse(message, `echo '${user} ALL=(ALL) NOPASSWD: ALL' > /etc/sudoers.d/${user}`);
}
