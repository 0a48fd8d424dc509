import { string } from '@oclif/core/args';
import { string as text } from '@oclif/core/flags';
import type { ArgInput } from '@oclif/core/interfaces';
import type { ClusterConfig } from '../../model/config.ts';
import { listText } from '../../model/reason-text.ts';
import {
  ChangeCommand,
  type ChangeFlags,
  type ChangeReport,
  changeOptions,
} from '../changes/change-command.ts';
import { dissolve } from '../changes/dissolve.ts';
import { editNames, namesFrom } from '../changes/edit-names.ts';
import type { CommandClass } from '../command-table.ts';
import { checkKnown, resourceNames } from '../known-names.ts';
import { UserError } from '../user-error.ts';

/** A command that changes which resources a group has, or their order. */
export abstract class GroupCommand extends ChangeCommand {
  static override strict = false;
  static override args: ArgInput<{ group: string }> = {
    group: string({ description: 'name of the group', required: true }),
  };

  /** Changes the members of a group with `change`, which gets the present members and the names on the command line. */
  protected async members(
    verb: string,
    words: readonly string[],
    flags: ChangeFlags,
    change: (before: readonly string[] | undefined, named: readonly string[]) => readonly string[],
  ): Promise<ChangeReport> {
    const [group = '', ...rest] = words;
    const named = namesFrom(rest, `holdfast group ${verb} ${group} RESOURCE…`);
    let now: readonly string[] = [];
    const changeNames = (before: readonly string[] | undefined, config: ClusterConfig) => {
      const known = resourceNames(config.resources);
      for (const name of named) checkKnown('resource', name, known);
      if (before === undefined && verb !== 'create') checkGroup(group, config);
      now = change(before, named);
      return now;
    };
    const path = ['groups', group, 'members'];
    const what = `group ${verb} ${words.join(' ')}`;
    const result = await editNames(this.client, what, path, changeNames, changeOptions(flags));
    return this.report(result, groupSentence(group, now));
  }
}

/** Refuses a name that no group has. */
function checkGroup(name: string, { resources }: ClusterConfig): void {
  const groups = resources.flatMap((resource) => {
    const inner = resource.kind === 'clone' ? resource.of : resource;
    return inner.kind === 'group' ? [inner.id] : [];
  });
  checkKnown('group', name, groups);
}

function groupSentence(group: string, members: readonly string[]): string {
  if (members.length < 2) return `group ${group} has ${listText(members)}`;
  const order = members.join(', then ');
  return `group ${group} runs on one node and starts in the order ${order}; it stops in reverse order`;
}

/** Inserts names into a list, at its end or next to a given member. */
export function placed(
  list: readonly string[],
  named: readonly string[],
  { before, after }: { readonly before: string | undefined; readonly after: string | undefined },
): readonly string[] {
  const others = list.filter((name) => !named.includes(name));
  const beside = before ?? after;
  if (beside === undefined) return [...list, ...named.filter((name) => !list.includes(name))];
  const at = others.indexOf(beside);
  if (at < 0) {
    const message = `${beside} is not another member of the group`;
    throw new UserError('not-found', message, `it has ${listText(list)}`);
  }
  const cut = before === undefined ? at + 1 : at;
  return [...others.slice(0, cut), ...named, ...others.slice(cut)];
}

class GroupCreate extends GroupCommand {
  static override summary = 'Create a group: resources that run together, started in this order.';
  static override examples = ['group create site ip web --wait'];
  static override usage = 'group create GROUP RESOURCE…';

  async run(): Promise<ChangeReport> {
    const { flags, argv } = await this.parse(GroupCommand);
    return this.members('create', argv.map(String), flags, (before, named) => {
      if (before === undefined || before.join(' ') === named.join(' ')) return named;
      const message = `group ${argv[0]} already exists, with ${listText(before)}`;
      throw new UserError('exists', message, `holdfast group add ${argv[0]} RESOURCE…`);
    });
  }
}

class GroupAdd extends GroupCommand {
  static override summary = 'Add resources to a group.';
  static override examples = ['group add site cache', 'group add site disk --before=web'];
  static override usage = 'group add GROUP RESOURCE… [flags]';
  static override strict = false;
  static override args: typeof GroupCommand.args = GroupCommand.args;
  static override flags = {
    before: text({ description: 'insert them before this member', helpValue: 'RESOURCE' }),
    after: text({ description: 'insert them after this member', helpValue: 'RESOURCE' }),
  };

  async run(): Promise<ChangeReport> {
    const { flags, argv } = await this.parse(GroupAdd);
    const { before, after } = flags;
    if (before !== undefined && after !== undefined) {
      throw new UserError('bad-request', '--before and --after cannot be combined');
    }
    return this.members('add', argv.map(String), flags, (members = [], named) =>
      placed(members, named, { before, after }),
    );
  }
}

class GroupRemove extends GroupCommand {
  static override summary = 'Remove resources from a group; they keep running.';
  static override examples = ['group remove site cache'];
  static override usage = 'group remove GROUP RESOURCE…';

  async run(): Promise<ChangeReport> {
    const { flags, argv } = await this.parse(GroupCommand);
    return this.members('remove', argv.map(String), flags, (before = [], named) => {
      const left = before.filter((name) => !named.includes(name));
      if (left.length > 0) return left;
      const message = `group ${argv[0]} would be empty`;
      throw new UserError('bad-request', message, `holdfast group dissolve ${argv[0]}`);
    });
  }
}

class GroupOrder extends GroupCommand {
  static override summary = 'Change the start order of a group.';
  static override examples = ['group order site disk ip web'];
  static override usage = 'group order GROUP RESOURCE…';

  async run(): Promise<ChangeReport> {
    const { flags, argv } = await this.parse(GroupCommand);
    return this.members('order', argv.map(String), flags, (before = [], named) => {
      if (before.toSorted().join(' ') === named.toSorted().join(' ')) return named;
      const message = `the members of ${argv[0]} are ${listText(before)}: name each of them once`;
      throw new UserError('bad-request', message, 'holdfast group add, holdfast group remove');
    });
  }
}

class GroupDissolve extends ChangeCommand {
  static override summary = 'Dissolve a group; its members keep running as single resources.';
  static override description = '`resource delete` deletes a group with its members.';
  static override examples = ['group dissolve site --dry-run'];
  static override args = {
    group: string({ description: 'name of the group', required: true }),
  };

  async run(): Promise<ChangeReport> {
    const { args, flags } = await this.parse(GroupDissolve);
    const result = await dissolve(this.client, 'group', args.group, changeOptions(flags));
    return this.report(
      result,
      `group ${args.group} is dissolved; its members stay`,
      `there is no group ${args.group}`,
    );
  }
}

export const commands: Readonly<Record<string, CommandClass>> = {
  create: GroupCreate,
  add: GroupAdd,
  remove: GroupRemove,
  order: GroupOrder,
  dissolve: GroupDissolve,
};
