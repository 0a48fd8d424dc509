import { featureModels } from '../feature-model.ts';
import { publicCheck } from '../health/public-check.ts';
import { isSecretName, SECRET_MASK } from './mask-secrets.ts';
import { publicValue } from './public-parameters.ts';

type Fields = Readonly<Record<string, unknown>>;

/** A text in plain data: a configuration, its file, or an answer of the agent. */
export interface PlacedText {
  readonly text: string;
  /** The text without its private parts. */
  readonly shown: string;
  readonly isPrivate: boolean;
  /** The keys that lead to it. Valid only during the call. */
  readonly keys: readonly string[];
  /** The same with the indexes of lists. */
  readonly path: readonly string[];
  /** The record that has it. */
  readonly owner: Fields;
}

/** A copy of plain data in which each text is replaced. `open`: names of parameters that count as public. */
export function withPublicTexts<T>(
  data: T,
  change: (placed: PlacedText) => string = ({ shown }) => shown,
  open: ReadonlySet<string> = new Set(),
): T {
  const keys: string[] = [];
  const path: string[] = [];
  const walk = (value: unknown, owner: Fields, agent: string | undefined): unknown => {
    if (typeof value === 'string') {
      const shown = shownText(value, keys, owner, agent, open);
      // A public value may end with the same characters as the mask.
      const isPrivate =
        shown.endsWith(SECRET_MASK) && shownText('?', keys, owner, agent, open) === SECRET_MASK;
      return change({ text: value, shown, isPrivate, keys, path, owner });
    }
    if (Array.isArray(value)) return value.map((item, i) => below(String(i), item, owner, agent));
    if (typeof value !== 'object' || value === null) return value;
    const copy: Record<string, unknown> = { ...value };
    // The variants of a resource have the agent of that resource.
    const own = isParameterRecord(keys.at(-1)) ? agent : (agentOf(copy) ?? agent);
    for (const key of Object.keys(copy)) {
      keys.push(key);
      copy[key] = below(key, copy[key], value as Fields, own);
      keys.pop();
    }
    return copy;
  };
  const below = (step: string, ...at: Parameters<typeof walk>): unknown => {
    path.push(step);
    const copy = walk(...at);
    path.pop();
    return copy;
  };
  return walk(data, {}, undefined) as T;
}

function isParameterRecord(key: string | undefined): boolean {
  return key === 'parameters' || key === 'with';
}

/** The file has the name of an agent, and the configuration its parts. */
function agentOf({ agent }: Fields): string | undefined {
  if (typeof agent === 'string') return agent;
  const { kind, provider, type } = Object(agent);
  return kind === 'ocf' ? `ocf:${provider}:${type}` : kind;
}

/** Command lines and environments are private as a whole: not every secret in them can be recognised. */
function shownText(
  text: string,
  keys: readonly string[],
  owner: Fields,
  agent: string | undefined,
  open: ReadonlySet<string>,
): string {
  const above = keys.at(-2);
  const key = keys.at(-1) ?? '';
  if (isParameterRecord(above)) return open.has(key) ? text : publicValue(agent, key, text);
  if (above === 'health' && key === 'check') return publicCheck(text);
  // The short form, in the file.
  if (key === 'health' && /^(?:resource|group|clone|bundle|template)s$/.test(keys.at(-3) ?? ''))
    return publicCheck(text);
  const isPrivate =
    key === 'webhook' ||
    above === 'environment' ||
    (above === 'fit' && key === 'check') ||
    (above === 'more' && isSecretName(key)) ||
    (owner.kind === 'bundle' && (key === 'command' || key === 'options')) ||
    // The recipient of a script is often the address of a chat.
    (owner.kind === 'script' && key === 'to') ||
    featureModels.some((feature) => feature.isCommandLine?.(keys, text));
  return isPrivate ? SECRET_MASK : text;
}

/**
 * The parameters that conditions compare with attributes of nodes. They decide where resources run, so a simulation needs
 * them, and the place of the resource reveals them anyway.
 */
export function comparedParameters(data: unknown): ReadonlySet<string> {
  const names = new Set<string>();
  withPublicTexts(data, ({ text, keys, owner }) => {
    const isCompared = owner.kind === 'compare' && owner.from === 'with' && keys.at(-1) === 'value';
    if (isCompared && !isSecretName(text)) names.add(text);
    return text;
  });
  return names;
}
