import { expect } from 'vitest';
import type { ApiResponse } from '../../../src/api/requests.ts';

import { hashOf } from '../../../src/features/sites/model/trust.ts';
import type { ClusterConfig } from '../../../src/model/config.ts';
import { readConfig } from '../../../src/model/config-file/read-config.ts';
import { EventQueue } from '../event-queue.ts';

import type { Machines } from '../machines.ts';
import { realMachines } from '../real-machines.ts';
import { Cluster } from '../support/cluster.ts';
import { ONE_WAY_MS, SiteNetwork } from './site-network.ts';

export type SiteName = 'paris' | 'oslo';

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
  readonly #lines = new EventQueue();
  readonly #network = new SiteNetwork(this.#lines);
  readonly cutOff: Set<string> = this.#network.cutOff;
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
    this.#network.connect(site, cluster.simulation);
    cluster.simulation.powerOnAll();
    return cluster;
  }
}
