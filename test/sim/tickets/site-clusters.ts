import { expect } from 'vitest';
import type { ApiResponse } from '../../../src/api/requests.ts';
import { instant } from '../../../src/base/instant.ts';
import type { Ballot, BallotAnswer } from '../../../src/features/sites/model/messages.ts';
import { hashOf } from '../../../src/features/sites/model/trust.ts';
import type { ClusterConfig } from '../../../src/model/config.ts';
import { readConfig } from '../../../src/model/config-file/read-config.ts';
import { EventQueue } from '../event-queue.ts';
import { SiteHost } from '../features/sites.ts';
import type { Machines } from '../machines.ts';
import { realMachines } from '../real-machines.ts';
import { Cluster } from '../support/cluster.ts';
import { SimArbiter } from './sim-arbiter.ts';

export type SiteName = 'paris' | 'oslo';

const ONE_WAY_MS = 40;
const sitesText = `sites:
  paris: { at: [192.0.2.1] }
  oslo: { at: [192.0.2.2] }
  third: { at: [192.0.2.3], arbiter: true }
`;

function configOf(site: SiteName, text: string): ClusterConfig {
  const read = readConfig(`cluster: ${site}\n${sitesText}${text}`);
  if (read.kind === 'invalid') throw new Error(JSON.stringify(read.problems));
  return read.config;
}

/** Two whole simulated clusters and an arbiter in one virtual time: paris with three nodes, oslo with one. */
export class SiteClusters {
  readonly paris: Cluster;
  readonly oslo: Cluster;
  /** Sites that reach no other one. */
  readonly cutOff: Set<string> = new Set();
  readonly #lines = new EventQueue();
  readonly #arbiter = new SimArbiter('third', () => instant(this.#lines.now));
  readonly #isUsing: (cluster: Cluster) => boolean;

  /** `isUsing`: whether a cluster does what needs the ticket. That must never hold for both. */
  constructor(
    text: string,
    isUsing: (cluster: Cluster) => boolean,
    machines: Machines = realMachines,
  ) {
    this.#isUsing = isUsing;
    this.paris = this.#cluster('paris', 3, text, machines);
    this.oslo = this.#cluster('oslo', 1, text, machines);
    this.run(3000);
    for (const [site, other] of [
      ['paris', 'oslo'],
      ['oslo', 'paris'],
    ] as const) {
      for (const name of [other, 'third']) {
        this.request(site, 'trust', { site: name, fingerprint: hashOf(name) });
      }
    }
  }

  run(ms: number): void {
    this.within(ms, () => false);
  }

  /** Returns how long it took until the site used the ticket. */
  untilUsing(site: SiteName, withinMs: number): number {
    const began = this.#lines.now;
    expect(
      this.within(withinMs, () => this.#isUsing(this[site])),
      `${site} in time`,
    ).toBe(true);
    return this.#lines.now - began;
  }

  within(ms: number, holds: () => boolean): boolean {
    for (const end = this.#lines.now + ms; this.#lines.now < end; ) {
      if (holds()) return true;
      this.#lines.runUntil(this.#lines.now + ONE_WAY_MS / 2, () => false);
      for (const { simulation } of [this.paris, this.oslo]) {
        if (!simulation.runFor(ONE_WAY_MS / 2)) throw new Error(simulation.failure?.text);
      }
      if (this.#isUsing(this.paris) && this.#isUsing(this.oslo)) throw new Error('two sites');
    }
    return holds();
  }

  /** A request of the section `sites`. */
  request(site: SiteName, request: string, body: Record<string, unknown>): ApiResponse | undefined {
    const words = { section: 'sites', request, body, what: request, by: 'test' };
    return this.ask(site, { kind: 'change-section', ...words });
  }

  ask(site: SiteName, request: Parameters<Cluster['ask']>[1]): ApiResponse | undefined {
    let answer: ApiResponse | undefined;
    this[site].simulation.request(this[site].leader().index, request, (response) => {
      answer = response;
    });
    this.within(2000, () => answer !== undefined);
    return answer;
  }

  configure(site: SiteName, text: string): void {
    const read = this.ask(site, { kind: 'config' });
    const ifVersion = read?.kind === 'config' ? read.version : 0;
    const words = { source: text, by: 'test', what: 'a change', dryRun: false };
    const config = configOf(site, text);
    expect(this.ask(site, { kind: 'configure', config, ifVersion, ...words })?.kind).toBe('done');
  }

  #cluster(site: SiteName, nodes: number, text: string, machines: Machines): Cluster {
    const cluster = new Cluster({ nodes, machines, change: () => configOf(site, text) });
    const { hosts, queue } = cluster.simulation;
    for (const host of hosts) {
      host.ports.of(SiteHost).lines = {
        toLeader(leader, arrive) {
          const port = hosts.find(({ id }) => id === leader)?.ports.of(SiteHost);
          if (port !== undefined) queue.after(1, () => arrive(port));
        },
        sendBallot: ({ id, site: to, ballot }, from) =>
          this.#carry(site, to, () =>
            this.#receive(site, to, ballot, (answer) =>
              this.#carry(to, site, () => from.feed({ kind: 'ballot', id, answer })),
            ),
          ),
      };
    }
    cluster.simulation.powerOnAll();
    return cluster;
  }

  #carry(from: string, to: string, arrive: () => void): void {
    if (!this.cutOff.has(from) && !this.cutOff.has(to)) this.#lines.after(ONE_WAY_MS, arrive);
  }

  #receive(from: string, to: string, ballot: Ballot, reply: (answer: BallotAnswer) => void): void {
    if (to !== 'paris' && to !== 'oslo') return this.#arbiter.receive(from, ballot, reply);
    const host = this[to].simulation.hosts.find(({ powered }) => powered);
    const question = { kind: 'ballot', from, ballot } as const;
    host?.ports.of(SiteHost).askLeader(question, (answer) => reply(answer as BallotAnswer));
  }
}
