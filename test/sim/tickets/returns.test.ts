import { describe, expect, test } from 'vitest';
import { type GroupShape, SimGroup } from './sim-group.ts';
import type { SimSite } from './sim-site.ts';
import { TicketWorld } from './ticket-world.ts';

const automatic: GroupShape = { clusters: 2, arbiters: 1 };
const manual: GroupShape = { clusters: 2, arbiters: 0, ticket: { failover: 'manual' } };

interface Scene {
  readonly group: SimGroup;
  readonly paris: SimSite;
  readonly oslo: SimSite;
  /** Lets time pass, and returns the sites that are active then. Fails if two ever were. */
  activeAfter(ms: number): readonly string[];
}

/** paris has had the ticket for longer than a takeover. */
function running(shape: GroupShape): Scene {
  const group = new SimGroup(new TicketWorld(1), shape);
  const activeAfter = (ms: number): readonly string[] => {
    group.world.run(ms);
    expect(group.world.failure).toBeUndefined();
    return group.world.activeSites;
  };
  activeAfter(3000);
  group.site('paris').grant();
  expect(activeAfter(60_000)).toEqual(['paris']);
  return { group, paris: group.site('paris'), oslo: group.site('oslo'), activeAfter };
}

function switchOff({ group, paris }: Scene): () => void {
  const off = [paris, ...group.arbiters];
  for (const voter of off) voter.powerOff();
  return () => {
    for (const voter of off) voter.powerOn();
  };
}

describe('after a true --is-off', () => {
  test('the site and the arbiter return without a line to the new holder, and start nothing', () => {
    const scene = running(automatic);
    const { group, paris, oslo, activeAfter } = scene;
    const switchOn = switchOff(scene);
    const repair = group.cutOff('oslo');
    activeAfter(7000);
    expect(oslo.confirmSilentSites()).toMatchObject({ off: ['paris'], isWarned: true });
    activeAfter(2000);
    switchOn();
    expect(activeAfter(600_000)).toEqual(['oslo']);
    expect([paris.record?.isUninformed, paris.grant()]).toEqual([true, false]);
    repair();
    expect(activeAfter(5000)).toEqual(['oslo']);
    expect([paris.record?.isUninformed, oslo.record?.claim?.off]).toEqual([undefined, []]);
  });

  test('the site does not get the ticket back because it has begun more tenures', () => {
    const scene = running(automatic);
    const { group, paris, oslo, activeAfter } = scene;
    const repair = group.cutOff('oslo');
    for (const action of ['revoke', 'grant', 'revoke', 'grant'] as const) {
      paris.wish({ action });
      activeAfter(7000);
    }
    expect([paris.record?.last?.epoch, oslo.record?.last?.epoch]).toEqual([3, 1]);
    const switchOn = switchOff(scene);
    oslo.confirmSilentSites();
    expect(activeAfter(2000)).toEqual(['oslo']);
    repair();
    switchOn();
    expect(activeAfter(120_000)).toEqual(['oslo']);
  });

  test('with a majority there is no warning, and the new holder needs that majority', () => {
    const { group, paris, oslo, activeAfter } = running(automatic);
    paris.powerOff();
    activeAfter(7000);
    expect(oslo.confirmSilentSites()?.isWarned).toBe(false);
    expect(activeAfter(2000)).toEqual(['oslo']);
    group.cutOff('oslo');
    paris.powerOn();
    expect(activeAfter(90_000)).toEqual(['paris']);
  });

  test('of two sites that each got the ticket so, the later one keeps it', () => {
    const { group, paris, oslo, activeAfter } = running(manual);
    paris.powerOff();
    activeAfter(1_200_000);
    oslo.confirmSilentSites();
    expect(activeAfter(2000)).toEqual(['oslo']);
    oslo.powerOff();
    group.replaceDisk(paris, () => Object.assign(paris.state, { records: new Map() }));
    activeAfter(10_000);
    paris.confirmSilentSites();
    expect(activeAfter(7000)).toEqual(['paris']);
    oslo.powerOn();
    expect(activeAfter(30_000)).toEqual(['paris']);
  });
});

test('a false --is-off has no effect while the arbiter hears that site', () => {
  const { group, oslo, activeAfter } = running(automatic);
  group.cutOff('oslo', ['paris']);
  activeAfter(7000);
  expect(oslo.confirmSilentSites()?.off).toEqual(['paris']);
  expect(activeAfter(60_000)).toEqual(['paris']);
});

test('a site that has waited for the other cluster takes the ticket after --is-off', () => {
  const scene = running(automatic);
  scene.oslo.powerOff();
  switchOff(scene)();
  expect(scene.activeAfter(120_000)).toEqual([]);
  expect(scene.paris.confirmSilentSites()?.isWarned).toBe(true);
  expect(scene.activeAfter(2000)).toEqual(['paris']);
});

describe('while the other cluster is down', () => {
  test('the holder keeps the ticket through a restart of the arbiter and a new leader', () => {
    const { group, paris, oslo, activeAfter } = running(automatic);
    oslo.powerOff();
    activeAfter(10_000);
    const before = paris.record;
    for (const arbiter of group.arbiters) arbiter.powerOff();
    for (const arbiter of group.arbiters) arbiter.powerOn();
    paris.changeLeader(500, 0);
    expect([activeAfter(120_000), paris.record]).toEqual([['paris'], before]);
  });

  test('the holder takes it again by itself after its own restart', () => {
    const { paris, oslo, activeAfter } = running(automatic);
    oslo.powerOff();
    paris.powerOff();
    paris.powerOn();
    expect(activeAfter(paris.times.holdMs + 8000)).toEqual(['paris']);
  });
});

test.each([false, true])(
  'an arbiter from a snapshot gives no site the ticket too early (holder cut off: %s)',
  (isCutOff) => {
    const { group, paris, activeAfter } = running(automatic);
    const restores = group.arbiters.map((arbiter) => arbiter.snapshot());
    paris.wish({ action: 'move', to: 'oslo' });
    activeAfter(8000);
    group.cutOff('paris', ['oslo']);
    activeAfter(60_000);
    if (isCutOff) group.cutOff('oslo');
    for (const restore of restores) restore();
    for (const arbiter of group.arbiters) arbiter.powerOn();
    expect(activeAfter(paris.times.holdMs - 1000)).not.toContain('paris');
    expect(activeAfter(10_000)).toEqual([isCutOff ? 'paris' : 'oslo']);
  },
);

describe('a site that has forgotten its manual ticket', () => {
  test.each(['paris', 'oslo'])('was set up again: %s can be granted it', (name) => {
    const { group, paris, oslo, activeAfter } = running(manual);
    group.replaceDisk(paris, () => paris.rebuild());
    oslo.trust('paris');
    expect(activeAfter(10_000)).toEqual([]);
    expect(group.site(name).grant()).toBe(true);
    expect(activeAfter(2000)).toEqual([name]);
  });

  test('is back at a snapshot from before the grant: the other site can be granted it', () => {
    const { group, paris, oslo, activeAfter } = running(manual);
    const restore = oslo.snapshot();
    paris.wish({ action: 'move', to: 'oslo' });
    expect(activeAfter(10_000)).toEqual(['oslo']);
    group.replaceDisk(oslo, restore);
    expect(activeAfter(10_000)).toEqual([]);
    expect(paris.grant()).toBe(true);
    expect(activeAfter(2000)).toEqual(['paris']);
  });
});

test('a site that was set up again takes its automatic ticket only if its data is fit', () => {
  const { group, paris, oslo, activeAfter } = running(automatic);
  paris.unfit = 'it has no data';
  group.replaceDisk(paris, () => paris.rebuild());
  oslo.trust('paris');
  expect(activeAfter(90_000)).toEqual(['oslo']);
});
