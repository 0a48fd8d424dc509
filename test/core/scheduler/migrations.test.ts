import { describe, expect, test } from 'vitest';
import { type NodeId, nodeId } from '../../../src/model/ids.ts';
import { fc, runs } from '../../properties.ts';
import { hosts, MigrationWorld } from './migration-world.ts';

const alpha = nodeId('alpha');
const bravo = nodeId('bravo');
const charlie = nodeId('charlie');

const wishes = ['move', 'standby', 'online', 'answer', 'answer', 'answer', 'arrive'] as const;
const faults = ['time out', 'decline', 'decline', 'rejoin', 'refresh'] as const;
type Step = readonly [(typeof wishes | typeof faults)[number], NodeId];

function take(made: MigrationWorld, [kind, node]: Step): void {
  if (kind === 'move') made.moveTo(node);
  else if (kind === 'standby' || kind === 'online') made.setStandby(node, kind === 'standby');
  else if (kind === 'arrive') made.arrive();
  else if (kind === 'decline') made.decline(node);
  else if (kind === 'rejoin') made.rejoin(node);
  else if (kind === 'refresh') {
    made.world.apply({ kind, resource: undefined, node, by: 'test' });
  } else {
    const order = made.open.find((item) => item.node === node) ?? made.open[0];
    if (order !== undefined) made.answer(order, kind === 'time out');
  }
  made.give();
}

function stepsOf(kinds: readonly Step[0][]): fc.Arbitrary<Step[]> {
  const step = fc.tuple(fc.constantFrom(...kinds), fc.constantFrom(...hosts));
  return fc.array(step, { maxLength: 25, size: 'max' });
}

/** The machine is on its way from alpha to bravo. */
function underWay(): MigrationWorld {
  const made = new MigrationWorld();
  made.moveTo(bravo);
  expect(made.give().map(({ action, node }) => [action, node])).toEqual([['migrate-to', alpha]]);
  return made;
}

describe('a live migration', () => {
  test('never leaves two copies, whatever fails', () => {
    const property = fc.property(stepsOf([...wishes, ...faults]), (steps) => {
      const made = underWay();
      for (const step of steps) {
        take(made, step);
        made.world.state.assertInvariants();
        expect(made.copies.size).toBeLessThan(2);
      }
      for (const node of hosts) {
        made.rejoin(node);
        made.setStandby(node, false);
      }
      made.settle();
      made.arrive();
      expect(made.copies.size).toBe(1);
      expect(made.world.placesOf('vm' as never)).toEqual([...made.copies]);
    });
    fc.assert(property, runs(40));
  });

  test('never reboots the machine when the wishes change half way', () => {
    const property = fc.property(stepsOf(wishes), (steps) => {
      const made = underWay();
      // One node always accepts the machine.
      for (const step of steps) if (step[0] !== 'standby' || step[1] !== charlie) take(made, step);
      made.settle();
      expect([made.boots, made.copies.size]).toEqual([1, 1]);
    });
    fc.assert(property, runs(15));
  });

  test('takes the machine from a node that leaves', () => {
    const made = new MigrationWorld();
    const incarnation = made.world.incarnation(alpha);
    made.world.apply({ kind: 'leaving', node: alpha, incarnation, on: true });
    made.settle();
    expect([made.boots, ...made.copies]).toEqual([1, bravo]);
  });

  test('whose source is lost may have arrived: the target is stopped before another node starts', () => {
    const made = underWay();
    made.moveTo(charlie);
    made.decline(alpha);
    made.decline(alpha);
    made.settle();
    made.arrive();
    made.decline(alpha);
    made.settle();
    expect([...made.copies]).toEqual([charlie]);
  });

  test('that fails while its target is lost waits until the target is off', () => {
    const made = underWay();
    made.arrive();
    made.decline(bravo);
    take(made, ['time out', alpha]);
    made.decline(bravo);
    made.settle();
    expect([...made.copies]).toEqual([bravo]);
    made.decline(bravo);
    made.settle();
    expect([made.boots, made.copies.size]).toEqual([2, 1]);
  });

  test('that has arrived is completed although its source is lost', () => {
    const made = underWay();
    for (const order of made.open) made.answer(order);
    made.decline(alpha);
    made.settle();
    expect([made.boots, ...made.copies]).toEqual([1, bravo]);
  });
});
