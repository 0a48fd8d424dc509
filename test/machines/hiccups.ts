import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { caseOf } from '../bench/hiccups/cases.ts';
import { setUps } from '../bench/hiccups/set-ups.ts';
import { outcomeText, trial } from '../bench/hiccups/trial.ts';
import { TwinCluster } from '../bench/hiccups/twin-cluster.ts';
import { currentPackage } from '../kernels/current-package.ts';

/** One test for each event of `npm run bench -- hiccups`, all on one cluster. The bench judges the times. */
export function describeHiccups(name: keyof typeof setUps, events: string): void {
  describe(`the set-up ${name}`, () => {
    let cluster: TwinCluster;
    beforeAll(async () => {
      cluster = await TwinCluster.up(setUps[name], await currentPackage());
    });
    afterAll(() => cluster?.lab.down());

    const cases = events.split(/\s+/).map((event) => caseOf(setUps[name], event));
    test.each(cases)('$name: $expected', async (chosen) => {
      for (const outcome of await trial(cluster, chosen)) {
        const { lostWrites = 0 } = outcome;
        const text = outcomeText(outcome);
        console.log(text);
        expect(outcome, text).toMatchObject({ hasRecovered: true, resets: 0 });
        expect(lostWrites, text).toBe(0);
        if (chosen.expected === 'continues') {
          expect(outcome, text).toMatchObject({ isSameProcess: true, isUnbroken: true });
        }
      }
    });
  });
}
