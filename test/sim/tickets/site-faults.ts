import { sortedTexts } from '../../../src/base/order.ts';
import { between } from '../random-streams.ts';
import type { SimGroup } from './sim-group.ts';
import type { SimSite } from './sim-site.ts';

type Repair = (() => void) | undefined;
/** Begins a fault at a site. `ms`: the time until its repair. */
export type Fault = (group: SimGroup, site: SimSite, ms: number) => Repair;

const everyone = ({ world }: SimGroup): readonly string[] => [...world.voters.keys()];

/** Each takes a site away from the others. */
export const siteFailures: Readonly<Record<string, Fault>> = {
  'loses power'(_group, site) {
    site.powerOff();
    return () => site.powerOn();
  },
  'is cut off': (group, site) => group.cutOff(site.name),
  'is cut off while its stop hangs'(group, site) {
    const repair = group.cutOff(site.name);
    const unstick = stickStops(group, site);
    return () => {
      repair();
      unstick();
    };
  },
  'cannot send': (group, site) => group.cut([site.name], everyone(group)),
  'cannot receive': (group, site) => group.cut(everyone(group), [site.name]),
  'reaches only the replaced leader of another cluster'(group, site, ms) {
    const other = group.world.prng.pick(group.sites.filter((item) => item !== site));
    other.changeLeader(500, ms, site.name);
    return group.cutOff(
      site.name,
      everyone(group).filter((name) => name !== other.name),
    );
  },
  'loses power, and returns while a vote for its successor is written'(group, site, ms) {
    const { queue } = group.world;
    const ambush = (voter: SimSite) => (successor: string) => {
      voter.onNewVote = undefined;
      voter.changeLeader(500, 0);
      queue.after(ms, group.cutOff(successor));
      site.powerOn();
    };
    site.powerOff();
    for (const voter of group.sites) voter.onNewVote = ambush(voter);
    return () => {
      for (const voter of group.sites) voter.onNewVote = undefined;
      site.powerOn();
    };
  },
  'has no leader'(_group, site, ms) {
    site.changeLeader(ms, 0);
    return undefined;
  },
};

function stickStops({ world }: SimGroup, { nodes }: SimSite): () => void {
  const set = (isStuck: boolean, hangsAtDeadline: boolean): void => {
    for (const node of nodes) Object.assign(node, { isStuck, hangsAtDeadline });
  };
  set(true, world.prng.chance(0.7));
  return () => set(false, false);
}

/** What else happens meanwhile, at any site. */
export const troubles: Readonly<Record<string, Fault>> = {
  'changes its leader'({ world: { prng } }, site, ms) {
    site.changeLeader(between(prng, 100, 2000), prng.pick([0, ms, 3 * ms]));
    return undefined;
  },
  'commits nothing'(_group, site, ms) {
    site.stick(ms);
    return undefined;
  },
  'loses a line': (group, site) =>
    group.cutOff(site.name, [group.world.prng.pick(group.electorate.voters)]),
  'loses a line in one direction': (group, site) =>
    group.cut([site.name], [group.world.prng.pick(group.electorate.voters)]),
  'has stops that hang': stickStops,
  'restarts its agents'({ world: { prng } }, site) {
    for (const node of site.nodes) node.crashAgent(prng.pick([50, 500, 4000, 20_000]));
    return undefined;
  },
  'loses a node'({ world }, site) {
    const node = world.prng.pick(site.nodes);
    node.powerOff();
    if (site.isOn) node.powerOn();
    return undefined;
  },
  'is slow inside'(_group, site) {
    site.delayMaxMs = 1500;
    return () => Object.assign(site, { delayMaxMs: 5 });
  },
  'has old data'(_group, site) {
    site.unfit = 'it is behind';
    return () => Object.assign(site, { unfit: undefined });
  },
  'sees slow lines'({ world }) {
    Object.assign(world, { delayMaxMs: 2400, lateShare: 0.1 });
    return () => Object.assign(world, { delayMaxMs: 100, lateShare: 0 });
  },
  'sees an arbiter restart'({ world, arbiters }) {
    const arbiter = world.prng.pick(arbiters.slice(0, 2));
    arbiter.powerOff();
    world.queue.after(world.prng.pick([100, 1000, 30_000]), () => arbiter.powerOn());
    return undefined;
  },
  'sees an arbiter lose its disk'({ arbiters: [arbiter] }) {
    arbiter?.loseDisk();
    arbiter?.powerOn();
    return undefined;
  },
  'asks for a move'({ world, sites }, site) {
    site.wish({
      action: 'move',
      to: world.prng.pick(sites).name,
      isForced: world.prng.chance(0.3),
    });
    return undefined;
  },
  'asks for a grant'(_group, site) {
    site.wish({ action: 'grant' });
    return undefined;
  },
  'changes its times'({ world: { prng } }, site) {
    const stopWithinMs = prng.pick([1000, 5000, 20_000]);
    site.configure({ profile: prng.pick(['default', 'fast'] as const), stopWithinMs });
    return undefined;
  },
  'makes the ticket manual for a while'(_group, site) {
    site.configure({ failover: 'manual' });
    return () => site.configure({ failover: 'automatic' });
  },
  'replaces the arbiters before the others do'(group, site) {
    const { voters, clusters } = group.electorate;
    const unused = group.arbiters.map(({ name }) => name).filter((name) => !voters.includes(name));
    const count = Math.max(1, voters.length - clusters.length);
    group.electorate = { clusters, voters: sortedTexts([...clusters, ...unused.slice(0, count)]) };
    site.configure({}, group.electorate);
    return () => {
      for (const other of group.sites) other.configure({}, group.electorate);
    };
  },
};
