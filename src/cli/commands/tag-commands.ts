import { string } from '@oclif/core/args';
import type { ClusterConfig } from '../../model/config.ts';
import { listText } from '../../model/reason-text.ts';
import { ruleNames } from '../../model/rules/rule-names.ts';
import { ChangeCommand, type ChangeReport, changeOptions } from '../changes/change-command.ts';
import { editNames, namesFrom } from '../changes/edit-names.ts';
import { ClusterCommand } from '../cluster-command.ts';
import type { CommandClass } from '../command-table.ts';
import { checkKnown, resourceNames } from '../known-names.ts';
import { UserError } from '../user-error.ts';

class TagList extends ClusterCommand {
  static override summary = 'List the tags with their resources.';
  static override examples = ['tag list'];

  async run(): Promise<{ readonly tags: Readonly<Record<string, readonly string[]>> }> {
    await this.parse(TagList);
    const { tags = {} } = (await this.client.config()).config;
    const rows = Object.entries(tags).map(([tag, resources]) => [tag, resources.join(', ')]);
    this.table(['TAG', 'RESOURCES'], rows, 'no tags');
    return { tags };
  }
}

class TagAdd extends ChangeCommand {
  static override summary = 'Add resources to a tag, a common name for rules.';
  static override examples = ['tag add edge web1 web2', 'rule never edge charlie'];
  static override usage = 'tag add TAG RESOURCE…';
  static override strict = false;
  static override args = {
    tag: string({ description: 'name of the tag; it is created if needed', required: true }),
  };

  async run(): Promise<ChangeReport> {
    const { args, flags, argv } = await this.parse(TagAdd);
    const { tag } = args;
    const named = namesFrom(argv.map(String).slice(1), `holdfast tag add ${tag} RESOURCE…`);
    let now: readonly string[] = [];
    const add = (before: readonly string[] = [], { resources }: ClusterConfig) => {
      for (const name of named) checkKnown('resource', name, resourceNames(resources));
      now = [...before, ...named.filter((name) => !before.includes(name))];
      return now;
    };
    const what = `tag add ${argv.join(' ')}`;
    const result = await editNames(this.client, what, ['tags', tag], add, changeOptions(flags));
    return this.report(result, `resources with tag ${tag}: ${listText(now)}`);
  }
}

class TagRemove extends ChangeCommand {
  static override summary = 'Remove resources from a tag, or the whole tag.';
  static override examples = ['tag remove edge web2', 'tag remove edge'];
  static override usage = 'tag remove TAG [RESOURCE…]';
  static override strict = false;
  static override args = {
    tag: string({ description: 'name of the tag', required: true }),
  };

  async run(): Promise<ChangeReport> {
    const { args, flags, argv } = await this.parse(TagRemove);
    const { tag } = args;
    const named = argv.map(String).slice(1);
    let now: readonly string[] = [];
    const remove = (before: readonly string[] = [], config: ClusterConfig) => {
      now = named.length === 0 ? [] : before.filter((name) => !named.includes(name));
      if (now.length === 0 && before.length > 0) checkUnused(tag, config);
      return now;
    };
    const what = `tag remove ${argv.join(' ')}`;
    const result = await editNames(this.client, what, ['tags', tag], remove, changeOptions(flags));
    const none = `there is no tag ${tag}`;
    return this.report(
      result,
      now.length === 0 ? none : `resources with tag ${tag}: ${listText(now)}`,
    );
  }
}

/** Refuses to delete a tag that a rule uses, because the rule would have no effect. */
function checkUnused(tag: string, { rules }: ClusterConfig): void {
  const rule = rules.find((item) => ruleNames(item).some((name) => name === tag));
  if (rule === undefined) return;
  const message = `rule ${rule.id} uses tag ${tag}`;
  throw new UserError('unsafe', message, `holdfast rule delete ${rule.id}, then again`);
}

export const commands: Readonly<Record<string, CommandClass>> = {
  list: TagList,
  add: TagAdd,
  remove: TagRemove,
};
