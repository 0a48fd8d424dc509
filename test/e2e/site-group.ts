import { join } from 'node:path';
import type { SharedTicket, SitesReport } from '../../src/features/sites/problems.ts';
import type { Host } from '../lab/host.ts';
import { Lab } from '../lab/lab.ts';
import { nodePath } from '../lab/project.ts';
import { accountOf } from './account.ts';
import { holdfast, startAgent, TestCluster } from './cluster.ts';
import { builtPrograms } from './programs.ts';

export interface SiteGroupOptions {
  readonly name: string;
  /** The number of nodes of each cluster. Its hosts are `paris1`, `paris2`, … */
  readonly clusters: Readonly<Record<string, number>>;
  /** Adds the host and site `arbiter`. */
  readonly hasArbiter?: boolean;
  /** The configuration of a site without `cluster:` and `sites:`. It is applied after the sites have joined. */
  readonly config?: (site: string, lab: Lab) => string;
  /** Done on each host before the clusters are made. */
  readonly prepare?: (host: Host) => Promise<void>;
}

export const ARBITER = 'arbiter';

/** Several clusters on the hosts of one lab, joined as sites. */
export class SiteGroup {
  readonly lab: Lab;
  readonly #clusters = new Map<string, TestCluster>();
  /** The names of the hosts of each site. */
  readonly #hosts: ReadonlyMap<string, readonly string[]>;

  private constructor(lab: Lab, hosts: ReadonlyMap<string, readonly string[]>) {
    this.lab = lab;
    this.#hosts = hosts;
  }

  static async up(options: SiteGroupOptions): Promise<SiteGroup> {
    const hosts = new Map(
      Object.entries(options.clusters).map(([site, length]) => [
        site,
        Array.from({ length }, (_, i) => `${site}${i + 1}`),
      ]),
    );
    if (options.hasArbiter) hosts.set(ARBITER, [ARBITER]);
    const lab = await Lab.up({
      name: options.name,
      hosts: [...hosts.values()].flat(),
      owned: true,
    });
    const group = new SiteGroup(lab, hosts);
    try {
      await group.#setUp(options);
      return group;
    } catch (error) {
      const account = await accountOf(lab);
      await lab.down();
      throw new Error(`the sites did not come up: ${error}\n${account}`, { cause: error });
    }
  }

  async down(): Promise<void> {
    await this.lab.down();
  }

  cluster(site: string): TestCluster {
    const cluster = this.#clusters.get(site);
    if (cluster === undefined) throw new Error(`no cluster ${site}`);
    return cluster;
  }

  hostsOf(site: string): readonly Host[] {
    return (this.#hosts.get(site) ?? []).map((name) => this.lab.host(name));
  }

  /** A host of the site that is on. */
  hostOf(site: string): Host {
    const host = this.hostsOf(site).find(({ state }) => state === 'on');
    if (host === undefined) throw new Error(`${site} is off`);
    return host;
  }

  /** Runs a command on a site. It must succeed. */
  holdfast(site: string, ...argv: readonly string[]): Promise<string> {
    return holdfast(this.hostOf(site), argv);
  }

  /** The file of a site: `cluster:`, `sites:`, and the rest. */
  fileOf(site: string, rest = ''): string {
    const entries = [...this.#hosts.keys()].map((name) => {
      const at = this.hostsOf(name).map((host) => host.address());
      return `  ${name}: { at: [${at.join(', ')}]${name === ARBITER ? ', arbiter: true' : ''} }\n`;
    });
    return `cluster: ${site}\nsites:\n${entries.join('')}${rest}`;
  }

  /** Waits until a site reports something of the sites. */
  async until(site: string, what: string, holds: (report: SitesReport) => boolean): Promise<void> {
    await this.cluster(site).until(what, ({ otherSites }) => !!otherSites && holds(otherSites));
  }

  /** Waits until a site has a ticket and runs its resources. */
  untilRunning(site: string, ticket: string): Promise<void> {
    const runs = (it: SharedTicket): boolean =>
      it.ticket === ticket && it.phase === 'holding' && it.sites[0]?.isRunning === true;
    return this.until(site, `${site} runs ${ticket}`, ({ tickets }) => tickets.some(runs));
  }

  /** Cuts the lines between a site and all others; `lab.heal()` ends that. */
  async cutOff(site: string): Promise<void> {
    const others = [...this.#hosts].flatMap(([name, hosts]) => (name === site ? [] : hosts));
    await this.lab.partition([this.#hosts.get(site) ?? [], others]);
  }

  /** Gives the lines between the sites this round trip. */
  async delay(roundTripMs: number): Promise<void> {
    await this.lab.delay([...this.#hosts.values()], roundTripMs);
  }

  async powerOff(site: string): Promise<void> {
    await Promise.all(this.hostsOf(site).map((host) => host.powerOff()));
  }

  async powerOn(site: string): Promise<void> {
    await Promise.all(this.hostsOf(site).map((host) => host.powerOn()));
  }

  async #setUp({ clusters, hasArbiter, config, prepare }: SiteGroupOptions): Promise<void> {
    const names = Object.keys(clusters);
    if (prepare !== undefined) await Promise.all(this.lab.hosts.map(prepare));
    if (hasArbiter) {
      const argv = [nodePath, join(await builtPrograms(), 'cli.js'), 'arbiter', 'run'];
      await startAgent(this.lab.host(ARBITER), { name: ARBITER, argv, restart: 'always' });
    }
    for (const site of names) {
      const hosts = this.#hosts.get(site) ?? [];
      this.#clusters.set(site, await TestCluster.among(this.lab, hosts, this.fileOf(site)));
      await this.until(site, `${site} has its key`, (report) => report.fingerprint !== undefined);
    }
    for (const [i, site] of names.entries()) {
      for (const other of [...names.slice(0, i), ...(hasArbiter ? [ARBITER] : [])]) {
        const token = await this.holdfast(
          other,
          other === ARBITER ? ARBITER : 'site',
          'token',
          site,
        );
        await holdfast(this.hostOf(site), ['site', 'join', other, '-'], { input: token });
      }
    }
    for (const site of names) {
      const isConnected = ({ others }: SitesReport): boolean =>
        others.every(({ state }) => state === 'connected');
      await this.until(site, `${site} is connected`, isConnected);
      if (config === undefined) continue;
      await this.cluster(site).configure(this.fileOf(site, config(site, this.lab)));
    }
  }
}
