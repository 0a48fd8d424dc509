import { expect, test } from 'vitest';
import { OwnRuns } from '../../../src/core/node/work/own-runs.ts';
import { instanceId } from '../../../src/model/ids.ts';
import type { Operation } from '../../../src/model/operation.ts';
import type { Order } from '../../../src/model/status.ts';
import { FakeContext } from './fake-context.ts';

test('a monitor that fails does not show that a stopped instance runs', () => {
  const runs = new OwnRuns();
  const { context } = new FakeContext();
  const instance = instanceId('web:1');
  const isStoppedAfter = (action: Operation['action'], exitCode: number): boolean => {
    runs.operationBegan({ id: 1, instance, action } as Operation, context);
    const texts = { reason: '', stdout: '', stderr: '' };
    runs.operationEnded(1, { status: 'done', exitCode, ...texts, durationMs: 1 }, context);
    return runs.all.get(instance)?.role === 'stopped';
  };
  expect(isStoppedAfter('stop', 0)).toBe(true);
  expect(isStoppedAfter('monitor', 1)).toBe(true);
  expect(isStoppedAfter('monitor', 0)).toBe(false);
});

test('a stop that had to be forced leaves no failure, and one that fails for good does', () => {
  const runs = new OwnRuns();
  const { context } = new FakeContext();
  const instance = instanceId('web');
  const result = { status: 'done', reason: '', stdout: '', stderr: '', durationMs: 1 } as const;
  const order = { instance, action: 'stop' } as Order;
  runs.operationBegan({ id: 1, instance, action: 'stop' } as Operation, context);
  runs.operationEnded(1, { ...result, exitCode: 1 }, context);
  expect(runs.all.get(instance)?.failure).toBeUndefined();
  runs.carriedOut(order, { ...result, exitCode: 1 }, context);
  expect(runs.all.get(instance)).toMatchObject({ role: 'started', failure: { action: 'stop' } });
  runs.carriedOut(order, { ...result, exitCode: 7 }, context);
  expect(runs.all.get(instance)).toEqual({ role: 'stopped', since: context.now });
});

test('an instance that has left the configuration is forgotten only when it has stopped', () => {
  const runs = new OwnRuns();
  const { context } = new FakeContext();
  for (const name of ['web', 'gone']) runs.ended(instanceId(name));
  runs.operationBegan(
    { id: 1, instance: instanceId('orphan'), action: 'start' } as Operation,
    context,
  );
  runs.advance(context);
  expect([...runs.all.keys()]).toEqual(['web', 'orphan']);
});

test('a copy that was only found is forgotten when its resource has no copies', () => {
  const runs = new OwnRuns();
  const { context } = new FakeContext();
  runs.advance(context);
  for (const name of ['web', 'web:0']) {
    runs.operationBegan({ id: 1, instance: instanceId(name), action: 'monitor' }, context);
    runs.operationEnded(1, { status: 'done', exitCode: 0, reason: '' }, context);
  }
  runs.advance(context);
  expect([...runs.all.keys()]).toEqual(['web']);
});
