import { describe, expect, it } from 'vitest';
import { problemsOf } from '../../../src/api/problems.ts';
import { defaultNode } from '../../../src/model/config.ts';
import { primitiveOf, resourceId } from '../../../src/model/ids.ts';
import { withSwitch } from '../../../src/model/resources/resource-switch.ts';
import { configOf } from '../../cli/support/status-fixture.ts';
import { HandoverKernel } from '../features/handover.ts';
import type { Host } from '../host.ts';
import { Cluster, type ClusterShape, statusOf } from '../support/cluster.ts';

const web = resourceId('web');
const kernelOf = (host: Host) => host.ports.of(HandoverKernel);

/** A site whose owner has three connections. */
class Site extends Cluster {
  readonly former: Host;
  readonly next: Host;

  constructor(group = 'warm-standby: true', shape: ClusterShape = {}, more = '') {
    const { resources, rules } = configOf(`cluster: demo
resources:
  vip: { agent: address, with: { ip: 10.9.0.1/16 } }
  web: { agent: "systemd:nginx" }
${more || `groups: { front: { members: [vip, web], ${group} } }`}
`);
    super({ nodes: 3, resources, rules, ...shape });
    this.start();
    this.former = this.ownerOf('vip');
    this.next = this.otherThan(this.former);
    for (const host of this.simulation.hosts) kernelOf(host).connections = 0;
    kernelOf(this.former).connections = 3;
  }

  /** The kinds of duties of the former owner and of the next one. */
  get duties(): string {
    const kindsOn = (host: Host) => kernelOf(host).duties.map(({ kind }) => kind);
    return [this.former, this.next].map((host) => kindsOn(host).join('+') || '-').join(' ');
  }

  hasServer({ index }: Host): boolean {
    return this.simulation.world.running(index).some((it) => primitiveOf(it) === web);
  }

  order(request: object): void {
    const answer = this.askAndWait(this.next.index, { by: 'test', ...request } as never, 5000);
    expect(answer).toMatchObject({ kind: 'done' });
  }

  move(to: Host = this.next): void {
    this.order({ kind: 'move', resource: 'vip', to: to.id });
  }

  standby(): void {
    this.configure(() => ({ nodes: { [this.former.id]: { ...defaultNode, standby: true } } }));
  }

  expectRest(): void {
    for (const host of this.simulation.hosts.filter(({ agent }) => agent !== undefined)) {
      expect(kernelOf(host).duties).toEqual([]);
      expect(statusOf(this, host).handovers).toBeUndefined();
    }
  }
}

const farm = 'clones: { webs: { of: web } }\nrules: [{ together: { dependent: vip, with: webs } }]';
const causes: Record<string, (site: Site) => void> = {
  'a standby': (site) => site.standby(),
  'a shutdown': (site) => site.askAndWait(site.former.index, { kind: 'leave', by: 'test' }, 5000),
  'a rolling restart': (site) => site.order({ kind: 'restart', resource: web }),
};

describe.each([
  ['a warm standby', ''],
  ['a clone', farm],
])('the address of %s', (_, more) => {
  const handedOver = (cause: (site: Site) => void) => {
    const site = new Site(undefined, { nodes: 2 }, more);
    const { things } = site.simulation.world.kernel(site.former.index);
    const server = [...things.values()].find(({ instance }) => primitiveOf(instance) === web);
    cause(site);
    site.run(15_000);
    expect(site.ownerOf('vip')).toBe(site.next);
    expect(site.duties).toBe('keep pass');
    return { site, hasSameServer: () => [...things.values()].some((it) => it === server) };
  };

  it.each(Object.entries(causes))('is handed over in %s, before its server stops', (_, cause) => {
    const { site, hasSameServer } = handedOver(cause);
    expect(hasSameServer()).toBe(true);
    expect(problemsOf(statusOf(site, site.next)).map(({ text }) => text)).toContainEqual(
      expect.stringContaining(`${site.former.id} finishes 3 connections of vip, for at most`),
    );
    kernelOf(site.former).connections = 0;
    site.run(1000);
    expect(hasSameServer()).toBe(false);
    site.expectRest();
    expect(kernelOf(site.former).resets).toEqual([]);
  });

  it('is handed over in a failback', () => {
    handedOver((site) => {
      const rule = `cluster: demo\nresources: { vip: { agent: "systemd:a" } }
rules: [{ prefer: { resource: vip, node: ${site.next.id} } }]`;
      site.configure(({ rules }) => ({ rules: [...rules, ...configOf(rule).rules] }));
    });
  });

  it('has its rest reset at the limit, after the stop of its server', () => {
    const { site } = handedOver((it) => it.standby());
    const kernel = kernelOf(site.former);
    expect(site.simulation.waitFor(16_000, () => kernel.resets.length > 0, 1)).toBe(true);
    expect(site.hasServer(site.former)).toBe(false);
    site.run(1000);
    site.expectRest();
  });
});

describe.each([
  ['a warm standby', ''],
  ['a clone', farm],
])('the draining server of %s', (_, more) => {
  const draining = (cause: (site: Site) => void) => {
    const site = new Site(undefined, { nodes: 2 }, more);
    const { things } = site.simulation.world.kernel(site.former.index);
    const server = [...things.values()].find(({ instance }) => primitiveOf(instance) === web);
    cause(site);
    site.run(15_000);
    expect(site.duties).toBe('keep pass');
    return { site, hasSameServer: () => [...things.values()].some((it) => it === server) };
  };

  it.each(Object.entries(causes))('has no order to stop in %s', (_, cause) => {
    const { site } = draining(cause);
    expect(statusOf(site, site.next).facts.orders).toEqual([]);
  });

  it('gets the address back if the restarted server dies for good, and is not restarted', () => {
    const { site, hasSameServer } = draining(causes['a rolling restart']);
    const { world } = site.simulation;
    const killNext = () => {
      for (const it of world.running(site.next.index).filter((id) => primitiveOf(id) === web))
        world.kill(site.next.index, it, true);
      return site.ownersOf('vip').includes(site.former.index);
    };
    expect(site.simulation.waitFor(8000, killNext, 1)).toBe(true);
    site.simulation.waitFor(40_000, () => killNext() && false, 10);
    expect([site.ownerOf('vip'), hasSameServer()]).toEqual([site.former, true]);
  });

  it('keeps running if the standby is taken back', () => {
    const { site, hasSameServer } = draining(causes['a standby']);
    site.configure(() => ({ nodes: {} }));
    site.run(20_000);
    expect(hasSameServer()).toBe(true);
    site.expectRest();
  });
});

describe('a handover', () => {
  it('of a node without connections waits for nothing', () => {
    const site = new Site();
    kernelOf(site.former).connections = 0;
    site.standby();
    site.simulation.waitFor(
      5000,
      () => !site.hasServer(site.former) || !!site.ownersOf('vip').includes(site.next.index),
      1,
    );
    expect(site.hasServer(site.former)).toBe(true);
    site.run(500);
    expect(site.hasServer(site.former)).toBe(false);
  });

  it('resets its clients if the address is stopped', () => {
    const site = new Site();
    site.move();
    site.run(2000);
    site.configure((config) =>
      withSwitch(config, { resource: resourceId('front'), stopped: true, by: 'test' }),
    );
    site.run(5000);
    expect(kernelOf(site.former).resets).toHaveLength(1);
    site.expectRest();
  });

  it('passes packets only to older owners, also after a move back', () => {
    const site = new Site();
    const third = site.otherThan(site.former, site.next);
    const formersOf = (host: Host) =>
      kernelOf(host).duties.flatMap((duty) => (duty.kind === 'pass' ? duty.formers : []));
    for (const host of [site.next, third, site.former]) {
      kernelOf(host).connections = 1;
      site.move(host);
      site.run(2000);
    }
    expect([site.former, third, site.next].map(formersOf)).toEqual([
      [third.id, site.next.id],
      [site.next.id],
      [],
    ]);
    expect(kernelOf(site.former).duties).toMatchObject([{ kind: 'pass', hasOwn: true }]);
  });

  it.each([
    ['former', 'fails'],
    ['former', 'hangs'],
    ['next', 'fails'],
    ['next', 'hangs'],
  ] as const)('becomes a plain move if the host of the %s owner %s', (which, manner) => {
    const site = new Site();
    kernelOf(site[which]).manner = manner;
    site.standby();
    site.run(manner === 'fails' ? 1000 : 3000);
    expect(site.ownersOf('vip')).toHaveLength(1);
    expect(site.hasServer(site.former)).toBe(false);
    site.expectRest();
  });

  it.each(['former', 'next'] as const)('ends with the lease of the %s owner', (which) => {
    const site = new Site();
    site.move();
    site.run(2000);
    site.faults.isolate(site[which].index);
    site.run(2000);
    expect(site.duties).toBe('- -');
    expect(site.ownersOf('vip')).toHaveLength(1);
  });

  it('does not keep the server of an update from a failover', () => {
    const site = new Site(undefined, { nodes: 2 });
    if (site.next === site.leader()) {
      site.move();
      kernelOf(site.former).connections = 0;
      site.run(2000);
    }
    const owner = site.ownerOf('vip');
    kernelOf(owner).connections = 3;
    site.order({ kind: 'restart', resource: web });
    site.run(15_000);
    expect(site.ownerOf('vip')).not.toBe(owner);
    site.ownerOf('vip').powerOff();
    site.untilActive(['vip'], 2000);
  });

  const server = (site: Site) =>
    site.simulation.world.running(site.former.index).filter((it) => primitiveOf(it) === web);
  it.each<[string, string, ClusterShape, (site: Site) => void]>([
    ['with drain: 0s', 'warm-standby: true, drain: 0s', {}, (site) => site.standby()],
    ['before the end of an upgrade', 'warm-standby: true', { level: 19 }, (it) => it.standby()],
    [
      'for a stop',
      'warm-standby: true',
      {},
      (site) =>
        site.configure((config) =>
          withSwitch(config, { resource: resourceId('front'), stopped: true, by: 'test' }),
        ),
    ],
    [
      'after a failure',
      'warm-standby: true, restarts: 0',
      {},
      (site) => {
        for (const it of server(site)) site.simulation.world.kill(site.former.index, it, true);
      },
    ],
  ])('does not begin %s', (_, group, shape, act) => {
    const site = new Site(group, shape);
    act(site);
    expect(site.simulation.waitFor(3000, () => site.duties !== '- -', 1)).toBe(false);
    expect(site.ownersOf('vip')).not.toContain(site.former.index);
  });
});

describe('an address without a server in the configuration', () => {
  const alone = (settings: string) =>
    new Site(undefined, {}, `groups: { front: { members: [vip], overlap: allowed${settings} } }`);

  it('moves without a handover, although it may overlap', () => {
    const site = alone('');
    site.move();
    expect(site.simulation.waitFor(3000, () => site.duties !== '- -', 1)).toBe(false);
    expect(site.ownerOf('vip')).toBe(site.next);
    site.expectRest();
  });

  it('is handed over with drain', () => {
    const site = alone(', drain: 30s');
    site.move();
    site.run(3000);
    expect(site.duties).toBe('keep pass');
  });

  // An older release begins such a handover too.
  it('has its clients reset if only the former owner wants a handover', () => {
    const site = alone(', drain: 30s');
    const third = site.otherThan(site.former, site.next);
    site.move();
    site.run(2000);
    const { resources } = configOf(`cluster: demo
resources:
  vip: { agent: address, with: { ip: 10.9.0.1/16 } }
  web: { agent: "systemd:nginx" }
groups: { front: { members: [vip], overlap: allowed } }`);
    site.configure(() => ({ resources }));
    site.run(1000);
    expect(site.duties).toBe('keep pass');
    site.move(third);
    site.run(3000);
    expect(site.ownerOf('vip')).toBe(third);
    expect(kernelOf(site.former).resets).toHaveLength(1);
    site.expectRest();
  });
});

describe('a service that runs only once', () => {
  it('stops after its requests, and no client is refused until it runs again', () => {
    const site = new Site('drain: 10s');
    site.move();
    site.run(5000);
    expect([site.duties, site.hasServer(site.former)]).toEqual(['close -', true]);
    expect(problemsOf(statusOf(site, site.next))).toContainEqual(
      expect.objectContaining({
        severity: 'warning',
        text: expect.stringContaining('new clients wait'),
      }),
    );
    kernelOf(site.former).connections = 0;
    const isUnguarded = () =>
      site.simulation.hosts.some(
        (host) =>
          site.ownersOf('vip').includes(host.index) &&
          !site.hasServer(host) &&
          kernelOf(host).duties.length === 0,
      );
    expect(site.simulation.waitFor(2000, isUnguarded, 1)).toBe(false);
    expect(site.ownerOf('web')).toBe(site.next);
    site.expectRest();
  });

  it('holds the clients of each of its addresses', () => {
    const more = `  vip2: { agent: address, with: { ip: 10.9.0.2/16 } }
groups: { front: { members: [vip, vip2, web], drain: 10s } }`;
    const site = new Site('', {}, more);
    site.move();
    site.run(5000);
    expect([site.duties, site.hasServer(site.former)]).toEqual(['close+close -', true]);
    kernelOf(site.former).connections = 0;
    site.run(2000);
    expect(site.ownerOf('web')).toBe(site.next);
    site.expectRest();
  });

  it('waits 2 s for them by default, and 1 s more with its address', () => {
    const site = new Site('');
    site.move();
    site.run(1900);
    expect(site.hasServer(site.former)).toBe(true);
    site.run(2000);
    expect(site.ownerOf('web')).toBe(site.next);
  });
});
