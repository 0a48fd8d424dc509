import { setTimeout as pause } from 'node:timers/promises';
import { rivalOf } from '../../model/readiness/packages.ts';
import { unpackTarball } from '../../runtime/unpack-tarball.ts';
import type { LocalLink } from '../local-types.ts';
import { type ClusterSide, errorWords } from './cluster-side.ts';
import {
  agentCheck,
  debInstallation,
  debRemoval,
  serviceInstallation,
  serviceRemoval,
} from './deb-installation.ts';
import type { HostFacts } from './host-facts.ts';
import type { PackageFile } from './package-file.ts';
import { isFromRecommended } from './preflight.ts';
import { programPrefix } from './probe-script.ts';
import { RemoteCommandError, type RemoteHost } from './remote-host.ts';
import { quoted } from './shell-words.ts';

export interface Progress {
  readonly host: string;
  readonly state: 'doing' | 'done' | 'failed';
  readonly text: string;
}

const installMs = 300_000;
const joinMs = 90_000;
const pollMs = 250;

/** The work on one host, and the steps to undo if it fails. */
export class HostWork {
  readonly remote: RemoteHost;
  readonly node: string;
  readonly links: readonly LocalLink[];
  readonly facts: HostFacts;
  readonly #say: (progress: Progress) => void;
  readonly #undo: string[] = [];
  readonly #steps: string[] = [];
  #uploaded: string | undefined;
  #failure: string | undefined;
  #isAdmitted = false;

  constructor(options: {
    readonly remote: RemoteHost;
    readonly node: string;
    readonly links: readonly LocalLink[];
    readonly facts: HostFacts;
    readonly say: (progress: Progress) => void;
  }) {
    this.remote = options.remote;
    this.node = options.node;
    this.links = options.links;
    this.facts = options.facts;
    this.#say = options.say;
  }

  /** The finished steps, in the words of the progress. Empty where the host was as it should be. */
  get steps(): readonly string[] {
    return this.#steps;
  }

  get failure(): string | undefined {
    return this.#failure;
  }

  async install(file: PackageFile): Promise<void> {
    const what = `holdfast ${file.version}`;
    await this.#step(`installing ${what}`, `installed ${what}`, async () => {
      const name = file.kind === 'deb' ? 'holdfast.deb' : 'holdfast.tar.gz';
      const path = await this.remote.upload(file.file, name, file.sha256);
      this.#uploaded = path;
      const [fresh, words] =
        file.kind === 'deb'
          ? [debRemoval, debInstallation(path)]
          : [tarballRemoval(path), tarballInstallation(path)];
      if (this.facts.installed === undefined) this.#undo.push(fresh);
      await this.remote.shOrThrow('the installation failed', words, installMs);
      const brought = this.facts.missing.filter(isFromRecommended);
      if (file.kind === 'deb' && brought.length > 0) {
        await this.remote.shOrThrow('the installation is incomplete', agentCheck(brought));
      }
    });
  }

  /** Installs the packages of the configured services that it lacks. */
  async installServices(packages: readonly string[]): Promise<void> {
    const names = packages.join(', ');
    await this.#step(`installing ${names}`, `installed ${names}`, async () => {
      const units = this.facts.missing.flatMap((agent) => {
        if (agent.startsWith(programPrefix))
          return rivalOf(agent.slice(programPrefix.length)) ?? [];
        return agent.startsWith('systemd:') ? [agent.slice('systemd:'.length)] : [];
      });
      this.#undo.push(serviceRemoval(packages));
      const script = serviceInstallation(packages, units);
      await this.remote.shOrThrow(`${names} could not be installed`, script, installMs);
    });
  }

  /** Makes it the first node. */
  async begin(cluster: string, initialConfig: string): Promise<void> {
    await this.#step('creating the cluster', `created cluster ${cluster}`, async () => {
      this.#undo.push(stateRemoval);
      const command = `printf %s ${quoted(initialConfig)} | holdfast cluster init ${quoted(cluster)} -f - --node ${quoted(this.node)} ${this.#linkFlags()} --json`;
      await this.#holdfast('the cluster could not be created', command);
      await this.#start();
    });
  }

  /** Adds it to a running cluster. */
  async join(cluster: ClusterSide): Promise<void> {
    await this.#step('joining', 'joined', async () => {
      const token = await cluster.token();
      this.#undo.push(stateRemoval);
      const command = `printf %s ${quoted(token)} | holdfast cluster join - --node ${quoted(this.node)} ${this.#linkFlags()} --json`;
      await this.#holdfast('it could not join', command);
      this.#isAdmitted = true;
      await this.#start();
    });
  }

  /** Starts an existing node that does not run. */
  async start(): Promise<void> {
    await this.#step('starting', 'started', () => this.#start());
  }

  /** Waits until the cluster counts it as a working member. */
  async verify(cluster: ClusterSide): Promise<void> {
    this.#report('doing', 'waiting until it is a member');
    await until(`${this.node} did not become a member`, joinMs, async () => {
      const { facts } = await cluster.status();
      return facts.members.some(
        ({ node, presence }) => node === this.node && presence === 'joined',
      );
    });
    this.#report('done', this.#steps.length === 0 ? 'unchanged' : 'is a member');
  }

  /** Waits until its own agent answers and has a quorum. */
  async answers(cluster: ClusterSide): Promise<void> {
    await until(
      'its agent does not answer',
      joinMs,
      async () => (await cluster.status()).raft.quorate,
    );
  }

  /** Says why it failed, and takes back all that was done to it, so that the next attempt finds it as it was. */
  async abandon(error: unknown, cluster: ClusterSide | undefined): Promise<void> {
    const words = error instanceof Error ? error.message : String(error);
    const left: string[] = [];
    for (const script of [...this.#undo].reverse()) {
      try {
        await this.remote.shOrThrow('clean-up', script, installMs);
      } catch (trouble) {
        left.push(trouble instanceof Error ? trouble.message : String(trouble));
      }
    }
    await this.cleanUp();
    if (this.#isAdmitted && cluster !== undefined) {
      await this.#forget(cluster).catch((trouble: Error) => left.push(trouble.message));
    }
    const clean =
      left.length === 0 ? 'it is as it was before' : `not cleaned up: ${left.join('; ')}`;
    this.#failure = `${words}; ${clean}`;
    this.#report('failed', this.#failure);
  }

  /** The uploaded package is needed no more. */
  async cleanUp(): Promise<void> {
    if (this.#uploaded === undefined) return;
    const directory = this.#uploaded.replace(/\/[^/]*$/, '');
    this.#uploaded = undefined;
    await this.remote.sh(`rm -rf ${quoted(directory)}`).catch(() => undefined);
  }

  /** A node that the cluster still counts as working cannot be removed: first it is seen that it has gone. */
  async #forget(cluster: ClusterSide): Promise<void> {
    await until(`${this.node} could not be removed from the cluster`, joinMs, async () => {
      await cluster.removeNode(this.node);
      return true;
    });
  }

  async #start(): Promise<void> {
    const words = await this.remote.sh('systemctl enable --now holdfast', joinMs);
    if (words.exitCode === 0) return;
    const journal = 'journalctl -u holdfast -n 3 -o cat --no-pager';
    const { stdout } = await this.remote.sh(journal);
    throw new Error(`the unit does not start: ${stdout.trim().split('\n').join('; ')}`);
  }

  async #holdfast(what: string, command: string): Promise<void> {
    const result = await this.remote.sh(command, joinMs);
    if (result.exitCode === 0) return;
    const words = errorWords(result.stdout) ?? result.stderr.trim();
    throw new RemoteCommandError(`${what}: ${words}`, result);
  }

  #linkFlags(): string {
    return this.links
      .map(({ link, host, port }) => {
        const place = host.includes(':') ? `[${host}]` : host;
        return `--link ${quoted(`${link}=${place}:${port}`)}`;
      })
      .join(' ');
  }

  async #step(doing: string, done: string, work: () => Promise<void>): Promise<void> {
    this.#report('doing', doing);
    await work();
    this.#steps.push(done);
    this.#report('done', done);
  }

  #report(state: Progress['state'], text: string): void {
    this.#say({ host: this.remote.host, state, text });
  }
}

/** Asks again and again until it holds; errors count as no. Throws with the last of them. */
export async function until(
  otherwise: string,
  timeoutMs: number,
  holds: () => Promise<boolean>,
): Promise<void> {
  const end = performance.now() + timeoutMs;
  let why = '';
  for (;;) {
    try {
      if (await holds()) return;
    } catch (error) {
      why = error instanceof Error ? `: ${error.message}` : '';
    }
    if (performance.now() > end) throw new Error(`${otherwise} after ${timeoutMs / 1000} s${why}`);
    await pause(pollMs);
  }
}

function tarballInstallation(path: string): string {
  return `${unpackTarball(quoted(path))} &&
systemd-sysusers holdfast.conf && systemctl daemon-reload && systemctl enable holdfast`;
}

function tarballRemoval(path: string): string {
  return `systemctl disable holdfast 2>/dev/null
systemctl stop holdfast-coordination.path holdfast-discovery.path holdfast-coordination holdfast-discovery 2>/dev/null
tar -tzf ${quoted(path)} | sed 's,^[^/]*/,/,' | grep -v '/$' | tr '\\n' '\\0' | xargs -0 rm -f
rm -rf /usr/lib/holdfast /usr/share/doc/holdfast /var/cache/holdfast; systemctl daemon-reload`;
}

/** Only where this run has made it: what was there before is a fault that stops everything. */
/** Units that the cluster ran are the administrator's again, too. */
export const stateRemoval = `systemctl stop holdfast
systemctl stop holdfast-coordination.path holdfast-discovery.path holdfast-coordination holdfast-discovery 2>/dev/null
rm -rf /etc/holdfast /var/lib/holdfast /run/holdfast /run/holdfast-discovery /var/lib/holdfast-coordination
rm -f /run/systemd/system/*.d/50-holdfast.conf
systemctl daemon-reload`;
