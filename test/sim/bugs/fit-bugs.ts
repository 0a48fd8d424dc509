import { fitProtocol } from '../../../src/features/fit/model/protocol.ts';
import { type FitCopy, FitWatch } from '../../../src/features/fit/node/fit-watch.ts';
import { type Bug, replaceMethod } from './bug.ts';

/** Mistakes about copies that do not meet their conditions. */
export const fitBugs: readonly Bug[] = [
  {
    name: 'used-after-one-good-check',
    rule: 'fit',
    what: 'a copy is used again after its first good check, so that it goes back and forth',
    seedsMax: 40,
    firstSeed: 22,
    nodes: 5,
    methods: () => {
      const hasty = new WeakMap<FitCopy['fit'], FitCopy['fit']>();
      const withoutWait = (copy: FitCopy): FitCopy => {
        const fit = hasty.get(copy.fit) ?? { ...copy.fit, forMs: 0 };
        hasty.set(copy.fit, fit);
        return { ...copy, fit };
      };
      return [
        replaceMethod(FitWatch, 'follow', (follow, [copies, now]) =>
          follow(copies.map(withoutWait), now),
        ),
      ];
    },
  },
  {
    name: 'check-answered-never',
    rule: 'fit',
    what: 'a check whose answer is lost is never repeated, so a full disk is not noticed',
    seedsMax: 40,
    firstSeed: 37,
    nodes: 5,
    node: () => {
      let checks = 0;
      return (input, step) => {
        if (fitProtocol.answerIn(input) === undefined) return step(input);
        checks += 1;
        return checks > 20 ? [] : step(input);
      };
    },
  },
];
