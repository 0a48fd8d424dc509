import { forkPrng } from '../random-streams.ts';

/** The subjects of the commands and changes of simulated users. */
export const featureNames = [
  'operate',
  'resources',
  'renames',
  'shapes',
  'settings',
  'rules',
  'updates',
  'secrets',
  'files',
  'parts',
  'rollback',
  'maintenance',
  'disarm',
  'by-hand',
  'halt',
  'patch',
  'nodes',
  'removal',
  'fencing',
  'tickets',
  'tasks',
  'positions',
  'health',
  'services',
  'alerts',
  'mistakes',
] as const;

/** No seed draws `databases` or `volumes`, which have clusters and users of their own. */
export type Feature = (typeof featureNames)[number] | 'databases' | 'volumes';

export interface FeatureWishes {
  /** The features of the users in a storm; `drawn`: as the seed draws. Undefined: none. */
  readonly features?: readonly Feature[] | 'drawn' | undefined;
  readonly forced?: readonly Feature[] | undefined;
  readonly without?: readonly Feature[] | undefined;
}

/** These features change how the cluster treats all others, so they are drawn more often. */
const factors: Partial<Record<Feature, number>> = {
  disarm: 3,
  resources: 2,
  maintenance: 1.5,
  updates: 1.5,
  tickets: 2,
  removal: 2,
  mistakes: 2,
  'by-hand': 1.5,
};

/** Most seeds have few features, so that these meet often. A fifth have none, and end with the drills. */
export function drawFeatures(seed: number, wishes: FeatureWishes): readonly Feature[] {
  const { features = [], forced = [], without = [] } = wishes;
  const prng = forkPrng(seed, 'features');
  const share = prng.pick([0, 0.1, 0.15, 0.2, 0.3]);
  const drawn = featureNames.filter((it) => prng.chance(share * (factors[it] ?? 1)));
  const wanted = [...(features === 'drawn' ? drawn : features), ...forced];
  return featureNames.filter((it) => wanted.includes(it) && !without.includes(it));
}

/** With these a user takes copies out of service in other ways, which `UpdateChecker` cannot tell from an update. */
const takingCopies: readonly Feature[] = [
  'resources',
  'renames',
  'shapes',
  'settings',
  'rules',
  'halt',
  'disarm',
  'maintenance',
  'rollback',
  'mistakes',
];

export function hasPlainUpdates(features: readonly Feature[]): boolean {
  return features.includes('updates') && !features.some((it) => takingCopies.includes(it));
}

export function hasSecrets(features: readonly Feature[]): boolean {
  return features.includes('secrets') || features.includes('mistakes');
}
