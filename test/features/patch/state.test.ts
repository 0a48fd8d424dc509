import { describe, expect, it } from 'vitest';
import { type PatchOrder, stopOf, workingNode } from '../../../src/features/patch/model.ts';
import { type PatchCommand, patch, type StepReport } from '../../../src/features/patch/state.ts';
import { nodeId } from '../../../src/model/ids.ts';
import type { SectionEntry } from '../../../src/sections/section.ts';

const nodes = ['alpha', 'bravo', 'charlie'].map(nodeId);
const order: PatchOrder = {
  id: 'one',
  argv: ['true'],
  reboot: 'if-needed',
  timeoutMs: 60_000,
  settleMs: 0,
  stay: false,
  allowStop: false,
};

/** A patch of three nodes that has just begun. */
function begun() {
  const state = patch.empty();
  const clock = { index: 0, atMs: 0 };
  const apply = (command: PatchCommand): string => {
    clock.index += 1;
    const entry = { ...clock, isMember: (node) => nodes.includes(node) } as SectionEntry;
    const outcome = patch.apply(state, command, entry);
    return outcome.kind === 'refused' ? outcome.code : outcome.changed ? 'applied' : 'unchanged';
  };
  const report = (next: StepReport['next'], serial = state.newest?.serial ?? 0): string =>
    apply({ kind: 'report', serial, next });
  apply({ kind: 'begin', order, nodes });
  return { state, clock, apply, report, working: () => workingNode(state.newest, clock.atMs) };
}

describe('a patch', () => {
  it('is the only one until it is complete, and is not repeated for the same id', () => {
    const { apply, report } = begun();
    const other = { kind: 'begin', order: { ...order, id: 'two' }, nodes } as const;
    expect(apply(other)).toBe('exists');
    for (const _ of nodes) report('done');
    expect(apply({ kind: 'begin', order, nodes })).toBe('unchanged');
    expect(apply(other)).toBe('applied');
  });

  it('does not skip a node when a report comes twice', () => {
    const { report, working } = begun();
    expect([report('check', 1), report('check', 1)]).toEqual(['applied', 'unchanged']);
    expect([report('done', 2), report('done', 2)]).toEqual(['applied', 'conflict']);
    expect(working()).toBe('bravo');
  });

  it('stays stopped when a node comes back too late, until it is resumed', () => {
    const { state, clock, apply, report, working } = begun();
    report('reboot');
    const serial = state.newest?.serial;
    clock.atMs = 3_600_000;
    expect(state.newest && stopOf(state.newest, clock.atMs)?.reason).toContain('its reboot');
    expect([report('check'), working()]).toEqual(['conflict', undefined]);
    apply({ kind: 'resume' });
    expect([report('check', serial), working()]).toEqual(['conflict', 'alpha']);
    expect(state.newest?.step).toBe('wait');
  });

  it('finishes the present node when it is cancelled, and is forgotten the second time', () => {
    const { state, apply, report, working } = begun();
    apply({ kind: 'cancel' });
    expect(working()).toBe('alpha');
    report('done');
    expect(working()).toBeUndefined();
    apply({ kind: 'cancel' });
    expect(state.newest).toBeUndefined();
  });

  it('postpones only nodes whose turn has not begun', () => {
    const { state, apply } = begun();
    for (const node of nodes.slice(0, 2)) apply({ kind: 'postpone', node });
    expect(state.newest?.pending).toEqual(['alpha', 'charlie', 'bravo']);
  });

  it('stops when its node is removed, and continues with the next one', () => {
    const { state, apply, working } = begun();
    patch.removed?.(state, nodeId('alpha'));
    expect(working()).toBeUndefined();
    apply({ kind: 'resume' });
    expect(working()).toBe('bravo');
  });
});
