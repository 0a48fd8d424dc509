import { string } from '@oclif/core/args';
import { integer } from '@oclif/core/flags';
import type { CommandClass } from '../../../cli/command-table.ts';
import { confirm } from '../../../cli/confirm.ts';
import { switchFlag, yesFlag } from '../../../cli/flags.ts';
import { readBytes } from '../../../cli/input/config-input.ts';
import { safeText } from '../../../screen/safe-text.ts';
import type { TreeStat } from '../client/tree-client.ts';
import { pathArgument, TreeCommand } from './tree-command.ts';

const versionFlag = () =>
  integer({ description: 'only if the data still has this version (see tree stat)', min: 0 });

/** Without the argument a script's standard input is not the data. */
const data = { description: 'the data; - for standard input', ignoreStdin: true };

function dataOf(text: string): Buffer {
  return text === '-' ? readBytes('-', Number.POSITIVE_INFINITY).bytes : Buffer.from(text);
}

class TreeLs extends TreeCommand {
  static override summary = 'List the children of a tree entry.';
  static override examples = ['tree ls /', 'tree ls /app --recursive'];
  static override args = { path: pathArgument() };
  static override flags = { recursive: switchFlag('all nodes below it, with their whole paths') };

  async run(): Promise<{ readonly path: string; readonly children: readonly string[] }> {
    const { args, flags } = await this.parse(TreeLs);
    const children = await this.withTree(flags, async (tree) => {
      if (!flags.recursive) return await tree.children(args.path);
      const { pathsBelow } = await import('../client/tree-copy.ts');
      return await pathsBelow(tree, args.path);
    });
    for (const child of children) this.log(safeText(child));
    return { path: args.path, children };
  }
}

class TreeGet extends TreeCommand {
  static override summary = 'Print the data of a tree entry, byte for byte.';
  static override examples = ['tree get /app/config'];
  static override args = { path: pathArgument() };

  async run(): Promise<object> {
    const { args, flags } = await this.parse(TreeGet);
    const { data, stat } = await this.withTree(flags, (tree) => tree.data(args.path));
    if (this.jsonEnabled()) {
      const { dataFields } = await import('../client/tree-lines.ts');
      return { path: args.path, ...dataFields(data), stat };
    }
    if (data !== undefined) process.stdout.write(data);
    const isLine = data === undefined || data.length === 0 || data.at(-1) === 10;
    if (process.stdout.isTTY && !isLine) process.stdout.write('\n');
    return {};
  }
}

class TreeSet extends TreeCommand {
  static override summary = 'Replace the data of a tree entry.';
  static override examples = [
    'tree set /app/config "colour: blue"',
    'tree set /app/config - < FILE',
  ];
  static override args = {
    path: pathArgument(),
    data: string({ ...data, required: true }),
  };
  static override flags = { 'if-version': versionFlag() };

  async run(): Promise<{ readonly path: string; readonly stat: TreeStat }> {
    const { args, flags } = await this.parse(TreeSet);
    const { path } = args;
    const data = dataOf(args.data);
    const stat = await this.withTree(flags, (tree) => tree.set(path, data, flags['if-version']));
    this.log(safeText(`${path} has version ${stat.version}`));
    return { path, stat };
  }
}

class TreeCreate extends TreeCommand {
  static override summary = 'Create a tree entry.';
  static override examples = ['tree create /app/config "colour: red" --parents'];
  static override args = { path: pathArgument(), data: string(data) };
  static override flags = {
    parents: switchFlag('create missing nodes above it, too'),
    sequential: switchFlag('append a number that grows with each child of the same parent'),
  };

  async run(): Promise<{ readonly path: string }> {
    const { args, flags } = await this.parse(TreeCreate);
    const data = args.data === undefined ? undefined : dataOf(args.data);
    const path = await this.withTree(flags, async (tree) => {
      const { createFlags } = await import('../client/tree-client.ts');
      const { createParents } = await import('../client/tree-copy.ts');
      if (flags.parents) await createParents(tree, args.path);
      const kind = flags.sequential ? createFlags.sequential : createFlags.persistent;
      return await tree.create(args.path, data, kind);
    });
    this.log(safeText(`created ${path}`));
    return { path };
  }
}

class TreeDelete extends TreeCommand {
  static override summary = 'Delete a tree entry.';
  static override examples = ['tree delete /app/config', 'tree delete /app --recursive'];
  static override args = { path: pathArgument() };
  static override flags = {
    recursive: switchFlag('with all nodes below it'),
    'if-version': versionFlag(),
    yes: yesFlag(),
  };

  async run(): Promise<{ readonly path: string; readonly deleted: number }> {
    const { args, flags } = await this.parse(TreeDelete);
    const { path } = args;
    if (flags.recursive) {
      await confirm(`${safeText(path)} and all nodes below it will be deleted`, path, flags.yes);
    }
    const deleted = await this.withTree(flags, async (tree) => {
      const { deleteTree } = await import('../client/tree-copy.ts');
      if (flags.recursive) return await deleteTree(tree, path);
      await tree.delete(path, flags['if-version']);
      return 1;
    });
    this.log(safeText(deleted === 1 ? `deleted ${path}` : `deleted ${path}: ${deleted} nodes`));
    return { path, deleted };
  }
}

class TreeStatus extends TreeCommand {
  static override summary = 'Show versions, times and ACL of a tree entry.';
  static override examples = ['tree stat /app/config'];
  static override args = { path: pathArgument() };

  async run(): Promise<object> {
    const { args, flags } = await this.parse(TreeStatus);
    const { path } = args;
    const { aclText } = await import('../client/tree-lines.ts');
    const [stat, entries] = await this.withTree(flags, (tree) =>
      Promise.all([tree.stat(path), tree.acl(path)]),
    );
    const acl = entries.map(aclText);
    const time = (ms: number): string => new Date(ms).toISOString();
    const hex = (zxid: number): string => `0x${zxid.toString(16)}`;
    const rows: readonly (readonly [string, string])[] = [
      ['created', `${time(stat.ctime)}  zxid ${hex(stat.czxid)}`],
      ['changed', `${time(stat.mtime)}  zxid ${hex(stat.mzxid)}`],
      ['version', `${stat.version} of the data, ${stat.aversion} of the ACL`],
      ['data', `${stat.dataLength} bytes`],
      ['children', `${stat.numChildren}, last change zxid ${hex(stat.pzxid)}`],
      ['session', stat.ephemeralOwner === 0 ? 'none: it stays' : hex(stat.ephemeralOwner)],
      ['acl', acl.join(', ')],
    ];
    for (const [name, text] of rows) this.log(safeText(`${name.padEnd(10)}${text}`));
    return { path, stat, acl };
  }
}

export const commands: Readonly<Record<string, CommandClass>> = {
  ls: TreeLs,
  get: TreeGet,
  set: TreeSet,
  create: TreeCreate,
  delete: TreeDelete,
  stat: TreeStatus,
};
