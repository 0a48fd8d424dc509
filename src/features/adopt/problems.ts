import type { FeatureStatus } from '../../api/feature-status.ts';
import { problem } from '../../api/status-problem.ts';
import { blockedNodes } from './model/block.ts';

type AdoptProblemCode = 'manager-blocked';

declare module '../../api/status-problem.ts' {
  interface ProblemCodes {
    readonly adopt: AdoptProblemCode;
  }
}

export const featureStatus: FeatureStatus<AdoptProblemCode> = {
  problems: ({ facts }) =>
    blockedNodes(facts).map((node) => {
      const text = `${facts.disarmed?.manager} is still blocked on ${node}, so that node takes nothing over`;
      return problem('warning', 'manager-blocked', node, text, 'holdfast adopt undo');
    }),
  meanings: {
    'manager-blocked': 'the watched manager cannot start on a node that an undo has missed.',
  },
};
