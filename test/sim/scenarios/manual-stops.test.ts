import { describe, expect, it } from 'vitest';
import { problemsOf } from '../../../src/api/problems.ts';
import { resourceViews, stateText } from '../../../src/api/view/resource-view.ts';
import { rebalanceMoves } from '../../../src/forecast/rebalance.ts';
import { defaultNode } from '../../../src/model/config.ts';
import { primitiveOf } from '../../../src/model/ids.ts';
import { gateNameOf } from '../../../src/model/lease/gate-number.ts';
import { downtimesOf, knownEvents } from '../../../src/timeline/timeline.ts';
import { configOf } from '../../cli/support/status-fixture.ts';
import { grayFaults } from '../gray-faults.ts';
import { forkPrng } from '../random-streams.ts';
import { Cluster, statusOf } from '../support/cluster.ts';
import { Disarmable } from '../support/disarmed.ts';

function systemctl(cluster, host, verb, resource) {
  const { things } = cluster.simulation.world.kernel(host.index);
  const thing = things.values().find((it) => primitiveOf(it.instance) === resource);
  thing.isStoppedByHand = verb === 'stop';
  host.agent.deliver({ kind: 'ended', instance: thing.instance, detail: '', certain: false });
}

const stateOn = (cluster, host, name) =>
  stateText(resourceViews(statusOf(cluster, host)).find((it) => it.name === name));
const severities = (cluster, host) =>
  problemsOf(statusOf(cluster, host)).flatMap((it) =>
    it.code === 'stopped-by-hand' ? it.severity : [],
  );

describe('an exclusive unit that is stopped by hand', () => {
  function stopped() {
    const cluster = new Disarmable().start();
    const owner = cluster.ownerOf('db');
    systemctl(cluster, owner, 'stop', 'db');
    cluster.run(300);
    cluster.changes.clear();
    return { cluster, owner, other: cluster.otherThan(owner) };
  }

  it('is no longer shown as stopped if its node cannot report the start', () => {
    const { cluster, owner, other } = stopped();
    grayFaults['port blocked'](cluster.simulation, owner);
    systemctl(cluster, owner, 'start', 'db');
    cluster.run(7000);
    expect([other, owner].map((it) => stateOn(cluster, it, 'db'))).toEqual(['unknown', 'running']);
  });

  it('stays down through a hiccup, a probe and a new agent, and the history has the downtime', () => {
    const { cluster, owner, other } = stopped();
    const heals = [0, 1, 2].map((host) => cluster.faults.isolate(host));
    cluster.run(8000);
    for (const heal of heals) heal();
    cluster.run(3000);
    cluster.request({ kind: 'refresh' });
    owner.killAgent();
    cluster.run(11_800);
    expect([stateOn(cluster, other, 'db'), severities(cluster, other)]).toEqual([
      'stopped by hand',
      ['critical'],
    ]);
    expect(cluster.ask(other.index, { kind: 'why', resource: 'db' }).explanation.state).toBe(
      'stopped',
    );
    systemctl(cluster, owner, 'start', 'db');
    cluster.run(300);
    expect(stateOn(cluster, other, 'db')).toBe('running');
    expect(cluster.changes.byCluster.join()).not.toMatch(/start|stop/);
    expect(statusOf(cluster, other).facts.failures).toEqual([]);
    const events = knownEvents(cluster.ask(other.index, { kind: 'events', after: 0, limit: 1000 }));
    const downtimes = downtimesOf(events, (id) => id === 'db');
    expect(downtimes.map((it) => Math.round((it.untilMs - it.fromMs) / 1000))).toEqual([23]);
  });

  it('starts on another node when its owner is lost', () => {
    const { cluster, owner, other } = stopped();
    owner.powerOff();
    cluster.until(() => stateOn(cluster, other, 'db') === 'running');
    expect(severities(cluster, other)).toEqual([]);
  });

  it('is shown rightly however soon the next command follows', () => {
    const { cluster, owner, other } = stopped();
    for (const gapMs of [1, 10, 30, 60, 120]) {
      systemctl(cluster, owner, 'start', 'db');
      cluster.run(gapMs);
      systemctl(cluster, owner, 'stop', 'db');
      cluster.run(700);
      expect(stateOn(cluster, other, 'db')).toBe('stopped by hand');
    }
  });
});

describe('a hold among other resources', () => {
  const text = (rest = '', value = 1) => `cluster: demo
resources:
  base: { agent: "ocf:heartbeat:Dummy", with: { state: /run/${value} } }
  db: { agent: "systemd:db" }
  app: { agent: "systemd:app", restarts: 0 }
${rest}
`;
  const group = 'groups: { all: { members: [base, db, app] } }';
  const order = '{ order: { first: base, then: db } }';
  const partsIn = (yaml) => {
    const { resources, rules } = configOf(yaml);
    return { resources, rules };
  };

  function held(rest) {
    const cluster = new Disarmable(partsIn(text(rest))).start();
    const owner = cluster.ownerOf('db');
    systemctl(cluster, owner, 'stop', 'db');
    cluster.run(300);
    cluster.changes.clear();
    const state = () => {
      cluster.run(20_000);
      return stateOn(cluster, owner, 'db');
    };
    const expectPostponed = (yaml) => {
      expect(cluster.configure(() => partsIn(yaml)).kind).toBe('done');
      expect([state(), cluster.changes.byCluster]).toEqual(['stopped by hand', []]);
      systemctl(cluster, owner, 'start', 'db');
      expect(state()).toBe('running');
      expect(cluster.changes.byCluster.join()).toContain('stop');
    };
    return { cluster, owner, state, expectPostponed };
  }

  it.each([
    ['db', 5000, '', ''],
    ['db', 1_000_000, '', ''],
    ['app', 50_000, group, ''],
    ['base', 5000, '', order],
    ['base', 1_000_000, '', '{ together: { dependent: db, with: base } }'],
    ['app', 50_000, '', '{ together: { dependent: app, with: db } }'],
  ])('postpones the failback of %s (score %i) %s%s', (name, score, rest, rule) => {
    const { cluster, expectPostponed } = held(`${rest}\nrules: [${rule}]`);
    const { id } = cluster.otherThan(cluster.ownerOf(name));
    const prefer = `{ prefer: { resource: ${name}, node: ${id}, score: ${score} } }`;
    expectPostponed(text(`${rest}\nrules: [${prefer}, ${rule}]`));
  });

  it.each([
    group,
    `rules: [${order}]`,
    'clones: { bases: { of: base } }\nrules: [{ order: { first: bases, then: db } }]',
  ])('postpones the update, and refuses the restart, of what it needs: %s', (rest) => {
    const { cluster, expectPostponed } = held(rest);
    expect(cluster.request({ kind: 'restart', resource: 'base' }).code).toBe('unsafe');
    expectPostponed(text(rest, 2));
  });

  it('outlasts the restart and the failures of what needs it', () => {
    const { cluster, owner, state } = held(group);
    cluster.request({ kind: 'restart', resource: 'app' });
    expect(state()).toBe('stopped by hand');
    expect(cluster.changes.byCluster.join()).toContain('start');
    cluster.stopByHand(owner, ['app']);
    expect(state()).toBe('stopped by hand');
  });

  it('is left alone by rebalance', () => {
    const cluster = new Disarmable(partsIn(text())).start();
    const owner = cluster.ownerOf('db');
    for (const resource of ['base', 'app'])
      cluster.request({ kind: 'move', resource, to: owner.id });
    cluster.run(5000);
    for (const resource of ['db', 'app']) systemctl(cluster, owner, 'stop', resource);
    cluster.run(300);
    const moves = rebalanceMoves(cluster.ask(owner.index, { kind: 'state' }).state);
    expect(moves.filter(({ resource }) => resource !== 'base')).toEqual([]);
  });

  it.each([
    ['a move', (cluster) => cluster.request({ kind: 'move', resource: 'all' })],
    ['its restart', (cluster) => cluster.request({ kind: 'restart', resource: 'db' })],
    [
      'the restart of its group',
      (cluster) => cluster.request({ kind: 'restart', resource: 'all' }),
    ],
    ['the repair of what it needs', (cluster, owner) => cluster.stopByHand(owner, ['base'])],
    [
      'a standby',
      (cluster, { id }) =>
        cluster.configure(({ nodes }) => ({
          nodes: { ...nodes, [id]: { ...defaultNode, standby: true } },
        })),
    ],
  ])('ends with %s', (_, act) => {
    const { cluster, owner, state } = held(group);
    act(cluster, owner);
    expect(state()).toBe('running');
  });
});

describe.each([
  [
    'a warm standby',
    'groups: { front: { members: [vip, web], overlap: allowed, warm-standby: true } }',
  ],
  [
    'a clone',
    'clones: { webs: { of: web } }\nrules: [{ together: { dependent: vip, with: webs } }]',
  ],
])('the address of %s', (_, rest) => {
  it('leaves a copy that is stopped by hand, and goes to the first one that is started', () => {
    const { resources, rules } = configOf(`cluster: demo
resources:
  vip: { agent: address, with: { ip: 10.9.0.1/16 } }
  web: { agent: "systemd:nginx" }
${rest}
`);
    const cluster = new Cluster({ nodes: 2, resources, rules }).start();
    const first = cluster.ownerOf('vip');
    const second = cluster.otherThan(first);
    const typed = (host, verb) => {
      systemctl(cluster, host, verb, 'web');
      cluster.run(700);
      return [cluster.ownerOf('vip').id, severities(cluster, first)];
    };
    expect(typed(first, 'stop')).toEqual([second.id, ['warning']]);
    expect(typed(second, 'stop')).toEqual([second.id, ['critical', 'critical']]);
    expect(typed(first, 'start')).toEqual([first.id, ['warning']]);
    expect(typed(second, 'start')).toEqual([first.id, []]);
    typed(second, 'stop');
    cluster.askAndWait(first.index, { kind: 'restart', resource: 'web', by: 'test' }, 5000);
    cluster.run(30_000);
    expect(severities(cluster, first)).toEqual([]);
  });
});

/** The simulator itself fails at two owners. */
it.each([1, 2, 3, 4])(
  'a start by hand of an unmanaged unit never makes a second owner (seed %i)',
  (seed) => {
    const prng = forkPrng(seed, 'hands');
    const cluster = new Disarmable({ seed }).start();
    const { world, hosts } = cluster.simulation;
    const maintain = (isOn) =>
      cluster.configure(({ resources }) => ({
        resources: resources.map((it) => ({ ...it, meta: { managed: !isOn } })),
      }));
    let starts = 0;
    const startEverywhere = (forMs) => {
      for (let ms = 0; ms < forMs; ms += 50, cluster.run(50)) {
        for (const { index, agent, id } of hosts.filter((it) => it.agent?.invitedUnits.length)) {
          const member = cluster.status(index).facts.members.find(({ node }) => node === id);
          if (!world.start(index, 'db', gateNameOf(member, member.incarnation), 'unit:db'))
            continue;
          starts += 1;
          agent.deliver({ kind: 'appeared', resource: 'db' });
        }
      }
    };
    for (const fault of ['none', 'cut', 'agent', 'end']) {
      maintain(true);
      const owner = cluster.ownerOf('db');
      world.kill(owner.index, 'db', true);
      cluster.run(500);
      const heal = fault === 'cut' ? cluster.faults.isolate(owner.index) : () => {};
      if (fault === 'agent') owner.killAgent();
      cluster.run(prng.pick([1, 200, 2000]));
      if (fault !== 'end') startEverywhere(3000);
      if (fault === 'none')
        expect([stateOn(cluster, owner, 'db'), statusOf(cluster, owner).facts.failures]).toEqual([
          'running',
          [],
        ]);
      maintain(false);
      startEverywhere(3000);
      heal();
      startEverywhere(3000);
      cluster.untilWhole(20_000);
      expect(cluster.outside()).toEqual([]);
    }
    expect(starts).toBeGreaterThan(1);
  },
);
