import { canonicalJson } from '../../base/canonical-json.ts';
import type { ControlClient } from '../../client/control-client.ts';
import type { ClusterConfig } from '../../model/config.ts';
import type { NewResource } from '../../model/config-file/edits/edit-config.ts';
import type { Setting } from '../../model/config-file/edits/edit-parts.ts';
import { resourceId } from '../../model/ids.ts';
import { resourceById } from '../../model/resources/resources.ts';
import { resourceNames } from '../known-names.ts';
import { UserError } from '../user-error.ts';
import { type ChangeOptions, type ChangeResult, changeConfig } from './change.ts';

/** The parameters of `KEY=VALUE…`. */
export function parseParameters(
  words: readonly string[],
  example = 'ip=192.0.2.10/24',
): Readonly<Record<string, string>> {
  const pairs = words.map((word): [string, string] => {
    const equals = word.indexOf('=');
    if (equals > 0) return [word.slice(0, equals), word.slice(equals + 1)];
    throw new UserError('bad-request', `'${word}' is not KEY=VALUE`, `for example ${example}`);
  });
  const seen = new Set<string>();
  for (const [key] of pairs) {
    if (seen.has(key)) throw new UserError('bad-request', `parameter '${key}' is given twice`);
    seen.add(key);
  }
  return Object.fromEntries(pairs);
}

/** Creates a resource. One that is there and equal is unchanged; a different one is an error. */
export async function createResource(
  client: ControlClient,
  resource: NewResource,
  options: ChangeOptions,
  settings: readonly Setting[] = [],
): Promise<ChangeResult> {
  const { changeSettings } = await import('../../model/config-file/edits/edit-parts.ts');
  const editing = await import('../../model/config-file/edits/edit-config.ts');
  const { readConfig } = await import('../../model/config-file/read-config.ts');
  const { checkedText } = await import('./checked-text.ts');
  const { writtenResources } = await import('../../model/config-file/feature-config.ts');
  const written = (it: ClusterConfig): ClusterConfig => ({
    ...it,
    resources: writtenResources(it),
  });
  const withResource = (text: string): string => {
    const created = editing.createResource(text, resource);
    return settings.length === 0
      ? created
      : changeSettings(created, ['resources', resource.name], settings);
  };
  const edit = (text: string, config: ClusterConfig): string => {
    if (resourceNames(config.resources).includes(resource.name)) {
      const alone = withResource(`cluster: ${config.name}\n`);
      const read = readConfig(alone);
      const wanted = read.kind === 'valid' ? read.config : undefined;
      if (wanted !== undefined && sameResource(written(config), written(wanted), resource))
        return text;
      throw new UserError(
        'exists',
        `resource '${resource.name}' already exists with other settings`,
        'holdfast config show',
      );
    }
    const trouble = `resource '${resource.name}' cannot be created`;
    return checkedText(withResource(text), trouble, config);
  };
  const what = `resource create ${resource.name}`;
  return changeConfig(client, what, edit, { ...options, mustRun: resource.name });
}

function sameResource(
  config: ClusterConfig,
  wanted: ClusterConfig,
  { name, group, clone }: NewResource,
): boolean {
  const same = (id: string) =>
    canonicalJson(resourceById(config, resourceId(id))) ===
    canonicalJson(resourceById(wanted, resourceId(id)));
  const holder = config.resources.find((item) => item.id === group);
  const placed =
    group === undefined ||
    (holder?.kind === 'group' && holder.members.some((member) => member.id === name));
  return same(name) && placed && (clone === undefined || same(clone));
}
