import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { makePackage, type PackageFiles } from '../../build/package.ts';
import { buildVersion } from '../../build/version.ts';
import type { StatusReport } from '../../src/api/requests.ts';
import type { StatusProblem } from '../../src/api/status-problem.ts';
import type { ClusterEvent } from '../../src/model/event.ts';
import { runOrThrow } from '../lab/command.ts';
import type { Host } from '../lab/host.ts';
import { Lab, type LabOptions } from '../lab/lab.ts';
import { gapAfter, type ObserverReport } from '../lab/observation.ts';
import { patientClient } from '../lab/observer-handle.ts';
import { firstRelease, packageOf } from './former-release.ts';

/** The floating address of the cluster. */
export const floatingIp = '10.77.0.100';
/** Newer than all that these sources will ever be. */
export const newerVersion = '99.0-1';
const pollMs = 100;

/** What the cluster runs. */
export const config: string = `cluster: machines
resources:
  ip: { agent: address, with: { ip: ${floatingIp}/24 } }
  web: { agent: "systemd:nginx" }
  job: { agent: process, with: { command: "sleep 54321" } }
groups: { site: { members: [ip, web] } }
`;

/** Packages that a test has made for itself. */
export class TestPackages {
  readonly #directory = mkdtempSync(join(tmpdir(), 'holdfast-packages-'));

  constructor() {
    // Also where something fails before anybody could remove them.
    process.once('exit', () => this.remove());
  }

  /** Makes both files, each time from the start. */
  make(place: string): Promise<PackageFiles> {
    return makePackage({ outdir: join(this.#directory, place) });
  }

  /** Those of these sources; from the directory that `HOLDFAST_TEST_PACKAGES` names if somebody has just made them. */
  async current(): Promise<PackageFiles> {
    const directory = process.env.HOLDFAST_TEST_PACKAGES;
    if (directory === undefined) return this.make('current');
    const made = (end: string): string => {
      const [name, ...others] = readdirSync(directory).filter((it) => it.endsWith(end));
      if (name !== undefined && others.length === 0) return join(directory, name);
      throw new Error(`want one file *${end} in ${directory}`);
    };
    return { deb: made('.deb'), tarball: made('.tar.gz') };
  }

  /** That of an earlier release, for an upgrade from it. */
  async former(commit: string = firstRelease): Promise<string> {
    return packageOf(commit, join(this.#directory, `former-${commit}`));
  }

  /** The same as a newer version. */
  async newer(deb: string): Promise<string> {
    const tree = join(this.#directory, 'tree');
    const file = join(this.#directory, 'newer.deb');
    await runOrThrow(['dpkg-deb', '--raw-extract', deb, tree]);
    const control = join(tree, 'DEBIAN/control');
    const text = readFileSync(control, 'utf8');
    writeFileSync(control, text.replace(/^Version: .*$/m, `Version: ${newerVersion}`));
    await runOrThrow(['dpkg-deb', '--root-owner-group', '-Zzstd', '-z1', '--build', tree, file]);
    return file;
  }

  /** The same package whose programs say that they are of another version. */
  async withVersion(deb: string, version: string): Promise<string> {
    const tree = join(this.#directory, `tree-${version}`);
    const file = join(this.#directory, `holdfast_${version}-1.deb`);
    await runOrThrow(['dpkg-deb', '--raw-extract', deb, tree]);
    const control = join(tree, 'DEBIAN/control');
    const text = readFileSync(control, 'utf8');
    writeFileSync(control, text.replace(/^Version: .*$/m, `Version: ${version}-1`));
    const built = await buildVersion();
    const programs = join(tree, 'usr/lib/holdfast/dist');
    for (const name of readdirSync(programs).filter((it) => it.endsWith('.js'))) {
      const program = readFileSync(join(programs, name), 'utf8');
      writeFileSync(
        join(programs, name),
        program.replaceAll(`VERSION="${built}"`, `VERSION="${version}"`),
      );
    }
    await runOrThrow(['dpkg-deb', '--root-owner-group', '-Zzstd', '-z1', '--build', tree, file]);
    return file;
  }

  remove(): void {
    rmSync(this.#directory, { recursive: true, force: true });
  }
}

/** Installs a package on a host, as its administrator does. */
export async function install(host: Host, deb: string): Promise<string> {
  await host.copyIn(deb, '/srv/holdfast.deb');
  return host.execOrThrow(['apt-get', 'install', '-y', '-q', '/srv/holdfast.deb']);
}

/** Machines, by default three, that have become a cluster by the commands of docs/start/install.md, with a site behind a floating IP. */
export class MachineCluster {
  readonly lab: Lab;

  private constructor(lab: Lab) {
    this.lab = lab;
  }

  /** `witness`: the name of a host that runs a shared witness in place of a node. */
  static async up(
    name: string,
    deb: string,
    system: Pick<LabOptions, 'release' | 'network' | 'packages' | 'hosts'> = {},
    text: string = config,
    witness?: string,
  ): Promise<MachineCluster> {
    const options = { name, hosts: 3, machines: true, owned: true, say: console.error };
    const lab = await Lab.up({ ...options, ...system });
    try {
      const cluster = new MachineCluster(lab);
      await Promise.all(lab.hosts.map((host) => prepare(host, deb)));
      await cluster.#join(text, witness);
      return cluster;
    } catch (error) {
      await lab.down();
      throw error;
    }
  }

  async down(): Promise<void> {
    await this.lab.down();
  }

  async #join(text: string, witness: string | undefined): Promise<void> {
    const first = await formCluster(this.lab, witness);
    await first.writeFile('/srv/cluster.yaml', text);
    await holdfast(first, 'apply', '--yes', '-f', '/srv/cluster.yaml', '--wait');
    await this.settled();
  }

  /** A host that is on. */
  get running(): Host {
    const host = this.lab.hosts.find(({ state }) => state === 'on');
    if (host === undefined) throw new Error('all hosts are off');
    return host;
  }

  /** All nodes are members and voters (of two voters neither may be away), nothing is wrong, and the site answers. */
  async settled(): Promise<void> {
    await until('the cluster has settled', async () => {
      const text = await holdfast(this.running, 'status', '--json');
      const { status, problems } = JSON.parse(text) as {
        readonly status: StatusReport;
        readonly problems: readonly StatusProblem[];
      };
      const joined = status.facts.members.filter(({ presence }) => presence === 'joined');
      const nodes = this.lab.hosts.length;
      if (joined.length < nodes) return false;
      // Only one of two nodes votes, and some releases warn about that.
      if (nodes === 2) return problems.every(({ severity }) => severity !== 'critical');
      const isWell = problems.every(({ severity }) => severity === 'note');
      return status.raft.voters.length === nodes && isWell;
    });
    await until('the site answers', async () => (await this.active()) !== undefined);
  }

  /** The host behind the floating address, as a client outside sees it. */
  async active(): Promise<Host | undefined> {
    const url = `http://${floatingIp}/`;
    const { stdout } = await this.lab.execOutside(['curl', '-s', '-m', '5', url]);
    return this.lab.hosts.find(({ name }) => name === stdout.trim());
  }

  /** The host behind the floating address, which must be there. */
  async activeHost(): Promise<Host> {
    let host: Host | undefined;
    await until('somebody answers', async () => {
      host = await this.active();
      return host !== undefined;
    });
    if (host === undefined) throw new Error('nobody answers');
    return host;
  }

  async events(after: number): Promise<readonly ClusterEvent[]> {
    const text = await holdfast(this.running, 'events', '--after', String(after), '--json');
    return (JSON.parse(text) as { readonly events: readonly ClusterEvent[] }).events;
  }

  /** The number of the newest event: `events` gives those after it. */
  async lastEvent(): Promise<number> {
    const text = await holdfast(this.running, 'events', '--lines', '1', '--json');
    return (JSON.parse(text) as { readonly last: number }).last;
  }

  /** What a client outside sees while something is done. Ends when the site answers, from another host if so said. */
  async observed(
    work: () => Promise<void>,
    options: { readonly notFrom?: string } = {},
  ): Promise<{ readonly report: ObserverReport; readonly gapMs: number }> {
    const observer = await this.lab.observe({
      address: floatingIp,
      ...patientClient,
      intervalMs: 5,
    });
    await observer.waitForAnswer({});
    await observer.mark('work');
    await work();
    await observer.waitForAnswer({ ...options });
    const report = await observer.stop();
    return { report, gapMs: gapAfter(report, 'work')?.durationMs ?? 0 };
  }
}

/** Makes the cluster `machines` of hosts that have the package, and returns the first one. */
export async function formCluster(lab: Pick<Lab, 'hosts'>, witness?: string): Promise<Host> {
  const [first, ...others] = lab.hosts;
  if (first === undefined) throw new Error('no host');
  await holdfast(first, 'cluster', 'init', 'machines', ...linkFlags(first));
  await first.execOrThrow(['systemctl', 'start', 'holdfast']);
  for (const host of others) {
    const token = (await holdfast(first, 'cluster', 'token', '--json')).trim();
    const { token: words } = JSON.parse(token) as { readonly token: string };
    if (host.name === witness) {
      await host.execOrThrow(['systemctl', 'enable', '--now', 'holdfast-witness']);
      await until('it answers', async () => (await holdfast(host, 'witness', 'list')) !== '');
      await holdfast(host, 'witness', 'join', words, '--node', witness, ...linkFlags(host));
    } else {
      await holdfast(host, 'cluster', 'join', words, ...linkFlags(host));
      await host.execOrThrow(['systemctl', 'start', 'holdfast']);
    }
  }
  return first;
}

/** The command on a host; it must succeed. */
export function holdfast(host: Host, ...argv: readonly string[]): Promise<string> {
  return host.execOrThrow(['holdfast', ...argv]);
}

/** Waits until something holds, asking again and again. */
export async function until(
  what: string,
  holds: () => Promise<boolean>,
  timeoutMs: number = 180_000,
): Promise<void> {
  const end = performance.now() + timeoutMs;
  for (;;) {
    const begun = performance.now();
    if (await holds().catch(() => false)) return;
    if (performance.now() > end) throw new Error(`not within ${timeoutMs} ms: ${what}`);
    // Most questions start a command, which takes the processor from the hosts that are waited for.
    await pause(Math.min(pollMs + performance.now() - begun, 2000));
  }
}

async function prepare(host: Host, deb: string): Promise<void> {
  await install(host, deb);
  await nameSite(host);
}

/** Lets nginx answer with the name of its host. */
export async function nameSite(host: Host): Promise<void> {
  await host.writeFile(
    '/etc/nginx/sites-enabled/default',
    `server { listen 80 default_server; add_header X-Host ${host.name}; location / { return 200 "${host.name}\\n"; } }\n`,
  );
}

function linkFlags(host: Host): readonly string[] {
  return ['--link', host.address(0), '--link', host.address(1)];
}
