import type { FeatureStatus } from '../../api/feature-status.ts';
import { isOutdated } from '../../api/view/seen-status.ts';
import { isReplaced, volumeProblems } from './problems/volume-problems.ts';
import { volumeMetrics, volumeProgress, volumeTable } from './problems/volume-views.ts';

declare module '../../api/status-problem.ts' {
  interface ProblemCodes {
    readonly volumes: VolumeProblemCode;
  }
}

type VolumeProblemCode =
  | 'volume-unready'
  | 'volume-earlier'
  | 'volume-one-copy'
  | 'volume-old-data'
  | 'volume-frozen'
  | 'volume-full'
  | 'volume-owner';

export const featureStatus: FeatureStatus<VolumeProblemCode> = {
  problems: (status) =>
    isOutdated(status)
      ? []
      : (status.facts.volumes ?? []).flatMap((it) => volumeProblems(it, status)),
  replaces: isReplaced,
  table: volumeTable,
  metrics: volumeMetrics,
  progress: volumeProgress,
  meanings: {
    'volume-unready':
      'Data is moving into a volume or out of it, so its service stays on one node.',
    'volume-earlier':
      'A node has kept an earlier volume of a service, and you have to choose between that and the plain directories.',
    'volume-one-copy':
      'Only one node has the current data of a volume, so its service cannot fail over.',
    'volume-old-data':
      'No working node is known to have the current data of a volume, so its service does not start.',
    'volume-frozen': 'Writes to a volume wait.',
    'volume-full': 'The file system of a volume is nearly full.',
    'volume-owner':
      'The user or group that owns a replicated directory does not have the same id on both nodes.',
  },
};
