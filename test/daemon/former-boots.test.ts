import { mkdirSync, mkdtempSync, readdirSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { FormerBoots } from '../../src/daemon/former-boots.ts';
import type { ClusterEvent, Happening } from '../../src/model/event.ts';
import type { ResetNote } from '../../src/model/fencing/reset-note.ts';
import { selfResetOf } from '../../src/model/fencing/self-reset.ts';
import { nodeId } from '../../src/model/ids.ts';
import { bootName, resetNoteDirectory } from '../../src/runtime/reset-notes.ts';
import { removeScratch } from '../remove-scratch.ts';

const node = nodeId('alpha');
let state: string;
let notes: string;
beforeEach(() => {
  state = mkdtempSync(join(tmpdir(), 'boots-'));
  notes = resetNoteDirectory(state);
  mkdirSync(notes);
});
afterEach(() => {
  removeScratch(state);
});

function leave(boot: string, note: ResetNote | string): void {
  writeFileSync(join(notes, boot), typeof note === 'string' ? note : `${JSON.stringify(note)} \n`);
}

it('keeps the note of a reset until the history has it, and removes those that say nothing', () => {
  leave(bootName(), { atMs: 9, reason: 'it is still to come' });
  leave('reset', { atMs: 1, reason: 'process 7 (müll) did not stop in time' });
  leave('stopped', { atMs: 2 });
  leave('torn', '{"atMs":3,"rea');
  leave('empty', '');
  const boots = new FormerBoots(state);
  expect(boots.all.map(({ note }) => note.reason)).toEqual([
    'process 7 (müll) did not stop in time',
  ]);
  expect(readdirSync(notes).toSorted()).toEqual([bootName(), 'reset']);
  boots.forget(boots.all[0]?.report ?? 0);
  expect(readdirSync(notes)).toEqual([bootName()]);
});

it.each([
  ['32', ['unknown', 'fault']],
  ['0', ['unknown', 'unknown']],
])('takes the boot status %s of the watchdog for the last boot only', (status, causes) => {
  const watchdog = join(state, 'watchdog');
  writeFileSync(watchdog, '');
  mkdirSync(join(state, 'watchdog0'));
  writeFileSync(join(state, 'watchdog0', 'bootstatus'), `${status}\n`);
  leave('last', { atMs: 2, watchdog });
  leave('older', { atMs: 1, watchdog });
  const { all } = new FormerBoots(state, state);
  expect(all.map((boot) => selfResetOf(node, boot, []).cause)).toEqual(causes);
});

const lost: Happening = { kind: 'node-lost', node, incarnation: 5 };
const joined: Happening = { kind: 'node-joined', node, incarnation: 9 };
const asked: Happening = {
  kind: 'fence-wanted',
  node,
  action: 'off',
  cause: { kind: 'asked' },
  by: 'root',
};
const order: Happening = {
  kind: 'fence-begun',
  node,
  device: 'san',
  action: 'off',
  runner: nodeId('bravo'),
};

it.each([
  ['a node that had noted the end of its lease', true, [lost, order], 'fault'],
  ['a node that an operator has fenced', false, [asked, order, lost], 'asked'],
  ['no node that was dead before', false, [lost, asked, order], 'unknown'],
  ['no earlier incarnation', true, [lost, joined, order], 'unknown'],
] as const)(
  'an order on the fence disk explains the reset of %s',
  (_, isCutOff, history, cause) => {
    const note = {
      atMs: 0,
      watchdog: '/dev/watchdog',
      disk: { device: 'san', incarnation: 5 },
      isCutOff,
    };
    const events = history.map(
      (what, at): ClusterEvent => ({ number: at, index: 6 + at, atMs: 0, what }),
    );
    const boot = { report: 1, agoMs: 0, note, isByWatchdog: false };
    expect(selfResetOf(node, boot, events).cause).toBe(cause);
  },
);
