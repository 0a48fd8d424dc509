import type { FeatureRunner } from '../../runtime/resources/runner.ts';

export const featureRunner: FeatureRunner = {
  kind: 'notify',
  // The end of a script, or of a program that it has left running, is no failure.
  reportsEnds: true,
  load: async (around) => new (await import('./host/notifiers.ts')).Notifiers(around),
};
