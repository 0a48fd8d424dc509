import { expect, test } from 'vitest';
import { moveRefusal } from '../../../src/core/scheduler/move-refusal.ts';
import { schedule } from '../../../src/core/scheduler/schedule.ts';
import { nextOrders } from '../../../src/core/transition/next-orders.ts';
import { DryRun } from '../../../src/forecast/dry-run.ts';
import { nodeId, primitiveOf, resourceId } from '../../../src/model/ids.ts';
import { SWITCHOVER_LEVEL } from '../../../src/model/levels.ts';
import type { Snapshot } from '../../../src/model/plan.ts';
import { promotionAttribute } from '../../../src/model/status.ts';
import { freshState, untilRest, wallMs } from '../../forecast/sample.ts';

const db = resourceId('db');
const bravo = nodeId('bravo');
const nodes = ['alpha', 'bravo', 'charlie'];

/** A clone whose agent, like most, gives the best score to the promoted copy. That is on alpha. */
class Switch {
  readonly run: DryRun;
  readonly scores: Record<string, string> = { alpha: '10', bravo: '5', charlie: '5' };
  readonly orders: string[] = [];

  constructor(rule = '') {
    const text = `cluster: demo
resources:
  data: { agent: "ocf:pacemaker:Stateful" }
  ip: { agent: address, with: { ip: 192.0.2.1/24 } }
clones: { db: { of: data, promotable: true } }
rules:
  - together: { dependent: ip, with: promoted db }
  - order: { first: promote db, then: start ip }
  ${rule}`;
    this.run = new DryRun(untilRest(freshState(text, nodes, SWITCHOVER_LEVEL)), wallMs);
    this.run.apply({ kind: 'raise-level', level: SWITCHOVER_LEVEL, by: '' });
    this.settle();
    this.orders.length = 0;
  }

  get snapshot(): Snapshot {
    const input = this.run.input();
    const name = promotionAttribute(resourceId('data'));
    const members = input.status.members.map((it) => ({
      ...it,
      attributes: { [name]: this.scores[it.node] ?? '' },
    }));
    return { ...input, status: { ...input.status, members } };
  }

  get promoted(): string {
    return this.snapshot.status.instances
      .filter(({ role }) => role === 'promoted')
      .map(({ node }) => node)
      .join();
  }

  move(to: string, resource = 'db'): void {
    this.run.apply({
      kind: 'wish',
      wish: { kind: 'move', resource: resourceId(resource), to: nodeId(to) },
      by: '',
    });
  }

  /** `answers`: those of bravo to its next orders to promote. */
  settle(...answers: ('fails' | 'withdraws')[]): void {
    for (let round = 0; round < 30; round += 1) {
      const plan = schedule(this.snapshot);
      for (const { id, fulfilled } of plan.wishesDone) {
        this.orders.push(fulfilled ? 'fulfilled' : 'given up');
        this.run.apply({ kind: 'wish-done', id, fulfilled });
      }
      const orders = nextOrders(plan, this.snapshot.status, { perNodeMax: 10 });
      if (orders.length + plan.wishesDone.length === 0) return;
      this.run.apply({ kind: 'order', decision: round, orders });
      for (const { id, node, incarnation, action, instance } of [...this.run.state.orders()]) {
        this.orders.push(`${action} ${primitiveOf(instance)} ${node}`);
        const answer = action === 'promote' && node === bravo ? answers.shift() : undefined;
        const end =
          answer === 'withdraws'
            ? ({ status: 'refused', exitCode: 0 } as const)
            : ({ status: 'done', exitCode: answer ? 1 : 0 } as const);
        this.run.apply({
          kind: 'result',
          order: id,
          node,
          incarnation,
          reason: '',
          durationMs: 0,
          ...end,
        });
        if (!answer && action.endsWith('mote'))
          this.scores[node] = action === 'promote' ? '10' : '5';
      }
    }
    expect.fail(this.orders.join('\n'));
  }
}

test('a move hands over the promoted role, and is fulfilled when the address has followed', () => {
  const cluster = new Switch();
  cluster.move('charlie');
  cluster.settle();
  expect(cluster.orders).toEqual([
    'stop ip alpha',
    'demote data alpha',
    'promote data charlie',
    'start ip charlie',
    'fulfilled',
  ]);
});

test.each([
  [
    'a rule would bring the role back',
    '- prefer: { resource: promoted db, node: alpha, score: 100 }',
    'alpha is preferred over bravo',
  ],
  [
    'a rule forbids the role',
    '- never: { id: not-there, resource: promoted db, node: bravo }',
    'not-there',
  ],
  [
    'the address could not follow',
    '- never: { id: not-there, resource: ip, node: bravo }',
    /\bip\b/,
  ],
  ['the target has no copy', '- never: { resource: db, node: bravo }', 'does not run there'],
])('it is refused if %s', (_, rule, reason) => {
  expect(moveRefusal(new Switch(rule).snapshot, db, bravo)).toMatch(reason);
});

test('it is refused if the agent does not allow the target', () => {
  const cluster = new Switch();
  cluster.scores.bravo = '-INFINITY';
  expect(moveRefusal(cluster.snapshot, db, bravo)).toContain('the agent does not allow');
});

test('it is refused if the target is unfit, or a node may have an older release', () => {
  const { snapshot } = new Switch();
  const refusal = (change: Partial<Snapshot['status']>) =>
    moveRefusal({ ...snapshot, status: { ...snapshot.status, ...change } }, db, bravo);
  const unfit = { reason: 'its disk is full', sinceMs: wallMs, index: 1 };
  const instances = snapshot.status.instances.map((it) =>
    it.node === bravo ? { ...it, unfit } : it,
  );
  expect(refusal({})).toBeUndefined();
  expect(refusal({ instances })).toContain('its disk is full');
  expect(refusal({ level: SWITCHOVER_LEVEL - 1 })).toContain('is a clone');
});

test.each([
  [['withdraws'], 'fulfilled', /^bravo$/],
  [['withdraws', 'withdraws', 'withdraws'], 'given up', /^(alpha|charlie)$/],
  [['fails'], 'given up', /^(alpha|charlie)$/],
] as const)(
  'if the target %j, the request is %s and a copy is promoted',
  (answers, end, promoted) => {
    const cluster = new Switch();
    cluster.move('bravo');
    cluster.settle(...answers);
    expect(cluster.orders).toContain(end);
    expect(cluster.promoted).toMatch(promoted);
  },
);

test('of two requests under different names the later one counts', () => {
  const cluster = new Switch();
  cluster.move('bravo');
  cluster.move('charlie', 'data');
  cluster.settle();
  expect(cluster.promoted).toBe('charlie');
});
