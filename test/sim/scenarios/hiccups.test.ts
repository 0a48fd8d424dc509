import { describe, expect, it } from 'vitest';
import { problemsOf } from '../../../src/api/problems.ts';
import { resourceViews, stateText } from '../../../src/api/view/resource-view.ts';
import { happeningText } from '../../../src/model/event-text.ts';
import { metricsText } from '../../../src/screen/metrics-text.ts';
import { frontGroup, hostNames, primitive } from '../sample-cluster.ts';
import { Cluster, services, statusOf, stopsWithLease } from '../support/cluster.ts';

const costly = { patienceMs: 5000 };
const place = (resource, node, score) => ({
  kind: 'location',
  id: `${resource}-${node}`,
  resource,
  node,
  score,
});

/** Everything runs on the last node. */
function start({ db = {}, front = {}, isPinned = false, nodes = 3, ...shape } = {}) {
  const resources = [frontGroup(front), primitive('db', { kind: 'systemd', unit: 'shop' }, db)];
  const others = isPinned ? hostNames.slice(0, nodes - 1) : [];
  const rules = [
    ...['front', 'db'].map((id) => place(id, hostNames[nodes - 1], 10)),
    ...others.map((node) => place('db', node, -1_000_000)),
  ];
  const cluster = new Cluster({ nodes, resources, rules, ...shape }).start();
  cluster.configure(({ options }) => ({ options: { ...options, stickiness: 100 } }));
  cluster.run(1000);
  const owner = cluster.host(nodes - 1);
  const processOf = (name) => cluster.simulation.world.kernel(owner.index).things.get(name);
  const first = new Map(['web', 'db'].map((name) => [name, processOf(name) ?? expect.fail(name)]));
  const survivors = () => [...first.keys()].filter((name) => processOf(name) === first.get(name));
  const cut = (hosts, ms, meanwhile = () => {}) => {
    const undos = hosts.map(({ index }) => cluster.faults.isolate(index));
    cluster.run(ms);
    meanwhile();
    for (const undo of undos) undo();
  };
  const history = () => {
    cluster.untilWhole(20_000);
    cluster.run(3000);
    const { events } = cluster.ask(0, { kind: 'events', after: 0, limit: 1000 });
    return events.map(({ what }) => happeningText(what)).join('\n');
  };
  return { cluster, owner, all: cluster.simulation.hosts, survivors, cut, history };
}

describe('a cut between all nodes', () => {
  it.each([700, 2000, 8000, 60_000])('of %i ms ends no process, also twice', (ms) => {
    const { cluster, owner, all, survivors, cut, history } = start({ seed: ms });
    for (const _ of [1, 2]) {
      cut(all, ms);
      cluster.untilActive(services, 500);
      expect(history()).toMatch(/rode out a hiccup .* continue after a pause/);
    }
    expect(history()).not.toMatch(/is lost|failed|died/);
    expect(survivors()).toEqual(['web', 'db']);
    expect(metricsText(statusOf(cluster, owner))).toMatch(
      new RegExp(`node_hiccups\\{node="${owner.id}"\\} [12]`),
    );
  });

  it('is shown as a pause', () => {
    const { cluster, owner, all, cut } = start();
    cut(all, 3000);
    const status = statusOf(cluster, owner);
    expect(cluster.ownersOf('vip')).toEqual([]);
    expect(Object.fromEntries(resourceViews(status).map((it) => [it.name, stateText(it)]))).toEqual(
      { front: 'paused here', vip: 'removed here', web: 'paused here', db: 'paused here' },
    );
    expect(
      problemsOf(status)
        .map(({ text }) => text)
        .join(),
    ).toContain('has paused db and web, and has removed the floating address vip.');
    const why = (resource) => cluster.ask(owner.index, { kind: 'why', resource }).explanation;
    expect(why('db').statement).toContain('where it is paused');
    expect(why('vip').statement).toContain('where it was removed');
  });

  it('is not called a pause on a node that has only floating addresses', () => {
    const [vip] = frontGroup().members;
    const cluster = new Cluster({ nodes: 3, resources: [{ ...frontGroup(), members: [vip] }] });
    const owner = cluster.start().ownerOf('vip');
    for (const { index } of cluster.simulation.hosts) cluster.faults.isolate(index);
    cluster.run(3000);
    const status = statusOf(cluster, owner);
    expect(resourceViews(status).map(stateText)).toEqual(['unknown', 'removed here']);
    const { text } = problemsOf(status).find(({ code }) => code === 'lease-lost');
    expect(text).toContain('It has removed the floating address vip.');
    expect(text).not.toMatch(/paused|processes/);
  });

  it.each(['none', 'watchdog', 'fencing'])(
    'may end for the owner a second later (%s)',
    (protection) => {
      const { owner, all, survivors, cut, history } = start({ protection });
      cut(all, 20_000);
      cut([owner], 1000);
      expect(history()).not.toContain('is lost');
      expect(survivors()).toEqual(['web', 'db']);
    },
  );

  it.each([
    ['agent', (host) => host.killAgent()],
    ['heart', (host) => host.killHeart(300)],
    ['unit', (host) => host.restart(300)],
  ])('outlasts a restart of the %s', (_, restart) => {
    const { owner, all, survivors, cut, history } = start();
    cut(all, 2000, () => restart(owner));
    cut(all, 8000);
    expect(history()).not.toMatch(/is lost|failed|died/);
    expect(survivors()).toEqual(['web', 'db']);
  });

  it('ends in a kill at pause-max, which is no failure of the services', () => {
    const { cluster, owner, all, survivors, cut, history } = start({
      options: { pauseMaxMs: 5000 },
    });
    cut(all, 6000);
    expect(survivors()).toEqual([]);
    expect(history()).toMatch(/kills the paused db and web and gives up vip .* pause-max/);
    expect(history()).toContain('it removes vip and pauses db and web');
    expect(history()).not.toMatch(/failed|died/);
    expect(statusOf(cluster, owner).facts.failures).toEqual([]);
  });

  it.each([
    [{ db: { onLeaseLost: 'stop' } }, ['web']],
    [{ front: { onLeaseLost: 'stop' } }, ['db']],
    [{ options: stopsWithLease }, []],
    [{ options: stopsWithLease, db: { onLeaseLost: 'pause' } }, ['db']],
    [{ level: 17 }, []],
  ])('with %j spares %j', (shape, spared) => {
    const { all, survivors, cut, history } = start(shape);
    cut(all, 2000);
    expect(survivors()).toEqual(spared);
    history();
    expect(survivors()).toEqual(spared);
  });
});

it('a unit that has moved during a pause is no longer stopped with the lease of its former node', () => {
  const { cluster, owner, survivors, cut, history } = start();
  const bans = hostNames.slice(0, 2).map((node) => place('front', node, -1_000_000));
  cluster.configure(() => ({ rules: bans }));
  cut([owner], 8000);
  history();
  expect(survivors()).toEqual(['web']);
  expect(owner.memory.guards.map(({ instance }) => instance)).not.toContain('db');
});

describe('a node with a costly resource', () => {
  it.each([{}, { protection: 'fencing' }, { nodes: 2 }, { nodes: 2, protection: 'pair' }])(
    'may be cut off or frozen for 4 s (%j)',
    (shape) => {
      const { cluster, owner, survivors, cut, history } = start({ db: costly, ...shape });
      cut([owner], 4000, () => expect(cluster.ownerOf('db')).toBe(owner));
      expect(history()).toMatch(/rode out a hiccup of 4.* kept running/);
      cluster.run(60_000);
      owner.freeze();
      cluster.run(4000);
      owner.thaw();
      expect(history()).not.toMatch(/is lost|failed|died/);
      expect(survivors()).toEqual(['web', 'db']);
    },
  );

  it('is paused for the part of its patience that no lease covers', () => {
    const { cluster, owner, survivors, cut, history } = start({ db: { patienceMs: 20_000 } });
    cut([owner], 18_000, () => expect(cluster.ownersOf('db')).toEqual([]));
    expect(history()).not.toContain('is lost');
    expect(survivors()).toEqual(['web', 'db']);
  });

  it.each([2, 3])('is replaced within 6 s, and sooner for what may overlap (%i nodes)', (nodes) => {
    const { cluster, owner } = start({ nodes, db: costly, front: { overlap: 'allowed' } });
    owner.powerOff();
    const firstMs = cluster.untilActive(['vip', 'web'], 900) + 3500;
    cluster.run(3500);
    const { explanation } = cluster.ask(cluster.ownersOf('vip')[0], {
      kind: 'why',
      resource: 'vip',
    });
    expect(explanation.state).toBe('running');
    expect(firstMs + cluster.untilActive(['db'], 6000 - firstMs)).toBeGreaterThan(5000);
  });

  it.each([2, 3])('stops only what has moved when it returns in time (%i nodes)', (nodes) => {
    const { cluster, owner, survivors, cut, history } = start({
      nodes,
      db: costly,
      front: { overlap: 'allowed' },
    });
    cut([owner], 3000);
    expect(
      history()
        .split('is silent')[1]
        .match(/^start web/gm),
    ).toHaveLength(1);
    expect([survivors(), cluster.ownersOf('vip').length]).toEqual([['db'], 1]);
    expect(statusOf(cluster, owner).facts.failures).toEqual([]);
  });
});

describe('a node that returns after its loss', () => {
  it('never shows as running what it kills', () => {
    const { cluster, owner, cut } = start();
    cut([owner], 8000);
    for (let ms = 0; ms < 400; ms += 1) {
      cluster.run(1);
      const db = resourceViews(statusOf(cluster, owner)).find(({ name }) => name === 'db');
      expect(db?.runningOn).not.toContain(owner.id);
    }
    expect(cluster.simulation.world.kernel(owner.index).things.has('db')).toBe(false);
  });

  it('keeps its warm standby also after the third one, and gets no failback', () => {
    const resources = [frontGroup({}, true)];
    const rules = [place('front', hostNames[2], 10)];
    const cluster = new Cluster({ nodes: 3, resources, rules, options: { lossLimit: 3 } }).start();
    const { things } = cluster.simulation.world.kernel(2);
    const server = things.get('web:2') ?? expect.fail();
    for (const _ of [1, 2, 3]) {
      expect(cluster.ownersOf('vip')).toEqual([2]);
      const heal = cluster.faults.isolate(2);
      cluster.run(3000);
      heal();
      cluster.run(6000);
    }
    expect([...things.values()]).toEqual([server]);
  });

  it('continues what no other node was given, and kills the rest, twice', () => {
    const { cluster, owner, survivors, cut, history } = start({ isPinned: true });
    for (const _ of [1, 2]) {
      cut([owner], 15_000);
      cluster.untilActive(['db'], 3000);
      expect(history()).toContain('and resumes db');
      expect(survivors()).toEqual(['db']);
    }
    // The gate still takes new work, and still ends with the lease.
    cluster.askAndWait(0, { kind: 'move', resource: 'front', to: owner.id, by: 'test' }, 1000);
    expect(history()).not.toMatch(/failed|died/);
    expect(cluster.ownerOf('web')).toBe(owner);
    owner.restart(200);
    cluster.run(8000);
    cut([owner], 7000, () => expect(cluster.simulation.world.running(owner.index)).toEqual([]));
  });

  it('kills what has run elsewhere, also if that has ended', () => {
    const { cluster, owner, survivors, cut, history } = start();
    cut([owner], 5000, () => {
      cluster.configure(({ options }) => ({ options: { ...options, stopAll: true } }));
      cluster.run(3000);
      cluster.configure(({ options }) => ({
        options: { ...options, stopAll: false, maintenance: true },
      }));
    });
    cluster.run(5000);
    expect(survivors()).toEqual([]);
    cluster.configure(({ options }) => ({ options: { ...options, maintenance: false } }));
    expect(history()).toContain('the cluster kills the paused');
  });

  it('continues everything if a maintenance began with the cut', () => {
    const { cluster, owner, survivors, cut, history } = start();
    cluster.configure(({ options }) => ({ options: { ...options, maintenance: true } }));
    cut([owner], 5000);
    expect(history()).toContain('and resumes db, vip and web');
    cluster.configure(({ options }) => ({ options: { ...options, maintenance: false } }));
    expect(history()).not.toMatch(/failed|died/);
    expect(survivors()).toEqual(['web', 'db']);
  });

  it('continues everything that is unmanaged', () => {
    const { cluster, owner, survivors, cut, history } = start();
    cluster.configure(({ resources }) => ({
      resources: resources.map((it) => ({ ...it, meta: { ...it.meta, managed: false } })),
    }));
    cut([owner], 5000);
    expect(history()).toContain('and resumes db, vip and web');
    expect(survivors()).toEqual(['web', 'db']);
  });
});

it('the history tells a heart that did not work from a fault of the network', () => {
  const { cluster, owner, history } = start({ isPinned: true });
  owner.killHeart(900);
  cluster.run(2000);
  expect(history()).toContain('has lost its lease because holdfast was stuck or not running');
});
