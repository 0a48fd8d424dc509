import { expect, test } from 'vitest';
import { instanceId, nodeId } from '../../src/model/ids.ts';
import { leftOutCopies } from '../../src/model/resources/fitness.ts';
import type { InstanceStatus, MemberStatus, Unfit } from '../../src/model/status.ts';
import { fc } from '../properties.ts';

const names = ['alpha', 'bravo', 'charlie'].map(nodeId);

/** The nodes whose copies get no clients. */
function leftOut(
  copies: readonly (Partial<InstanceStatus> | undefined)[],
  lost: readonly string[] = [],
): readonly string[] {
  const members = names.map((node) => ({
    node,
    presence: lost.includes(node) ? 'lost' : 'joined',
  })) as unknown as readonly MemberStatus[];
  const instances = copies.map((copy, i): InstanceStatus => {
    const state = {
      role: 'started',
      assignment: 1,
      failed: undefined,
      blocked: undefined,
    } as const;
    const node = names[i] ?? nodeId('delta');
    return { instance: instanceId(`db:${i}`), node, ...state, sinceMs: 0, ...copy };
  });
  return [...leftOutCopies({ instances, members }).keys()].map((key) => key.split(' ')[1] ?? '');
}

function unfit(index: number, more: Partial<Unfit> = { reason: 'slow' }): Partial<InstanceStatus> {
  return { unfit: { index, sinceMs: 0, ...more } };
}

test('an unfit copy is left out as long as a fit one runs', () => {
  expect(leftOut([{}, unfit(1), {}])).toEqual(['bravo']);
  expect(leftOut([{}, unfit(1), unfit(2)])).toEqual(['bravo', 'charlie']);
});

test('a promoted copy is always used: the scheduler decides whether another one can be promoted', () => {
  expect(leftOut([{ ...unfit(1), role: 'promoted' }, unfit(2), {}])).toEqual(['bravo']);
  expect(leftOut([{ ...unfit(1), role: 'promoted' }, unfit(2), unfit(3)])).toEqual([
    'bravo',
    'charlie',
  ]);
});

test('the last fit copy stays when it becomes unfit as well', () => {
  expect(leftOut([unfit(1), unfit(3), unfit(2)])).toEqual(['alpha', 'charlie']);
});

test('a copy with old data, or one that was never checked, is the last to be used', () => {
  const behind = unfit(9, { reason: 'behind', isBehind: true });
  expect(leftOut([unfit(1), behind, unfit(9, {})])).toEqual(['bravo', 'charlie']);
});

test('copies that do not run, or whose node is lost, do not count as fit ones', () => {
  expect(leftOut([unfit(1), {}, { role: 'stopped' }], ['bravo'])).toEqual([]);
});

test('whatever is unfit, at least one running copy is used, and a fit one always', () => {
  const copy = fc.record({
    role: fc.constantFrom('started', 'promoted', 'stopped'),
    unfit: fc.option(
      fc.record({
        index: fc.nat(9),
        sinceMs: fc.constant(0),
        reason: fc.constantFrom('slow', 'full'),
      }),
      { nil: undefined },
    ),
  });
  fc.assert(
    fc.property(fc.array(copy, { maxLength: 3 }), (copies) => {
      const without = leftOut(copies);
      const running = copies.flatMap(({ role }, i) => (role === 'stopped' ? [] : (names[i] ?? [])));
      expect(running.length === 0 || without.length < running.length).toBe(true);
      const fit = copies.flatMap(({ unfit: why }, i) =>
        why === undefined ? (names[i] ?? []) : [],
      );
      expect(without.filter((node) => fit.includes(nodeId(node)))).toEqual([]);
    }),
  );
});
