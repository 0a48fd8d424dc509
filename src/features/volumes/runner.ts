import type { FeatureRunner } from '../../runtime/resources/runner.ts';

export const featureRunner: FeatureRunner = {
  kind: 'volume',
  reportsEnds: true,
  load: async (around) => new (await import('./host/volume-runner.ts')).VolumeRunner(around),
};
