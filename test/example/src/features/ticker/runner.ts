import type { FeatureRunner } from '../../runtime/resources/runner.ts';

export const featureRunner: FeatureRunner = {
  kind: 'ticker',
  load: async (around) => new (await import('./host/tickers.ts')).Tickers(around),
};
