import { describe, expect, it } from 'vitest';
import { instanceId, resourceId } from '../../../src/model/ids.ts';
import { lacksAttribute } from '../../../src/model/readiness/lacks.ts';
import { settingsOf } from '../../../src/model/resources/resource-settings.ts';
import { works } from '../../../src/model/status.ts';
import { frontGroup } from '../sample-cluster.ts';
import { Cluster, statusOf } from '../support/cluster.ts';
import { Pair, recover } from '../support/pair.ts';

const done = { kind: 'done' };

describe.each([
  ['voter', 'a failover', true],
  ['voter', 'a boot', true],
  ['voter', 'a boot', false],
  ['learner', 'a failover', true],
  ['learner', 'a boot', true],
] as const)(
  'without its %s, after %s (warm: %s), the other node of a pair',
  (role, after, isWarm) => {
    function halved() {
      const pair = new Pair({ isWarm });
      const gone = pair[role];
      const left = pair.otherThan(pair[role]);
      pair.order(left, { kind: 'move', resource: 'front', to: gone.id });
      pair.run(3000);
      expect(pair.ownerOf('vip')).toBe(gone);
      gone.powerOff();
      pair.run(5000);
      if (after === 'a boot') pair.reboot(left);
      return { pair, gone, left };
    }

    it('keeps its processes when that returns, twice', () => {
      const { pair, gone, left } = halved();
      pair.keepsServing(left, () => gone.powerOn());
      pair.untilWhole(1000);
      pair.keepsServing(left, () => gone.powerOff(), 3000);
      pair.keepsServing(left, () => gone.powerOn());
      pair.keepsServing(left, () => left.restart(500), 5000);
      pair.untilWhole(1000);
    });

    it('removes that while it serves', () => {
      const { pair, gone, left } = halved();
      pair.keepsServing(left, () => expect(recover(pair, left, gone)).toMatchObject(done));
      expect(statusOf(pair, left)).toMatchObject({ raft: { voters: [left.id], learners: [] } });
      expect(statusOf(pair, left).interim).toBeUndefined();
      expect(pair.ownerOf('db')).toBe(left);
    });

    it('keeps its processes when holdfast restarts', () => {
      const { pair, gone, left } = halved();
      pair.keepsServing(left, () => left.killAgent(), 6000);
      pair.keepsServing(left, () => left.restart(1500), 8000);
      pair.keepsServing(left, () => gone.powerOn(), 10_000);
      pair.untilWhole(1000);
    });

    it('restarts and cleans up', () => {
      const { pair, left } = halved();
      for (let time = 0; time < 2; time += 1) {
        const before = pair.front(left);
        expect(pair.order(left, { kind: 'restart', resource: 'web' })).toMatchObject(done);
        pair.run(5000);
        expect(pair.front(left)).toHaveLength(2);
        expect(pair.front(left).filter((thing) => !before.includes(thing))).not.toEqual([]);
      }
      pair.keepsServing(
        left,
        () => expect(pair.order(left, { kind: 'cleanup' })).toMatchObject(done),
        2000,
      );
      pair.keepsServing(
        left,
        () => expect(pair.order(left, { kind: 'refresh' })).toMatchObject(done),
        2000,
      );
    });

    it('keeps a stop through a boot and the return', () => {
      const { pair, gone, left } = halved();
      for (const stopped of [true, false, true]) {
        expect(pair.switch(left, 'front', stopped)).toMatchObject({ changed: true });
        pair.run(3000);
        expect(pair.front(left)).toHaveLength(stopped ? 0 : 2);
      }
      pair.reboot(left);
      gone.powerOn();
      expect(pair.simulation.waitFor(20_000, () => pair.ownersOf('vip').length > 0, 10)).toBe(
        false,
      );
      expect(settingsOf(statusOf(pair, gone), resourceId('front')).targetRole).toBe('stopped');
      expect(pair.switch(left, 'front', false)).toMatchObject(done);
      pair.untilWhole(5000);
    });
  },
);

describe('a node of a pair that was removed and returns', () => {
  it.each(['voter', 'learner'] as const)(
    'starts nothing, also when it is alone later (%s)',
    (role) => {
      const pair = new Pair({ twoHistories: true });
      const gone = pair[role];
      const left = pair.otherThan(pair[role]);
      gone.powerOff();
      pair.run(3000);
      recover(pair, left, gone);
      pair.keepsServing(left, () => gone.powerOn());
      expect(statusOf(pair, gone).removedBy).toBe(left.id);
      expect(pair.order(gone, { kind: 'cleanup' })).toMatchObject({ code: 'unavailable' });
      left.powerOff();
      pair.reboot(gone);
      expect(pair.simulation.world.running(gone.index)).toEqual([]);
      expect(statusOf(pair, gone).own?.instances.filter(works)).toEqual([]);
    },
  );
});

describe('the node of a pair that has no vote', () => {
  /** It has missed a change, and boots alone. */
  function outdated(change: Parameters<Pair['edit']>[1]): Pair {
    const pair = new Pair();
    pair.learner.powerOff();
    pair.run(3000);
    expect(pair.edit(pair.voter, change)).toMatchObject(done);
    pair.run(5000);
    pair.voter.powerOff();
    pair.learner.powerOn();
    pair.run(8000);
    return pair;
  }

  it('adds its stop to a configuration that has changed meanwhile', () => {
    const pair = outdated(({ options }) => ({ options: { ...options, migrationsMax: 7 } }));
    pair.switch(pair.learner, 'front', true);
    pair.voter.powerOn();
    pair.run(15_000);
    const { config, configSource = '' } = pair.voter.agent?.state ?? {};
    expect(config).toMatchObject({ options: { migrationsMax: 7 } });
    expect(config?.resources[0]?.meta.targetRole).toBe('stopped');
    expect(configSource).toContain('stopped: true');
  });

  it('stops what was deleted meanwhile', () => {
    const pair = outdated(({ resources }) => ({ resources: resources.slice(1) }));
    expect(pair.front(pair.learner)).toHaveLength(2);
    pair.voter.powerOn();
    pair.run(8000);
    expect(pair.front(pair.learner)).toEqual([]);
    pair.untilWhole(10_000);
  });

  it('notices alone that its host has got what it lacked', () => {
    const pair = new Pair({ isWarm: false });
    const report = (lacks) =>
      pair.learner.agent?.deliver({ kind: 'readiness', lacks, listening: [] });
    const lacking = () =>
      statusOf(pair, pair.learner).interim?.assumed?.facts.members.find(
        (it) => it.node === pair.learner.id,
      )?.attributes?.[lacksAttribute];
    report([{ resources: [resourceId('web')], text: 'nginx is missing', fix: 'install it' }]);
    pair.run(1000);
    pair.voter.powerOff();
    pair.run(3000);
    expect(lacking()).toContain('nginx is missing');
    report([]);
    pair.run(3000);
    expect(lacking()).toBeUndefined();
    expect(pair.front(pair.learner)).toHaveLength(2);
  });

  it('refuses commands for what must run once, and names the way out', () => {
    const pair = new Pair();
    pair.voter.powerOff();
    pair.run(3000);
    const refusal = { code: 'no-quorum', hint: expect.stringContaining('node remove alpha') };
    expect(pair.switch(pair.learner, 'db', false)).toMatchObject(refusal);
    expect(pair.order(pair.learner, { kind: 'restart', resource: 'db' })).toMatchObject(refusal);
    expect(pair.ownersOf('db')).toEqual([]);
  });

  it('has every change that the voter has confirmed', () => {
    const pair = new Pair({ twoHistories: true });
    pair.simulation.streams.holdUp(pair.voter.index, pair.learner.index, 300);
    pair.learner.stallAgent(100);
    expect(pair.switch(pair.voter, 'db', true)).toMatchObject(done);
    pair.voter.powerOff();
    pair.reboot(pair.learner);
    expect(recover(pair, pair.learner, pair.voter)).toMatchObject(done);
    expect(settingsOf(statusOf(pair, pair.learner), resourceId('db')).targetRole).toBe('stopped');
  });

  it('knows the last change after a power failure of both', () => {
    const pair = new Pair();
    pair.edit(pair.voter, ({ options }) => ({ options: { ...options, migrationsMax: 7 } }));
    pair.run(1000);
    pair.voter.powerOff();
    pair.reboot(pair.learner);
    expect(statusOf(pair, pair.learner).options.migrationsMax).toBe(7);
  });

  it('does not thaw a process whose resource the lost voter has run since', () => {
    const pair = new Pair({ twoHistories: true });
    const { voter, learner } = pair;
    pair.order(voter, { kind: 'move', resource: 'db', to: learner.id });
    pair.run(3000);
    const db = () => pair.simulation.world.kernel(learner.index).things.get(instanceId('db'));
    const former = db();
    pair.faults.partition([0]);
    pair.run(10_000);
    expect([pair.ownerOf('db').id, db()?.isPaused]).toEqual([voter.id, true]);
    voter.powerOff();
    expect(recover(pair, learner, voter)).toMatchObject(done);
    pair.untilActive(['db'], 10_000);
    expect(db()).not.toBe(former);
  });

  it('does not remove a partner that it hears', () => {
    const pair = new Pair();
    expect(recover(pair, pair.learner, pair.voter)).toMatchObject({ code: 'unsafe' });
  });
});

describe('a recovery while holdfast runs', () => {
  it.each([false, true])(
    'works for two nodes that fence each other (after a boot: %s)',
    (boots) => {
      const cluster = new Cluster({ nodes: 2, protection: 'pair' }).start();
      const gone = cluster.host(0);
      const left = cluster.host(1);
      if (boots) left.powerOff();
      gone.powerOff();
      if (boots) left.powerOn();
      cluster.run(boots ? 8000 : 700);
      expect(recover(cluster, left, gone)).toMatchObject(done);
      cluster.untilActive(['vip', 'web', 'db'], 10_000);
    },
  );

  it('needs all remaining nodes and the newest log, and restarts no copy', () => {
    const cluster = new Cluster({ resources: [frontGroup({}, true)], twoHistories: true }).start();
    const leader = cluster.leader();
    const behind = cluster.otherThan(leader);
    const ahead = cluster.otherThan(leader, behind);
    const lost = cluster.simulation.hosts.filter((host) => host !== behind && host !== ahead);
    const copies = () =>
      [behind, ahead].flatMap(({ index }) =>
        [...cluster.simulation.world.kernel(index).things.values()].filter(
          (it) => it.instance !== 'vip',
        ),
      );
    const before = copies();
    const heal = cluster.faults.isolate(behind.index);
    cluster.configure(({ options }) => ({ options: { ...options, migrationsMax: 7 } }));
    cluster.run(100);
    for (const host of lost) host.powerOff();
    cluster.run(8000);
    expect(recover(cluster, ahead, ...lost)).toMatchObject({
      message: expect.stringContaining(`no contact with ${behind.id}`),
    });
    heal();
    cluster.run(5000);
    expect(recover(cluster, ahead, leader)).toMatchObject({ code: 'unsafe' });
    expect(recover(cluster, behind, ...lost)).toMatchObject({
      hint: `run the same command on ${ahead.id}`,
    });
    expect(recover(cluster, ahead, ...lost)).toMatchObject(done);
    cluster.untilActive(['vip'], 10_000);
    cluster.run(10_000);
    expect(statusOf(cluster, behind)).toMatchObject({
      options: { migrationsMax: 7 },
      lease: { standing: true },
    });
    expect(copies().filter((it) => before.includes(it))).toHaveLength(2);
  });
});
