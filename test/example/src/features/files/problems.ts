import type { FeatureStatus } from '../../api/feature-status.ts';
import { problem } from '../../api/status-problem.ts';
import type { MissingFiles } from './state.ts';

declare module '../../api/requests.ts' {
  interface StatusReport {
    /** Undefined: the configuration names no files. */
    readonly missingFiles?: readonly MissingFiles[];
  }
}

declare module '../../api/status-problem.ts' {
  interface ProblemCodes {
    readonly files: 'file-missing';
  }
}

export const featureStatus: FeatureStatus<'file-missing'> = {
  problems: ({ missingFiles = [] }) =>
    missingFiles.map(({ node, missing }) => {
      const text = `${node} lacks files: ${missing.join(', ')}`;
      return problem('warning', 'file-missing', node, text, 'holdfast file missing');
    }),
  meanings: { 'file-missing': 'a node lacks a file that `files:` names.' },
};
