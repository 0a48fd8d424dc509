import { createHash } from 'node:crypto';
import { appendFileSync, mkdirSync, readFileSync } from 'node:fs';
import { dirname } from 'node:path';
import type { Duplex } from 'node:stream';
import ssh2, { type Client, type ConnectConfig } from 'ssh2';
import { quoted } from '../../model/text/shell-words.ts';
import { runProgram } from '../../runtime/for-commands/run-program.ts';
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
import { isOwnHostKey } from './own-host-key.ts';
import { SshError, UnknownHostKey } from './ssh-error.ts';
import { type Login, loginOf } from './ssh-login.ts';
import {
  connectionLost,
  type RemoteCommand,
  runRemote,
  type SshOptions,
  type SshSession,
} from './ssh-session.ts';
import { readSshSettings, type SshSettings, type SshTarget } from './ssh-settings.ts';

const connectMs = 10_000;
/** A host that has accepted the connection is there, and may be slow. */
const loginMs = 60_000;
const keepaliveMs = 5_000;

/** A login by the library ssh2: the key of the host was known, and it knows one of ours. */
export class SshConnection implements SshSession {
  readonly user: string;
  readonly #client: Client;
  readonly #through: SshConnection | undefined;

  private constructor(client: Client, user: string, through: SshConnection | undefined) {
    this.#client = client;
    this.user = user;
    this.#through = through;
  }

  /** Throws a `SshError` that names the problem and its fix. */
  static async open(settings: SshSettings, options: SshOptions): Promise<SshConnection> {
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
    const settings = await readSshSettings(jump, options.configFile);
    if (earlier === undefined) return SshConnection.open(settings, options);
    const through = await SshConnection.#openJump(earlier, before.slice(0, -1), options);
    return connectTo(settings, options, through);
  }

  static over(client: Client, user: string, through: SshConnection | undefined): SshConnection {
    return new SshConnection(client, user, through);
  }

  start(command: string, onStart: (started: RemoteCommand) => void): Promise<RemoteCommand> {
    return new Promise((resolve, reject) => {
      try {
        this.#client.exec(command, (error, channel) => {
          if (error !== undefined) return reject(connectionLost(error));
          const { promise: ended, resolve: end } = Promise.withResolvers<number | undefined>();
          let exitCode: number | undefined;
          channel.on('exit', (code: number | null) => {
            exitCode = code ?? 255;
          });
          channel.on('close', () => end(exitCode));
          channel.on('error', () => {}); // A command may end before its input.
          const streams = { stdin: channel, stdout: channel, stderr: channel.stderr };
          const started = { ...streams, ended, abort: (): void => void channel.destroy() };
          onStart(started);
          resolve(started);
        });
      } catch (error) {
        reject(connectionLost(error));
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
    const message = `ProxyCommand is set for ${host}, which only ssh(1) runs`;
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
    readyTimeout: loginMs,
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
    const silent = Object.assign(new Error('no answer'), { code: 'ETIMEDOUT' });
    const timer = sock ? undefined : setTimeout(() => client.emit('error', silent), connectMs);
    client.on('connect', () => clearTimeout(timer)).on('error', () => clearTimeout(timer));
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
        : await runRemote(this.#through, argv.map(quoted).join(' '), '', timeoutMs);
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
    const store = (): void =>
      remember(knownHostsFiles[0], knownHostLine(name, key, hashKnownHosts));
    if (verdict === 'unknown' && this.#acceptsNew) {
      store();
      return true;
    }
    const isDirect = verdict === 'unknown' && this.#through === undefined;
    if (isDirect && (await isOwnHostKey(host, key))) return true;
    const fingerprint = `SHA256:${createHash('sha256').update(blob).digest('base64').replace(/=+$/, '')}`;
    this.#trouble =
      verdict === 'unknown'
        ? new UnknownHostKey(
            { name, type: key.type, fingerprint, remember: store },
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
  if (error.level === 'handshake') {
    return new SshError(
      'handshake',
      `${place}: ${error.message}`,
      'install the client of OpenSSH',
      error,
    );
  }
  const isSilent = error.level === 'client-timeout' || error.code === 'ETIMEDOUT';
  const why = isSilent ? `${place} does not answer` : `${place}: ${error.message}`;
  return new SshError('unreachable', why, 'is it on, and does a firewall let SSH in?', error);
}
