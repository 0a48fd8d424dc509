import { setTimeout as pause } from 'node:timers/promises';
import { interruptedDpkg } from '../../model/package-manager/apt.ts';
import type { PackageManager, Repository } from '../../model/package-manager/package-manager.ts';
import { listText } from '../../model/reason-text.ts';
import { quoted } from '../../model/text/shell-words.ts';
import { unpackTarball } from '../../runtime/unpack-tarball.ts';
import type { LocalLink } from '../local-types.ts';
import { type ClusterSide, errorWords } from './cluster-side.ts';
import type { HostFacts } from './host-facts.ts';
import {
  accountsText,
  type InstallationPlan,
  packagesText,
  sourceName,
} from './installation-plan.ts';
import { accountCreations } from './origin/accounts.ts';
import type { Likeness } from './origin/origin.ts';
import { followerMark, quotedWords } from './origin/server-facts.ts';
import type { PackageSource } from './package-source.ts';
import { RemoteCommandError, type RemoteHost } from './remote-host.ts';

export interface Progress {
  readonly host: string;
  readonly state: 'doing' | 'done' | 'failed';
  readonly text: string;
}

const installMs = 300_000;
const applicationMs = 1_800_000;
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
  #isFollower = false;
  readonly #steps: string[] = [];
  #uploaded: string | undefined;
  #failure: string | undefined;
  #isAdmitted = false;
  #isRefreshed = false;
  #isPrepared = false;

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

  /** Gives it the accounts and packages of the server that runs the services. This comes first, because holdfast has accounts too. */
  async follow({ manager, likeness }: InstallationPlan): Promise<void> {
    if (likeness === undefined) return;
    const { replaced, packages, units } = likeness;
    if (replaced.length > 0) await this.#save(replaced);
    // A failure undoes none of this: the purge of a package would delete data that this server had before.
    await this.remote.shOrThrow('it cannot be marked', `: >${followerMark} && sync`);
    this.#isFollower = true;
    if (likeness.isContinued && this.facts.isDpkgBroken)
      await this.remote.shOrThrow(
        'the interrupted installation failed',
        interruptedDpkg.repair,
        applicationMs,
      );
    await this.addAccounts(likeness);
    if (packages.length > 0)
      await this.#step(
        `installing the packages of ${likeness.origin}`,
        `installed ${packagesText(likeness)}`,
        async () => {
          const script = `${this.#prepare(manager)}\n${manager.install(packages, true)}`;
          await this.remote.shOrThrow('the packages could not be installed', script, applicationMs);
        },
      );
    // A member has only the units that the cluster has started.
    if (units.length > 0 && this.facts.member === undefined)
      await this.remote.shOrThrow(
        'its units could not be disabled and stopped',
        `systemctl disable --now -- ${quotedWords(units.map(({ unit }) => unit))}`,
        installMs,
      );
  }

  async addAccounts(wanted: Pick<Likeness, 'accounts' | 'origin'>): Promise<void> {
    if (wanted.accounts.length === 0) return;
    await this.#step('adding accounts', `added ${accountsText(wanted)}`, async () => {
      await this.remote.shOrThrow(
        'the accounts could not be added',
        accountCreations(wanted.accounts).join(' &&\n'),
      );
    });
  }

  async #save(paths: readonly string[]): Promise<void> {
    const time = new Date().toISOString().replace(/[-:]|\..*/g, '');
    const archive = `/var/backups/before-holdfast-${time}.tar`;
    await this.#step('saving its files', `saved ${listText(paths)} in ${archive}`, async () => {
      const script = `umask 077; mkdir -p /var/backups && tar -cPf ${archive} ${quotedWords(paths)}`;
      await this.remote.shOrThrow('its own files could not be saved', script, installMs);
    });
  }

  /** Installs holdfast, with its repository. */
  async installHoldfast({ manager, repository, holdfast }: InstallationPlan): Promise<void> {
    if (repository !== undefined) await this.#addRepository(manager, repository);
    if (holdfast === undefined) return;
    const what = sourceName(holdfast);
    await this.#step(`installing ${what}`, `installed ${what}`, async () => {
      const [removal, installation] = await this.#scriptsFor(holdfast, manager);
      if (this.facts.installed === undefined) this.#undo.push(removal);
      await this.remote.shOrThrow('the installation failed', installation, installMs);
    });
  }

  /** Installs the packages of the configured agents and services that it lacks. */
  async installServices(plan: InstallationPlan): Promise<void> {
    const { manager, agents, services, unitsToDisable } = plan;
    const install = async (packages: readonly string[], ...scripts: readonly string[]) => {
      if (packages.length === 0) return;
      const names = packages.map(manager.nameOf).join(', ');
      await this.#step(`installing ${names}`, `installed ${names}`, async () => {
        const present = await this.remote.sh(manager.installed(packages.map(manager.nameOf)));
        const had = present.stdout.split('\n').map((line) => line.split(' ')[0]);
        const added = packages.filter((name) => !had.includes(manager.nameOf(name)));
        if (added.length > 0) this.#undo.push(removalOf(added, manager));
        const script = `${this.#prepare(manager)}\n${scripts.join(' &&\n')}`;
        await this.remote.shOrThrow(`${names} could not be installed`, script, installMs);
      });
    };
    // What the agents recommend includes a service that fails on most hosts.
    await install(agents, manager.install(agents, true));
    const disable = unitsToDisable.map((unit) => `systemctl disable --now -- ${quoted(unit)}`);
    await install(services, manager.install(services, false), ...disable);
  }

  /** Refreshes the lists of packages once: without a reachable mirror, each attempt waits for its timeouts. */
  #prepare(manager: PackageManager): string {
    const script = this.#isPrepared ? '' : manager.prepare;
    this.#isPrepared = true;
    return script;
  }

  async #addRepository(manager: PackageManager, repository: Repository): Promise<void> {
    await this.#step(
      'adding the repository',
      `added the repository ${repository.url}`,
      async () => {
        const former = this.facts.repository;
        this.#undo.push(former ? manager.addRepository(former) : manager.removeRepository);
        const script = `${this.#prepare(manager)}\n${manager.addRepository(repository)} &&\n${manager.refreshRepository}`;
        await this.remote.shOrThrow(`${repository.url} cannot be used`, script, installMs);
        this.#isRefreshed = true;
      },
    );
  }

  /** The scripts that remove and install holdfast. A file is uploaded first. */
  async #scriptsFor(
    source: PackageSource,
    manager: PackageManager,
  ): Promise<readonly [string, string]> {
    const removal = removalOf(['holdfast'], manager);
    if (source.kind === 'repository') {
      const first = this.#isRefreshed
        ? ''
        : `${this.#prepare(manager)}\n${manager.refreshRepository} &&\n`;
      return [removal, `${first}${manager.installHoldfast({ version: source.version }, false)}`];
    }
    const name = `holdfast.${source.kind === 'tarball' ? 'tar.gz' : source.kind}`;
    const file = await this.remote.upload(source.file, name, source.sha256);
    this.#uploaded = file;
    if (source.kind === 'tarball') return [tarballRemoval(file), tarballInstallation(file)];
    return [removal, `${this.#prepare(manager)}\n${manager.installHoldfast({ file }, false)}`];
  }

  /** Makes it the first node. With `watched`, the cluster only watches that manager. */
  async begin(cluster: string, initialConfig: string, watched?: string): Promise<void> {
    const mode = watched === undefined ? '' : ` --watching ${quoted(watched)}`;
    await this.#step('creating the cluster', `created cluster ${cluster}`, async () => {
      this.#undo.push(stateRemoval);
      const command = `printf %s ${quoted(initialConfig)} | holdfast cluster init ${quoted(cluster)} -f - --node ${quoted(this.node)} ${this.#linkFlags()}${mode} --json`;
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
    const kept = this.#isFollower
      ? ', except for the accounts and packages of the application'
      : '';
    const rest = this.#steps.includes('started') ? ', except that holdfast runs' : kept;
    const clean =
      left.length === 0 ? `it is as it was before${rest}` : `not cleaned up: ${left.join('; ')}`;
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

/** Package managers refuse to remove a package that they do not know, as after a failed download. */
function removalOf(packages: readonly string[], manager: PackageManager): string {
  const installed = manager.installed(packages.map(manager.nameOf));
  return `${manager.remove(packages)} || [ -z "$(${installed})" ]`;
}

function tarballInstallation(path: string): string {
  return `${unpackTarball(quoted(path))} &&
systemd-sysusers holdfast.conf && systemctl daemon-reload && systemctl enable holdfast`;
}

function tarballRemoval(path: string): string {
  return `systemctl disable holdfast 2>/dev/null
systemctl stop before-holdfast.target holdfast-coordination.path holdfast-discovery.path holdfast-coordination holdfast-discovery 2>/dev/null
tar -tzf ${quoted(path)} | sed 's,^[^/]*/,/,' | grep -v '/$' | tr '\\n' '\\0' | xargs -0 rm -f
rm -rf /usr/lib/holdfast /usr/libexec/holdfast /usr/share/doc/holdfast /var/cache/holdfast; systemctl daemon-reload`;
}

/**
 * Removes the state of a node, and gives the units that the cluster ran back to the administrator. The keys are last: they
 * show a later run that something is left. A directory that is a mount point stays, and is empty.
 */
export const stateRemoval = `systemctl stop holdfast
systemctl stop holdfast-coordination.path holdfast-discovery.path holdfast-coordination holdfast-discovery 2>/dev/null
rm -rf /run/systemd/system/*.d/50-holdfast.conf /run/systemd/system/holdfast-stopped-by-hand.target.wants /etc/holdfast/units
systemctl daemon-reload
for directory in /run/holdfast /run/holdfast-discovery /var/lib/holdfast-coordination /var/lib/holdfast /etc/holdfast; do
  rm -rf $directory || [ -z "$(ls -A $directory)" ] || exit 1
done`;
