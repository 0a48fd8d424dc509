/* Sites and arbiters that return after `--is-off`, from a snapshot or set up again, and disks of arbiters that fail. */
import { WISH_MS } from '../../../src/features/sites/model/records.ts';
import { between } from '../random-streams.ts';
import type { SimGroup } from './sim-group.ts';
import type { SimSite } from './sim-site.ts';
import type { Fault } from './site-faults.ts';

/** Steps with the time between them, in ms. */
type Story = Generator<number, void, void>;

/** A story begins at a site, usually the holder, and has repaired its faults when it ends. */
type Episode = (group: SimGroup, site: SimSite, other: SimSite) => Story;

/** Until a site that is off counts as silent. */
const NOTICED_MS = 7000;

export const episodes: Readonly<Record<string, Episode>> = {
  *'is off, a person confirms it, and it returns'(group, site, other) {
    const { prng } = group.world;
    const others = [...group.sites, ...group.arbiters].filter((it) => it !== other);
    const lines: (() => void)[] = [];
    if (prng.chance(0.3)) {
      // It begins tenures of which the other site does not hear.
      lines.push(group.cutOff(other.name));
      for (const action of ['revoke', 'grant', 'revoke', 'grant'] as const) {
        site.wish({ action });
        yield action === 'revoke' ? 6000 : 1000;
      }
    }
    const off = prng.chance(0.6) ? others : [site];
    for (const voter of off) voter.powerOff();
    yield NOTICED_MS;
    if (prng.chance(0.7)) lines.push(group.cutOff(other.name));
    yield* confirmation(group, other);
    for (const voter of prng.shuffle(off)) {
      yield between(prng, 0, 3000);
      voter.powerOn();
    }
    if (prng.chance(0.5)) {
      // For a while its ballots arrive, and no answer does.
      for (const repair of lines.splice(0)) repair();
      lines.push(group.cut(group.names, [other.name]));
      yield between(prng, 0, 5000);
      lines.push(group.cutOff(other.name));
    }
    yield site.times.holdMs * between(prng, 0, 3);
    for (const repair of lines) repair();
  },

  *'is cut off, and a person confirms that it is off'(group, site, other) {
    const repair = group.cutOff(site.name, group.world.prng.pick([[other.name], group.names]));
    yield NOTICED_MS;
    yield* confirmation(group, other);
    repair();
  },

  *'passes the ticket on, and the arbiters return from a snapshot'(group, site, other) {
    const { prng } = group.world;
    const restores = group.arbiters.map((arbiter) => arbiter.snapshot());
    yield* move(site, other);
    const lines = [group.cutOff(site.name, [other.name])];
    yield site.times.holdMs * between(prng, 0, 1.5);
    if (prng.chance(0.5)) lines.push(group.cutOff(other.name));
    for (const restore of restores) restore();
    for (const arbiter of group.arbiters) arbiter.powerOn();
    yield site.times.holdMs * between(prng, 0.2, 2);
    for (const repair of lines) repair();
  },

  *'passes the ticket on, and returns from a snapshot'(group, site, other) {
    const { prng } = group.world;
    const restore = site.snapshot();
    yield* move(site, other);
    if (prng.chance(0.3)) yield* move(other, site);
    const arbiters = group.arbiters.map(({ name }) => name);
    const lines = prng.chance(0.5) ? [group.cutOff(other.name, arbiters)] : [];
    yield site.times.holdMs * between(prng, 0, 2);
    if (prng.chance(0.7)) lines.push(group.cutOff(site.name, [other.name]));
    group.replaceDisk(site, restore);
    yield site.times.holdMs * between(prng, 0.2, 2);
    for (const repair of lines) repair();
  },

  *'is cut off while the arbiters cannot write'(group, site, other) {
    const { holdMs } = site.times;
    for (const arbiter of group.arbiters) arbiter.writeErrors = 1;
    const repairs = [group.cutOff(site.name), group.cutOff(site.name, [other.name])];
    yield holdMs + between(group.world.prng, 0, 10_000);
    for (const repair of repairs) {
      repair();
      yield holdMs / 2;
    }
    for (const arbiter of group.arbiters) arbiter.writeErrors = 0;
  },

  *'is set up again'(group, site) {
    group.replaceDisk(site, () => site.rebuild());
    for (const peer of group.sites) peer.trust(site.name);
    yield site.times.holdMs * between(group.world.prng, 0.2, 2);
  },
};

function* move(from: SimSite, to: SimSite): Story {
  from.wish({ action: 'move', to: to.name, isForced: true });
  yield 8000;
}

/**
 * A person runs `ticket grant --is-off` for the silent clusters, and the command lasts until the site has the ticket. Two
 * sites are excused if a confirmed one was running meanwhile; or if the command has warned, unless all other voters were off.
 */
function* confirmation(group: SimGroup, site: SimSite): Story {
  const { world } = group;
  const asked = site.confirmSilentSites();
  if (asked === undefined) return;
  const { off, isWarned, isManual } = asked;
  world.note(() => `-- ${site.name}: --is-off ${off}${isWarned ? ', with the warning' : ''}`);
  world.confirmations += 1;
  const voters = [...group.sites, ...group.arbiters].filter(
    (it) => it !== site && site.voters.includes(it.name),
  );
  const before = site.record?.last;
  const isGranted = (): boolean =>
    site.record?.last !== before && site.record?.claim?.phase === 'holding';
  for (let ms = 0; ms <= WISH_MS + 100; ms += 50) {
    if (voters.some(({ name, isOn }) => isOn && off.includes(name))) group.excuse('false');
    // A site with an earlier confirmation in its log needs no majority either.
    const runsAlone = group.sites.some((it) => it !== site && it.needsNoMajority);
    const isExposed = isManual || runsAlone || voters.some(({ isOn }) => isOn);
    if (isWarned && isExposed) group.excuse('warned');
    if (isGranted()) return;
    yield 50;
  }
}

/** What happens to the disks of arbiters meanwhile. */
export const diskTroubles: Readonly<Record<string, Fault>> = {
  'sees an arbiter return from a snapshot'({ world, arbiters }) {
    const arbiter = world.prng.pick(arbiters.slice(0, 2));
    const restore = arbiter.snapshot();
    return () => {
      restore();
      arbiter.powerOn();
    };
  },
  'sees write errors on an arbiter'({ world: { prng }, arbiters }) {
    const arbiter = prng.pick(arbiters.slice(0, 2));
    arbiter.writeErrors = prng.pick([0.3, 1]);
    return () => Object.assign(arbiter, { writeErrors: 0 });
  },
  'sees an arbiter restart with a damaged file'({ world: { prng }, arbiters }) {
    const arbiter = prng.pick(arbiters.slice(0, 2));
    arbiter.powerOff();
    arbiter.damageFile(prng);
    arbiter.powerOn();
    return undefined;
  },
};
