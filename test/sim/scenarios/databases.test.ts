/** The rules of docs/dev/model/replicas.md on whole nodes. The ledger checks each commit, promotion and label in all of them. */

import { describe, expect, it, onTestFinished } from 'vitest';
import { copyTable } from '../../../src/features/postgresql/problems/copy-views.ts';
import { installBug } from '../bugs/bug.ts';
import { BAD_VALUE } from '../databases/copy-host.ts';
import { earlySettling, noComparison, noProof, unloggedLapse } from '../databases/database-bugs.ts';
import { Database, failOver, started } from '../databases/database-story.ts';
import { newData, replicaOf } from '../databases/server.ts';
import { Faults } from '../faults.ts';
import { realMachines } from '../real-machines.ts';
import { runSeed } from '../run-seed.ts';
import { newestState } from '../updates/update-checker.ts';

describe('the first primary', () => {
  it('is the node with data, even if that comes late', () => {
    const db = new Database();
    const [a, b, c] = db.copies;
    c.data = newData('shop', 30);
    db.on(a, b);
    db.run(12_000);
    expect(db.prospect).toEqual({ kind: 'unheard', nodes: [c.id] });
    expect(db.whole()[0].id).toBe(c.id);
    expect(a.data.identity).toBe('shop');
  });

  it('is chosen by a person if two nodes have data, and the other data stays until a reinit', () => {
    const db = new Database();
    const [a, b, c] = db.copies;
    [a.data, b.data] = [newData('blog', 30), newData('shop', 30)];
    db.on(a, b, c);
    db.run(3000);
    expect(db.prospect).toEqual({ kind: 'rivals', nodes: [a.id, b.id] });
    db.choose('force', b);
    db.untilBlocked(a);
    db.commits();
    expect(a.data.identity).toBe('blog');
    db.choose('replace', a);
    expect(db.whole()[0].id).toBe(b.id);
  });

  it('keeps the replicas that it had before', () => {
    const db = new Database();
    const [a, b, c] = db.copies;
    b.data = newData('shop', 30);
    [a.data, c.data] = [replicaOf(b.data, 30), replicaOf(b.data, 10)];
    expect(db.whole().flatMap((it) => it.repairs)).toEqual([]);
  });

  it('does not begin again when its host is reinstalled from the same image', () => {
    const [db, a, b] = started({ witness: 'charlie' });
    b.isCut = true;
    db.until(() => db.set.members.length === 1);
    db.off(a);
    a.data = newData(a.id);
    db.on(a);
    db.run(5000);
    expect(db.prospect.kind).toBe('away');
  });
});

describe.each([
  [
    'one replica is behind',
    noComparison,
    {},
    (db, a, b) => {
      b.speed = 0;
      db.commits();
      failOver(db, a, b);
    },
  ],
  [
    'the complete replica goes to standby while the other is behind',
    earlySettling,
    {},
    (db, a, b, c) => {
      b.speed = 0;
      db.commits();
      db.configure({ standby: [c.id] });
      db.run(3000);
      db.file.standby = [];
      failOver(db, a, b);
    },
  ],
  [
    'the primary is slow to wait for a returning replica',
    earlySettling,
    { witness: 'charlie' },
    (db, a, b) => {
      db.off(b);
      db.commits();
      a.reloadMs = Infinity;
      db.on(b);
      db.until(() => db.set.wanted.length === 2);
      b.speed = 0;
      db.commits();
      failOver(db, a, b);
    },
  ],
  [
    'it has lost its list of replicas for a moment',
    unloggedLapse,
    {},
    (db, a, b, c) => {
      b.speed = c.speed = 0;
      db.run(500);
      a.loseList();
      db.run(2500);
      db.ledger.closeWindow();
      failOver(db, a, b);
    },
  ],
  [
    'a replica returns from an old backup',
    noProof,
    { witness: 'charlie', withoutReplica: 'wait' },
    (db, a, b) => {
      db.off(b);
      Object.assign(b, { data: replicaOf(b.data, 3), speed: 0 });
      db.on(b);
      db.until(() => b.process?.link);
      failOver(db, a, b);
    },
  ],
])('the primary fails after %s', (_, bug, file, story) => {
  it('loses no commit', () => story(...started(file)));

  it(`loses commits with the bug ${bug.name}`, () => {
    const { machines, remove } = installBug(bug);
    onTestFinished(remove);
    const all = started(file, { machines });
    expect(() => story(...all)).toThrow(/^commit-lost/);
  });
});

describe('a failover', () => {
  it('promotes the complete replica, never commits alone, and rewinds the previous primary', () => {
    const [db, a, b, c] = started();
    const { loneCommits } = db.ledger;
    b.speed = 0;
    db.commits();
    c.speed = 0;
    db.run(500);
    db.off(a);
    db.until(() => db.set.election);
    db.until(() => db.primary === c, 300);
    b.speed = c.speed = 1;
    db.whole();
    expect([a.repairs, db.ledger.loneCommits]).toEqual([['rewind'], loneCommits]);
  });

  it('promotes the complete replica, although the slow one had the address before', () => {
    const [db, a, b, c] = started();
    db.send('move', { resource: 'pg', to: b.id });
    db.until(() => db.primary === b);
    db.whole();
    a.speed = 0;
    db.commits();
    db.off(b);
    a.speed = 1;
    db.until(() => db.primary);
    expect(db.primary.id).toBe(c.id);
  });

  it('follows when a resource beside the primary keeps failing there', () => {
    const [db, a] = started({ hasApp: true });
    db.until(
      () => {
        db.simulation.world.endByHand(a.index, 'app');
        return (db.primary ?? a) !== a;
      },
      60_000,
      500,
    );
    const [next] = db.whole();
    expect(db.simulation.world.isActive(next.index, 'app')).toBe(true);
  });

  it('stays once a resource beside the primary has failed on every node', () => {
    const [db] = started({ hasApp: true });
    const before = db.set.lineage.length;
    for (let second = 0; second < 300; second += 1) {
      if (db.primary) db.simulation.world.endByHand(db.primary.index, 'app');
      db.run(1000);
    }
    expect(db.set.lineage.length - before).toBe(2);
  });

  it('follows only after an isolated primary has stopped', () => {
    const [db, a] = started();
    new Faults(db.simulation).isolate(a.index);
    db.until(() => db.set.election);
    expect(a.isRunning).toBe(false);
  });

  it.each([
    ['lets a preferred copy fetch what it lacks', true],
    ['passes over a preferred copy that cannot fetch what it lacks', false],
  ])('%s', (_, canFetch) => {
    const [db, a, b, c] = started();
    b.speed = 0;
    db.commits();
    db.off(a);
    db.run(2000);
    b.speed = 1;
    if (!canFetch) c.data.oldest = c.data.flushed;
    db.configure({ preferred: b.id });
    db.until(() => db.primary);
    expect(db.primary.id).toBe(canFetch ? b.id : c.id);
  });

  it('is not needed for a killed server or a lost replica', () => {
    const [db, a, b] = started();
    a.killServer();
    db.commits(2000);
    db.off(b);
    db.commits(1500);
    db.whole();
    expect(db.set.lineage).toHaveLength(1);
  });

  it('needs no other copy if the last primary returns', () => {
    const [db, a, b, c] = started();
    db.off(a, b, c);
    b.data = c.data = undefined;
    expect(db.whole()[0].id).toBe(a.id);
  });
});

describe('a primary without a replica', () => {
  it('confirms nothing with without-replica: wait, so the replica can succeed it', () => {
    const [db, a, b] = started({ witness: 'charlie', withoutReplica: 'wait' });
    db.off(b);
    db.run(12_000);
    db.off(a);
    db.on(b);
    db.until(() => db.primary === b);
    expect(db.ledger.loneCommits).toBe(0);
  });

  it.each([
    ['', false],
    [', even if the forced promotion is interrupted', true],
  ])('is replaced only by force, and keeps its commits until a reinit%s', (_, isInterrupted) => {
    const [db, a, b] = started({ witness: 'charlie' });
    db.off(b);
    db.commits();
    db.off(a);
    db.on(b);
    db.run(12_000);
    expect(db.prospect).toEqual({ kind: 'away', nodes: [a.id] });
    db.choose('force', b);
    db.until(() => db.set.primary.node === b.id, 5000, 1);
    if (isInterrupted) db.off(b);
    db.on(b);
    db.commits();
    db.on(a);
    db.untilBlocked(a);
    db.configure({ settings: { work_mem: '8MB' } });
    db.until(() => b.goal.settings.work_mem, 5000);
    db.choose('replace', a);
    db.whole();
  });
});

describe('daily work', () => {
  it('a move needs no repair, and no commit without a replica', () => {
    const [db, a, , c] = started();
    const { loneCommits } = db.ledger;
    db.send('move', { resource: 'pg', to: c.id });
    db.until(() => db.primary === c, 1000);
    db.whole();
    expect([a.repairs, db.ledger.loneCommits]).toEqual([[], loneCommits]);
  });

  it.each([
    ['is cut off', { isCut: true }],
    ['receives nothing', { speed: 0 }],
  ])('a preferred replica that %s causes only one election', (_, fault) => {
    const [db, , b] = started();
    Object.assign(b, fault);
    db.commits();
    db.configure({ preferred: b.id });
    db.run(15_000);
    db.commits(2000);
    expect(db.set.lineage).toHaveLength(2);
  });

  it('a restart neither interrupts a full copy nor takes the last replica', () => {
    const [db, , b] = started();
    const { loneCommits } = db.ledger;
    b.workMs = 20_000;
    b.repairs.length = 0;
    db.choose('replace', b);
    db.until(() => db.set.copies[b.id].state === 'copying');
    db.send('restart', { resource: 'pg' });
    db.run(3000);
    b.workMs = 500;
    db.until(() => !newestState(db.simulation).facts().updates?.length, 90_000, 1000);
    db.whole();
    expect([b.repairs, db.ledger.loneCommits]).toEqual([['copy'], loneCommits]);
  });

  it('a promotion by hand in maintenance gets a term afterwards', () => {
    const [db, a, b] = started();
    db.configure({ maintenance: true });
    db.run(2000);
    a.shutDown();
    db.simulation.world.endByHand(a.index, a.unit.instance);
    b.promoteByHand();
    db.run(2000);
    const { rows } = copyTable(db.hostOf(b).agent.peek({ kind: 'status' }).status);
    expect(rows.find(([, node]) => node === b.id)[2]).toBe('promoted');
    db.configure({ maintenance: false });
    expect(db.whole()[0].id).toBe(b.id);
    expect(a.repairs).toEqual([]);
  });

  it('a primary that cannot be reached is not called a replica', () => {
    const [db, a, b] = started();
    db.configure({ maintenance: true });
    db.run(2000);
    db.off(a);
    db.run(10_000);
    const { rows } = copyTable(db.hostOf(b).agent.peek({ kind: 'status' }).status);
    const roles = Object.fromEntries(rows.map(([, node, role]) => [node, role]));
    expect([roles[a.id], roles[b.id]]).toEqual(['-', 'replica']);
  });

  it('a new node replaces one that is gone', () => {
    const [db, a] = started({}, { spares: 1 });
    db.off(a);
    db.commits();
    db.send('remove-node', { node: a.id }, () => db.add(db.simulation.host(3)));
    db.until(() => db.set.members.includes('delta'));
    expect(db.whole()).toHaveLength(3);
  });

  it('readers use a fit replica, or else the primary', () => {
    const [db, a, ...replicas] = started();
    const first = db.ownerOf('readers');
    const second = replicas.find((it) => it !== first);
    first.speed = 0;
    db.until(() => db.ownerOf('readers') === second);
    second.isCut = true;
    db.until(() => db.ownerOf('readers') === a);
  });

  it('settings reach one replica at a time, and the primary last', () => {
    const [db, a, b, c] = started();
    db.configure({ settings: { max_connections: BAD_VALUE } });
    db.run(3000);
    expect([a, b, c].filter((it) => it.look().rejectedGoal).map(({ id }) => id)).toEqual([b.id]);
    db.configure({ settings: { max_connections: '200' } });
    const busy = new Set();
    db.until(() => {
      busy.add(String([a, b, c].flatMap((it) => (it.look().work ? it.id : []))));
      return a.goal.settings.max_connections;
    });
    expect([...busy]).toEqual(['', b.id, c.id, a.id]);
    expect(db.whole()[0].id).toBe(a.id);
  });
});

it('a storm loses no commit, and ends with all copies', () => {
  const seed = 35;
  const result = runSeed({
    seed,
    machines: realMachines,
    profile: 'storm',
    features: ['databases'],
  });
  expect(result.failure).toBeUndefined();
  expect(result.acknowledged).toBeGreaterThan(0);
});

it('promotes a copy while the stop of another replica hangs', () => {
  const [db, a, b, c] = started();
  c.hangsIn = 'stop';
  db.configure({ standby: [c.id] });
  db.until(() => db.set.members.length === 2);
  db.off(a);
  db.commits(12_000);
  expect(db.primary.id).toBe(b.id);
});
