import type { FeatureCommands } from '../../cli/feature-commands.ts';

export const featureCommands: FeatureCommands = {
  // After the feature whose noun it shares.
  rank: Number.POSITIVE_INFINITY,
  noun: 'site',
  commands: { 'site overwrite': () => import('./cli/overwrite.ts') },
  subject: 'nodes',
  siteLines: async ({ mirrors = [], wallMs }, screen) =>
    (await import('./cli/mirror-lines.ts')).mirrorLines(mirrors, wallMs, screen),
};
