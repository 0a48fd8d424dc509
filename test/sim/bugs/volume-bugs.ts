import { Steps } from '../volumes/steps.ts';
import { type Bug, replaceMethod } from './bug.ts';

const search = { features: ['volumes'], protection: 'none', nodes: 3 } as const;

export const volumeBugs: readonly Bug[] = [
  {
    ...search,
    name: 'thaw-without-consent',
    rule: 'V1',
    what: 'a frozen volume is thawed without a grant of the log',
    seedsMax: 10,
    kinds: ['primary isolated'],
    methods: () => [
      replaceMethod(Steps, 'take', function* (take, [layout, step], steps) {
        if (steps.look(layout).device?.isFrozen)
          for (const kind of ['disconnect', 'thaw'] as const) yield* take(layout, { kind });
        yield* take(layout, step);
      }),
    ],
  },
  {
    ...search,
    name: 'attach-unreported',
    rule: 'V3',
    what: 'a disk is attached without `detached` in the log',
    seedsMax: 30,
    firstSeed: 16,
    kinds: ['both off'],
    methods: () => [
      replaceMethod(Steps, 'take', (take, [layout, step], steps) => {
        const { hasStorage, device } = steps.look(layout);
        const isDown = step.kind === 'look' && hasStorage && device === undefined;
        return take(layout, isDown ? { kind: 'attach' } : step);
      }),
    ],
  },
  {
    ...search,
    name: 'alone-without-flush',
    rule: 'V1',
    what: 'a secondary asks for `alone` while its cache has confirmed writes',
    seedsMax: 30,
    kinds: ['off during a takeover'],
    methods: () => [replaceMethod(Steps, 'flush', () => {})],
  },
];
