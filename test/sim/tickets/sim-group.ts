import { sortedTexts } from '../../../src/base/order.ts';
import type { Electorate } from '../../../src/features/sites/model/records.ts';
import type { TicketConfig } from '../../../src/features/sites/model.ts';
import { FOREVER_MS } from '../../../src/model/config.ts';
import { SimArbiter } from './sim-arbiter.ts';
import { SimSite } from './sim-site.ts';
import { DriftingClock, type Excuse, TICKET, type TicketWorld } from './ticket-world.ts';

export interface GroupShape {
  readonly clusters: number;
  readonly arbiters: number;
  readonly ticket?: Partial<TicketConfig>;
}

const clusterNames = ['paris', 'oslo', 'rome', 'bern'];
/** One more than any group has at the start, so that one can be replaced. */
const arbiterNames = ['third', 'fourth', 'fifth'];

/** Sites that have joined each other, with one automatic ticket that prefers paris. */
export class SimGroup {
  readonly world: TicketWorld;
  readonly sites: readonly SimSite[];
  readonly arbiters: readonly SimArbiter[];
  /** What a person has last written into `sites:`. */
  electorate: Electorate;
  readonly isManual: boolean;

  constructor(world: TicketWorld, shape: GroupShape) {
    this.world = world;
    const clusters = clusterNames.slice(0, shape.clusters);
    const voters = sortedTexts([...clusters, ...arbiterNames.slice(0, shape.arbiters)]);
    this.electorate = { voters, clusters: sortedTexts(clusters) };
    const usual = {
      id: TICKET,
      failover: 'automatic',
      profile: 'default',
      prefer: 'paris',
    } as const;
    const config = { ...usual, ...shape.ticket };
    this.isManual = config.failover === 'manual';
    this.sites = clusters.map((name) => new SimSite(world, name, this.electorate, config));
    this.arbiters = arbiterNames.map((name) => {
      const clock = new DriftingClock(world);
      return new SimArbiter(name, () => clock.now, world);
    });
    for (const voter of [...this.sites, ...this.arbiters]) {
      world.voters.set(voter.name, voter);
      const trusted = { site: voter.name, fingerprint: voter.name };
      for (const { state } of this.sites) state.trusted.set(voter.name, trusted);
    }
  }

  site(name: string): SimSite {
    const site = this.sites.find((item) => item.name === name);
    if (site === undefined) throw new Error(`no site ${name}`);
    return site;
  }

  get names(): readonly string[] {
    return [...this.world.voters.keys()];
  }

  /** The site loses its power, and starts with another disk. */
  replaceDisk(site: SimSite, replace: () => void): void {
    site.powerOff();
    replace();
    // It may run the resource by its log; or it has forgotten a vote without end, and takes the ticket by its own settings.
    const isExposed = (it: SimSite): boolean =>
      it.needsNoMajority && (it === site || !this.isManual);
    if (this.sites.some(isExposed)) this.excuse('snapshot');
    site.powerOn();
  }

  /** Two sites may be active until the sites agree again, and one claim is left, with the votes that it needs. */
  excuse(reason: Excuse): void {
    const { world, sites } = this;
    const isWatched = world.excuse !== undefined;
    world.excuse = reason;
    if (isWatched) return;
    world.note(() => `-- two sites are excused: ${reason}`);
    const watch = (): void => {
      const claims = sites.flatMap(({ record }) => record?.claim ?? []);
      const tenures = sites.map(({ record }) => `${record?.last?.epoch} ${record?.last?.site}`);
      const isCalm = sites.every((it) => it.state.wishes.size === 0 && it.isIdle);
      const isAgreed = new Set(tenures).size === 1 && world.activeSites.length < 2;
      const isBound = ({ record }: SimSite): boolean =>
        record?.claim !== undefined || record?.vote?.holdMs === FOREVER_MS;
      const isBacked = claims.every((it) => (it.isManual ? sites.every(isBound) : !it.off.length));
      if (!isCalm || !isAgreed || claims.length > 1 || !isBacked) {
        return world.queue.after(1000, watch);
      }
      world.note(() => '-- two sites are no longer excused');
      world.excuse = undefined;
    };
    world.queue.after(1000, watch);
  }

  /** The site on which the resource is active. */
  get holder(): SimSite | undefined {
    return this.sites.find(({ name }) => this.world.activeSites.includes(name));
  }

  /** Waits until the resource is active on one of these sites. Returns how long that took; undefined: too long. */
  untilActive(names: readonly string[], withinMs: number): number | undefined {
    const began = this.world.queue.now;
    const isActive = (): boolean => names.includes(this.holder?.name ?? '');
    while (!isActive() && this.world.queue.now - began < withinMs && !this.world.failure) {
      this.world.run(100);
    }
    return isActive() ? this.world.queue.now - began : undefined;
  }

  /** Cuts the lines from some sites to others, in one direction. Returns the repair. */
  cut(from: readonly string[], to: readonly string[]): () => void {
    const { cuts } = this.world;
    const change = (by: number): void => {
      for (const line of from.flatMap((one) => to.map((other) => `${one} ${other}`))) {
        cuts.set(line, (cuts.get(line) ?? 0) + by);
      }
    };
    change(1);
    return () => change(-1);
  }

  /** Cuts both directions between a site and others; by default all others. */
  cutOff(name: string, others: readonly string[] = [...this.world.voters.keys()]): () => void {
    const repairs = [this.cut([name], others), this.cut(others, [name])];
    return () => {
      for (const repair of repairs) repair();
    };
  }
}
