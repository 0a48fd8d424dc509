import { beforeEach, describe, expect, it } from 'vitest';
import { addMs, type Instant, instant } from '../../../src/base/instant.ts';
import { Prng } from '../../../src/base/prng.ts';
import { Executor } from '../../../src/core/executor/executor.ts';
import type { Duties, ExecutorEffect, Work } from '../../../src/core/executor/executor-io.ts';
import {
  type InstanceId,
  instanceId,
  nodeId,
  primitiveOf,
  resourceId,
} from '../../../src/model/ids.ts';
import type { Operation, OperationResult } from '../../../src/model/operation.ts';
import type { CloneShape } from '../../../src/model/resources/clone-shape.ts';
import type { Order } from '../../../src/model/status.ts';
import { primitive } from '../store/store-world.ts';

const web = instanceId('web');
const db = instanceId('db');
const node = nodeId('alpha');
const monitorMs = 1000;

let executor: Executor;
let now: Instant;
beforeEach(() => {
  executor = new Executor(100);
  now = instant(0);
});

function order(id: number, action: Order['action'], instance = web): Order {
  return {
    id,
    instance,
    node,
    incarnation: 7,
    action,
    takeover: false,
    decision: 1,
    reason: { rule: 'node-lost', node },
    atMs: 0,
  };
}

function result(exitCode: number, status: OperationResult['status'] = 'done'): OperationResult {
  return { status, exitCode, reason: 'as asked', stdout: '', stderr: '', durationMs: 1 };
}

interface Given {
  readonly orders?: readonly Order[];
  /** Instance and assignment. */
  readonly owned?: readonly (readonly [typeof web, number])[];
  readonly failed?: boolean;
  readonly isDegraded?: boolean;
  readonly gateOpen?: boolean;
  readonly gateShut?: boolean;
  readonly isOnlyDemoted?: boolean;
  readonly operationsMax?: number;
  readonly shape?: CloneShape;
  readonly role?: 'started' | 'promoted';
  /** With a monitor for where it should not run. */
  readonly absent?: readonly InstanceId[];
  readonly notices?: Duties['notices'];
  /** The orders wait for clients to leave. */
  readonly delayMs?: number;
  readonly veto?: Duties['orders'][number]['veto'];
}

function work(instance: InstanceId, shape: CloneShape | undefined, isOnlyDemoted = false): Work {
  const found = primitive(primitiveOf(instance));
  const monitors = [
    ...found.operations.monitors,
    { intervalMs: 300, timeoutMs: 1000, depth: 10, role: 'promoted' } as const,
  ];
  return shape === undefined
    ? { primitive: found, shape, isOnlyDemoted, isKept: false }
    : {
        primitive: { ...found, operations: { ...found.operations, monitors } },
        shape,
        isOnlyDemoted,
        isKept: false,
      };
}

const strayMonitor = { intervalMs: 2000, timeoutMs: 1000, depth: 0, role: 'stopped' } as const;

/** With a monitor for nodes on which it should not run. */
function lookedFor(instance: InstanceId): Work {
  const found = work(instance, undefined);
  const monitors = [...found.primitive.operations.monitors, strayMonitor];
  const operations = { ...found.primitive.operations, monitors };
  return { ...found, primitive: { ...found.primitive, operations } };
}

function duties(given: Given): Duties {
  const { orders = [], owned = [], failed = false, gateOpen = true, operationsMax = 100 } = given;
  const { shape, role = 'started', notices = [], isDegraded = false } = given;
  const { gateShut = false, isOnlyDemoted = false, absent = [] } = given;
  return {
    incarnation: 7,
    gateOpen,
    gateShut,
    operationsMax,
    orders: orders.map((item) => ({
      order: item,
      work: work(item.instance, shape, isOnlyDemoted),
      veto: given.veto,
      ...(given.delayMs === undefined ? {} : { delayMs: given.delayMs }),
    })),
    owned: owned.map(([instance, assignment]) => ({
      instance,
      work: work(instance, shape, isOnlyDemoted),
      role,
      assignment,
      isDegraded,
      failed,
    })),
    absent: absent.map((instance) => ({ instance, work: lookedFor(instance) })),
    notices,
  };
}

function give(given: Given): readonly ExecutorEffect[] {
  return executor.step({ kind: 'duties', duties: duties(given) }, now);
}

function operations(effects: readonly ExecutorEffect[]): readonly Operation[] {
  return effects.flatMap((effect) => (effect.kind === 'operate' ? [effect.operation] : []));
}

function begun(effects: readonly ExecutorEffect[]): Operation {
  const [operation] = operations(effects);
  if (operation === undefined) throw new Error('nothing was begun');
  return operation;
}

function done(operation: Operation, answer: OperationResult): readonly ExecutorEffect[] {
  return executor.step({ kind: 'operation-done', operation: operation.id, result: answer }, now);
}

/** Lets time pass to the deadline and wakes it. */
function sleep(): readonly ExecutorEffect[] {
  const at = executor.deadline();
  if (at === undefined) throw new Error('nothing is due');
  now = at > now ? at : now; // What is overdue is due now.
  return executor.step({ kind: 'wake' }, now);
}

describe('a local restart', () => {
  const confirmation: Order = { ...order(9, 'start'), restartOf: 5 };
  const step = (action: 'stop' | 'start'): readonly ExecutorEffect[] =>
    executor.step({ kind: 'restart', instance: web, assignment: 5, action }, now);
  const die = (): readonly ExecutorEffect[] =>
    executor.step({ kind: 'ended', instance: web, detail: 'killed', certain: true }, now);

  function untilStopped(): void {
    done(begun(give({ owned: [[web, 5]] })), result(0));
    expect(die()).toMatchObject([{ kind: 'failure' }]);
    expect(done(begun(step('stop')), result(0))).toEqual([
      { kind: 'cleaned-up', instance: web, isStopped: true },
    ]);
  }

  it('begins only after a failure', () => {
    done(begun(give({ owned: [[web, 5]] })), result(0));
    expect([...step('stop'), ...step('start')]).toEqual([]);
  });

  it('answers the order that confirms it with the start that is under way, and keeps the watch', () => {
    untilStopped();
    const start = begun(step('start'));
    expect(executor.hasUnorderedStart).toBe(true);
    expect(give({ orders: [confirmation] })).toEqual([]);
    expect(executor.hasUnorderedStart).toBe(false);
    expect(done(start, result(0))).toMatchObject([{ kind: 'answer', order: confirmation }]);
  });

  it('keeps the result of the start for that order, and checks an end in between', () => {
    untilStopped();
    expect([...done(begun(step('start')), result(0)), ...die()]).toEqual([]);
    expect(give({ orders: [confirmation] })).toMatchObject([{ kind: 'answer', endedAt: now }]);
    expect(begun(give({ owned: [[web, 9]] })).action).toBe('monitor');
  });

  it('is undone by a stop order, after its start has ended', () => {
    untilStopped();
    const start = begun(step('start'));
    const stop = { owned: [[web, 5]], failed: true, orders: [order(9, 'stop')] } as const;
    expect(give(stop).map(({ kind }) => kind)).toEqual(['watch']);
    expect(done(start, result(0))).toMatchObject([{ operation: { action: 'stop' } }]);
  });

  it('starts nothing before the heart has the stop plan', () => {
    untilStopped();
    const waiting = { ...duties({ owned: [[web, 5]], gateOpen: false }), awaitsGuard: true };
    executor.step({ kind: 'duties', duties: waiting }, now);
    expect([...step('start'), ...give({ owned: [[web, 5]] })]).toEqual([]);
    expect(begun(give({ orders: [confirmation] })).action).toBe('start');
  });

  it('starts again with the order if the gate was shut in between', () => {
    untilStopped();
    done(begun(step('start')), result(0));
    give({ owned: [[web, 5]], gateOpen: false, gateShut: true });
    expect(begun(give({ orders: [confirmation] })).action).toBe('start');
  });

  it('takes a start that the gate refuses for no failure', () => {
    untilStopped();
    done(begun(step('start')), result(1, 'refused'));
    expect(begun(give({ orders: [confirmation] })).action).toBe('start');
  });
});

describe('abandoned orders', () => {
  it('count as a stop under way until the last step of one that is forced', () => {
    const stop = begun(give({ orders: [order(5, 'stop')] }));
    give({});
    executor.abandonOrders();
    const kill = begun(done(stop, result(1)));
    expect(executor.stops).toMatchObject([{ instance: web }]);
    expect(done(begun(done(kill, result(0))), result(0))).toEqual([]);
    expect(executor.stops).toEqual([]);
  });

  it('get no answer, and a new order with the same id begins after them', () => {
    const start = begun(give({ orders: [order(5, 'start')] }));
    give({});
    executor.abandonOrders();
    expect(operations(give({ orders: [order(5, 'stop')] }))).toEqual([]);
    executor.assertInvariants();
    const effects = done(start, result(0));
    expect(effects).toMatchObject([{ kind: 'operate', operation: { action: 'stop' } }]);
    expect(done(begun(effects), result(0))).toMatchObject([{ order: { id: 5, action: 'stop' } }]);
  });
});

const shape: CloneShape = {
  clone: resourceId('webs'),
  copies: 3,
  perNode: 1,
  promoted: 1,
  promotedPerNode: 1,
  unique: false,
  notify: true,
  interleave: true,
};

describe('an order', () => {
  it('is carried out once, however often the log shows it', () => {
    const first = begun(give({ orders: [order(1, 'start')] }));
    expect(first).toMatchObject({ action: 'start', incarnation: 7, exclusive: true });
    expect(give({ orders: [order(1, 'start')] })).toEqual([]);
    expect(done(first, result(0))).toMatchObject([{ kind: 'answer', order: { id: 1 } }]);
    expect(operations(give({ orders: [order(1, 'start')] }))).toEqual([]);
  });

  it('waits for the one before it on the same instance, and for no other', () => {
    const both = [order(1, 'probe'), order(2, 'probe', db)];
    expect(operations(give({ orders: both }))).toHaveLength(2);
    expect(operations(give({ orders: [...both, order(3, 'start')] }))).toEqual([]);
  });

  it('after another one begins as soon as that has succeeded, and is prepared meanwhile', () => {
    const both = [order(1, 'start'), { ...order(2, 'start', db), after: [1] }];
    const effects = give({ orders: both });
    const first = begun(effects);
    expect(operations(effects)).toHaveLength(1);
    const prepared = effects.flatMap((effect) =>
      effect.kind === 'prepare' ? [effect.operation.instance] : [],
    );
    expect(prepared).toEqual([db]);
    expect(give({ orders: both })).toEqual([]);
    const followed = done(first, result(0));
    expect(followed).toContainEqual(expect.objectContaining({ kind: 'answer' }));
    expect(begun(followed)).toMatchObject({ instance: db, action: 'start' });
  });

  it('that a feature holds back is prepared meanwhile', () => {
    const orders = [order(1, 'start')];
    expect(give({ orders, veto: { kind: 'wait' } })).toMatchObject([{ kind: 'prepare' }]);
    expect(give({ orders })).toMatchObject([{ kind: 'operate' }]);
  });

  it('after one that failed is not begun, and is gone when the log shows that', () => {
    const both = [order(1, 'stop'), { ...order(2, 'stop', db), after: [1] }];
    const stop = begun(give({ orders: both }));
    const kill = begun(done(stop, result(1)));
    const again = begun(done(kill, result(0)));
    const look = begun(done(again, result(1)));
    expect(operations(done(look, result(0)))).toEqual([]);
    expect(operations(give({ orders: both }))).toEqual([]);
    expect(operations(give({}))).toEqual([]);
  });

  it('after one of which an earlier process saw the end begins when the log shows that', () => {
    const second = { ...order(2, 'start', db), after: [1] };
    expect(begun(give({ orders: [second] }))).toMatchObject({ instance: db });
  });

  it('with a delay begins after it, counted from its arrival', () => {
    const stop = { owned: [[web, 1]], orders: [order(2, 'stop')], delayMs: 200 } as const;
    expect(operations(give(stop))).toEqual([]);
    now = addMs(now, 150);
    expect(operations(give(stop))).toEqual([]);
    expect(executor.deadline()).toBe(200);
    expect(begun(sleep())).toMatchObject({ action: 'stop' });
    expect(now).toBe(200);
  });

  it('with a delay begins immediately when the instance has ended in the meantime', () => {
    const stop = { owned: [[web, 1]], orders: [order(2, 'stop')] } as const;
    expect(operations(give({ ...stop, delayMs: 200 }))).toEqual([]);
    const ended = { kind: 'ended', instance: web, detail: 'exited', certain: true } as const;
    expect(begun(executor.step(ended, now))).toMatchObject({ action: 'stop' });
  });

  it('to start what may run once waits for the gate, and does not spin meanwhile', () => {
    expect(give({ orders: [order(1, 'start')], gateOpen: false })).toEqual([]);
    expect(executor.deadline()).toBeUndefined();
    expect(begun(give({ orders: [order(1, 'start')] })).action).toBe('start');
  });

  it('to start a copy, to stop and to probe need no gate', () => {
    const orders = [
      order(1, 'start', instanceId('web:0')),
      order(2, 'stop'),
      order(3, 'probe', db),
    ];
    const begun = operations(give({ orders, gateOpen: false }));
    expect(begun).toHaveLength(3);
    expect(begun.map(({ action, exclusive }) => [action, exclusive])).toContainEqual([
      'monitor',
      false,
    ]);
  });

  it('for what is not in the configuration is answered immediately', () => {
    const unknown = { order: order(1, 'start'), work: undefined };
    const input = { ...duties({}), orders: [unknown] };
    expect(executor.step({ kind: 'duties', duties: input }, now)).toMatchObject([
      { kind: 'answer', result: { status: 'not-installed', exitCode: 5 } },
    ]);
  });

  it('that the runtime never answers is given up some time after its own timeout', () => {
    begun(give({ orders: [order(1, 'start')] }));
    expect(sleep()).toMatchObject([{ kind: 'answer', result: { status: 'timed-out' } }]);
    expect(now).toBeGreaterThan(1000);
  });

  it('is answered once: a late second answer of the runtime changes nothing', () => {
    const operation = begun(give({ orders: [order(1, 'start')] }));
    sleep();
    expect(done(operation, result(0))).toEqual([]);
  });

  it('cancels a check that is under way, and begins when that has ended', () => {
    const check = begun(give({ owned: [[web, 1]] }));
    const stop = [order(2, 'stop')];
    expect(give({ owned: [[web, 1]], orders: stop })).toContainEqual({
      kind: 'cancel',
      operation: check.id,
    });
    expect(give({ owned: [[web, 1]], orders: stop })).toEqual([]);
    expect(begun(done(check, result(1, 'cancelled'))).action).toBe('stop');
  });
});

describe('a stop that fails', () => {
  const stop = [order(2, 'stop')];
  const again = (): readonly ExecutorEffect[] => give({ owned: [[web, 1]], orders: stop });
  const failed = { ...result(1), reason: 'device busy' };

  it('kills what is left, asks once more, and is answered as done with the first cause', () => {
    const kill = begun(done(begun(give({ orders: stop })), failed));
    expect(kill).toMatchObject({ action: 'kill', instance: web });
    const second = begun(done(kill, result(0)));
    expect(second.action).toBe('stop');
    expect(again()).toMatchObject([{ kind: 'watch' }]);
    expect(done(second, result(0))).toMatchObject([
      { kind: 'answer', order: { id: 2 }, result: { exitCode: 0, forced: 'device busy' } },
    ]);
  });

  it('is believed to have ended where a probe finds nothing', () => {
    const kill = begun(done(begun(give({ orders: stop })), result(1, 'timed-out')));
    const look = begun(done(begun(done(kill, result(1))), failed));
    expect(look).toMatchObject({ action: 'monitor', meta: { interval: '0' } });
    expect(done(look, result(7))).toMatchObject([
      { kind: 'answer', result: { exitCode: 7, forced: 'as asked' } },
    ]);
  });

  it.each([0, 1, 9])('has failed with its first cause where the probe says %i', (exitCode) => {
    const kill = begun(done(begun(give({ orders: stop })), failed));
    const look = begun(done(begun(done(kill, result(0))), result(1)));
    const answers = done(look, result(exitCode));
    expect(answers).toMatchObject([{ kind: 'answer', result: { reason: 'device busy' } }]);
    expect(answers).not.toHaveProperty('0.result.forced');
  });

  it('needs no tools to end what could not begin without them', () => {
    const lacking = { ...result(5), reason: 'no modprobe' };
    const stopWithoutTools = (): readonly ExecutorEffect[] => {
      const kill = begun(
        done(begun(give({ owned: [[web, 1]], failed: true, orders: stop })), lacking),
      );
      return done(begun(done(begun(done(kill, result(0))), lacking)), lacking);
    };
    done(begun(give({ orders: [order(1, 'start')] })), lacking);
    expect(stopWithoutTools()).toMatchObject([{ kind: 'answer', result: { exitCode: 7 } }]);
    // What has run is another matter: somebody may have removed them meanwhile.
    executor = new Executor();
    done(begun(give({ orders: [order(1, 'start')] })), result(0));
    expect(stopWithoutTools()).toMatchObject([{ kind: 'answer', result: { exitCode: 5 } }]);
  });

  it('needs no force where nothing ran', () => {
    expect(done(begun(give({ orders: stop })), result(7))).toMatchObject([
      { kind: 'answer', result: { exitCode: 7 } },
    ]);
  });
});

describe('a copy of a promotable clone', () => {
  const copy = instanceId('web:0');
  const owned = [[copy, 1]] as const;

  it('runs inside the gate, under the name of its resource, and is told of its clone', () => {
    expect(give({ shape, orders: [order(1, 'start', copy)], gateOpen: false })).toEqual([]);
    const start = begun(give({ shape, orders: [order(1, 'start', copy)] }));
    expect(start).toMatchObject({ exclusive: true, nameForAgent: 'web' });
    expect(start.meta).toMatchObject({ 'promoted-max': '1', 'clone-max': '3', clone: '0' });
  });

  it('is promoted and demoted as ordered, and not judged before the log knows of it', () => {
    done(begun(give({ shape, owned })), result(0));
    const orders = [order(2, 'promote', copy)];
    expect(give({ shape, owned, orders, gateOpen: false })).toEqual([]);
    const promote = begun(give({ shape, owned, orders }));
    expect(promote.action).toBe('promote');
    expect(operations(done(promote, result(0)))).toEqual([]);
    expect(operations(give({ shape, owned, orders }))).toEqual([]);
    expect(executor.deadline()).toBeUndefined();
    give({ shape, owned, role: 'promoted' });
    expect(begun(sleep())).toMatchObject({ action: 'monitor', checkLevel: 10 });
  });

  it.each([
    ['promoted', 8, undefined],
    ['promoted', 191, undefined],
    ['promoted', 0, 'it is promoted no more'],
    ['promoted', 7, 'as asked'],
    ['started', 0, undefined],
    ['started', 8, 'it is promoted, and should not be'],
  ] as const)('that is %s and answers %i: %s', (role, exitCode, reason) => {
    const effects = done(begun(give({ shape, owned, role })), result(exitCode));
    const failures = effects.filter((effect) => effect.kind === 'failure');
    expect(failures).toMatchObject(reason === undefined ? [] : [{ assignment: 1, reason }]);
  });

  it('gives and takes a live migration with both nodes named', () => {
    const moved = { ...order(3, 'migrate-to', copy), peer: nodeId('bravo') };
    expect(begun(give({ orders: [moved] })).meta).toMatchObject({
      'migrate-source': 'alpha',
      'migrate-target': 'bravo',
    });
  });

  const bravo = nodeId('bravo');
  const other = { ...order(3, 'stop', instanceId('web:1')), node: bravo };

  /** What the copies here are to be told of some orders. */
  function due(
    type: 'pre' | 'post',
    orders: readonly Order[],
    copies: readonly InstanceId[] = [copy],
  ): Duties['notices'][number] {
    const unpromoted = [{ instance: copy, node }, other];
    const clone = {
      orders,
      promoted: [],
      unpromoted,
      stopped: [],
      nodes: [bravo, node],
      available: [node],
    };
    const told = copies.map((instance) => ({ instance, work: work(instance, shape) }));
    return { type, orders, copies: told, clone };
  }

  it('hears once of what is to become of others, and the cluster hears that it did', () => {
    done(begun(give({ shape, owned })), result(0));
    const notices = [due('pre', [other])];
    const notice = begun(give({ shape, owned, notices }));
    expect(notice).toMatchObject({
      action: 'notify',
      meta: {
        'notify-type': 'pre',
        'notify-operation': 'stop',
        'notify-stop-uname': 'bravo',
        'notify-promote-uname': ' ', // As from Pacemaker: agents compare with one blank.
        'notify-unpromoted-uname': 'alpha bravo',
        'notify-all-uname': 'alpha bravo',
        'notify-available-uname': 'alpha',
      },
    });
    expect(give({ shape, owned, notices })).toEqual([]);
    const said = { kind: 'notified', type: 'pre', orders: [other], nodes: undefined, late: false };
    expect(done(notice, result(1))).toContainEqual(said); // Whatever its agent thinks of it.
    expect(operations(give({ shape, owned, notices }))).toEqual([]);
    const after = begun(give({ shape, owned, notices: [due('post', [other])] }));
    expect(after.meta).toMatchObject({ 'notify-type': 'post', 'notify-operation': 'stop' });
  });

  it('finishes its monitor before it is notified', () => {
    const monitor = begun(give({ shape, owned }));
    expect(give({ shape, owned, notices: [due('pre', [other])] })).toEqual([]);
    expect(begun(done(monitor, result(0))).action).toBe('notify');
  });

  it('is told together with the others on this node: one word for all, or immediately where none is', () => {
    const second = instanceId('web:2');
    const notices = [due('pre', [other], [copy, second])];
    const [first, last] = operations(give({ shape, notices }));
    if (first === undefined || last === undefined) throw new Error('both are to be told');
    expect(done(first, result(0))).toEqual([]);
    expect(done(last, result(1, 'timed-out'))).toMatchObject([{ kind: 'notified', late: true }]);
    expect(give({ shape, notices: [due('post', [other], [])] })).toMatchObject([
      { kind: 'notified', type: 'post', orders: [other] },
    ]);
  });

  it('is not stopped before the copies on other nodes were told, but for those that take too long', () => {
    const stop = order(2, 'stop', copy);
    const waiting = { ...stop, untold: [bravo] };
    done(begun(give({ shape, owned })), result(0));
    expect(operations(give({ shape, owned, orders: [waiting] }))).toEqual([]);
    const late = { kind: 'notified', type: 'pre', orders: [waiting], nodes: [bravo], late: true };
    expect(sleep()).toEqual([late]);
    expect(now).toBeGreaterThan(20_000);
    expect(executor.deadline()).toBeUndefined();
    expect(begun(give({ shape, owned, orders: [{ ...stop, untold: [] }] })).action).toBe('stop');
  });

  it.each(['start', 'stop', 'promote', 'demote'] as const)(
    'is told in its %s what the other copies do',
    (action) => {
      const given = duties({ shape, orders: [order(2, action, copy)] });
      const { clone } = due('pre', []);
      const orders = given.orders.map(({ order: item, work: of }) => ({
        order: item,
        work: of === undefined ? undefined : { ...of, copies: { ...clone, promoted: [other] } },
      }));
      const effects = executor.step({ kind: 'duties', duties: { ...given, orders } }, now);
      const { meta } = begun(effects);
      expect(meta).toMatchObject({ 'notify-promoted-uname': 'bravo', 'notify-stop-resource': ' ' });
      expect(Object.keys(meta)).not.toContain('notify-type');
    },
  );

  it('waits for notifications as long as its configuration allows them', () => {
    const stop = { ...order(2, 'stop', copy), untold: [bravo] };
    const patient = work(copy, shape);
    const operations = { ...patient.primitive.operations, notifyTimeoutMs: 90_000 };
    const slow = { ...patient, primitive: { ...patient.primitive, operations } };
    const [notice] = [due('pre', [other])].map((item) => ({
      ...item,
      copies: [{ instance: copy, work: slow }],
    }));
    if (notice === undefined) throw new Error('a notice is due');
    const given = duties({ shape, notices: [notice] });
    const effects = executor.step(
      { kind: 'duties', duties: { ...given, orders: [{ order: stop, work: slow }] } },
      now,
    );
    expect(begun(effects)).toMatchObject({ action: 'notify', timeoutMs: 90_000 });
    expect(executor.deadline()).toBeGreaterThan(90_000);
  });

  it('that an order has started is not started again while others are told of it', () => {
    const answer = { ...result(0), order: 1, node, incarnation: 7, atMs: 0 };
    const started = { ...order(1, 'start', copy), untold: [bravo], answer };
    expect(operations(give({ shape, orders: [started] }))).toEqual([]);
    expect(sleep()).toMatchObject([{ kind: 'notified', type: 'post', nodes: [bravo], late: true }]);
  });

  it('that ends before the log knows of its start is asked as soon as it does', () => {
    const start = order(1, 'start', copy);
    done(begun(give({ shape, orders: [start] })), result(0));
    const ended = { kind: 'ended', instance: copy, detail: 'gone', certain: true } as const;
    expect(executor.step(ended, now)).toEqual([]);
    expect(begun(give({ shape, owned }))).toMatchObject({ action: 'monitor' });
  });
});

describe('what should not run on this node', () => {
  const found = { kind: 'found', instance: web };

  it('is looked for by the monitors for that, outside of the gate, also where it is shut', () => {
    expect(give({ absent: [web], gateOpen: false })).toEqual([]);
    const look = begun(sleep());
    expect(now).toBe(2000);
    expect(look).toMatchObject({ action: 'monitor', exclusive: false, meta: { interval: '2000' } });
    expect(done(look, result(7))).toEqual([]);
    done(begun(sleep()), result(7));
    expect(now).toBe(4000);
  });

  it.each([0, 8, 190, 191])('is told of when it answers %i', (exitCode) => {
    give({ absent: [web] });
    expect(done(begun(sleep()), result(exitCode))).toEqual([found]);
  });

  it.each([
    ['done', 1],
    ['done', 5],
    ['timed-out', 0],
  ] as const)('is not told of when its look is %s with %i', (status, exitCode) => {
    give({ absent: [web] });
    expect(done(begun(sleep()), result(exitCode, status))).toEqual([]);
  });

  it('may be ordered here: the look makes way, and is not made any more', () => {
    give({ absent: [web] });
    const look = begun(sleep());
    const orders = [order(1, 'start')];
    expect(give({ absent: [web], orders })).toEqual([{ kind: 'cancel', operation: look.id }]);
    const start = begun(done(look, result(0, 'cancelled')));
    expect(start.action).toBe('start');
    done(start, result(0));
    give({ owned: [[web, 1]] });
    expect(begun(sleep())).toMatchObject({ exclusive: true, meta: { interval: '1000' } });
  });

  it('is forgotten with its monitor', () => {
    give({ absent: [web] });
    give({});
    expect(executor.deadline()).toBeUndefined();
  });
});

describe('a node with much to do', () => {
  const many = [1, 2, 3, 4].map((id) => order(id, 'start', instanceId(`web-${id}`)));

  it('begins so many operations simultaneously, and the next as soon as one has ended', () => {
    const begunNow = operations(give({ orders: many, operationsMax: 2 }));
    expect(begunNow.map(({ instance }) => instance)).toEqual(['web-1', 'web-2']);
    const [first] = begunNow;
    if (first === undefined) throw new Error('nothing was begun');
    expect(begun(done(first, result(0))).instance).toBe('web-3');
  });

  it('holds up nobody for operations that take long', () => {
    give({ orders: many, operationsMax: 2 });
    expect(operations(sleep()).map(({ instance }) => instance)).toEqual(['web-3', 'web-4']);
    expect(now).toBeLessThanOrEqual(2000);
  });

  it('lets stops and addresses begin immediately', () => {
    const stops = [5, 6, 7].map((id) => order(id, 'stop', instanceId(`db-${id}`)));
    expect(operations(give({ orders: [...many, ...stops], operationsMax: 2 }))).toHaveLength(5);
  });

  it('asks what runs already in turn, each once before any is asked again', () => {
    const owned = many.map(({ instance, id }) => [instance, id] as const);
    const asked: string[] = [];
    for (let [next] = operations(give({ owned, operationsMax: 1 })); next !== undefined; ) {
      asked.push(next.instance);
      [next] = asked.length < 4 ? operations(done(next, result(0))) : [];
    }
    expect(asked).toEqual(many.map(({ instance }) => instance));
  });
});

describe('an order behind a check that is never answered', () => {
  it('begins when the check is given up', () => {
    begun(give({ owned: [[web, 1]] }));
    give({ owned: [[web, 1]], orders: [order(2, 'stop')] });
    expect(begun(sleep()).action).toBe('stop');
  });
});

describe('a check that this agent does not answer in time', () => {
  it.each([
    [{ kind: 'address' }, 0],
    [{ kind: 'systemd', unit: 'web' }, 0],
    [{ kind: 'process' }, 1],
  ])('of %o reports %i failures', (agent, count) => {
    const all = duties({ owned: [[web, 1]] });
    const owned = all.owned.map((it) => ({
      ...it,
      work: { ...it.work, primitive: { ...it.work.primitive, agent } },
    }));
    begun(executor.step({ kind: 'duties', duties: { ...all, owned } }, now));
    expect(sleep().filter(({ kind }) => kind === 'failure')).toHaveLength(count);
  });
});

describe('what this node owns', () => {
  it('is watched, and checked at its interval, counted from the end of each check', () => {
    const operation = begun(give({ orders: [order(1, 'start')] }));
    done(operation, result(0));
    expect(give({ owned: [[web, 1]] })).toMatchObject([{ kind: 'watch', on: true }]);
    expect(executor.deadline()).toBe(monitorMs);
    const check = begun(sleep());
    expect(check).toMatchObject({ action: 'monitor', instance: web });
    now = addMs(now, 700);
    expect(done(check, result(0))).toEqual([]);
    expect(executor.deadline()).toBe(2 * monitorMs);
  });

  it('is no longer watched if its start never reaches the log', () => {
    const orders = [order(1, 'start')];
    done(begun(give({ orders })), result(0));
    expect(give({ orders })).toEqual([]);
    expect(give({})).toMatchObject([{ kind: 'watch', on: false }]);
  });

  it('is asked immediately by an agent that found it running', () => {
    expect(operations(give({ owned: [[web, 1]] }))).toMatchObject([{ action: 'monitor' }]);
  });

  it('is told as failed once, and not asked again before it is recovered', () => {
    const check = begun(give({ owned: [[web, 1]] }));
    expect(done(check, result(7))).toMatchObject([
      { kind: 'failure', instance: web, assignment: 1, action: 'monitor', exitCode: 7 },
    ]);
    expect(executor.deadline()).toBeUndefined();
    expect(give({ owned: [[web, 1]], failed: true })).toMatchObject([{ kind: 'watch', on: false }]);
    expect(executor.deadline()).toBeUndefined();
    give({});
    expect(give({ owned: [[web, 5]] })).toMatchObject([
      { kind: 'watch', on: true },
      { kind: 'operate' },
    ]);
  });

  it('is well when degraded, and a check that was cancelled says nothing', () => {
    const check = begun(give({ owned: [[web, 1]] }));
    expect(done(check, result(190)).map(({ kind }) => kind)).toEqual(['degraded']);
    const next = begun(sleep());
    expect(done(next, result(1, 'cancelled'))).toEqual([]);
  });

  it('has failed when its end is certain; otherwise it is asked immediately', () => {
    done(begun(give({ owned: [[web, 1]] })), result(0));
    const ended = { kind: 'ended', instance: web, detail: 'process 9 ended' } as const;
    expect(operations(executor.step({ ...ended, certain: false }, now))).toMatchObject([
      { action: 'monitor' },
    ]);
    expect(executor.step({ ...ended, certain: true }, now)).toMatchObject([
      { kind: 'failure', action: 'exit', exitCode: 7, reason: 'process 9 ended' },
    ]);
    expect(executor.step({ ...ended, certain: true }, now)).toEqual([]);
  });

  it('is asked once by an end that is not certain, also where no check recurs', () => {
    const quiet = (): readonly ExecutorEffect[] => {
      const given = duties({ owned: [[web, 1]] });
      const owned = given.owned.map((item) => {
        const operations = { ...item.work.primitive.operations, monitors: [] };
        return {
          ...item,
          work: { ...item.work, primitive: { ...item.work.primitive, operations } },
        };
      });
      return executor.step({ kind: 'duties', duties: { ...given, owned } }, now);
    };
    expect(operations(quiet())).toEqual([]);
    const ended = {
      kind: 'ended',
      instance: web,
      detail: 'a helper ended',
      certain: false,
    } as const;
    const check = begun(executor.step(ended, now));
    expect(check).toMatchObject({ action: 'monitor' });
    expect(done(check, result(0))).toEqual([]);
    expect(executor.deadline()).toBeUndefined();
  });

  it('that is degraded says so once, and again when it is not', () => {
    const first = begun(give({ owned: [[web, 1]] }));
    expect(done(first, result(190))).toEqual([
      { kind: 'degraded', instance: web, assignment: 1, reason: 'as asked' },
    ]);
    give({ owned: [[web, 1]], isDegraded: true });
    expect(done(begun(sleep()), result(190))).toEqual([]);
    expect(done(begun(sleep()), result(0))).toEqual([
      { kind: 'degraded', instance: web, assignment: 1, reason: undefined },
    ]);
  });

  it('that has finished says so, and has not failed', () => {
    const first = begun(give({ owned: [[web, 1]] }));
    expect(done(first, { ...result(0), isFinished: true })).toEqual([
      { kind: 'finished', instance: web, assignment: 1 },
    ]);
  });

  it('is checked in time though the configuration changes more often than that', () => {
    done(begun(give({ owned: [[web, 5]] })), result(0));
    const dueAt = executor.deadline();
    for (let change = 1; change < 5; change += 1) {
      now = addMs(now, monitorMs / 5);
      expect(give({ owned: [[web, 5]] })).toEqual([]);
      expect(executor.deadline()).toBe(dueAt);
    }
    expect(begun(sleep())).toMatchObject({ action: 'monitor' });
  });

  it('is asked once an order is done during which something of it ended', () => {
    const start = begun(give({ orders: [order(5, 'start')] }));
    done(start, result(0));
    const ended = { kind: 'ended', instance: web, detail: 'it ended', certain: true } as const;
    expect(executor.step(ended, now)).toEqual([]);
    expect(begun(give({ owned: [[web, 5]] }))).toMatchObject({ action: 'monitor' });
  });

  it('is asked immediately when the gate opens again: the heart has put it down meanwhile', () => {
    const copy = instanceId('web:alpha');
    const owned = [
      [db, 5],
      [copy, 6],
    ] as const;
    for (const check of operations(give({ owned }))) done(check, result(0));
    expect(operations(give({ owned, gateOpen: false }))).toEqual([]);
    expect(operations(give({ owned }))).toMatchObject([{ action: 'monitor', instance: db }]);
  });

  it.each([true, false])(
    'is asked after a start that the log did not show while the gate was shut (answered before: %s)',
    (isAnswered) => {
      const orders = [order(2, 'start')];
      const start = begun(give({ orders }));
      if (isAnswered) done(start, result(0));
      give({ orders, gateOpen: false });
      expect(operations(give({ orders }))).toEqual([]);
      if (!isAnswered) done(start, result(0));
      expect(begun(give({ owned: [[web, 2]] }))).toMatchObject({ action: 'monitor' });
    },
  );

  it('does not fail by the end that its own stop brings', () => {
    done(begun(give({ owned: [[web, 1]] })), result(0));
    give({ owned: [[web, 1]], orders: [order(2, 'stop')] });
    const ended = { kind: 'ended', instance: web, detail: 'ended', certain: true } as const;
    expect(executor.step(ended, now)).toEqual([]);
  });
});

describe('a promoted copy that a lost lease only demotes', () => {
  const copy = instanceId('db:1');
  const promoted = { owned: [[copy, 1]], role: 'promoted', shape, isOnlyDemoted: true } as const;
  const shut = { ...promoted, gateOpen: false, gateShut: true };

  it('is demoted without an order once the gate is shut, and then looked at', () => {
    const check = begun(give(promoted));
    expect(check).toMatchObject({ action: 'monitor', exclusive: false });
    expect(give(shut)).toEqual([{ kind: 'cancel', operation: check.id }]);
    const demote = begun(done(check, result(1, 'cancelled')));
    expect(demote).toMatchObject({ action: 'demote', exclusive: false });
    const look = begun(done(demote, result(0)));
    expect(look).toMatchObject({ action: 'monitor', meta: { interval: '0' } });
    expect(done(look, result(0))).toEqual([
      { kind: 'demoted', instance: copy, assignment: 1 },
      expect.objectContaining({ kind: 'failure', assignment: 1, exitCode: 0 }),
    ]);
    expect(operations(give(shut))).toEqual([]);
  });

  it.each([
    ['its demotion fails', [1]],
    ['it is promoted all the same', [0, 8]],
  ])('is left to the heart where %s', (_, answers) => {
    const first = done(begun(give(promoted)), result(8));
    expect(operations(first)).toEqual([]);
    let effects = give(shut);
    for (const exitCode of answers) effects = done(begun(effects), result(exitCode));
    expect(effects.map(({ kind }) => kind)).not.toContain('demoted');
  });

  it('is not touched while the gate is only not open yet', () => {
    const check = begun(give({ ...promoted, gateOpen: false }));
    expect(check.action).toBe('monitor');
  });

  it('is promoted inside the gate alone, and started without one', () => {
    const wanted = { shape, isOnlyDemoted: true, gateOpen: false };
    expect(begun(give({ ...wanted, orders: [order(1, 'start', copy)] })).action).toBe('start');
    const other = instanceId('db:2');
    const orders = [order(1, 'start', copy), order(2, 'promote', other)];
    expect(operations(give({ ...wanted, orders }))).toEqual([]);
    expect(begun(give({ ...wanted, orders, gateOpen: true }))).toMatchObject({
      action: 'promote',
      exclusive: true,
    });
  });
});

describe('over random duties and answers', () => {
  it('runs one operation per instance at a time, and is never due without doing anything', () => {
    for (let seed = 1; seed <= 200; seed += 1) {
      const prng = new Prng(seed);
      executor = new Executor();
      now = instant(0);
      const running = new Map<number, { readonly operation: Operation; readonly until: number }>();
      let nextOrder = 1;
      const take = (effects: readonly ExecutorEffect[]): void => {
        for (const [id, { until }] of running) if (now >= until) running.delete(id);
        for (const operation of operations(effects)) {
          const others = [...running.values()].map((item) => item.operation.instance);
          expect(others, `seed ${seed}`).not.toContain(operation.instance);
          const until = now + operation.timeoutMs + givenUpAfterMs;
          running.set(operation.id, { operation, until });
        }
      };
      for (let step = 0; step < 60; step += 1) {
        const [answered] = prng.shuffle([...running.values()]);
        const choice = prng.integer(0, 3);
        if (choice === 0 && answered !== undefined) {
          running.delete(answered.operation.id);
          take(done(answered.operation, result(prng.pick([0, 1, 7]))));
        } else if (choice === 1) {
          take(give(randomDuties(prng, nextOrder)));
          nextOrder += 1;
        } else if (executor.deadline() !== undefined) {
          const effects = sleep();
          const after = executor.deadline();
          const isProgress = effects.length > 0 || after === undefined || after > now;
          expect(isProgress, `seed ${seed}, step ${step}: it spins`).toBe(true);
          take(effects);
        }
      }
    }
  });
});

/** An operation that is not answered is given up so long after its own timeout. */
const givenUpAfterMs = 10_000;

function randomDuties(prng: Prng, nextOrder: number): Given {
  const orders = prng.chance(0.5)
    ? [order(nextOrder, prng.pick(['start', 'stop', 'probe']), prng.pick([web, db]))]
    : [];
  const owned = prng.chance(0.6) ? [[prng.pick([web, db]), prng.integer(1, 3)] as const] : [];
  const absent = [web, db].filter((instance) => owned[0]?.[0] !== instance && prng.chance(0.3));
  return { orders, owned, absent, failed: prng.chance(0.2), gateOpen: prng.chance(0.7) };
}

describe('an operation without an order', () => {
  const errand = (action) =>
    executor.beginErrand(
      (id) => ({ id, instance: web, action, timeoutMs: 5000 }) as Operation,
      now,
    );

  it('holds a stop back while it adopts the instance', () => {
    const adoption = errand('adopt');
    expect(give({ orders: [order(1, 'stop')] })).toEqual([]);
    expect(begun(done(adoption, result(0))).action).toBe('stop');
  });

  it('is cancelled by an order if it only looks', () => {
    const probe = errand('monitor');
    expect(give({ orders: [order(1, 'start')] })).toEqual([
      { kind: 'cancel', operation: probe.id },
    ]);
    expect(begun(done(probe, result(1, 'cancelled'))).action).toBe('start');
  });

  it('never begins beside another one', () => {
    give({ orders: [order(1, 'start')] });
    expect(() => errand('release')).toThrow('a second operation');
  });
});

it('keeps the duties of other resources, and begins their orders when the gate opens', () => {
  const first = { ...duties({ orders: [order(1, 'start')], gateOpen: false }), awaitsGuard: true };
  expect(operations(executor.step({ kind: 'duties', duties: first }, now))).toEqual([]);
  const next = { ...duties({}), only: new Set([primitiveOf(db)]) };
  expect(begun(executor.step({ kind: 'duties', duties: next }, now)).instance).toBe(web);
});
