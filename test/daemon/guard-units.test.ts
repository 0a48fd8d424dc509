import { setImmediate as nextTurn } from 'node:timers/promises';
import { beforeEach, describe, expect, it } from 'vitest';
import { GuardUnits } from '../../src/daemon/guard-units.ts';

let sent = [];
let ended = [];
let reaches = {};
let guards: GuardUnits;

beforeEach(() => {
  [sent, ended] = [[], []];
  const reach = (unit) => [unit, { controlGroups: [`/groups/${unit}`], commandPermits: [unit] }];
  reaches = {
    ...Object.fromEntries(['web', 'db', 'kept'].map(reach)),
    mount: { controlGroups: [] },
  };
  guards = new GuardUnits({
    units: () => ({ reachOf: (unit) => reaches[unit], endWithLease: (unit) => ended.push(unit) }),
    cells: (instance) => `/cells/${instance}`,
    isDisarmed: () => false,
    send: ({ entries }) => sent.push(entries),
  });
});

const entry = (unit, more = {}) => ({ instance: unit, controlGroups: [`unit:${unit}`], ...more });
const send = (...entries) => guards.send({ kind: 'guard', version: 1, entries });
const gate = (more) => guards.fromHeart({ kind: 'gate', incarnation: 5, open: false, ...more });

describe('stop plans on their way to the heart', () => {
  it('go immediately, with the directories of units and of what runs outside the gate', () => {
    const copy = { instance: 'db:1', demotes: true };
    send(entry('web'), { ...copy, controlGroups: ['cells:db:1'] });
    expect(sent).toEqual([
      [
        { instance: 'web', ...reaches.web },
        { ...copy, controlGroups: ['/cells/db:1'] },
      ],
    ]);
  });

  it('go again when a unit changes, and a start waits for the answer to that plan', async () => {
    send(entry('web'));
    reaches.web = { controlGroups: ['/elsewhere'] };
    guards.changed();
    const settled = guards.settled().then(() => 'settled');
    expect(sent.map(([it]) => it.controlGroups)).toEqual([['/groups/web'], ['/elsewhere']]);
    guards.fromHeart({ kind: 'guarded', version: 1 });
    expect(await Promise.race([settled, nextTurn()])).toBeUndefined();
    guards.fromHeart({ kind: 'guarded', version: 1 });
    expect(await settled).toBe('settled');
  });
});

it('systemd stops exactly the units that the heart stops, once for each end of the lease', () => {
  send(entry('web', { stops: true }), entry('db'), entry('kept', { keeps: true }), entry('mount'));
  gate({ pause: 'begins' });
  expect(ended).toEqual(['web']);
  gate({ pause: 'ends' });
  expect(ended).toEqual(['web', 'db']);
  gate({ open: true });
  gate({ pause: 'begins' });
  send(entry('web', { stops: true }), entry('db', { stops: true }));
  expect(ended).toEqual(['web', 'db', 'web', 'db']);
});
