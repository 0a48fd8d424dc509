import { expect, test } from 'vitest';
import { readConfig } from '../../src/model/config-file/read-config.ts';
import { monitorsOf } from '../../src/model/resources/monitors.ts';
import { allPrimitives } from '../../src/model/resources/resources.ts';
import type { InstanceRole } from '../../src/model/status.ts';

const text = `cluster: demo
resources:
  db:
    agent: ocf:heartbeat:pgsql
    monitor:
      - { every: 1s }
      - { every: 2s, role: promoted }
      - { every: 3s, role: unpromoted }
      - { every: 4s, role: started }
      - { every: 5s, role: stopped }
      - { every: 6s, off: true }
`;

function secondsOf(promoted: number | undefined, role: InstanceRole): readonly number[] {
  const read = readConfig(text);
  if (read.kind !== 'valid') throw new Error(JSON.stringify(read.problems));
  const [db] = allPrimitives(read.config);
  if (db === undefined) throw new Error('no primitive');
  const shape = promoted === undefined ? undefined : { promoted };
  return monitorsOf(db, shape, role).map(({ intervalMs }) => intervalMs / 1000);
}

test('an instance has the checks of its role, and never one that is off', () => {
  expect(secondsOf(undefined, 'started')).toEqual([1, 3, 4]);
  expect(secondsOf(1, 'started')).toEqual([1, 3, 4]);
  expect(secondsOf(1, 'promoted')).toEqual([1, 2]);
  expect(secondsOf(1, 'stopped')).toEqual([5]);
});
