import type { FlagInput } from '@oclif/core/interfaces';
import type { ControlClient } from '../../../client/control-client.ts';
import { type ChangeOptions, type ChangeResult, changeConfig } from '../../changes/change.ts';
import { type ChangeReport, changeOptions } from '../../changes/change-command.ts';
import { confirm } from '../../confirm.ts';
import { yesFlag } from '../../flags.ts';
import { checkChangeable, resourceNames } from '../../known-names.ts';
import { ResourceCommand } from '../../resources/resource-command.ts';

export default class ResourceDelete extends ResourceCommand {
  static override summary = 'Stop and delete a resource with its rules.';
  static override examples: string[] = ['resource delete web --yes --wait'];
  static override flags: FlagInput<{
    yes: boolean;
  }> = { yes: yesFlag() };

  async run(): Promise<ChangeReport> {
    const { args, flags } = await this.parse(ResourceDelete);
    const result = await deleteResource(
      this.client,
      args.resource,
      flags.yes,
      changeOptions(flags),
    );
    return this.report(result, `${args.resource} is deleted`, `there is no ${args.resource}`);
  }
}

/** Deletes a resource after a confirmation; one that is not there is unchanged. */
async function deleteResource(
  client: ControlClient,
  resource: string,
  yes: boolean,
  options: ChangeOptions,
): Promise<ChangeResult> {
  const editing = await import('../../../model/config-file/edits/edit-config.ts');
  const { config, source } = await client.config();
  checkChangeable(config, resource);
  if (source !== undefined && resourceNames(config.resources).includes(resource)) {
    const { removed } = editing.deleteResource(source, resource);
    const others = removed.filter((name) => name !== resource);
    const more = others.length === 0 ? '' : ` and with it ${others.join(', ')}`;
    if (!options.dryRun) await confirm(`delete ${resource}${more}`, resource, yes);
  }
  const edit = (text: string) => editing.deleteResource(text, resource).text;
  return changeConfig(client, `resource delete ${resource}`, edit, options);
}
