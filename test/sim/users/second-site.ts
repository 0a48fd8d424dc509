import { hashOf } from '../../../src/features/sites/model/trust.ts';
import type { ClusterConfig } from '../../../src/model/config.ts';
import { allRunning } from '../checkers/change-checker.ts';
import { LogChecker } from '../checkers/log-checker.ts';
import { RestChecker } from '../checkers/rest-checker.ts';
import { familyOf } from '../definitions.ts';
import type { FaultKind } from '../fault-kinds.ts';
import { Observer } from '../observer.ts';
import { createdCluster, hostNames, sampleConfig } from '../sample-cluster.ts';
import type { Simulation } from '../simulation.ts';
import { SiteNetwork } from '../tickets/site-network.ts';
import type { Activation } from '../world.ts';
import type { Feature } from './features.ts';
import { firstConfig, sitesBody, TICKET, TICKETED } from './things.ts';
import { Users } from './users.ts';

/** The hold time of the ticket, with the start on the other site. */
const TAKEOVER_MS = 35_000;

/** The features that the users of the second site share with those of the first. */
const shared: readonly Feature[] = ['tickets', 'disarm', 'maintenance', 'halt', 'rollback'];

/** The cluster oslo, of one node, which shares a ticket with the cluster of the run. Its resource never runs on both. */
export class SecondSite extends Observer {
  readonly users: Users;
  readonly rest: RestChecker;
  readonly #both: readonly Users[];
  readonly #network: SiteNetwork;

  constructor(paris: Users, { tickets = [] }: ClusterConfig, features: readonly Feature[]) {
    super();
    const first = paris.simulation;
    const names = hostNames.slice(0, 1);
    const own = firstConfig({ ...sampleConfig([]), name: 'oslo' }, names, ['tickets'], first.seed);
    const config = { ...own, tickets };
    this.rest = new RestChecker(config);
    const log = new LogChecker(names, (entry) => this.rest.onCommit(entry));
    const simulation = first.beside('oslo', {
      nodes: names.length,
      image: createdCluster(names, names, config),
      observers: [log, this.rest, this],
    });
    first.observe(this);
    this.users = new Users(
      simulation,
      config,
      features.filter((it) => shared.includes(it)),
    );
    this.users.other = paris;
    paris.other = this.users;
    this.#both = [paris, this.users];
    this.#network = new SiteNetwork(first.queue);
    for (const it of this.#both) this.#network.connect(it.site, it.simulation);
  }

  /** Joins the sites, and grants the ticket to the first. */
  join(): void {
    for (const { client, site: own } of this.#both) {
      for (const site of Object.keys(sitesBody).filter((it) => it !== own)) {
        client.send('sites.trust', { site, fingerprint: hashOf(site) });
      }
    }
    this.users.simulation.runFor(2000);
    this.users.other?.client.send('sites.grant', { ticket: TICKET });
    this.users.simulation.waitFor(
      30_000,
      () => this.#both.some((it) => using(it.simulation).length > 0),
      500,
    );
  }

  get faults(): readonly FaultKind[] {
    const { cutOff } = this.#network;
    return ['paris', ...Object.keys(sitesBody)].map((site) => ({
      name: `${site} is cut off`,
      minMs: 15_000,
      maxMs: 60_000,
      strike: () => {
        cutOff.add(site);
        return () => void cutOff.delete(site);
      },
    }));
  }

  /** Leaves only the site with the resource without lines, for as long as the other one needs to take over. */
  cutOffOwner(): void {
    const { cutOff } = this.#network;
    const owner = this.#both.find(({ simulation }) => using(simulation).length > 0);
    if (owner === undefined) return;
    owner.simulation.tell(`${owner.site} is cut off until the end of the storm`);
    cutOff.add(owner.site);
    owner.simulation.runFor(TAKEOVER_MS);
    cutOff.delete(owner.site);
  }

  override onActivation({ instance, active }: Activation): void {
    if (!active || familyOf(instance) !== TICKETED) return;
    const places = this.#both.map(({ simulation }) => using(simulation));
    if (places.some((hosts) => hosts.length === 0)) return;
    const text = `${TICKETED} is active in paris on ${places[0]}, and in oslo`;
    this.users.simulation.found('safety', 'two-sites', text);
  }
}

/** The hosts that run the resource of the ticket, without those that the limits of a lease or of a device excuse. */
function using(simulation: Simulation): readonly string[] {
  const { world } = simulation;
  return allRunning(simulation)
    .filter(({ instance }) => familyOf(instance) === TICKETED)
    .filter(
      ({ host, instance }) =>
        !world.wasImpaired(host.index) && !world.isExcused(host.index, instance),
    )
    .map(({ host }) => host.id);
}
