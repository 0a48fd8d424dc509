import type { ClusterConfig } from '../model/config.ts';
import { isName } from '../model/ids.ts';
import { type AccessRole, includesRole } from '../model/security/access.ts';
import { isSecretName, maskSecrets, SECRET_MASK } from '../model/security/mask-secrets.ts';
import {
  comparedParameters,
  type PlacedText,
  withPublicTexts,
} from '../model/security/private-values.ts';
import { Redactor, withoutSecrets } from '../model/security/redactor.ts';
import { publicChange } from './public-change.ts';
import type { ApiResponse } from './requests.ts';

/**
 * The answer without the parts that the role may not see. The roles below `operate` get neither private values nor the
 * text of the configuration file, because a comment can contain an old password. Other roles need the whole text to edit it.
 */
export function answerFor(
  role: AccessRole,
  answer: ApiResponse,
  config: () => ClusterConfig | undefined = () => undefined,
): ApiResponse {
  // The catalog has none, and may be large.
  if (includesRole(role, 'operate') || answer.kind === 'catalog') return answer;
  // Programs read back what they have registered, and the discovery service runs their checks.
  const isOwnData = role === 'register' && answer.kind === 'section';
  if (isOwnData) return maskSecrets(answer, () => SECRET_MASK);
  const isHistory = answer.kind === 'audit' || answer.kind === 'revisions';
  const { redactor, open } = masksOf(config());
  const change = (placed: PlacedText): string => {
    const { shown, keys, owner } = placed;
    const key = keys.at(-1);
    const isChange = isHistory
      ? key === 'what' || key === 'command'
      : key === 'text' && owner.kind === 'configured';
    if (isChange) return redactor.redact(publicChange(shown));
    // Agents repeat their parameters in messages. A setting is no message, and must stay equal to that in a file.
    const isMessage = /\s/.test(shown) && !keys.some((it) => settingKeys.has(it));
    return isMessage ? redactor.redact(shown) : recognised(shown);
  };
  const masked = withPublicTexts(answer, change, open);
  return masked.kind === 'config' ? { ...masked, source: undefined } : masked;
}

/** A configuration as these roles would get it from the agent. */
export function maskedAs(config: ClusterConfig): ClusterConfig {
  return withPublicTexts(config, ({ shown }) => recognised(shown), comparedParameters(config));
}

const settingKeys: ReadonlySet<string> = new Set(['config', 'parameters']);

function recognised(text: string): string {
  // Most texts of a large status are names.
  return /[\s=:]/.test(text) ? withoutSecrets(text) : text;
}

interface Masks {
  readonly redactor: Redactor;
  readonly open: ReadonlySet<string>;
}

const known = new WeakMap<ClusterConfig, Masks>();

function masksOf(config: ClusterConfig | undefined): Masks {
  if (config === undefined) return { redactor: new Redactor([]), open: new Set() };
  const masks = known.get(config) ?? {
    redactor: new Redactor(privateValues(config)),
    open: comparedParameters(config),
  };
  known.set(config, masks);
  return masks;
}

/** Words, numbers, addresses and paths are in many messages for other reasons, and so are the names of the cluster. */
function privateValues(config: ClusterConfig): readonly string[] {
  const values = new Set<string>();
  let names = Object.keys(config.nodes).join(' ');
  withPublicTexts(config, ({ text, isPrivate, keys }) => {
    const key = keys.at(-1) ?? '';
    if (!isPrivate) names += key === 'id' ? ` ${text}` : '';
    else if (isSecretName(key) ? text.length >= 4 : !common.test(text)) values.add(text);
    return text;
  });
  return [...values].filter((value) => !isName(value) || !names.includes(value));
}

const common = /^(?:.{0,7}|[A-Za-z]+|[\d.:/]+|\/[\w./-]*)$/;
