/** D9 and D10 of docs/dev/model/replicas.md, and sick servers. The simulated host judges each full copy by D9. */

import { describe, expect, it, onTestFinished } from 'vitest';
import { problemsOf } from '../../../src/api/problems.ts';
import { installBug } from '../bugs/bug.ts';
import { lostByGuess } from '../databases/database-bugs.ts';
import { started } from '../databases/database-story.ts';
import { newestState } from '../updates/update-checker.ts';

const statusAt = (db, copy) => db.hostOf(copy).agent.peek({ kind: 'status' }).status;
const problemAt = (db, copy, code) => problemsOf(statusAt(db, copy)).find((it) => it.code === code);

/** The primary removes records that these replicas lack. */
function leaveBehind(db, primary, ...replicas) {
  for (const it of replicas) Object.assign(it, { isCut: true, repairs: [] });
  db.until(() => replicas.every(({ id }) => !db.set.members.includes(id)));
  db.commits();
  primary.data.oldest = primary.data.flushed;
  for (const it of replicas) it.isCut = false;
}

describe('a full copy', () => {
  const cutOff = (db, _, b, c) => {
    for (const it of [b, c]) Object.assign(it, { isCut: true, repairs: [] });
    db.run(30_000);
    b.isCut = c.isCut = false;
    db.whole();
    expect([b.repairs, c.repairs]).toEqual([[], []]);
  };

  it('does not follow from a long time without records', () => cutOff(...started()));

  it(`follows from that with the bug ${lostByGuess.name}`, () => {
    const { machines, remove } = installBug(lostByGuess);
    onTestFinished(remove);
    expect(() => {
      const [db, , b] = started({}, { machines });
      b.isReplaying = true;
      b.killServer();
      db.run(10_000);
    }).toThrow(/^copy-destroyed/);
  });

  it('replaces one copy at a time, and each keeps its data meanwhile', () => {
    const [db, a, b, c] = started();
    b.workMs = c.workMs = 4000;
    leaveBehind(db, a, b, c);
    const seen = new Set();
    db.until(() => {
      seen.add([b, c].filter((it) => it.isReplacing).length + (b.data && c.data ? '' : ' gone'));
      return db.set.members.length === 3;
    }, 60_000);
    expect([...seen].toSorted()).toEqual(['0', '1']);
    expect([b.repairs, c.repairs]).toEqual([['copy'], ['copy']]);
  });

  it('leaves the old data if its source fails', () => {
    const [db, a, b] = started();
    b.workMs = 4000;
    leaveBehind(db, a, b);
    const { data } = b;
    db.until(() => b.isReplacing);
    db.off(a);
    db.until(() => !b.isReplacing);
    expect(b.data).toBe(data);
    db.whole();
  });

  it('passes the turn on when its node is lost', () => {
    const [db, a, b, c] = started();
    b.workMs = c.workMs = 20_000;
    leaveBehind(db, a, b, c);
    db.until(() => b.isReplacing || c.isReplacing);
    const [first, second] = b.isReplacing ? [b, c] : [c, b];
    db.off(first);
    db.until(() => second.isReplacing, 15_000);
  });

  it('deletes the data first only without room, and with two other current copies', () => {
    const [db, a, b, c] = started();
    b.hasRoom = c.hasRoom = false;
    leaveBehind(db, a, b, c);
    db.until(() => db.set.copies[b.id].lacksRoom && db.set.copies[c.id].lacksRoom);
    db.run(20_000);
    expect([b.repairs, c.repairs]).toEqual([[], []]);
    expect(problemAt(db, a, 'copy-blocked').next).toMatch(/resource reinit pg \w+ --discard$/);
    db.choose('discard', b);
    db.whole();
    expect([b.repairs, c.repairs]).toEqual([['copy'], ['copy']]);
  });

  it('replaces a previous primary that cannot be rewound', () => {
    const [db, a, b, c] = started();
    Object.assign(a, { resistsRewind: true, repairs: [] });
    b.speed = c.speed = 0;
    db.run(500);
    db.off(a);
    b.speed = c.speed = 1;
    db.until(() => db.primary);
    db.whole();
    expect(a.repairs).toEqual(['copy']);
  });
});

describe('a sick server', () => {
  it('is reported within 10 s if its commits hang, and then continues alone', () => {
    const [db, a, b, c] = started();
    b.speed = c.speed = 0;
    db.until(() => problemAt(db, b, 'commits-hang')?.severity === 'critical', 10_000, 250);
    db.commits();
    expect(db.set.members).toEqual([a.id]);
  });

  it('has no synchronous replica on the screen after it has confirmed commits alone', () => {
    const [db, a, b, c] = started();
    b.speed = c.speed = 0;
    a.loseList();
    db.until(() => !statusAt(db, b).databases[0].copies.some((it) => it.isSynchronous), 2500, 100);
    b.speed = c.speed = 1;
    db.whole();
  });

  it.each([
    ['first', 0],
    ['second', 1],
  ])('holds up no promotion if it is the %s replica and replays slowly', (_, at) => {
    const [db, a, ...replicas] = started({ patience: '0s' });
    replicas[at].isReplaying = true;
    replicas[1 - at].speed = 0;
    db.commits();
    db.off(a);
    replicas[1 - at].speed = 1;
    db.until(() => db.set.election);
    db.commits(8000);
    expect(db.primary).toBe(replicas[1 - at]);
  });
});

it('keeps the cause of unfitness in the state, and words it only in the status', () => {
  const [db, a, b] = started();
  b.speed = 0.1;
  const unfitIn = (facts) => facts.instances.find((it) => it.node === b.id && it.unfit)?.unfit;
  db.until(() => unfitIn(statusAt(db, a).facts), 30_000, 250);
  expect(unfitIn(statusAt(db, a).facts).reason).toMatch(
    /^it (is .* behind|has stopped taking WAL)/,
  );
  const stored = unfitIn(newestState(db.simulation).facts());
  expect(stored).not.toHaveProperty('reason');
  expect(stored.cause.kind).toBe('lagging');
});
