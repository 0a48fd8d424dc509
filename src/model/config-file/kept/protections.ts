/* What a new configuration may take away only after a confirmation, like whole resources and alerts. */

import { type ClusterConfig, INFINITY_SCORE, type Rule } from '../../config.ts';
import { plainPath } from '../../readiness/file-paths.ts';
import { allPrimitives } from '../../resources/resources.ts';
import { allRules, banId } from '../../rules/rule-names.ts';
import { madeNames, serviceKeys } from '../feature-config.ts';
import { type FilePart, hasPartOf, type KeptSetting, mentions } from '../kept-settings.ts';
import { survivalSettings } from '../survival-settings.ts';

/** Without these keys of a resource, its data has one copy, a fault goes unnoticed, or a start needs less proof. */
const guardingKeys: readonly string[] = ['replicate.paths', 'health.check', 'files.paths', 'needs'];
/** These decide who is fenced, and who may connect. */
const guardingSections: readonly string[] = ['fencing', ...serviceKeys.map(({ key }) => key)];

/** The settings of a file whose default protects less than they do, or may do so. */
export function protectionsIn(file: FilePart, config: ClusterConfig): readonly KeptSetting[] {
  const databases = (config.databases ?? []).map(({ name }) => `resources.${name}.with.`);
  return survivalSettings(file).filter(
    ({ id, written }) =>
      !('isWhole' in written) &&
      (id === 'options.takeover' ||
        (written.kind !== 'ban' && written.values.data === 'local') ||
        guardingKeys.some((key) => id.endsWith(`.${key}`)) ||
        guardingSections.some((section) => id.startsWith(`${section}.`)) ||
        databases.some((prefix) => id.startsWith(prefix))),
  );
}

/** The protections that a new file lacks, although it has what they protect. */
export function removedProtections(
  present: FilePart,
  config: ClusterConfig,
  file: FilePart,
): readonly KeptSetting[] {
  return protectionsIn(present, config).filter((it) => hasPartOf(file, it) && !mentions(file, it));
}

/** The directories that are replicated now, and would not be. */
export function unreplicatedPaths(before: ClusterConfig, after: ClusterConfig): readonly string[] {
  const kept = replicatedPaths(after);
  return replicatedPaths(before).filter((path) => !kept.includes(path));
}

function replicatedPaths(config: ClusterConfig): readonly string[] {
  return [...new Set([...config.resources, ...allPrimitives(config)])].flatMap(({ meta }) =>
    (meta.replicate?.paths ?? []).map(plainPath),
  );
}

/** The ids of the rules that forbid something. Preferences do not, and bans are temporary settings. */
export function bindingRules(config: ClusterConfig): readonly string[] {
  const made = madeNames(config);
  return allRules(config)
    .filter((rule) => isBinding(rule) && !made.has(rule.id))
    .map(({ id }) => id);
}

function isBinding(rule: Rule): boolean {
  if ('untilMs' in rule && rule.untilMs !== undefined) return false;
  if (rule.kind === 'location' && rule.id === banId(rule.resource, rule.node)) return false;
  if ('strength' in rule) return rule.strength !== 'optional';
  return !('score' in rule) || Math.abs(Number(rule.score)) >= INFINITY_SCORE;
}
