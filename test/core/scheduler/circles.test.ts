import { describe, expect, test } from 'vitest';
import { placementsOf } from '../../../src/core/scheduler/explain-placement.ts';
import { instanceId, resourceId } from '../../../src/model/ids.ts';
import { Script } from './script.ts';

/** Commands of a `Script`, with semicolons between them. `settle` throws if no rest comes. */
function cluster(commands: string): {
  script: Script;
  settle: (more?: string) => readonly string[];
} {
  const script = new Script();
  const run = (text: string): string => script.run(text.replaceAll(';', '\n'));
  run(`nodes alpha bravo charlie delta; ${commands}`);
  const settle = (more = ''): readonly string[] => {
    run(more);
    return script.world.settle(60).filter((step) => !step.startsWith('probe'));
  };
  return { script, settle };
}

const allApart = `primitive db; primitive mail stickiness=50; primitive ip; primitive web stickiness=50; group site ip web
  with a site db -100; with b site mail -inf; with c mail db -inf`;

test.each([
  ['three resources that should all be apart', allApart, 4],
  [
    'a primary that would take the room of its dependent in their rack',
    `option placement minimal; option stickiness 100; node bravo standby; node charlie standby
    capacity alpha memory=9; capacity delta memory=7; attribute alpha rack west; attribute delta rack west
    primitive db stickiness=50; primitive web; primitive cache priority=3
    uses db memory=4; uses web memory=4; uses cache memory=3; with a cache web inf; with b web db inf rack`,
    3,
  ],
  [
    'a group whose first members attract what its last one avoids',
    `primitive db; primitive ip; primitive web; primitive backup stickiness=50; group site ip web backup
    with a backup db -inf; with b site db 100`,
    4,
  ],
  [
    'a group that attracts and avoids a resource which cannot start',
    `primitive disk stopped; primitive db stickiness=50; primitive ip; primitive web; group site ip web
    order a disk db; with b ip db 100; with c site db 3; with d site db -inf`,
    2,
  ],
  [
    'a copy on a node that only a colocation makes possible',
    `node alpha standby; node delta standby; primitive db priority=3
    primitive proxy; clone proxies proxy max=2; primitive web; clone webs web max=1
    prefer a webs charlie inf; prefer b proxy charlie -100; with c webs proxies 100; with d proxies db -inf`,
    3,
  ],
  [
    'a group that attracts a resource which cannot start and would take its room',
    `option placement minimal; capacity alpha memory=6; capacity bravo memory=8
    primitive disk stopped; primitive db stickiness=50; primitive ip; primitive web; group site ip web
    uses db memory=3; uses ip memory=3; uses web memory=3; order a disk db; with b site db 100`,
    2,
  ],
  [
    'a resource after a clone whose copies could exchange their nodes',
    `option stickiness 100; primitive db; primitive proxy; clone proxies proxy per-node=2 together; primitive web
    prefer a db delta inf; prefer b proxy bravo inf; clone webs web max=1 together; order c proxy web; with d proxies db 100`,
    6,
  ],
])('each instance starts once: %s', (_, commands, count) => {
  const steps = cluster(commands).settle();
  expect(steps.map((step) => step.split(' ')[0])).toEqual(Array(count).fill('start'));
});

test('a primary that is stopped for a move starts on the node that it was stopped for', () => {
  const { settle } = cluster(`primitive db; primitive a; primitive b; primitive c
    primitive ip stickiness=50; primitive web priority=3; primitive log; group site ip web log
    prefer r c alpha 1; prefer s log alpha inf; prefer t log bravo inf; with u site db 3`);
  expect(settle().filter((step) => step.startsWith('start db'))).toEqual([
    'start db on alpha',
    'start db on bravo',
  ]);
});

describe('a resource that is kept out of a circle', () => {
  test('has that as the reason against other nodes', () => {
    const { script, settle } = cluster(allApart);
    settle();
    const [placement] = placementsOf(script.world.snapshot())(resourceId('db'));
    const other = placement?.candidates.find(({ node }) => node === 'charlie');
    expect(other?.terms?.map(({ reason }) => reason.rule)).toContain('no-rest');
  });

  test('is not stopped for a move to a node that it would leave again', () => {
    const { settle } = cluster(allApart);
    settle();
    expect(settle('move db delta')).toEqual([]);
  });

  test.each([
    'lose alpha; down alpha',
    'node alpha standby',
    'node alpha standby soft',
    'prefer away db alpha -inf',
    'set db restarts=0; fail db alpha',
  ])('still leaves after: %s', (commands) => {
    const { script, settle } = cluster(allApart);
    expect(settle()).toContain('start db on alpha');
    settle(commands);
    const places = ['db', 'mail', 'web'].flatMap((id) => script.world.placesOf(instanceId(id)));
    expect(new Set(places).size).toBe(3);
    expect(places[0]).not.toBe('alpha');
  });
});

test('a resource does not start without the member of a group that it must be with', () => {
  const { settle } =
    cluster(`primitive disk stopped; primitive ip; primitive web; group site ip web; primitive cache
    order a disk site; with b cache ip inf`);
  expect(settle()).toEqual([]);
  expect(settle('set disk')).toContainEqual(expect.stringContaining('start cache'));
});

test('an address on a faulty node stays with the last copy that has data', () => {
  const { settle } =
    cluster(`primitive ip address; primitive db; clone dbs db max=2 replace-after=900
    prefer a ip delta inf; with b dbs ip inf; order c ip dbs optional one-way`);
  expect(settle()).toEqual(['start ip on delta', 'start db:3 on delta']);
  expect(settle('attribute delta reach down')).toEqual([]);
});

test('no new copy starts while the last one with data is stopped', () => {
  const { settle } = cluster(`primitive db; clone dbs db max=2 replace-after=900
    node bravo standby; node charlie standby; node delta standby`);
  expect(settle()).toEqual(['start db:0 on alpha']);
  expect(settle('node bravo online; node alpha standby')).toEqual(['stop db:0 on alpha']);
});
