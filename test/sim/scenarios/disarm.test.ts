import { describe, expect, it } from 'vitest';
import { problemsOf } from '../../../src/api/problems.ts';
import { defaultNode } from '../../../src/model/config.ts';
import { instanceId } from '../../../src/model/ids.ts';
import { primitivesOf } from '../../../src/model/resources/resources.ts';
import { grayFaults } from '../gray-faults.ts';
import type { Host } from '../host.ts';
import { primitive } from '../sample-cluster.ts';
import { services, statusOf } from '../support/cluster.ts';
import { Disarmable, resources } from '../support/disarmed.ts';

const manager = 'pacemaker';
const allOn = (node: string): readonly string[] => [`db ${node}`, `vip ${node}`, `web ${node}`];

/** The lease ends what runs on a host, and other hosts take it over. */
function expectProtected(cluster: Disarmable, owner: Host = cluster.ownerOf('web')): void {
  expect(cluster.outside()).toEqual([]);
  cluster.faults.isolate(owner.index);
  cluster.until(() =>
    services.every((it) => cluster.ownersOf(it).some((at) => at !== owner.index)),
  );
  expect(cluster.simulation.world.running(owner.index)).toEqual([]);
}

function codesOn(cluster: Disarmable, host: Host): readonly string[] {
  return problemsOf(statusOf(cluster, host)).map(({ code }) => code);
}

describe('a cluster that watches another manager', () => {
  it.each(['none', 'fencing', 'watchdog', 'pair'] as const)(
    'changes nothing from its first start on, whatever is cut: %s',
    (protection) => {
      const nodes = protection === 'pair' ? 2 : 3;
      const cluster = new Disarmable({ watching: manager, protection, nodes }).startBeside();
      expect(cluster.places()).toEqual(allOn('alpha'));
      expect(codesOn(cluster, cluster.host(1))).toContain('disarmed');
      for (const host of [0, 1]) {
        const heal = cluster.faults.isolate(host);
        cluster.run(12_000);
        heal();
        cluster.run(5000);
      }
      cluster.host(0).killHeart(8000);
      cluster.run(15_000);
      expect(cluster.changes.byCluster).toEqual([]);
      expect(cluster.changes.inWorld).toHaveLength(3);
      expect(cluster.places()).toEqual(allOn('alpha'));
    },
  );

  it('shows where the other manager has moved the services, and takes them over there', () => {
    const cluster = new Disarmable({ watching: manager }).startBeside();
    cluster.stopByHand(cluster.host(0));
    cluster.startByHand(cluster.host(1));
    cluster.run(5000);
    expect(cluster.places()).toEqual(allOn('bravo'));
    // The last move is newer than any probe.
    cluster.stopByHand(cluster.host(1));
    cluster.startByHand(cluster.host(2));
    cluster.changes.clear();
    expect(cluster.request({ kind: 'arm' })).toMatchObject({ kind: 'error' });
    cluster.arm(manager);
    cluster.untilWhole(5000);
    expect(cluster.changes.inWorld).toEqual([]);
    expectProtected(cluster);
  });

  it('does not miss a process that it cannot see, and says that it will start it', () => {
    const more = [...resources, primitive('job', { kind: 'process' })];
    const cluster = new Disarmable({ watching: manager, resources: more }).startBeside();
    expect(codesOn(cluster, cluster.host(1))).not.toContain('resource-not-running');
    expect(cluster.request({ kind: 'adoption' })).toMatchObject({
      adoption: { actions: [{ action: 'start', instance: 'job' }] },
    });
  });

  it('says beforehand that a service on two nodes is restarted', () => {
    const cluster = new Disarmable({ watching: manager }).startBeside();
    cluster.simulation.world.excuse = (_host, instance) => instance === 'db';
    cluster.startByHand(cluster.host(1), ['db']);
    cluster.run(5000);
    const answer = cluster.request({ kind: 'adoption' });
    const found = answer?.kind === 'adoption' ? answer.adoption.found : [];
    expect(found.filter(({ obstacle }) => obstacle !== undefined)).toEqual(
      ['alpha', 'bravo'].map((node) => {
        return { instance: 'db', node, role: 'started', obstacle: 'it runs on alpha and bravo' };
      }),
    );
    cluster.changes.clear();
    cluster.arm(manager);
    cluster.untilWhole(10_000);
    expect(cluster.changes.inWorld.map((it) => it.replace(/ on \d/, ''))).toEqual([
      'db: stop',
      'db: stop',
      'db: start',
    ]);
  });

  it('gives the services back as they run, and needs no heart for them', () => {
    const cluster = new Disarmable({ protection: 'watchdog' }).start();
    cluster.changes.clear();
    cluster.disarm({ manager });
    expect(cluster.outside()).toEqual(services);
    for (const host of cluster.simulation.hosts) host.killHeart(60_000);
    cluster.run(20_000);
    expect(cluster.changes.inWorld).toEqual([]);
  });
});

describe('a service that runs before it is configured', () => {
  it('is taken over without a restart', () => {
    const cluster = new Disarmable({ resources: [] }).start();
    cluster.startByHand(cluster.host(2));
    cluster.changes.clear();
    cluster.configure(() => ({ resources }));
    cluster.untilWhole(5000);
    expect(cluster.changes.inWorld).toEqual([]);
    expectProtected(cluster);
  });
});

describe('a service that a person moves in maintenance', () => {
  it('is shown at its new place, and stays there', () => {
    const cluster = new Disarmable().start();
    const set = (maintenance: boolean): unknown =>
      cluster.configure(({ options }) => ({ options: { ...options, maintenance } }));
    set(true);
    const from = cluster.ownerOf('db');
    const to = cluster.otherThan(from);
    cluster.stopByHand(from, ['db']);
    cluster.startByHand(to, ['db']);
    cluster.run(6000);
    expect(cluster.places()[0]).toBe(`db ${to.id}`);
    cluster.changes.clear();
    set(false);
    cluster.untilWhole(5000);
    expect(cluster.changes.inWorld).toEqual([]);
    expectProtected(cluster, to);
  });
});

describe('a disarmed cluster', () => {
  it('keeps all running while the only switch is away, and is armed by its time only with a quorum', () => {
    const cluster = new Disarmable({ protection: 'watchdog' }).start();
    cluster.changes.clear();
    cluster.disarm({ forMs: 10_000 });
    const heals = [0, 1].map((link) => cluster.faults.cutLink(link));
    cluster.run(30_000);
    expect(cluster.simulation.hosts.map((it) => cluster.disarmed(it)?.phase)).toEqual([
      'on',
      'on',
      'on',
    ]);
    for (const heal of heals) heal();
    cluster.until(() => cluster.disarmed() === undefined);
    cluster.untilWhole(5000);
    expect(cluster.changes.inWorld).toEqual([]);
    expectProtected(cluster);
  });

  it('takes nothing from a node that is cut off at the end of the time', () => {
    const cluster = new Disarmable().start();
    const owner = cluster.ownerOf('web');
    cluster.changes.clear();
    cluster.disarm({ forMs: 5000 });
    const heal = cluster.faults.isolate(owner.index);
    cluster.run(30_000);
    expect(cluster.disarmed()).toMatchObject({ phase: 'ending', unarmed: [owner.id] });
    expect(codesOn(cluster, cluster.otherThan(owner))).toContain('node-unarmed');
    heal();
    cluster.until(() => cluster.disarmed() === undefined);
    cluster.untilWhole(5000);
    expect(cluster.changes.inWorld).toEqual([]);
  });

  it.each(['none', 'fencing'] as const)(
    'recovers a lost node at its end once it is proven off: %s',
    (protection) => {
      const cluster = new Disarmable({ protection }).start();
      const owner = cluster.ownerOf('web');
      cluster.disarm();
      cluster.changes.clear();
      if (protection === 'none') owner.powerOff();
      else cluster.faults.isolate(owner.index);
      cluster.run(8000);
      expect(cluster.changes.byCluster.filter((it) => it.startsWith('fence'))).toEqual([]);
      cluster.arm();
      if (protection === 'none') {
        cluster.run(8000);
        expect(cluster.ownersOf('web')).toEqual([]);
        expect(cluster.request({ kind: 'fence-confirm', node: owner.id })?.kind).toBe('done');
      }
      cluster.until(() => cluster.ownersOf('web').some((host) => host !== owner.index), 30_000);
    },
  );

  it('lets a node that has missed the entry stop its resources, and starts them when it is armed', () => {
    const cluster = new Disarmable().start();
    const owner = cluster.ownerOf('web');
    const heal = cluster.faults.isolate(owner.index);
    cluster.until(() =>
      cluster.reports().some((it) => it?.self !== owner.id && it?.raft.role === 'leader'),
    );
    cluster.request({ kind: 'disarm' }, cluster.otherThan(owner));
    cluster.run(8000);
    expect(cluster.simulation.world.running(owner.index)).toEqual([]);
    heal();
    cluster.run(5000);
    cluster.arm();
    cluster.untilWhole(10_000);
  });
});

it('an address stays away that is stopped while a node with the mark "behind" takes it over', () => {
  const vip = resources.flatMap(primitivesOf).filter(({ id }) => id === 'vip');
  const cluster = new Disarmable().start();
  cluster.configure(() => ({ resources: vip, rules: [] }));
  cluster.until(() => cluster.places().length === 1);
  cluster.disarm();
  const repair = grayFaults['disk hangs'](cluster.simulation, cluster.ownerOf('vip'));
  cluster.configure(() => ({
    resources: vip.map((it) => ({ ...it, meta: { targetRole: 'stopped' } })),
  }));
  cluster.until(() => statusOf(cluster, cluster.leader()).facts.members.some((it) => it.behind));
  repair();
  cluster.run(1000);
  cluster.arm();
  cluster.until(() => cluster.places().length === 0);
  cluster.run(1000);
  expect(cluster.ownersOf('vip')).toEqual([]);
});

it('a node that returns to a disarmed cluster does not list a copy that its lease has ended', () => {
  const clone = {
    kind: 'clone',
    id: 'stores',
    of: primitive('store', { kind: 'ocf', provider: 'sim', type: 'daemon' }),
    maxPerNode: 1,
    meta: {},
  };
  const promotable = { max: 1, maxPerNode: 1 };
  const cluster = new Disarmable().start();
  cluster.configure(() => ({ resources: [{ ...clone, promotable }], rules: [] }));
  cluster.until(() => cluster.places().length === 3);
  const host = cluster.otherThan(cluster.leader());
  const member = () => statusOf(cluster, cluster.leader()).facts.members[host.index];
  const repair = grayFaults['write errors'](cluster.simulation, host);
  cluster.request({ kind: 'cleanup' });
  cluster.until(() => member()?.presence === 'down');
  cluster.disarm();
  repair();
  cluster.until(() => member()?.presence === 'joined');
  cluster.run(500);
  expect(cluster.simulation.world.running(host.index)).toEqual([]);
  expect(statusOf(cluster, host).own?.instances ?? []).toEqual([]);
});

it('ends the watch of a service whose adoption has never reached the log', () => {
  const cluster = new Disarmable().start();
  const owner = cluster.ownerOf('db');
  const isWatched = () => owner.agent?.runner.watched.includes(instanceId('db')) === true;
  cluster.disarm();
  cluster.arm();
  const isAdopting = () => cluster.changes.byCluster.includes(`adopt on ${owner.index}`);
  expect(cluster.simulation.waitFor(10_000, isAdopting, 0.1)).toBe(true);
  const heal = cluster.faults.isolate(owner.index);
  cluster.until(isWatched);
  cluster.simulation.world.kill(owner.index, instanceId('db'), false);
  cluster.run(15_000);
  heal();
  cluster.until(() => cluster.ownersOf('db').length === 1 && cluster.outside().length === 0);
  cluster.until(() => isWatched() === cluster.ownersOf('db').includes(owner.index));
});

describe('the end of plain maintenance', () => {
  function inMaintenance(scope = 'cluster') {
    const web = resources.flatMap(primitivesOf).filter(({ id }) => id === 'web');
    const cluster = new Disarmable().start();
    const { id } = cluster.ownerOf('web');
    const set = (maintenance: boolean) =>
      cluster.configure(({ options }) =>
        scope === 'node'
          ? { nodes: { [id]: { ...defaultNode, maintenance } } }
          : { options: { ...options, maintenance } },
      );
    cluster.configure(() => ({ resources: web, rules: [] }));
    cluster.until(() => cluster.places().length === 1);
    set(true);
    cluster.run(2500);
    return { cluster, end: () => set(false) };
  }

  it.each([
    ['cluster', true],
    ['cluster', false],
    ['node', true],
    ['node', false],
  ])(
    'finds a service that has just been moved by hand (%s; its end was noticed: %s)',
    (scope, isNoticed) => {
      const { cluster, end } = inMaintenance(scope);
      const from = cluster.ownerOf('web');
      cluster.simulation.world.kill(from.index, instanceId('web'), isNoticed);
      cluster.run(200);
      cluster.startByHand(cluster.otherThan(from), ['web']);
      end();
      const isTwice = cluster.simulation.waitFor(
        15_000,
        () => cluster.ownersOf('web').length > 1,
        5,
      );
      expect([isTwice, cluster.simulation.failure]).toEqual([false, undefined]);
      expect([cluster.ownersOf('web').length, cluster.outside()]).toEqual([1, []]);
    },
  );

  it.each(['crash', 'cut'])(
    'restores nothing after a %s that a person has started elsewhere',
    (fault) => {
      const { cluster } = inMaintenance('node');
      const from = cluster.ownerOf('web');
      const to = cluster.otherThan(from);
      const heal = fault === 'cut' ? cluster.faults.isolate(from.index) : from.killHeart(10_000);
      cluster.run(8000);
      cluster.startByHand(to, ['web']);
      heal?.();
      cluster.run(15_000);
      expect(cluster.ownersOf('web')).toEqual([to.index]);
    },
  );

  it('does not count a move by hand as a failure', () => {
    const { cluster } = inMaintenance();
    const from = cluster.ownerOf('web');
    cluster.stopByHand(from, ['web']);
    cluster.startByHand(cluster.otherThan(from), ['web']);
    cluster.run(6000);
    expect(statusOf(cluster, from).facts.failures).toEqual([]);
    expect(codesOn(cluster, from)).not.toContain('resource-failed');
  });

  it('touches no service that has stayed', () => {
    const { cluster, end } = inMaintenance();
    cluster.changes.clear();
    end();
    cluster.run(10_000);
    expect([cluster.changes.inWorld, cluster.outside()]).toEqual([[], []]);
  });
});

describe.each(['web', 'vip'])('%s, left alone and started by hand beside its node', (name) => {
  function leftAlone(scope: string, pauseMaxMs: number) {
    const one = resources.flatMap(primitivesOf).filter(({ id }) => id === name);
    const cluster = new Disarmable().start();
    cluster.configure(({ options }) => ({
      resources: one,
      rules: [],
      options: { ...options, pauseMaxMs },
    }));
    cluster.until(() => cluster.places().length === 1);
    const from = cluster.ownerOf(name);
    cluster.configure(() => {
      if (scope === 'node') return { nodes: { [from.id]: { ...defaultNode, maintenance: true } } };
      return { resources: one.map((it) => ({ ...it, meta: { managed: false } })) };
    });
    cluster.run(2500);
    return { cluster, from, to: cluster.otherThan(from) };
  }

  it('does not continue after its pause', () => {
    const { cluster, from, to } = leftAlone('unmanaged', 120_000);
    const heal = cluster.faults.isolate(from.index);
    cluster.run(10_000);
    expect(cluster.ownersOf(name)).toEqual([]);
    cluster.startByHand(to, [name]);
    cluster.run(3000);
    expect(cluster.places()).toContain(`${name} ${to.id}`);
    heal();
    cluster.run(10_000);
    expect(cluster.ownersOf(name)).toEqual([to.index]);
  });

  it.each(['node', 'unmanaged'])('is not restored when the quorum returns: %s', (scope) => {
    const { cluster, to } = leftAlone(scope, 3000);
    const heals = [0, 1].map((link) => cluster.faults.cutLink(link));
    cluster.run(15_000);
    expect(cluster.ownersOf(name)).toEqual([]);
    cluster.startByHand(to, [name]);
    for (const heal of heals) heal();
    cluster.run(10_000);
    expect(cluster.ownersOf(name)).toEqual([to.index]);
  });

  it('is still observed there', () => {
    const { cluster, from, to } = leftAlone('unmanaged', 3000);
    const heal = cluster.faults.isolate(from.index);
    cluster.run(15_000);
    cluster.startByHand(to, [name]);
    heal();
    cluster.run(10_000);
    cluster.stopByHand(to, [name]);
    cluster.run(5000);
    expect([cluster.places(), cluster.ownersOf(name)]).toEqual([[], []]);
  });
});

it('does not take an address for stopped that is paused during its last probe', () => {
  const cluster = new Disarmable().start();
  const owner = cluster.ownerOf('vip');
  const other = cluster.otherThan(owner);
  cluster.request({ kind: 'transfer-leadership', to: other.id });
  cluster.run(2000);
  // Its agent learns of both phases at once, so it releases nothing.
  owner.stallAgent(2000);
  cluster.request({ kind: 'disarm' }, other);
  cluster.request({ kind: 'arm' }, other);
  cluster.run(300);
  const heals = [0, 1].map((link) => cluster.faults.cutLink(link));
  cluster.run(3000);
  expect(cluster.ownersOf('vip')).toEqual([]);
  cluster.changes.clear();
  for (const heal of heals) heal();
  cluster.until(() => cluster.disarmed() === undefined);
  cluster.run(3000);
  expect(cluster.changes.byCluster.filter((it) => /^(start|stop)/.test(it))).toEqual([]);
  expectProtected(cluster);
});
