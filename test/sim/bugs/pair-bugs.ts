import { PairRace, type RaceEffect } from '../../../src/core/fencing/pair-race.ts';
import { Pair } from '../../../src/core/membership/pair.ts';
import { InterimWork } from '../../../src/core/node/alone/interim-work.ts';
import { NodeMachine } from '../../../src/core/node/node-machine.ts';
import { isExclusive } from '../../../src/model/ids.ts';
import { type Bug, replaceMethod } from './bug.ts';
import { alwaysOff } from './fence-bugs.ts';

/** Mistakes about two nodes of which one continues alone. */
export const pairBugs: readonly Bug[] = [
  {
    name: 'no-wait-for-all',
    rule: 'T2',
    what: 'a node that boots fences the other one and continues, without having heard it since the boot',
    seedsMax: 20,
    kinds: ['isolated', 'partition', 'power-off'],
    protection: 'pair',
    // It continues what it was before the boot, with its pledge.
    machines: (machines) => ({
      ...machines,
      node: (start) => {
        const machine = new NodeMachine(start);
        return {
          step: (input, now) => {
            if (input.kind !== 'heart' || input.message.kind !== 'hello') {
              return machine.step(input, now);
            }
            const incarnation = machine.state.member(start.self)?.incarnation ?? 0;
            const message = { ...input.message, incarnation };
            return machine.step({ ...input, message }, now);
          },
          deadline: () => machine.deadline(),
        };
      },
    }),
    methods: () => [
      replaceMethod(Pair, 'state', (stateAt, [now]) => {
        const state = stateAt(now);
        return state === 'missing' ? 'held' : state;
      }),
    ],
  },
  {
    name: 'alone-before-the-proof',
    rule: 'T4',
    what: 'a node continues alone when the device took the command, before it reports that the power is off',
    seedsMax: 40,
    protection: 'pair',
    kinds: ['isolated', 'bad devices'],
    node: () => alwaysOff,
  },
  {
    name: 'goes-on-without-a-proof',
    rule: 'T4',
    what: 'a node whose devices fail continues alone all the same',
    seedsMax: 20,
    protection: 'pair',
    kinds: ['isolated', 'bad devices'],
    methods: () => [
      replaceMethod(PairRace, 'step', (step, args, race): readonly RaceEffect[] => {
        const effects = step(...args);
        const { request } = race;
        const hasFailed = request?.tries.some(({ end }) => end?.succeeded === false);
        return request !== undefined && hasFailed ? [{ kind: 'proven', request }] : effects;
      }),
    ],
  },
  {
    name: 'alone-with-everything',
    rule: 'overlap',
    what: 'a node without a vote that hears nothing of the voter starts exclusive resources, too',
    seedsMax: 20,
    firstSeed: 12,
    nodes: 2,
    protection: 'none',
    kinds: ['isolated', 'partition'],
    methods: () => [
      replaceMethod(InterimWork, 'mayOverlap', (_mayOverlap, [instance]) => isExclusive(instance)),
    ],
  },
];
