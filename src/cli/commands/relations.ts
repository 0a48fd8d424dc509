import { string } from '@oclif/core/args';
import type { ArgInput } from '@oclif/core/interfaces';
import { resourceId } from '../../model/ids.ts';
import { type Relation, relationsOf } from '../../model/rules/relations.ts';
import { ClusterCommand } from '../cluster-command.ts';
import { checkKnown, resourceNames } from '../known-names.ts';
import { relationLines } from '../screen/relation-lines.ts';

export default class Relations extends ClusterCommand {
  static override summary = 'Show the dependencies between resources as a tree.';
  static override examples: string[] = ['relations', 'relations web'];
  static override args: ArgInput<{ resource: string | undefined }> = {
    resource: string({ description: 'show what this resource needs, and what needs it' }),
  };

  async run(): Promise<{ readonly relations: readonly Relation[] }> {
    const { args } = await this.parse(Relations);
    const { config } = await this.client.config();
    const { resource: name } = args;
    if (name !== undefined) checkKnown('resource', name, resourceNames(config.resources));
    const resource = name === undefined ? undefined : resourceId(name);
    this.log(relationLines(config, resource, this.screen).join('\n'));
    const relations = relationsOf(config).filter(
      ({ dependent, primary }) => resource === undefined || [dependent, primary].includes(resource),
    );
    return { relations };
  }
}
