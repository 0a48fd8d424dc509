import type { ClusterConfig } from '../config.ts';
import { SECRET_MASK } from '../security/mask-secrets.ts';
import { withPublicTexts } from '../security/private-values.ts';
import type { LateProblem } from './problem-at.ts';
import { configSections } from './write-config.ts';

/**
 * Secrets that are only the mask: the text comes from a user who may not see them, and would replace the real ones.
 * Those that the configuration of `before` has already are no obstacle to other changes.
 */
export function masksForSecrets(
  config: ClusterConfig,
  before: ClusterConfig | undefined,
): readonly LateProblem[] {
  const masks = masksIn(configSections(config));
  if (masks.length === 0) return [];
  const former = before === undefined ? [] : masksIn(configSections(before));
  const known = new Set(former.map((path) => path.join('\n')));
  return masks
    .filter((path) => !known.has(path.join('\n')))
    .map((path) => ({
      path,
      message: `'${SECRET_MASK}' stands in place of the secret`,
      hint: 'write the real value, or take the text from a user with access to secrets',
    }));
}

/** The places of the private values that have the mask. */
function masksIn(data: unknown): readonly (readonly string[])[] {
  const found: (readonly string[])[] = [];
  withPublicTexts(data, ({ text, isPrivate, shown, path }) => {
    if (isPrivate && shown === text) found.push([...path]);
    return text;
  });
  return found;
}
