import { appendFileSync, mkdirSync, readFileSync } from 'node:fs';
import { dirname } from 'node:path';
import type { Duplex, Readable } from 'node:stream';
import ssh2, { type Client, type ClientChannel, type ConnectConfig } from 'ssh2';
import { runProgram } from '../../programs/run-program.ts';
import { quoted } from '../remote/shell-words.ts';
import { hasAuthority, isCertified, scannedCertificates } from './host-certificate.ts';
import {
  hostKeyOf,
  judgeHostKey,
  type KnownHost,
  knownHostLine,
  knownHostName,
  knownKeyTypes,
  parseKnownHosts,
} from './known-hosts.ts';
import { SshError } from './ssh-error.ts';
import { type Login, loginOf } from './ssh-login.ts';
import { readSshSettings, type SshSettings, type SshTarget } from './ssh-settings.ts';

export interface SshOptions {
  /** A file in place of the user's, as `ssh -F`. */
  readonly configFile: string | undefined;
  /** Unknown hosts are accepted and remembered; a changed key is still refused. */
  readonly acceptNewHostKeys: boolean;
}

export interface RemoteResult {
  readonly exitCode: number;
  readonly stdout: string;
  readonly stderr: string;
}

const connectMs = 10_000;
const keepaliveMs = 5_000;
/** Of what a command prints, no more than this is kept. */
const outputMax = 4 << 20;

/** A host to which one has come in over SSH: its key was known, and it knows one of ours. */
export class SshConnection {
  readonly user: string;
  readonly #client: Client;
  readonly #through: SshConnection | undefined;

  private constructor(client: Client, user: string, through: SshConnection | undefined) {
    this.#client = client;
    this.user = user;
    this.#through = through;
  }

  /** Throws a `SshError` that names the problem and its fix. */
  static async open(target: SshTarget, options: SshOptions): Promise<SshConnection> {
    const settings = await readSshSettings(target, options.configFile).catch((cause: unknown) => {
      const message = cause instanceof Error ? cause.message : String(cause);
      throw new SshError('configuration', message, 'correct the SSH configuration', cause);
    });
    const jump = settings.jumps.at(-1);
    if (jump === undefined) return connectTo(settings, options, undefined);
    // All but the last jump are the way to that one, as `ssh -J a,b` does.
    const before = settings.jumps.slice(0, -1);
    const through = await SshConnection.#openJump(jump, before, options).catch((error: unknown) => {
      if (!(error instanceof SshError)) throw error;
      const message = `its jump host ${jump.host}: ${error.message}`;
      throw new SshError(error.kind, message, error.fix, error);
    });
    try {
      return await connectTo(settings, options, through);
    } catch (error) {
      through.close();
      throw error;
    }
  }

  static async #openJump(
    jump: SshTarget,
    before: readonly SshTarget[],
    options: SshOptions,
  ): Promise<SshConnection> {
    const earlier = before.at(-1);
    if (earlier === undefined) return SshConnection.open(jump, options);
    const through = await SshConnection.#openJump(earlier, before.slice(0, -1), options);
    const settings = await readSshSettings(jump, options.configFile);
    return connectTo(settings, options, through);
  }

  static over(client: Client, user: string, through: SshConnection | undefined): SshConnection {
    return new SshConnection(client, user, through);
  }

  /** Runs a command with this on its standard input, and waits for its end. */
  async run(command: string, input: string | Readable, timeoutMs: number): Promise<RemoteResult> {
    const { promise, resolve, reject } = Promise.withResolvers<RemoteResult>();
    const collect = (channel: ClientChannel): void => {
      const output = { stdout: '', stderr: '' };
      const keep = (stream: Readable, name: 'stdout' | 'stderr'): void => {
        stream.setEncoding('utf8');
        stream.on('data', (text: string) => {
          if (output[name].length < outputMax) output[name] += text;
        });
      };
      keep(channel, 'stdout');
      keep(channel.stderr, 'stderr');
      let exitCode: number | undefined;
      channel.on('exit', (code: number | null) => {
        exitCode = code ?? 255;
      });
      channel.on('close', () => {
        if (exitCode !== undefined) resolve({ exitCode, ...output });
        else reject(new SshError('lost', 'the connection was lost', 'run the same command again'));
      });
    };
    const channel = await this.start(command, collect);
    const timer = setTimeout(() => {
      channel.destroy();
      const words = `'${command.slice(0, 40)}' did not end within ${timeoutMs / 1000} s`;
      reject(new SshError('timeout', words, 'look what keeps the host busy, then run it again'));
    }, timeoutMs);
    channel.on('error', () => {}); // What is left to write when the command has ended.
    if (typeof input === 'string') channel.end(input);
    else input.pipe(channel);
    try {
      return await promise;
    } finally {
      clearTimeout(timer);
    }
  }

  /**
   * Starts a command whose streams the caller uses. It must attach its listeners in `onChannel`: the whole output of a
   * short command can arrive in one packet, before the promise resolves.
   */
  start(command: string, onChannel: (channel: ClientChannel) => void): Promise<ClientChannel> {
    return new Promise((resolve, reject) => {
      const fail = (cause: Error | undefined): void =>
        reject(
          new SshError('lost', 'the connection was lost', 'run the same command again', cause),
        );
      try {
        this.#client.exec(command, (error, channel) => {
          if (error !== undefined) return fail(error);
          onChannel(channel);
          resolve(channel);
        });
      } catch (error) {
        fail(error instanceof Error ? error : undefined);
      }
    });
  }

  /** A way to another host from here. */
  forward(host: string, port: number): Promise<Duplex> {
    return new Promise((resolve, reject) => {
      this.#client.forwardOut('127.0.0.1', 0, host, port, (error, channel) => {
        if (error === undefined) resolve(channel);
        else reject(error);
      });
    });
  }

  close(): void {
    this.#client.end();
    this.#through?.close();
  }
}

async function connectTo(
  settings: SshSettings,
  options: SshOptions,
  through: SshConnection | undefined,
): Promise<SshConnection> {
  const { host, port, user, proxyCommand } = settings;
  if (proxyCommand !== undefined && settings.jumps.length === 0) {
    const message = `ProxyCommand is set for ${host}, which holdfast does not run`;
    throw new SshError('configuration', message, 'use ProxyJump in the SSH configuration');
  }
  const login = loginOf(settings);
  if (login.methods.length === 0) throw denied(settings, login);
  const known = new HostKeyCheck(settings, options.acceptNewHostKeys, through);
  const sock = await through?.forward(host, port).catch((cause: Error) => {
    const message = `the jump host does not reach ${host} port ${port}: ${cause.message}`;
    throw new SshError('unreachable', message, 'is the name right, and is sshd running there?');
  });
  const config: ConnectConfig = {
    host,
    port,
    username: user,
    ...(sock === undefined ? {} : { sock: sock as NonNullable<ConnectConfig['sock']> }),
    readyTimeout: connectMs,
    keepaliveInterval: keepaliveMs,
    keepaliveCountMax: 3,
    authHandler: [...login.methods],
    hostVerifier: (key: Buffer, decide: (isAccepted: boolean) => void): void => {
      known.accepts(key).then(decide, () => decide(false));
    },
    algorithms: { serverHostKey: known.algorithms() as never },
  };
  return new Promise((resolve, reject) => {
    const client = new ssh2.Client();
    client.on('ready', () => resolve(SshConnection.over(client, user, through)));
    client.on('error', (error: Error & { readonly level?: string; readonly code?: string }) => {
      reject(known.trouble ?? explained(error, settings, login));
      client.destroy();
    });
    client.connect(config);
  });
}

/** The key of one host against what the files know. */
class HostKeyCheck {
  readonly #settings: SshSettings;
  readonly #acceptsNew: boolean;
  readonly #entries: readonly KnownHost[];
  readonly #name: string;
  readonly #asked: string;
  readonly #through: SshConnection | undefined;
  #trouble: SshError | undefined;

  constructor(settings: SshSettings, acceptsNew: boolean, through: SshConnection | undefined) {
    this.#settings = settings;
    this.#through = through;
    this.#acceptsNew = acceptsNew;
    this.#entries = settings.knownHostsFiles.flatMap((file) => parseKnownHosts(readText(file)));
    const { hostKeyAlias, host, port } = settings;
    this.#asked = settings.asked;
    this.#name = hostKeyAlias ?? knownHostName(host, port);
  }

  /** The certificates that the host shows, asked from where it is reached. */
  async #scan(): Promise<readonly Buffer[]> {
    const { host, port } = this.#settings;
    const argv = ['ssh-keyscan', '-c', '-T', String(scanMs / 1000), '-p', String(port), host];
    const timeoutMs = 2 * scanMs;
    const { stdout } =
      this.#through === undefined
        ? await runProgram(argv, { timeoutMs })
        : await this.#through.run(argv.map(quoted).join(' '), '', timeoutMs);
    return scannedCertificates(stdout);
  }

  /** Why the key was refused. */
  get trouble(): SshError | undefined {
    return this.#trouble;
  }

  /** The algorithms of the known keys first: a host has several, and shows one that it was asked for. */
  algorithms(): readonly string[] {
    const known = knownKeyTypes(this.#entries, this.#name);
    const first = keyTypes.filter((type) => known.includes(type));
    const all = [...first, ...keyTypes.filter((type) => !known.includes(type))];
    return all.flatMap((type) => (type === 'ssh-rsa' ? ['rsa-sha2-512', 'rsa-sha2-256'] : [type]));
  }

  async accepts(blob: Buffer): Promise<boolean> {
    const key = hostKeyOf(blob);
    const { knownHostsFiles, hashKnownHosts, hostKeyAlias, host } = this.#settings;
    const name = this.#name;
    const verdict = judgeHostKey(this.#entries, name, key);
    if (verdict === 'known') return true;
    const certified = { host: hostKeyAlias ?? host, name };
    const isCertain = verdict === 'unknown' && hasAuthority(this.#entries, certified);
    if (isCertain && isCertified(await this.#scan(), key, certified, this.#entries, Date.now())) {
      return true;
    }
    if (verdict === 'unknown' && this.#acceptsNew) {
      remember(knownHostsFiles[0], knownHostLine(name, key, hashKnownHosts));
      return true;
    }
    this.#trouble =
      verdict === 'unknown'
        ? new SshError(
            'unknown-host-key',
            `its host key (${key.type}) is not known here as ${name}${isCertain ? ', and no known authority certifies it' : ''}`,
            `${isCertain ? `look what ssh ${this.#asked} says` : `ssh ${this.#asked} once and compare it`}, or --accept-new-host-keys`,
          )
        : new SshError(
            'changed-host-key',
            `its host key differs from the known key of ${name}: it may be another host, or an attack`,
            `find out why; if it was reinstalled: ssh-keygen -R '${name}'`,
          );
    return false;
  }
}

/** ssh2 knows plain keys only; a certificate proves itself. */
const scanMs = 5000;

const keyTypes: readonly string[] = [
  'ssh-ed25519',
  'ecdsa-sha2-nistp256',
  'ecdsa-sha2-nistp384',
  'ecdsa-sha2-nistp521',
  'ssh-rsa',
];

function readText(file: string): string {
  try {
    return readFileSync(file, 'utf8');
  } catch {
    return ''; // Most of the files that ssh(1) looks for are not there.
  }
}

function remember(file: string | undefined, line: string): void {
  if (file === undefined) return;
  mkdirSync(dirname(file), { recursive: true, mode: 0o700 });
  appendFileSync(file, line, { mode: 0o600 });
}

function denied(settings: SshSettings, login: Login): SshError {
  const { user, host } = settings;
  const [locked] = login.locked;
  if (locked !== undefined) {
    const message = `no key lets ${user} in, and ${locked} has a passphrase`;
    return new SshError('denied', message, `ssh-add ${locked}`);
  }
  const why = login.methods.length === 0 ? 'there is no SSH key here' : 'no key is accepted';
  return new SshError('denied', `${why} for ${user}`, `ssh-copy-id ${user}@${host}`);
}

/** Replaces known system errors by readable ones. */
function explained(
  error: Error & { readonly level?: string; readonly code?: string },
  settings: SshSettings,
  login: Login,
): SshError {
  const { host, port } = settings;
  const place = `${host} port ${port}`;
  // A server that has heard too many keys hangs up.
  const hasHungUp = /too many authentication failures/i.test(error.message);
  if (error.level === 'client-authentication' || hasHungUp) return denied(settings, login);
  if (error.code === 'ENOTFOUND' || error.code === 'EAI_AGAIN') {
    const fix = `write its address into /etc/hosts or as HostName into ~/.ssh/config`;
    return new SshError('unresolved', `the name ${host} has no address here`, fix, error);
  }
  if (error.code === 'ECONNREFUSED') {
    return new SshError('unreachable', `${place} refuses connections`, 'start sshd there', error);
  }
  const isSilent = error.level === 'client-timeout' || error.code === 'ETIMEDOUT';
  const why = isSilent ? `${place} does not answer` : `${place}: ${error.message}`;
  return new SshError('unreachable', why, 'is it on, and does a firewall let SSH in?', error);
}
