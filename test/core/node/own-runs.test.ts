import { expect, test } from 'vitest';
import { OwnRuns } from '../../../src/core/node/work/own-runs.ts';
import { instanceId } from '../../../src/model/ids.ts';
import type { Operation } from '../../../src/model/operation.ts';
import { FakeContext } from './fake-context.ts';

test('a monitor that fails does not show that a stopped instance runs', () => {
  const runs = new OwnRuns();
  const { context } = new FakeContext();
  const instance = instanceId('web:1');
  const isStoppedAfter = (action: Operation['action'], exitCode: number): boolean => {
    runs.operationBegan({ id: 1, instance, action } as Operation, context);
    const texts = { reason: '', stdout: '', stderr: '' };
    runs.operationEnded(1, { status: 'done', exitCode, ...texts, durationMs: 1 }, context);
    return runs.isStopped(instance);
  };
  expect(isStoppedAfter('stop', 0)).toBe(true);
  expect(isStoppedAfter('monitor', 1)).toBe(true);
  expect(isStoppedAfter('monitor', 0)).toBe(false);
});
