import type { ControlClient } from '../../client/control-client.ts';
import type { ClusterConfig } from '../../model/config.ts';
import { resourceId } from '../../model/ids.ts';
import { primitivesOf, resourceById } from '../../model/resources/resources.ts';
import { ruleNames } from '../../model/rules/rule-names.ts';
import { checkChangeable } from '../known-names.ts';
import { UserError } from '../user-error.ts';
import { type ChangeOptions, type ChangeResult, changeConfig } from './change.ts';

/**
 * Removes a group or clone and keeps its members. If it does not exist, nothing changes. If a rule names it, the
 * request is refused, because the rule would mean something else for the members.
 */
export async function dissolve(
  client: ControlClient,
  kind: 'group' | 'clone',
  name: string,
  options: ChangeOptions,
): Promise<ChangeResult> {
  const { removePart } = await import('../../model/config-file/edits/edit-parts.ts');
  const { checkedText } = await import('./checked-text.ts');
  const edit = (text: string, config: ClusterConfig): string => {
    const found = resourceById(config, resourceId(name));
    if (found?.kind === kind) for (const { id } of primitivesOf(found)) checkChangeable(config, id);
    const edited = removePart(text, [`${kind}s`, name]);
    if (edited === text) return text;
    const rules = config.rules.filter((rule) => ruleNames(rule).some((item) => item === name));
    if (rules.length > 0) {
      const names = rules.map(({ id }) => id).join(', ');
      const message = `rules use ${name} as a whole: ${names}`;
      throw new UserError('unsafe', message, `holdfast rule delete ${rules[0]?.id}, then again`);
    }
    return checkedText(edited, `${name} cannot be dissolved`);
  };
  return changeConfig(client, `${kind} dissolve ${name}`, edit, options);
}
