import type { FeatureModel } from '../../model/feature-model.ts';
import { accessChanges } from './model/access.ts';
import { databaseWithPart } from './model/database.ts';
import { barredCopies, promotionScores, readerBans } from './model/placement.ts';
import { causeText } from './model/replicas/fitness.ts';

export const featureModel: FeatureModel = {
  unpromotable: barredCopies,
  bans: readerBans,
  raiseEffects: accessChanges,
  ownerOf(config, resource) {
    const name = databaseWithPart(config, resource)?.name;
    return name && { kind: 'database', key: 'resources', name };
  },
  // Such as `archive_command`.
  isCommandLine: (keys) =>
    keys.at(-2) === 'settings' && ['databases', 'with'].includes(keys.at(-3) ?? ''),
  secrets: ({ databases = [] }) =>
    databases.map(({ settings }) => ({ texts: [], files: [], parameters: settings })),
  attributes: promotionScores,
  unfitReason: causeText,
};
