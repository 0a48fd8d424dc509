import type { ControlClient } from '../../client/control-client.ts';
import type { ClusterConfig } from '../../model/config.ts';
import { UserError } from '../user-error.ts';
import { type ChangeOptions, type ChangeResult, changeConfig } from './change.ts';

/** The names that stand in a list of the file, and what becomes of them; undefined: the list is not there. */
export type ChangeNames = (
  names: readonly string[] | undefined,
  config: ClusterConfig,
) => readonly string[] | undefined;

/** Changes a list of names in the file: the members of a group or tag, the levels of a node. */
export async function editNames(
  client: ControlClient,
  what: string,
  path: readonly string[],
  changeNames: ChangeNames,
  options: ChangeOptions,
): Promise<ChangeResult> {
  const { namesAt, setNames } = await import('../../model/config-file/edits/edit-parts.ts');
  const { checkedText } = await import('./checked-text.ts');
  const edit = (text: string, config: ClusterConfig): string => {
    const before = namesAt(text, path);
    const after = changeNames(before, config) ?? [];
    if ((before ?? []).join(' ') === after.join(' ')) return text;
    return checkedText(setNames(text, path, after), `the members of ${path[1]} cannot be changed`);
  };
  return changeConfig(client, what, edit, options);
}

/** The words behind the name on the command line, each once. */
export function namesFrom(words: readonly string[], example: string): readonly string[] {
  if (words.length === 0) throw new UserError('bad-request', 'no resource is named', example);
  const twice = words.find((word, i) => words.indexOf(word) !== i);
  if (twice === undefined) return words;
  throw new UserError('bad-request', `'${twice}' is named twice`, example);
}
