import { expect, test } from 'vitest';
import type { Hold } from '../../../src/runtime/systemd/hold-files.ts';
import { ManualStops } from '../../../src/runtime/systemd/manual-stops.ts';
import type { Unit } from '../../../src/runtime/systemd/unit.ts';
import { unitOf } from './units.ts';

/** Whether a stop by hand at 100 ms still holds, once the server is in this state. */
function holds(state: Partial<Unit>, isWrapped: boolean): boolean {
  const server = unitOf('db@main.service', { activeUntilMs: 100, ...state });
  const wrapper = unitOf('db.service', { activeState: 'active', type: 'oneshot', remains: true });
  const main = isWrapped ? wrapper : server;
  const members = [
    { unit: main, role: 'main' },
    ...(isWrapped ? [{ unit: server, role: 'part' }] : []),
  ];
  const hold: Hold = { id: main.id, sinceMs: 100, isWrapped };
  const ties = {
    holds: { of: () => hold, end() {}, showEnabled() {} },
    hasStarted: () => true,
    hasEndedWithLease: () => false,
  };
  return new ManualStops({}, ties).isHeld({ name: main.id, main, members });
}

const failed = { activeState: 'failed', result: 'exit-code', changedAtUs: 300_000, triedAtMs: 200 };
const refused = { ...failed, result: 'start-limit-hit', triedAtMs: 50, wasStopped: true };

test.each([
  ['a start that systemd refuses for its limit', false, refused],
  // systemd keeps the result of the last run in this case.
  ['restarts by systemd up to its limit', false, { ...failed, restartsFailed: true }],
  ['a limit that was reached before the stop', true, { ...refused, changedAtUs: 60_000 }],
  ['a start that fails once', true, failed],
  ['a failure that systemd is restarting', true, { ...failed, restartsFailed: true, job: 'start' }],
  ['a stop that fails', true, { ...failed, restartsFailed: true, triedAtMs: 50 }],
  ['a second stop that fails', true, { ...failed, restartsFailed: true, wasStopped: true }],
])('after %s, a stop by hand holds: %s', (_, expected, state) => {
  expect([holds(state, false), holds(state, true)]).toEqual([expected, expected]);
});

test.each([
  ['a stop job', true, true, false, true],
  ['a crash', false, true, false, false],
  ['a stop by the cluster, which takes the permit first', true, false, false, false],
  ['a stop after the kill by the lease', true, true, true, false],
])(
  'where no hold can begin, it knows whether %s is a stop by hand',
  async (_, wasStopped, hasPermit, isKilled, is) => {
    const main = unitOf('db.service', { activeState: 'inactive', wasStopped });
    const family = { name: main.id, main, members: [{ unit: main, role: 'main' }] };
    const ties = { hasStarted: () => hasPermit, hasEndedWithLease: () => isKilled };
    const stops = new ManualStops({}, ties);
    expect(stops.suspects(family, new Set())).toEqual([]);
    expect(await stops.hasEnded(family, new Set(), {})).toBe(is);
  },
);
