import { expect, test } from 'vitest';
import { OwnRuns } from '../../../src/core/node/observe/own-runs.ts';
import { instanceId } from '../../../src/model/ids.ts';
import type { Operation } from '../../../src/model/operation.ts';

test('a monitor that fails does not show that a stopped instance runs', () => {
  const runs = new OwnRuns();
  const instance = instanceId('web:1');
  const isStoppedAfter = (action: Operation['action'], exitCode: number): boolean => {
    runs.began({ id: 1, instance, action } as Operation);
    runs.ended(1, { status: 'done', exitCode, reason: '', stdout: '', stderr: '', durationMs: 1 });
    return runs.isStopped(instance);
  };
  expect(isStoppedAfter('stop', 0)).toBe(true);
  expect(isStoppedAfter('monitor', 1)).toBe(true);
  expect(isStoppedAfter('monitor', 0)).toBe(false);
});
