import { parseSettings } from '../../../cli/changes/change-settings.ts';
import { UserError } from '../../../cli/user-error.ts';
import type { Setting } from '../../../model/config-file/edits/edit-parts.ts';
import { webhookPlace } from '../model.ts';

/** Keys of an alert that are lists in the file; here commas do. */
const lists: ReadonlySet<string> = new Set(['mail', 'to', 'on', 'nodes', 'resources']);
const example = 'mail=ops@example.org on=node,fencing';

/** `KEY=VALUE…` of an alert. A list may be written as in the file, too, for what has a comma in it. */
export async function alertSettings(
  alert: string,
  words: readonly string[],
): Promise<readonly Setting[]> {
  const { isSecretParameter } = await import('../config.ts');
  const settings = await parseSettings(words.map(asWritten), example);
  const secret = settings.find(
    ({ path: [head, name], value }) =>
      head === 'with' && value !== undefined && isSecretParameter(name ?? ''),
  );
  if (secret === undefined) return settings;
  const name = secret.path[1];
  const message = `${secret.key}: a secret belongs in a file on each node, not on the command line`;
  throw new UserError('bad-request', message, `secrets.${name}=/etc/holdfast/alerts/${alert}`);
}

/** None of these values is YAML: a time format begins with a sign that means something there. */
function asWritten(word: string): string {
  const at = word.indexOf('=');
  const key = word.slice(0, at);
  const value = word.slice(at + 1);
  if (at < 1 || value === '' || /^(?:with|secrets)(?:\.|$)/.test(key)) return word;
  if (!lists.has(key)) return `${key}=${JSON.stringify(value)}`;
  return /^\[.*\]$/.test(value) ? word : `${key}=${JSON.stringify(value.split(','))}`;
}

/** `mail: ops@example.org, on: node, fencing`; of a webhook its host only. */
export function alertText(settings: readonly Setting[]): string {
  return settings
    .map(({ key, value }) => {
      if (value === undefined) return `${key}: default`;
      if (key === 'webhook') return `${key}: ${webhookPlace(String(value))}`;
      return `${key}: ${Array.isArray(value) ? value.join(' ') : value}`;
    })
    .join(', ');
}

/** Warnings about addresses on the command line. */
export function addressDoubts(settings: readonly Setting[]): readonly string[] {
  const isTyped = settings.some(
    ({ key, value }) => key === 'webhook' && /^https?:/.test(String(value)),
  );
  const text =
    'the URL of a chat webhook works like a password: keep it in a file on each node, and use webhook=FILE';
  return isTyped ? [text] : [];
}
