import { type AccessRole, includesRole } from '../model/access.ts';
import { featureModels } from '../model/feature-model.ts';
import { maskSecrets, SECRET_MASK, withTexts } from '../model/mask-secrets.ts';
import { withoutSecrets } from '../model/redactor.ts';
import type { ApiResponse } from './requests.ts';

/**
 * The answer without the parts that the role may not see. The roles below `operate` get neither secrets nor the text
 * of the configuration file, because a comment can contain an old password. Other roles need the whole text to edit it.
 */
export function answerFor(role: AccessRole, answer: ApiResponse): ApiResponse {
  // The catalog has none, and may be large.
  if (includesRole(role, 'operate') || answer.kind === 'catalog') return answer;
  const plain = maskSecrets(answer, () => SECRET_MASK);
  // Programs read back what they have registered, and the discovery service runs their checks.
  const isOwnData = role === 'register' && answer.kind === 'section';
  const masked = isOwnData ? plain : withTexts(plain, shownText);
  return masked.kind === 'config' ? { ...masked, source: undefined } : masked;
}

/** Command lines and environments are hidden as a whole: not every secret in them can be recognised. */
function shownText(text: string, keys: readonly string[]): string {
  const [above, key] = [keys.at(-2), keys.at(-1)];
  const isCommand =
    (above === 'parameters' && (key === 'command' || key === 'environment')) ||
    featureModels.some((feature) => feature.isCommandLine?.(keys, text)) ||
    (above === 'fit' && key === 'check');
  if (isCommand || above === 'environment') return SECRET_MASK;
  // Most texts of a large status are names.
  return /[\s=:]/.test(text) ? withoutSecrets(text) : text;
}
