import type { FeatureStatus } from '../../api/feature-status.ts';
import { problem } from '../../api/status-problem.ts';
import { blockedNodes } from './model/block.ts';

declare module '../../api/status-problem.ts' {
  interface ProblemCodes {
    readonly adopt: 'manager-blocked';
  }
}

export const featureStatus: FeatureStatus<'manager-blocked'> = {
  problems: ({ facts }) =>
    blockedNodes(facts).map((node) => {
      const text = `${facts.disarmed?.manager} is still blocked on ${node}, so that node takes nothing over`;
      return problem('warning', 'manager-blocked', node, text, 'holdfast adopt undo');
    }),
  meanings: {
    'manager-blocked': 'the watched manager cannot start on a node that an undo has missed.',
  },
};
