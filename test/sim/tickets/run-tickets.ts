import { between, forkPrng } from '../random-streams.ts';
import { hostTroubles } from './host-faults.ts';
import { diskTroubles, episodes } from './return-faults.ts';
import { type GroupShape, SimGroup } from './sim-group.ts';
import type { SimSite } from './sim-site.ts';
import { siteFailures, troubles } from './site-faults.ts';
import { type Excuse, type PortBug, TicketWorld } from './ticket-world.ts';

export const FAILURES_PER_SEED = 20;

export interface TicketRun {
  readonly failure: string | undefined;
  readonly takeovers: number;
  readonly confirmations: number;
  readonly excused: readonly Excuse[];
  readonly virtualMs: number;
}

const shapes: readonly GroupShape[] = [
  { clusters: 2, arbiters: 1 },
  { clusters: 2, arbiters: 1 },
  { clusters: 2, arbiters: 1 },
  { clusters: 3, arbiters: 0 },
  { clusters: 3, arbiters: 2 },
];
const manualShapes: readonly GroupShape[] = [2, 2, 3].map((clusters) => ({
  clusters,
  arbiters: 0,
  ticket: { failover: 'manual' },
}));
/** They would make a manual ticket automatic. */
const ofAutomatic = /manual|replaces the arbiters/;
/** The longest hold of any seed, twice, and the time for a change of `sites:`. */
const RECOVERY_MS = 180_000;

/** One seed: sites fail one after the other, usually the one with the ticket, each amid other troubles. */
export function runTickets(
  seed: number,
  bug?: PortBug,
  trace?: (line: string) => void,
  hasHostTroubles = true,
): TicketRun {
  const world = new TicketWorld(seed, bug, trace);
  const { prng, queue } = world;
  const profile = prng.pick(['default', 'fast'] as const);
  const returns = forkPrng(seed, 'returns');
  const shape = { ...prng.pick(shapes), ticket: { profile } };
  // The share of the failures that are episodes with a return.
  const returnShare = returns.pick([0, 0.2, 0.5]);
  const isManual = returnShare > 0 && returns.chance(0.15);
  world.isMixed = returnShare === 0 && returns.chance(0.7);
  const hosts = forkPrng(seed, 'hosts');
  const ofHosts = hostTroubles(hosts);
  const hostShare = hasHostTroubles ? hosts.pick([0, 0.2, 0.6]) : 0;
  world.heartsKeepDeadlines = hasHostTroubles && hosts.chance(0.7);
  const group = new SimGroup(world, isManual ? returns.pick(manualShapes) : shape);
  const names = group.sites.map(({ name }) => name);
  // Each seed has only some kinds of trouble, so that these meet more often.
  const all = { ...troubles, ...diskTroubles };
  const kinds = [
    ...prng.shuffle(Object.keys(troubles)).slice(0, prng.integer(2, 8)),
    ...Object.keys(diskTroubles).filter(() => returnShare > 0 && returns.chance(0.5)),
  ].map((kind) => (isManual && ofAutomatic.test(kind) ? 'asks for a grant' : kind));
  let lastRepairMs = 0;
  const begin = (faults: typeof troubles, kind: string, site: SimSite, ms: number): void => {
    world.note(() => `-- ${site.name} ${kind} for ${Math.round(ms)} ms`);
    const repair = faults[kind]?.(group, site, ms);
    if (repair !== undefined) queue.after(ms, repair);
    lastRepairMs = Math.max(lastRepairMs, queue.now + ms);
  };
  if (isManual) world.run(3000);
  grantByHand(group);
  if (group.untilActive(['paris'], 10_000) === undefined) world.failure ??= 'no first grant';
  for (let count = 0; count < FAILURES_PER_SEED && world.failure === undefined; count += 1) {
    const site = (prng.chance(0.9) && group.holder) || prng.pick(group.sites);
    const { holdMs } = site.times;
    const leadMs = between(prng, 0, 6000);
    const ms = holdMs * between(prng, 0.2, 2);
    for (let left = prng.integer(0, 5); left > 0; left -= 1) {
      queue.after(between(prng, 0, leadMs + ms), () =>
        begin(all, prng.pick(kinds), prng.pick(group.sites), holdMs * between(prng, 0.05, 2)),
      );
    }
    for (const kind of Object.keys(ofHosts).filter(() => hosts.chance(hostShare))) {
      const hit = hosts.chance(0.7) ? site : hosts.pick(group.sites);
      const forMs = holdMs * between(hosts, 0.1, 2);
      queue.after(between(hosts, 0, leadMs + ms), () => begin(ofHosts, kind, hit, forMs));
    }
    world.run(leadMs);
    if (returns.chance(returnShare)) play(group, returns.pick(Object.keys(episodes)), site);
    else {
      begin(siteFailures, prng.pick(Object.keys(siteFailures)), site, ms);
      world.run(ms);
    }
    grantByHand(group);
    group.untilActive(names, holdMs);
  }
  world.run(Math.max(0, lastRepairMs - queue.now) + 1);
  recover(group);
  const { failure, takeovers, confirmations, excused } = world;
  return { failure, takeovers, confirmations, excused, virtualMs: queue.now };
}

function play(group: SimGroup, episode: string, site: SimSite): void {
  const { world } = group;
  const other = world.prng.pick(group.sites.filter((item) => item !== site));
  world.note(() => `-- ${site.name} ${episode}; the other site is ${other.name}`);
  for (const ms of episodes[episode]?.(group, site, other) ?? []) world.run(ms);
}

/** If no site runs the resource, a person grants a manual or revoked ticket on the first site that accepts it. */
function grantByHand({ holder, isManual, sites }: SimGroup): void {
  if (holder !== undefined) return;
  sites.some((site) => (isManual || site.record?.last?.end?.isRevoked) && site.grant());
}

/** After the last repair the resource runs on one site and stays there, and the logs are at rest. */
function recover(group: SimGroup): void {
  const { world, sites } = group;
  const endMs = world.queue.now + RECOVERY_MS;
  const mark = (): string => [group.holder?.name, ...sites.map(({ index }) => index)].join();
  while (world.failure === undefined) {
    grantByHand(group);
    const before = mark();
    world.run(20_000);
    if (group.holder !== undefined && mark() === before) return;
    if (world.queue.now > endMs) world.failure ??= `no rest after the last repair: ${mark()}`;
  }
}
