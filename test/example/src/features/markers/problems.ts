import type { FeatureStatus } from '../../api/feature-status.ts';
import { problem } from '../../api/status-problem.ts';
import type { MissingMarkers } from './state.ts';

declare module '../../api/requests.ts' {
  interface StatusReport {
    /** Undefined: the configuration names no files. */
    readonly missingMarkers?: readonly MissingMarkers[];
  }
}

declare module '../../api/status-problem.ts' {
  interface ProblemCodes {
    readonly markers: 'marker-missing';
  }
}

export const featureStatus: FeatureStatus<'marker-missing'> = {
  problems: ({ missingMarkers = [] }) =>
    missingMarkers.map(({ node, missing }) => {
      const text = `${node} lacks markers: ${missing.join(', ')}`;
      return problem('warning', 'marker-missing', node, text, 'holdfast marker missing');
    }),
  meanings: { 'marker-missing': 'a node lacks a file that `markers:` names.' },
};
