import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { missingConnections } from '../../src/model/network/connections.ts';
import type { Host } from '../lab/host.ts';
import { inFamily } from '../lab/ip-family.ts';
import type { ObserverHandle } from '../lab/observer-handle.ts';
import { floatingIp, holdfast, TestCluster, webConfig } from './cluster.ts';

/** The client of the lab is on the path of the floating address. */
const gateway = inFamily('10.77.0.254');

describe('a node loses a connection of the floating address, and keeps its other path', () => {
  let cluster: TestCluster;
  let observer: ObserverHandle;
  let since = 0;

  beforeAll(async () => {
    const config = inFamily(webConfig('default')).replace(
      'options: {',
      `options: { reach: ${gateway},`,
    );
    cluster = await TestCluster.up({ name: `reach-${process.pid % 100_000}`, config });
  });
  afterAll(() => cluster?.down());
  beforeEach(async () => {
    await untilConnected();
    since = await cluster.lastEvent();
    observer = await cluster.lab.observe({ address: inFamily(floatingIp) });
    await observer.waitForAnswer();
  });
  afterEach(() => cluster.lab.heal());

  /** No node reports a missing connection, and nothing is left to do. */
  async function untilConnected(): Promise<void> {
    await cluster.until('all connections are steady', ({ facts }) =>
      facts.members.every(({ attributes }) => missingConnections(attributes).length === 0),
    );
    await cluster.untilCalm();
  }

  /** Resources that were started, stopped or moved, and nodes that were lost. */
  async function changes(): Promise<readonly string[]> {
    const events = await cluster.events(undefined, since);
    return events
      .map(({ what }) => what.kind as string)
      .filter((kind) => /ordered|lost|failed/.test(kind));
  }

  async function untilMovedFrom(active: Host): Promise<Host> {
    const { host } = await observer.waitForAnswer({ notFrom: active.name });
    return cluster.host(host);
  }

  it('an unplugged cable: another node answers, and nothing goes back', async () => {
    const active = await cluster.activeHost();
    await cluster.lab.cut(active.name, 0);
    await observer.waitForAnswer({ notFrom: active.name });
    const status = await cluster.until('it is reported', ({ facts }) =>
      facts.members.some(({ attributes }) => attributes?.['carrier-net0'] === 'down'),
    );
    expect(status.facts.members.every(({ presence }) => presence === 'joined')).toBe(true);
    const next = await cluster.activeHost('ip');
    const why = await holdfast(next, ['why', 'ip']);
    expect(why).toContain(`no carrier on net0 of ${active.name}`);
    expect(await holdfast(next, ['status', '--all'])).toContain(`net0 of ${active.name} has no`);
    since = await cluster.lastEvent();
    await cluster.lab.heal();
    await untilConnected();
    expect(await changes()).toEqual([]);
    expect((await observer.stop()).overlaps).toEqual([]);
  });

  it('a switch that restarts: nothing moves and nothing restarts', async () => {
    const { hosts } = cluster.lab;
    for (const host of hosts) await cluster.lab.cut(host.name, 0);
    await cluster.until('all nodes report it', ({ facts }) =>
      facts.members.every(({ attributes }) => attributes?.['carrier-net0'] === 'down'),
    );
    for (const host of hosts) await cluster.lab.heal(host.name);
    const { host } = await observer.waitForAnswer();
    await untilConnected();
    expect(await changes()).toEqual([]);
    expect((await cluster.activeHost()).name).toBe(host);
    await observer.stop();
  });

  it('a fault behind the switch: the node that does not reach the gateway gives the address away', async () => {
    const active = await cluster.activeHost();
    // The carrier remains.
    await cluster.lab.cut(active.name, 0, { direction: 'in' });
    const next = await untilMovedFrom(active);
    const why = await holdfast(next, ['why', 'ip']);
    expect(why).toContain(`${active.name} does not reach the addresses in reach`);
    expect(await holdfast(next, ['status', '--all'])).toContain(`does not reach ${gateway}`);
    await observer.stop();
  });
});
